package dev.parvi.core.fingerprint;

import com.google.protobuf.ByteString;
import dev.parvi.entity.Entity;
import dev.parvi.protobuf.OptionsProto;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.WeakHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Identifies everything that determines the state that follows from an entity's events: messages, code and the author's version. */
public final class Fingerprint {
    private static final Logger LOG = LoggerFactory.getLogger(Fingerprint.class);

    /** Increased when a change of Parvi itself produces another state from the same events and code. All snapshots are then recreated. */
    private static final int MEANING = 1;

    private static final int BYTES = 16;

    private static final Map<Entity<?, ?>, ByteString> CACHE = Collections.synchronizedMap(new WeakHashMap<>());

    private Fingerprint() {}

    /** Returns the fingerprint, which is computed once for each instance. It is empty if the code cannot be read. */
    public static ByteString cached(Entity<?, ?> entity) {
        return CACHE.computeIfAbsent(entity, first -> find(entity).orElse(ByteString.EMPTY));
    }

    /**
     * Computes the fingerprint of an entity type, which takes some milliseconds.
     *
     * <p>If the code cannot be read, for example because the class was generated at run time, the result is random, and only this process
     * uses the snapshots.
     */
    public static ByteString of(Entity<?, ?> entity) {
        return find(entity).orElseGet(() -> hash(UUID.randomUUID().toString()));
    }

    /** Computes the fingerprint of an entity type, or returns an empty result if the code cannot be read. */
    public static Optional<ByteString> find(Entity<?, ?> entity) {
        try {
            var options = entity.type().service().getOptions().getExtension(OptionsProto.entity);
            // Earlier snapshots lack the times of keys.
            var retention = entity.type().retention().isDeclared() ? " retention" : "";
            var messages = new MessageShapes();
            messages.add(entity.type().initialState().getDescriptorForType());
            messages.add(entity.type().event().getDescriptorForType());
            var code = new ReplayCode(entity.getClass(), messages).text();
            return Optional.of(
                    hash(MEANING + " " + options.getSnapshotVersion() + retention + "\n" + messages.text() + code));
        } catch (RuntimeException | LinkageError unreadable) {
            LOG.warn(
                    "{}: its code cannot be read, so only this process can use its snapshots: {}",
                    entity.type(),
                    unreadable.toString());
            return Optional.empty();
        }
    }

    /**
     * Returns the fields that the constructors of the entity set and its event methods read. The fingerprint does not cover values that a
     * constructor gets from outside. The result is empty if the code cannot be read.
     */
    public static List<String> fieldsOfEventMethods(Entity<?, ?> entity) {
        try {
            return new ReplayCode(entity.getClass(), new MessageShapes()).fieldsOfEventMethods();
        } catch (RuntimeException | LinkageError unreadable) {
            return List.of();
        }
    }

    private static ByteString hash(String text) {
        try {
            var digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return ByteString.copyFrom(digest, 0, BYTES);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
