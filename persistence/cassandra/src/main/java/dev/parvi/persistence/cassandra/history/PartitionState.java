package dev.parvi.persistence.cassandra.history;

import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.epochs.AppendId;
import java.util.UUID;

/**
 * The state of one partition of an entity's history when it was read. The state of the last partition, the tail, contains the end of the
 * history. The methods that return another state compute the effect of a write, and have no side effects: {@code WriteProtocolTest} runs
 * them in a model.
 */
public final class PartitionState {
    /** The state of an entity without events. */
    static final PartitionState NONE = missing(0);

    private final Draft is;

    private PartitionState(Draft is) {
        this.is = is;
    }

    /** Returns the state of a partition that does not exist. */
    static PartitionState missing(long bucket) {
        var missing = new Draft();
        missing.bucket = bucket;
        return new PartitionState(missing);
    }

    /**
     * Creates the state from the columns that the last conditional write has set. If the owner has appended plainly since then, some of these columns
     * are outdated, and are replaced with the values in the column {@code plain}.
     */
    static PartitionState read(Draft committed) {
        if (committed.cas.isPlain()) {
            var plain = committed.cas.plain();
            committed.head = plain.head();
            committed.bytes = plain.bytes();
            committed.epoch = plain.epoch();
            committed.from = plain.from();
        }
        return new PartitionState(committed);
    }

    /** Returns the partition's number, from 0. */
    public long bucket() {
        return is.bucket;
    }

    /** Returns false for a partition that the next append creates. */
    boolean exists() {
        return is.cas.head() != null;
    }

    /** Returns the revision of the partition's first event. */
    public long first() {
        return is.first;
    }

    /** Returns the last revision up to the end of this partition. For the tail, that is the entity's last revision, or 0 if it has no events. */
    public long head() {
        return is.head;
    }

    /** Returns the total size of the partition's events. */
    long bytes() {
        return is.bytes;
    }

    /** Returns whether the next append must start a new partition. */
    public boolean isSealed() {
        return is.isSealed;
    }

    /** Returns the revision up to which the entity's events were deleted. */
    public long deleted() {
        return is.deleted;
    }

    /** Returns the feed's epoch in which the last append was announced, 0 if there is none. */
    long epoch() {
        return is.epoch;
    }

    /** Returns the revision of the last append's first event. */
    public long from() {
        return is.from;
    }

    /** Returns the condition of the next conditional write. */
    public CasState cas() {
        return is.cas;
    }

    public Term term() {
        return is.cas.term();
    }

    /** Returns the state of the next partition, which does not exist yet. This partition must be sealed. */
    PartitionState next() {
        var next = new Draft(is);
        next.bucket++;
        next.first = is.head + 1;
        next.bytes = 0;
        next.isSealed = false;
        next.cas = CasState.NOTHING;
        return new PartitionState(next);
    }

    /** Returns the state after a conditional write by this store that stores the append under this epoch. */
    PartitionState afterConditionalWrite(Append append, long epoch, UUID self) {
        var after = after(append, epoch);
        after.cas = is.cas.committed(append.lastRevision(), self);
        return new PartitionState(after);
    }

    /** Returns the state after a plain append by the owner. */
    PartitionState added(Append append, long epoch) {
        var after = after(append, epoch);
        after.cas = is.cas.added(PlainHead.of(term(), new PartitionState(after)));
        return new PartitionState(after);
    }

    private Draft after(Append append, long epoch) {
        var after = new Draft(is);
        after.head = append.lastRevision();
        after.bytes += append.sizeBytes();
        after.isSealed = false;
        after.epoch = epoch;
        after.from = append.expectedRevision() + 1;

        return after;
    }

    /** Returns the state after a conditional write by this store that sets {@link #isSealed} and {@link #deleted}, but changes no events. */
    PartitionState afterConditionalWrite(boolean isSealed, long deleted, UUID self) {
        var after = new Draft(is);
        after.isSealed = isSealed;
        after.deleted = deleted;
        after.cas = is.cas.committed(is.head, self);
        return new PartitionState(after);
    }

