package dev.parvi.persistence.pekkojournal;

import com.google.protobuf.Message;
import dev.parvi.core.logs.DataKind;
import dev.parvi.entity.loading.ContextLoader;
import dev.parvi.entity.util.EntityName;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * Maps a Pekko journal to Parvi: persistence ids to entities, and stored payloads to events. Users implement it in a public class with a
 * constructor without parameters, and name that class in {@code META-INF/services/dev.parvi.persistence.pekkojournal.JournalMapping}.
 *
 * <p>Several threads call the methods at once, with the project's class loader as their context class loader. The results must always be the same,
 * because later passes repeat the calls. If a method throws, the import refuses the entity. A mapping that is {@link AutoCloseable} is closed at the end.
 */
public interface JournalMapping {
    /** Returns the entity for this persistence id, or an empty result to skip it. Two persistence ids must not map to the same entity. */
    Optional<Target> entity(String persistenceId);

    /** Converts a stored event to the entity's event message. Implement this method or {@link #events}. */
    default Message event(Target entity, JournalEvent stored) {
        throw new CheckedMapping.MissingMethod("event or events");
    }

    /** Converts a stored event to any number of the entity's event messages. An empty list drops it. */
    default List<? extends Message> events(Target entity, JournalEvent stored) {
        return List.of(Objects.requireNonNull(
                event(entity, stored), "event returned null; to drop an event, implement events"));
    }

    /**
     * Converts a snapshot to the event that stands for all events up to it, if some of them are deleted. The event must replace the whole state,
     * because it follows earlier events if the application has deleted others before a later pass could copy them.
     */
    default Message snapshot(Target entity, JournalSnapshot stored) {
        throw new CheckedMapping.MissingMethod("snapshot");
    }

    /** Returns whether the entity begins with its initial state after events that were deleted without a snapshot. Otherwise, it is refused. */
    default boolean beginsEmpty(Target entity) {
        return false;
    }

    /** Returns the old application's code for this entity. Passes and comparisons then check the last state of the entity. */
    default OldEntity<?> oldEntity(Target entity) {
        throw new CheckedMapping.MissingMethod("oldEntity");
    }

    /**
     * Returns the tag that a projection of the old application reads under this key, or an empty result if the projection need not finish before the
     * move.
     *
     * <p>Implement this method if the key of a {@code ProjectionId} is not the tag that the projection reads. Otherwise, a pass reports that no event
     * has the tag.
     *
     * <p>A projection that was behind may have missed events that the application has deleted. Parvi cannot detect this in a JDBC journal whose rows
     * are gone, or once the projection's offset is past these events.
     */
    default Optional<String> tag(String projection, String key) {
        return Optional.of(key);
    }

    /**
     * Returns whether a snapshot of the old application agrees with the entity's state after the same events. This checks no later event, so prefer {@link
     * #oldEntity}.
     *
     * <p>This method is only for mappings without {@link #oldEntity}. A field that it ignores is not checked.
     */
    default boolean agrees(Target entity, JournalSnapshot stored, Message state) {
        throw new CheckedMapping.MissingMethod("agrees");
    }

    /**
     * Returns the single mapping that this class loader provides. Throws an {@link IllegalArgumentException} if there is none, or more than
     * one.
     */
    static JournalMapping find(ClassLoader loader) {
        List<ServiceLoader.Provider<JournalMapping>> found;
        try {
            found = ServiceLoader.load(JournalMapping.class, loader).stream().toList();
            if (found.size() == 1) {
                try (var ignored = ContextLoader.of(found.get(0).type())) {
                    return found.get(0).get();
                }
            }
        } catch (ServiceConfigurationError | LinkageError failure) {
            throw new IllegalArgumentException(
                    "the JournalMapping cannot be created: " + CheckedMapping.withCause(failure), failure);
        }
        var file = "META-INF/services/" + JournalMapping.class.getName();
        throw new IllegalArgumentException(
                found.isEmpty()
                        ? "there is no JournalMapping: add a jar with a " + file + " to the folder of the entities"
                        : "there is more than one JournalMapping: "
                                + found.stream()
                                        .map(each -> each.type().getName())
                                        .toList());
    }

    /**
     * Computes the state that the old application has for one entity.
     *
     * @param <S> that state. It may be mutable
     */
    interface OldEntity<S extends @Nullable Object> {
        /** Returns the state before the first event. */
        S empty();

        /** Returns the state in a snapshot. Without this method, entities that have snapshots are refused. */
        default S restore(JournalSnapshot stored) {
            throw new CheckedMapping.MissingMethod("restore in its OldEntity");
        }

        /** Returns the state after this event. Call the application's own event handler. */
        S apply(S old, JournalEvent stored);

        /** Returns whether both states mean the same. A field that this method ignores is not checked. */
        boolean agrees(S old, Message state);
    }

    /**
     * An entity of Parvi.
     *
     * @param type the type as in the URL, such as {@code account}
     * @param id the decoded id as in the URL
     */
    record Target(String type, String id) {
        public Target {
            if (type.isEmpty() || DataKind.isReserved(type) || type.contains("/"))
                throw new IllegalArgumentException("\"" + type + "\" is not an entity type");
            if (id.isEmpty()) throw new IllegalArgumentException("an entity of type " + type + " without an id");
        }

        /** Returns the entity's name in the event store. */
        public String persistenceId() {
            return new EntityName(type, id).text();
        }
    }
}
