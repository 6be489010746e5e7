package dev.parvi.persistence.cassandra.history;

import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.AppendResult;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventLog.Fenced;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.connection.Requests.RequestFailure;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Executes one append and determines its outcome. If this store owns the entity, it inserts the events plainly and then checks for fences.
 * The first append of a partition is a conditional write.
 */
public final class CassandraAppends {
    private static final int TRIES_MAX = 5;
    private static final long PAUSE_MILLIS_MIN = 50;
    private static final long PAUSE_MILLIS_MAX = 500;

    private final Requests requests;
    private final Cql cql;
    private final Partitions partitions;
    private final Histories histories;
    private final ConditionalWrites conditionalWrites;
    private final Fences fences;
    private final Announcements announcements;
    private final CassandraSettings settings;
    private final WritePermit permit;

    public CassandraAppends(
            Requests requests,
            Cql cql,
            Partitions partitions,
            Histories histories,
            ConditionalWrites conditionalWrites,
            Fences fences,
            Announcements announcements,
            CassandraSettings settings,
            WritePermit permit) {
        this.permit = permit;
        this.requests = requests;
        this.cql = cql;
        this.partitions = partitions;
        this.histories = histories;
        this.conditionalWrites = conditionalWrites;
        this.fences = fences;
        this.announcements = announcements;
        this.settings = settings;
    }

    /**
     * Fails with {@link NotServing}, with {@link OutcomeUnknown}, or with {@link DamagedRecord} if stored events are damaged.
     *
     * @param onDoubt called if the append was sent but its outcome is unknown, before the attempts to determine the outcome begin
     */
    public CompletableFuture<AppendResult> execute(Append append, Runnable onDoubt) {
        return execute(append, 1, onDoubt);
    }

    private CompletableFuture<AppendResult> execute(Append append, int tries, Runnable onDoubt) {
        return attempt(append)
                .handle((result, failure) -> {
                    if (failure == null && result.isPresent()) return CompletableFuture.completedFuture(result.get());
                    forget(append.entity());
                    if (failure == null)
                        return tries < TRIES_MAX
                                ? execute(append, tries + 1, onDoubt)
                                : CompletableFuture.<AppendResult>failedFuture(
                                        new NotServing("other nodes write to " + append.entity() + " continuously"));
                    var cause = Failures.cause(failure);
                    if (cause instanceof Uncertain) {
                        onDoubt.run();
                        return resolve(append, cause, requests.host().nanos(), 0);
                    }
                    return CompletableFuture.<AppendResult>failedFuture(RequestFailure.toContract(cause));
                })
                .thenCompose(result -> result);
    }

    /**
     * Makes one attempt at the append. Returns its result, or an empty result if the history has changed meanwhile and nothing was stored.
     *
     * <p>Fails with {@link Uncertain} if the append may have been stored. Another attempt is then safe, because it first recovers the history. That
     * recovery finds the events if they were stored, and otherwise ensures that a write of the earlier attempt cannot take effect later.
     */
    private CompletableFuture<Optional<AppendResult>> attempt(Append append) {
        var hold = fences.find(append.entity());
        if (hold != null && hold.tail().head() == append.expectedRevision()) return write(append, hold.tail());
        // If the cached tail shows an entity without events, no further recovery is needed. The first append is a
        // conditional write, so it is refused if the entity has got events since.
        var known = append.expectedRevision() == 0 ? partitions.find(append.entity()) : null;
        if (known != null && !known.exists()) return write(append, known);
        return conditionalWrites
                .recover(append.entity())
                .thenCompose(
                        tail -> tail.head() == append.expectedRevision() ? write(append, tail) : compare(append, tail));
    }

    private CompletableFuture<Optional<AppendResult>> compare(Append append, PartitionState tail) {
        return histories
                .holds(append, tail)
                .thenApply(isStored ->
                        Optional.of(isStored ? new Appended(append.lastRevision()) : new Fenced(tail.head())));
    }

    /**
     * Determines the outcome of an append that was sent, by repeating it. Tries again after a transient failure, such as a missing response, until
     * {@code resolve-timeout} has passed. Any other failure ends the attempts.
     */
    private CompletableFuture<AppendResult> resolve(Append append, Throwable last, long since, int tries) {
        if (requests.host().nanos() - since > settings.resolveTimeout().toNanos())
            return CompletableFuture.failedFuture(new OutcomeUnknown(
                    "Cassandra did not confirm whether " + append.entity() + " is at revision " + append.lastRevision(),
                    unwrap(last)));
        return attempt(append)
                .handle((result, failure) -> {
                    if (failure == null && result.isPresent()) return CompletableFuture.completedFuture(result.get());
                    forget(append.entity());
                    if (failure != null && !RequestFailure.isTransient(unwrap(failure)))
                        return CompletableFuture.<AppendResult>failedFuture(unresolved(append, unwrap(failure)));
                    // While Cassandra does not answer, later attempts are refused with NotServing, which explains
                    // nothing. So the earlier failure, the request that got no response, is kept as the cause to
                    // report.
                    var why = failure == null || unwrap(failure) instanceof NotServing ? last : failure;
                    return later(tries).thenCompose(paused -> resolve(append, why, since, tries + 1));
                })
                .thenCompose(next -> next);
    }

    /**
     * Converts a failure that another attempt cannot resolve. A damaged record is reported as such. After any other failure, the append may still
     * have been stored, so its outcome is unknown.
     */
    private static RuntimeException unresolved(Append append, Throwable cause) {
        if (cause instanceof DamagedRecord damaged) return damaged;
        return new OutcomeUnknown(
                "cannot determine whether " + append.entity() + " is at revision " + append.lastRevision() + ": "
                        + cause.getMessage(),
                cause);
    }

