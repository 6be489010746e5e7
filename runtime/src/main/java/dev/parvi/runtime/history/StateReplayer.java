package dev.parvi.runtime.history;

import com.google.protobuf.Message;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EntitySnapshots;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.EventRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Computes earlier states of an entity. Replays its events with the code of this release, as the owner of the entity would. Only reads the
 * store, and blocks until it responds.
 */
public final class StateReplayer {
    /** The argument of {@link #at} for the current state. */
    public static final String NOW = Long.toString(Long.MAX_VALUE / 10);

    private static final int PAGE = 1_000;
    private static final long STORE_SECONDS_MAX = 10;
    private static final Duration REPLAY_MAX = Duration.ofSeconds(20);
    private final EventStore store;
    private final EntitySnapshots snapshots;

    public StateReplayer(EventStore store, EntitySnapshots snapshots) {
        this.store = store;
        this.snapshots = snapshots;
    }

    /**
     * Returns the state of the entity at a revision or time.
     *
     * @param when a revision, or a time such as {@code 2026-11-27T11:00:00Z}; a value after the last event means the current state.
     *     See {@link #placeUpTo} for revisions
     * @throws IllegalArgumentException with a sentence for the user, if {@code when} is neither, or if the required events have been
     *     removed
     * @throws CommandPipeline.Unreplayable if this release cannot apply an event
     * @throws NotServing if the replay takes too long, or the store cannot respond
     * @throws DamagedRecord if an event is missing or differs from what was stored
     */
    public StateAt at(Entity<?, ?> entity, String id, String when) {
        var head = join(store.head(new EntityName(entity.type().name(), id).text()));
        var replayed = new Replay<>(entity, id);
        return when.matches("#?\\d{1,18}")
                ? replayed.to(Math.min(placeUpTo(replayed.name, when), head), null)
                : replayed.to(head, time(when));
    }

    /** Returns the place of the last event up to a revision. {@code #5} is the fifth event, whatever its revision is. */
    private long placeUpTo(String entity, String revision) {
        return revision.startsWith("#")
                ? Long.parseLong(revision.substring(1))
                : join(new ShownRevisions(store).placeUpTo(entity, Long.parseLong(revision)));
    }

    /** Returns the entity after its last stored event. Throws as {@link #at} does. */
    <S extends Message, E extends Message> CommandPipeline.Version<S, E> current(
            Entity<S, E> entity, String id, int replyBytesMax) {
        var replayed = new Replay<>(entity, id);
        replayed.to(join(store.head(replayed.name)), null);
        return replayed.version(replyBytesMax);
    }

    /** Like {@link #current}, but throws {@link NotServing} while a copy has stored only some events of a command. */
    <S extends Message, E extends Message> CommandPipeline.Version<S, E> currentOfCopy(
            Entity<S, E> entity, String id, int replyBytesMax) {
        var replayed = new Replay<>(entity, id);
        replayed.to(join(store.head(replayed.name)), null);
        // Events from other systems have no method.
        var last = replayed.last;
        if (!last.getMethod().isEmpty() && !OwnEvents.endsCommand(last))
            throw new NotServing("the last command of " + replayed.name + " is not copied completely");
        return replayed.version(replyBytesMax);
    }

    /** Decides a command on a copy of the entity. Returns an empty string if it erases, and otherwise the reason. Throws as {@link #at} does. */
    public String whyNotErasing(Entity<?, ?> entity, EntityCommand command) {
        var replayed = new Replay<>(entity, command.id());
        replayed.to(join(store.head(replayed.name)), null);
        var pipeline = replayed.pipeline;
        var other = "it does not erase";
        return pipeline.decide(command, Instant.now())
                .fold(
                        answer -> answer.outcome() instanceof Throwable failure
                                ? String.valueOf(failure.getMessage())
                                : other,
                        append -> pipeline.forgotten() == pipeline.revision() ? "" : other);
    }

    private static Instant time(String when) {
        try {
            return Instant.ofEpochMilli(Instant.parse(when).toEpochMilli());
        } catch (DateTimeParseException | ArithmeticException neither) {
            throw new IllegalArgumentException(
                    "\"" + when + "\" is neither a revision nor a time such as 2026-11-27T11:00:00Z");
        }
    }