    /** Returns the state after a conditional write by this store that moves the head past events which count as deleted. */
    PartitionState skippedTo(long revision, UUID self) {
        var after = new Draft(is);
        after.head = revision;
        after.from = revision + 1;
        return new PartitionState(after).afterConditionalWrite(true, revision, self);
    }

    /**
     * Returns the state without the last append. An owner appends only after its previous append was acknowledged, so the feed is certain to find the
     * remaining events.
     */
    PartitionState withoutLast() {
        var before = new Draft(is);
        before.head = is.from - 1;

        return new PartitionState(before);
    }

    /**
     * Returns the state after a takeover by this store. Committed events are kept. The last plain append is kept if a quorum has it.
     * Otherwise, it is discarded, and was never acknowledged.
     */
    PartitionState takenOver(boolean isLastThere, UUID self) {
        // A partition without a term is from schema version 2. If its idempotency keys were deleted, the tombstone has
        // the time of a clock as its timestamp. Plain appends have far lower timestamps, so the tombstone would hide
        // their keys too. Such a partition is therefore sealed, and later appends go to a new partition.
        var mustSeal = is.cas.term().equals(Term.NONE) && is.deleted >= is.first;
        var kept = isLastThere || !is.cas.isPlain() ? this : withoutLast();
        return kept.afterConditionalWrite(mustSeal, is.deleted, self);
    }

    /** Returns the number of events in the last append. */
    long lastCount() {
        return is.head - is.from + 1;
    }

    /**
     * Returns whether an event with this timestamp was added plainly in this term. A replica may still have a discarded event with the same revision,
     * but that event has the timestamp of an earlier term.
     */
    boolean isOfTerm(long revision, long timestamp) {
        return timestamp == term().timestamp(revision);
    }

    /** Returns whether this state is newer than the other one. Histories only grow, except for events that a conditional write discards. */
    boolean isNewerThan(PartitionState other) {
        if (is.bucket != other.is.bucket) return is.bucket > other.is.bucket;
        var terms = Long.compare(term().number(), other.term().number());
        return terms != 0 ? terms > 0 : is.head > other.is.head;
    }

    /** Returns whether this event was added plainly and may not have reached a quorum. The next takeover decides whether the event is kept. */
    public boolean isUncertain(long revision) {
        return is.cas.isPlain() && is.from <= revision && revision <= is.head;
    }

    /**
     * Returns whether the last write to the partition was an append. That is either a plain append, or the conditional write that created the
     * partition with its first events. Later conditional writes never append.
     */
    boolean endsWithAppend() {
        return is.cas.isPlain() || term().number() == 1 && is.from == is.first && is.head >= is.first;
    }

    AppendId lastAppend(String entity) {
        return new AppendId(is.cas.owner(), entity, is.bucket, term().number(), is.head, is.epoch);
    }

    /** Returns the partition that contains the last append. An append is never split between two partitions. */
    long lastBucket() {
        return is.from < is.first ? is.bucket - 1 : is.bucket;
    }

    boolean isFull(CassandraSettings settings) {
        return exists()
                && (is.isSealed
                        || is.head - is.first + 1 >= settings.bucketEventsMax()
                        || is.bytes >= settings.bucketBytesMax());
    }

    /** Returns whether this is the given partition, without a conditional write since the given term began. */
    boolean isIn(long bucket, Term term) {
        return is.bucket == bucket && term().equals(term);
    }

    /** A mutable state for construction. Most fields are numbers that a constructor's arguments could swap, so each is set by its name. */
    static final class Draft {
        long bucket;
        long first = 1;
        long head;
        long bytes;
        boolean isSealed;
        long deleted;
        long epoch;
        long from = 1;

        CasState cas = CasState.NOTHING;

        Draft() {}

        private Draft(Draft before) {
            bucket = before.bucket;
            first = before.first;
            head = before.head;
            bytes = before.bytes;
            isSealed = before.isSealed;
            deleted = before.deleted;
            epoch = before.epoch;
            from = before.from;

            cas = before.cas;
        }
    }
}
