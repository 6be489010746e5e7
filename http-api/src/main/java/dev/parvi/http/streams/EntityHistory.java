package dev.parvi.http.streams;

import com.google.protobuf.Message;
import dev.parvi.core.lists.IndexTotals;
import dev.parvi.core.lists.ListPlan;
import dev.parvi.core.lists.TotalsPlan;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Rejection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Provides access to stored events, outcomes and lists of entities for the HTTP server. Operations fail with {@link NotServing} if the
 * store is not available.
 */
public interface EntityHistory {
    /**
     * Returns at most {@code max} events after a revision, in order, and leaves out only deleted events. The revision may be that of an event
     * that a restore has lost. Long events can end the list earlier; it is empty only at the end of the history.
     */
    CompletableFuture<List<PastEvent>> read(EntityType<?, ?> type, String id, long beyond, int max);

    /**
     * Completes with the revision of the entity's last event as soon as that is greater than {@code beyond}. May complete earlier with the
     * current revision, and does so after {@code atMost}.
     */
    CompletableFuture<Long> awaitHead(EntityType<?, ?> type, String id, long beyond, Duration atMost);

    /** Like {@link #awaitHead} for the entity of a command. For {@code Run}, it may ignore the events before the end of the process. */
    default CompletableFuture<Long> awaitChange(EntityCommand about, long beyond, Duration atMost) {
        return awaitHead(about.type(), about.id(), beyond, atMost);
    }

    /**
     * Returns events of all entities of a type: each at least once, and those of one entity in order.
     *
     * @param cursor empty for the start, {@link #changesEnd} for new events, then {@link Changes#next}. An invalid cursor causes a {@link
     *     Rejection} of the field {@code cursor}
     */
    CompletableFuture<Changes> changes(EntityType<?, ?> type, String cursor, int max);

    /** Returns a cursor after all events that were acknowledged before this call. It can take as long as the feed is delayed. */
    CompletableFuture<String> changesEnd();

    /** Returns at once a cursor before all events that are acknowledged from now on. Earlier events may follow it too. */
    default CompletableFuture<String> recentCursor() {
        return changesEnd();
    }

    /**
     * Returns the outcome of the command with this key, or an empty result if none is stored. Outcomes of acknowledged commands with events
     * are available as long as the last of their events is stored. Fails with a {@link Rejection} if the key has expired, or belongs to
     * another principal.
     */
    CompletableFuture<Optional<PastCommand>> outcome(EntityType<?, ?> type, String id, String key, String principal);

    /**
     * Returns entities of a type that have events or a snapshot and are not deleted, in an order that depends on the store. A complete
     * iteration contains every entity that existed at its start once, and may contain newer ones.
     *
     * @param prefix the prefix of the ids; empty for all entities
     * @param cursor empty for the start, then {@link Listed#next}. An invalid cursor causes a {@link Rejection} of the field {@code cursor}
     */
    CompletableFuture<Listed> entities(EntityType<?, ?> type, String prefix, String cursor, int max);

    /**
     * Returns entities whose states match a plan, in its order. Each acknowledged command is taken into account. Fails with {@link
     * NotServing} while the index is being built.
     *
     * @param cursor empty for the start, then {@link Listed#next}. An invalid cursor causes a {@link Rejection} of the field {@code cursor}
     */
    CompletableFuture<Listed> list(EntityType<?, ?> type, ListPlan plan, String cursor, int max);

    /** Returns the totals of a plan. Fails like {@link #list}, and with a {@link Rejection} if they are too large. */
    default CompletableFuture<IndexTotals> totals(EntityType<?, ?> type, TotalsPlan plan) {
        return CompletableFuture.failedFuture(Rejection.of(Rejection.Code.UNIMPLEMENTED, "this history has no totals"));
    }

    /**
     * Answers a query without waiting for the owner of the entity to be certain or available: from the memory of this node if that has this
     * revision, or else from the store. Never fails.
     *
     * @param owner the usual way to the entity
     */
    default CompletableFuture<Available> available(EntityCommand query, long minRevision, EntityClient owner) {
        return owner.ask(query).thenApply(outcome -> new Available(outcome, false));
    }

    /** Returns the response to all commands, and to queries that need the owner, if a retry on this node would get the same. */
    default Optional<NotServing> whyReadOnly() {
        return Optional.empty();
    }

    /**
     * Returns the value of the header {@code Parvi-Placement}, or an empty string.
     *
     * @param entity the id with the type; empty to name only this node
     */
    default String placement(String entity) {
        return "";
    }

    /** An outcome that may lack commands that were acknowledged before the query began, if it says so. */
    record Available(CommandOutcome outcome, boolean mayBeOutdated) {}

    /**
     * One event.
     *
     * @param time the wall-clock time at which its command was accepted
     * @param method the rpc that caused it
     * @param traceparent the W3C trace context of the request that caused it; empty if it was not traced
     * @param event null if this release cannot read it; a {@link dev.parvi.protobuf.Tombstone} if it deleted the entity, and
     *     likewise the other {@link dev.parvi.entity.OwnEvents}
     * @param forgets whether the entity has forgotten all earlier events with this one
     * @param followsRemoved whether retention or an erasure has removed the event before this one, which the reader may not have got
     */
    record PastEvent(
            String id,
            long revision,
            Instant time,
            String method,
            String traceparent,
            @Nullable Message event,
            boolean forgets,
            boolean followsRemoved) {
        /** Creates an event of an entity that has removed none. */
        public PastEvent(
                String id, long revision, Instant time, String method, String traceparent, @Nullable Message event) {
            this(id, revision, time, method, traceparent, event, false, false);
        }
    }

    /**
     * A page of events of a type.
     *
     * @param next the cursor for the next page
     * @param isLast true if no further events are stored
     */
    record Changes(List<PastEvent> events, String next, boolean isLast) {
        public Changes {
            events = List.copyOf(events);
        }
    }

    /**
     * A completed command that has stored events.
     *
     * @param revision the revision of its last event
     * @param time the wall-clock time at which it was accepted
     * @param reply null if this release cannot read it
     */
    record PastCommand(
            long revision,
            Instant time,
            String method,
            @Nullable Message reply) {}

    /**
     * A page of entities. It can be empty although more pages follow.
     *
     * @param next the cursor for the next page; empty at the end
     */
    record Listed(List<EntityHead> entities, String next) {
        public Listed {
            entities = List.copyOf(entities);
        }
    }

    /** An entity with its revision at the time of the iteration. */
    record EntityHead(String id, long revision) {}
}