    private static Throwable unwrap(Throwable failure) {
        var cause = Failures.cause(failure);
        return cause instanceof Uncertain uncertain ? Failures.cause(uncertain.cause) : cause;
    }

    /** Appends after this tail. The caller must have recovered the entity, so that this store owns the tail if it takes plain appends. */
    private CompletableFuture<Optional<AppendResult>> write(Append append, PartitionState tail) {
        var written = tail.exists() && !tail.isFull(settings) ? add(append, tail) : begin(append, tail);
        return written.thenApply(
                isStored -> isStored ? Optional.of(new Appended(append.lastRevision())) : Optional.empty());
    }

    /** Inserts the events without a condition. The append is acknowledged only after a check for fences. */
    private CompletableFuture<Boolean> add(Append append, PartitionState tail) {
        return permit.check(append.entity())
                .thenCompose(
                        permitted -> announcements.announce(append.entity(), tail, epoch -> tail.added(append, epoch)))
                .thenCompose(after -> add(append, tail, after));
    }

    private CompletableFuture<Boolean> add(Append append, PartitionState tail, PartitionState after) {
        var entity = append.entity();
        var hold = fences.find(entity);
        // While the append was being announced, a reader of the feed may have taken over the entity. The history may
        // then have events that this append does not expect, so the append is not sent.
        if (hold == null || hold.tail() != tail) return withdraw(entity, after);
        return inDoubt(requests.send(cql.add(append, after)))
                .thenCompose(added -> confirm(entity, after, fences.check()))
                .thenApply(confirmed -> {
                    if (!fences.move(entity, hold, after))
                        throw new Uncertain(new NotServing("another node has taken over " + entity));
                    partitions.remember(entity, after);
                    return true;
                });
    }

    /** Makes the first append of a partition, after sealing the previous partition. */
    private CompletableFuture<Boolean> begin(Append append, PartitionState tail) {
        if (!tail.exists()) return agreeOn(append, tail);
        var sealed = tail.isSealed() ? CompletableFuture.completedFuture(true) : seal(append.entity(), tail);
        // Each partition records up to which revision the entity's events are deleted, and a new partition copies that
        // value from the sealed partition. Another store may have changed the value since the tail was read, so the
        // sealed partition is read again.
        return sealed.thenCompose(isSealed -> isSealed
                ? partitions.at(append.entity(), tail.bucket()).thenCompose(last -> agreeOn(append, last.next()))
                : CompletableFuture.completedFuture(false));
    }

    private CompletableFuture<Boolean> agreeOn(Append append, PartitionState tail) {
        return announcements
                .announce(append.entity(), tail, epoch -> tail.afterConditionalWrite(append, epoch, fences.self()))
                .thenCompose(after -> agreeOn(append, tail, after));
    }

    private CompletableFuture<Boolean> agreeOn(Append append, PartitionState tail, PartitionState after) {
        var entity = append.entity();
        var hold = fences.begin(entity);
        return inDoubt(conditionalWrites.agree(entity, tail, cql.append(append, tail, after)))
                .thenCompose(isCommitted -> {
                    if (!isCommitted) return withdraw(entity, after);
                    return confirm(entity, after, Futures.done()).thenApply(confirmed -> {
                        fences.move(entity, hold, after);
                        partitions.remember(entity, after);
                        return true;
                    });
                });
    }

    private CompletableFuture<Boolean> seal(String entity, PartitionState tail) {
        fences.release(entity);
        var after = tail.afterConditionalWrite(true, tail.deleted(), fences.self());
        return inDoubt(conditionalWrites.agree(entity, tail, cql.agree(entity, tail, after)));
    }

    /**
     * Confirms that the feed will find a stored append, and also waits for {@code otherRead}, such as the check for fences. If the append's epoch
     * has closed meanwhile, this method fails with {@link Uncertain}, as if the write had got no response. The append is then resolved by a
     * recovery, which announces it again.
     */
    private CompletableFuture<Void> confirm(String entity, PartitionState after, CompletableFuture<Void> otherRead) {
        return announcements
                .confirm(entity, after)
                .thenAcceptBoth(otherRead, (isConfirmed, read) -> {
                    if (!isConfirmed) throw new NotServing("the change feed may have passed the append to " + entity);
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(new Uncertain(failure)));
    }

    private CompletableFuture<Boolean> withdraw(String entity, PartitionState after) {
        announcements.withdraw(entity, after);
        return CompletableFuture.completedFuture(false);
    }

    private void forget(String entity) {
        partitions.forget(entity);
        fences.release(entity);
    }

    /**
     * Turns the failure of a write that got no response into {@link Uncertain}. This applies to seals as well as appends, because another node may
     * still complete either write.
     */
    private static <T> CompletableFuture<T> inDoubt(CompletableFuture<T> written) {
        return written.exceptionallyCompose(failure -> {
            var cause = Failures.cause(failure);
            return CompletableFuture.failedFuture(
                    RequestFailure.of(cause) == RequestFailure.UNCERTAIN ? new Uncertain(cause) : cause);
        });
    }

    private CompletableFuture<Void> later(int tries) {
        var most = Math.min(PAUSE_MILLIS_MAX, PAUSE_MILLIS_MIN << Math.min(tries, 10));
        var pause = requests.host().random().nextLong(most / 2, most);
        return requests.host().after(pause);
    }

    /** Signals that a write was sent and may have been stored, but cannot be acknowledged yet, for example because it got no response. */
    private static final class Uncertain extends RuntimeException {
        private final Throwable cause;

        Uncertain(Throwable cause) {
            super(cause);
            this.cause = cause;
        }
    }
}