    /** Waits with a time limit, and throws the exception of the store. */
    public static <T> T join(CompletableFuture<T> answer) {
        try {
            return answer.copy().orTimeout(STORE_SECONDS_MAX, TimeUnit.SECONDS).join();
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof RuntimeException known) throw known;
            throw failure;
        }
    }

    /**
     * The state of an entity at one revision.
     *
     * @param revision as clients see it
     * @param time the time of the last event; null before the first event, or if a snapshot replaces the events
     * @param method the rpc that caused the last event, or an empty string
     * @param principal the principal on whose behalf the rpc was called, or an empty string
     * @param state the initial state if the entity is deleted or has no events yet
     */
    public record StateAt(
            long revision, @Nullable Instant time, String method, String principal, Message state, boolean isDeleted) {}

    /** Replays the history of one entity. */
    private final class Replay<S extends Message, E extends Message> {
        private final CommandPipeline<S, E> pipeline;
        private final String name;
        private final long startedNanos = System.nanoTime();
        private EventRecord last = EventRecord.getDefaultInstance();

        Replay(Entity<S, E> entity, String id) {
            this.pipeline = CommandPipeline.of(entity, id, CommandPipeline.Limits.NO_OUTCOMES);
            this.name = new EntityName(entity.type().name(), id).text();
        }

        /** Replays up to a revision, or up to the last event that is not after a time. */
        StateAt to(long revision, @Nullable Instant time) {
            var timeMax = time == null ? SnapshotRange.ALL.timeMax() : time;
            // Only the last event contains its time and its cause,
            // so a snapshot before this event is preferred to one after it.
            restore(new SnapshotRange(0, Math.max(0, revision - 1), SnapshotRange.ALL.timeMin(), timeMax));
            while (pipeline.revision() < revision) {
                if (System.nanoTime() - startedNanos > REPLAY_MAX.toNanos())
                    throw new NotServing("the replay to revision " + revision + " of " + name + " takes too long");
                var page = page(revision);
                if (page.isEmpty()) {
                    if (restore(new SnapshotRange(revision, revision, SnapshotRange.ALL.timeMin(), timeMax))) break;
                    throw removed(revision);
                }
                for (var stored : page) {
                    var event = StoredEvents.require(stored);
                    var isNext = stored.revision() == pipeline.revision() + 1;
                    if (!isNext && !OwnEvents.needsNoPast(event)) throw removed(revision);
                    if (!isNext
                            && time != null
                            && Instant.ofEpochMilli(event.getTimeMillis()).isAfter(time))
                        throw removed(stored.revision() - 1);
                    if (time != null
                            && Instant.ofEpochMilli(event.getTimeMillis()).isAfter(time)) return stateAt();
                    pipeline.replay(event, stored.revision());
                    last = event;
                }
            }
            return stateAt();
        }

        CommandPipeline.Version<S, E> version(int replyBytesMax) {
            var at = pipeline.version();
            return new CommandPipeline.Version<>(
                    at.entity(),
                    at.id(),
                    at.revision(),
                    at.state(),
                    at.isDeleted(),
                    replyBytesMax,
                    at.generation(),
                    null);
        }

        private IllegalArgumentException removed(long revision) {
            return new IllegalArgumentException("The events of " + name + " up to revision " + revision
                    + " are no longer stored, nor is a snapshot that replaces them");
        }

        private List<StoredEvent> page(long revision) {
            var page = new ArrayList<StoredEvent>();
            join(store.replay(name, pipeline.revision() + 1, revision, PAGE, page::add));
            return page;
        }

        /** Returns false if there is no snapshot in this range. */
        private boolean restore(SnapshotRange range) {
            var snapshot = join(snapshots.load(name, range));
            snapshot.ifPresent(found -> pipeline.restore(found.envelope().getSnapshot()));
            return snapshot.isPresent();
        }

        private StateAt stateAt() {
            var time = last.getTimeMillis() == 0 ? null : Instant.ofEpochMilli(last.getTimeMillis());
            return new StateAt(
                    pipeline.version().shownRevision(),
                    time,
                    last.getMethod(),
                    last.getPrincipal(),
                    pipeline.state(),
                    pipeline.isDeleted());
        }
    }
}
