package dev.parvi.persistence;

import com.google.protobuf.ByteString;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.EventStore.StoredEvent;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Appends and reads the events of one entity, fenced by revision. A part of the {@link EventStore}. */
public interface EventLog {
    /**
     * Stores the events, all or none, if the entity's head equals the expected revision. Appends of one caller are stored in the order of
     * the calls. If the same writer repeats an append that was stored, the result is {@link Appended}.
     */
    CompletableFuture<AppendResult> append(Append append);

    /** Returns whether an append can have {@linkplain Append#companions companions}. */
    default boolean appendsTogether() {
        return false;
    }

    /**
     * Returns whether an append of a node that was removed can still follow the head that {@code recover} has returned. It cannot if the store
     * reads the roster in the transaction of each append.
     */
    default boolean mayGetLateAppend(String entity) {
        return false;
    }

    /** Returns the limits of one append. Larger ones are refused, so callers should divide them where possible. */
    default AppendLimits appendLimits() {
        return AppendLimits.NONE;
    }

    /** Returns the revision of the entity's last event, 0 if it has none. Deleting events does not lower it. */
    CompletableFuture<Long> head(String entity);

    /** Returns the head for a caller that polls it. The result may miss the appends of other processes in the last tenth of a second. */
    default CompletableFuture<Long> recentHead(String entity) {
        return head(entity);
    }

    /**
     * Returns the head for an entity that this process serves from now on. Events up to this revision are stored permanently, even if their
     * writer got no answer.
     */
    default CompletableFuture<Long> recover(String entity) {
        return head(entity);
    }

    /**
     * Passes the events with revisions in {@code [from, to]} to the consumer in order, at most {@code max}. Fails with {@link
     * DamagedRecord} if one is missing or corrupt.
     */
    CompletableFuture<Void> replay(String entity, long from, long to, long max, Consumer<StoredEvent> onEvent);

    /**
     * Returns the entity's events that were stored with this key, in either {@linkplain dev.parvi.entity.KeySpelling spelling}, newest
     * first. Deleted events are not included, and an empty key has none. A store may index keys by hash, so the result can contain events
     * with other keys: compare the keys.
     */
    CompletableFuture<List<StoredEvent>> find(String entity, String key);

    /** Implements {@link DeliveryStore#prefetch}. It pays off for a store in which each request takes a round trip. */
    default CompletableFuture<List<List<StoredEvent>>> prefetch(List<DeliveryStore.Range> ranges) {
        return CompletableFuture.completedFuture(Collections.nCopies(ranges.size(), List.of()));
    }

    /** Removes the events up to and including this revision. The head and the fence remain. */
    CompletableFuture<Void> deleteTo(String entity, long revision);

    /**
     * Removes all events, and moves the head forward to this revision, as if the events up to it had been stored and removed. It is for a copy, which
     * has no other writer. Does nothing if the head is not before the revision.
     */
    default CompletableFuture<Void> skipTo(String entity, long revision) {
        return Futures.repeat(() -> head(entity).thenCompose(head -> {
            if (head >= revision) return CompletableFuture.completedFuture(false);
            var empty = Collections.nCopies((int) Math.min(revision - head, 200), new Record(ByteString.EMPTY, ""));
            return append(new Append(entity, head, "parvi-import", empty))
                    .thenCompose(any -> deleteTo(entity, head + empty.size()))
                    .thenApply(done -> true);
        }));
    }

    /**
     * Events to store.
     *
     * @param expectedRevision the head that the writer expects; the first record gets the next revision
     * @param writer identifies one incarnation of the entity, which distinguishes a retry from another writer
     * @param companions appends to other logs, one for each, that are stored in the same transaction. If any of them is fenced, so is this one
     */
    record Append(String entity, long expectedRevision, String writer, List<Record> records, List<Append> companions) {

        /** Creates an append without companions. */
        public Append(String entity, long expectedRevision, String writer, List<Record> records) {
            this(entity, expectedRevision, writer, records, List.of());
        }

        public Append {
            companions = List.copyOf(companions);
            records = List.copyOf(records);
            if (records.isEmpty()) throw new IllegalArgumentException("an append to " + entity + " without events");
            if (expectedRevision < 0)
                throw new IllegalArgumentException("an append to " + entity + " at revision " + expectedRevision);
        }

        /** Returns the head after this append. */
        public long lastRevision() {
            return expectedRevision + records.size();
        }

        /** Returns the entries in indexes that the entity has after this append, or null if they do not change. */
        public @Nullable Set<ListEntry> entries() {
            for (var n = records.size() - 1; n >= 0; n--) {
                var entries = records.get(n).entries();
                if (entries != null) return entries;
            }
            return null;
        }

        /** Returns the size that counts against the limits of queues. */
        public long sizeBytes() {
            var sum = 128L + entity.length();
            for (var record : records) sum += record.sizeBytes();
            for (var companion : companions) sum += companion.sizeBytes();
            return sum;
        }
    }

    /**
     * The limits of one append.
     *
     * @param bytesMax the maximum of {@link Append#sizeBytes}
     * @param recordsMax the maximum number of events
     */
    record AppendLimits(long bytesMax, int recordsMax) {
        /** No limits. */
        public static final AppendLimits NONE = new AppendLimits(Long.MAX_VALUE, Integer.MAX_VALUE);
    }

    /** The result of an append. */
    sealed interface AppendResult {
        /** Calls the function for this result. */
        <T> T fold(Function<Appended, T> onAppended, Function<Fenced, T> onFenced);
    }

    /** The events were stored; the entity's head is now {@code revision}. */
    record Appended(long revision) implements AppendResult {
        @Override
        public <T> T fold(Function<Appended, T> onAppended, Function<Fenced, T> onFenced) {
            return onAppended.apply(this);
        }
    }

    /** Nothing was stored: the head was {@code headRevision}, and another writer has appended to this log or to that of a companion. */
    record Fenced(long headRevision) implements AppendResult {

        /** Returns the reason for a log or a caller. */
        public String describe(Append append) {
            return headRevision == append.expectedRevision()
                    ? "another attempt of the delivery has stored its step or outcome first, and repeats the command"
                    : "fence lost: " + append.entity() + " expected revision " + append.expectedRevision()
                            + " and found " + headRevision;
        }

        @Override
        public <T> T fold(Function<Appended, T> onAppended, Function<Fenced, T> onFenced) {
            return onFenced.apply(this);
        }
    }
}
