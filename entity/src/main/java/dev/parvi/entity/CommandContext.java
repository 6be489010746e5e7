package dev.parvi.entity;

import com.google.protobuf.Message;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The context of a command, for decisions that depend on it. Event methods do not get a context, because a replay must not depend on the
 * sender or the time of a command.
 *
 * <p>Its methods throw no exceptions.
 *
 * <pre>{@code
 * var now = context.time();  // right
 * var now = Instant.now();   // wrong: the decision no longer follows from the arguments
 * }</pre>
 *
 * @param entityId the id under which the entity is addressed
 * @param revision the revision of the entity before this command, as clients see it; 0 if it has no events. It is the number of events until a
 *     store is restored, and jumps then
 * @param principal the principal on whose behalf the command runs; empty if the caller is not authenticated
 * @param time the wall-clock time of the node when the command reached its entity. It may be earlier than that of the previous command
 * @param roles those with which the principal has signed in; empty for consumers and timers
 * @param remembered what the last note has remembered, or null. The generated method {@code memory(context)} returns it with its type
 */
public record CommandContext(
        String entityId,
        long revision,
        String principal,
        Instant time,
        List<String> roles,
        @Nullable Message remembered) {
    /** Present on threads whose code has read the time, the principal or the memory since {@link #forgetReads}. */
    private static final ThreadLocal<Boolean> READ = new ThreadLocal<>();

    /** Creates the context of a caller without roles. */
    public CommandContext(String entityId, long revision, String principal, Instant time) {
        this(entityId, revision, principal, time, List.of());
    }

    /** Creates the context of an entity without memory. */
    public CommandContext(String entityId, long revision, String principal, Instant time, List<String> roles) {
        this(entityId, revision, principal, time, roles, null);
    }

    @Override
    public @Nullable Message remembered() {
        READ.set(true);
        return remembered;
    }

    /** Returns what the last note has remembered, unless that is lost. */
    public Optional<Message> memory() {
        return Optional.ofNullable(remembered());
    }

    @Override
    public List<String> roles() {
        READ.set(true);
        return roles;
    }

    @Override
    public String principal() {
        READ.set(true);
        return principal;
    }

    @Override
    public Instant time() {
        READ.set(true);
        return time;
    }

    static void forgetReads() {
        READ.remove();
    }

    /** Returns whether the current thread has read the time, the principal or the memory of any context since {@link #forgetReads}. */
    static boolean wasRead() {
        return READ.get() != null;
    }
}
