package dev.parvi.core.logs;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.MessageBytes;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The events of entities and of Parvi's own logs in a store. All methods return at once, and their futures may complete on any thread. */
public interface Logs {
    /** Returns the revision of the last event, 0 if there is none. */
    CompletableFuture<Long> head(String log);

    /** Returns the head for a caller that will append. No earlier append whose answer was lost changes the events up to it. */
    CompletableFuture<Long> recover(String log);

    /** Returns the first events with revisions in {@code [from, to]}, at most {@code max}. Returns none only if there are none. */
    CompletableFuture<List<Entry>> read(String log, long from, long to, int max);

    /** Returns the events up to a head that was read whose outcomes have this key, in either spelling, oldest first. */
    CompletableFuture<List<Entry>> find(String log, String key, long head);

    /** Returns whether the store accepts these events in one append. */
    default boolean fits(List<EventRecord> events) {
        return true;
    }

    /** Stores all events or none. Returns false if the head is not the expected one. After a failure, they may still be stored. */
    CompletableFuture<Boolean> append(String log, long expectedHead, List<EventRecord> events);

    /** Returns whether an append can have companions. */
    default boolean appendsTogether() {
        return false;
    }

    /** Returns whether an append of a node that was removed can still follow the head that {@link #recover} has returned. */
    default boolean mayGetLateAppend(String log) {
        return false;
    }

    /**
     * Stores the events of several logs, all or none. Returns false if any head is not the expected one.
     *
     * @param companions each for another log; none unless the store {@link #appendsTogether}
     */
    default CompletableFuture<Boolean> append(LogAppend append, List<LogAppend> companions) {
        if (!companions.isEmpty()) throw new UnsupportedOperationException("this store writes each log on its own");
        return append(append.log(), append.expectedHead(), append.events());
    }

    /** Removes the events and snapshots up to this revision. The head remains. */
    CompletableFuture<Void> erase(String log, long revision);

    /** Returns the last event, unless it is gone or there is none. A damaged one has no content. */
    default CompletableFuture<Optional<Entry>> last(String log) {
        return head(log).thenCompose(head -> LogPages.first(this, log, Math.max(1, head), head));
    }

    /** Returns an event with one of Parvi's own messages. */
    static EventRecord.Builder event(Message payload) {
        return EventRecord.newBuilder()
                .setType(payload.getDescriptorForType().getFullName())
                .setPayload(payload.toByteString());
    }

    /** Returns the outcomes that these entries have. */
    static List<OutcomeRecord> outcomesOf(List<Entry> entries) {
        return entries.stream()
                .map(Entry::event)
                .filter(EventRecord::hasOutcome)
                .map(EventRecord::getOutcome)
                .toList();
    }

    /** A failure of {@link #read} that no later attempt repairs. */
    interface Damaged {
        long revision();
    }

    /** A stored event. It has no type if it is unreadable. */
    record Entry(String log, long revision, EventRecord event) {
        public ShownRevision shown() {
            return ShownRevision.of(revision, event.getGeneration());
        }

        /** Returns {@link #shown} for a message or a key. */
        public long shownRevision() {
            return shown().value();
        }

        public boolean isTombstone() {
            return CommandPipeline.isTombstone(event);
        }

        /** Returns whether the event makes its entity lose the earlier ones: it is a deletion, an erasure or an expiry. */
        public boolean endsPast() {
            return isTombstone() || OwnEvents.forgets(event, revision);
        }

        /** Returns whether the event has a message of this type. */
        public boolean has(Message prototype) {
            return event.getType().equals(prototype.getDescriptorForType().getFullName());
        }

        /** Returns the message of an event that Parvi has stored for itself. */
        public <M extends Message> M payload(M prototype) {
            try {
                if (has(prototype)) return MessageBytes.parse(prototype, event.getPayload());
                throw new InvalidProtocolBufferException("it has the type \"" + event.getType() + "\"");
            } catch (InvalidProtocolBufferException damaged) {
                throw new IllegalStateException("revision " + revision + " of " + log + " is not readable", damaged);
            }
        }
    }
}
