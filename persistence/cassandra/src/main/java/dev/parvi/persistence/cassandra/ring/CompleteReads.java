package dev.parvi.persistence.cassandra.ring;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverTimeoutException;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.ReadTimeoutException;
import com.datastax.oss.driver.api.core.servererrors.UnavailableException;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.cassandra.connection.Clocks;
import dev.parvi.persistence.cassandra.connection.OverlappingQuorums;
import dev.parvi.persistence.cassandra.connection.Requests.SingleFlight;
import dev.parvi.persistence.cassandra.connection.StoreHost;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads from a quorum of a repaired ring, and from all replicas of any other. The package description explains the rules. */
public final class CompleteReads implements OverlappingQuorums {
    private static final Logger LOG = LoggerFactory.getLogger("dev.parvi.persistence.cassandra.CompleteReads");
    private static final Duration DETECTION_MAX = Duration.ofMinutes(1);

    private final CqlSession session;
    private final RingWatch watch;
    private final StoreHost host;
    private final Clocks clocks;
    private final Map<Node, SingleFlight<RingSource.View>> views = new ConcurrentHashMap<>();
    private final Map<Node, SingleFlight<String>> replications = new ConcurrentHashMap<>();
    private final SingleFlight<Boolean> otherServers;

    /** What a quorum's answer is worth. */
    private enum Answer {
        COMPLETE,
        /** Complete unless the only silent server has returned. */
        DOUBTFUL,
        OF_ANOTHER_RING,
        /** Its coordinator has failed since, or the ring was repaired only during the read. */
        UNCHECKED
    }

    public CompleteReads(CqlSession session, RingWatch watch, StoreHost host) {
        this.session = session;
        this.watch = watch;
        this.host = host;
        this.clocks = host.clocks();
        this.otherServers = new SingleFlight<>(this::areOtherServersUp, host.timer());
    }

    @Override
    public CompletableFuture<AsyncResultSet> execute(Statement<?> statement, boolean isOfEachAppend) {
        if (watch.last() == null) return watch.look().thenCompose(first -> execute(statement, isOfEachAppend));
        var isRead = statement instanceof BoundStatement bound
                && bound.getPreparedStatement().getQuery().startsWith("SELECT");
        return isRead ? read(statement, isOfEachAppend, true) : send(statement);
    }

    private CompletableFuture<AsyncResultSet> read(Statement<?> read, boolean isOfEachAppend, boolean mayRepeat) {
        var known = Objects.requireNonNull(watch.last());
        // A serial read also completes unfinished transactions.
        if (!known.record().isRepaired()
                && !Objects.requireNonNull(read.getConsistencyLevel()).isSerial()) return fromAll(read);
        return send(read)
                .thenCompose(rows -> judge(rows, known, isOfEachAppend).thenCompose(answer -> switch (answer) {
                    case COMPLETE -> CompletableFuture.completedFuture(rows);
                    case DOUBTFUL -> fromAllIfAvailable(read, rows);
                    case OF_ANOTHER_RING -> fromAll(read);
                    case UNCHECKED ->
                        mayRepeat
                                ? read(read, isOfEachAppend, false)
                                : CompletableFuture.failedFuture(
                                        new NotServing("Cassandra does not confirm which replicas it has read"));
                }));
    }

    /**
     * Blocks while reads time out. To a store that has just opened, a server that has died soon after its start looks like a replacement, until the
     * other servers take it for dead. The first request reports any other failure.
     */
    public void awaitFirstRead(RingRecords records) {
        var end = host.nanos() + DETECTION_MAX.toNanos();
        while (host.nanos() - end < 0) {
            var isLate = execute(records.anyRead(), false)
                    .handle((rows, failure) -> failure != null
                            && (Failures.cause(failure) instanceof DriverTimeoutException
                                    || Failures.cause(failure) instanceof ReadTimeoutException));
            if (!Failures.await(isLate)) return;
            LOG.info("Waiting for Cassandra, where a server may have just failed");
        }
    }

    @Override
    public boolean suffice() {
        var known = watch.last();
        return known != null
                && known.record().isRepaired()
                && !known.checksServers(clocks.now())
                && !known.checksReplication(true);
    }

    private CompletableFuture<Answer> judge(AsyncResultSet rows, KnownRing before, boolean isOfEachAppend) {
        var last = Objects.requireNonNull(watch.last());
        return (last.isRecent(clocks.now()) ? CompletableFuture.completedFuture(last) : watch.look())
                .thenCompose(known -> {
                    var record = known.record();
                    if (!record.isRepaired()) return CompletableFuture.completedFuture(Answer.OF_ANOTHER_RING);
                    if (record.version() != before.record().version())
                        return CompletableFuture.completedFuture(Answer.UNCHECKED);
                    if (known.checksServers(clocks.now()))
                        return ask(rows, views, watch.source()::view, view -> judge(view, known));
                    if (!known.checksReplication(isOfEachAppend))
                        return CompletableFuture.completedFuture(Answer.COMPLETE);
                    return ask(
                            rows,
                            replications,
                            watch.source()::replication,
                            replication ->
                                    replication.equals(record.topology().replication()) ? Answer.COMPLETE : onChange());
                });
    }

    private Answer judge(RingSource.View view, KnownRing known) {
        if (!view.topology().equals(known.record().topology())) return onChange();
        if (!known.hasReturningServer(view, clocks.now())) return Answer.COMPLETE;
        return known.countSilent(view) > 1 ? Answer.OF_ANOTHER_RING : Answer.DOUBTFUL;
    }

    private Answer onChange() {
        var unused = watch.look();
        return Answer.OF_ANOTHER_RING;
    }

    /** Asks the coordinator of these rows, in a request that begins after this call. */
    private <T> CompletableFuture<Answer> ask(
            AsyncResultSet rows,
            Map<Node, SingleFlight<T>> shared,
            Function<Node, CompletableFuture<T>> request,
            Function<T, Answer> judge) {
        var coordinator = Objects.requireNonNull(rows.getExecutionInfo().getCoordinator());
        return shared.computeIfAbsent(
                        coordinator, server -> new SingleFlight<>(() -> request.apply(server), host.timer()))
                .ask()
                .handle((found, failure) -> failure == null ? judge.apply(found) : Answer.UNCHECKED);
    }

    /** If the coordinator cannot ask all replicas although all other servers are up, it takes the silent server for dead, and has not used it for these rows. */
    private CompletableFuture<AsyncResultSet> fromAllIfAvailable(Statement<?> read, AsyncResultSet rows) {
        return send(read.setConsistencyLevel(ConsistencyLevel.ALL)
                        .setNode(rows.getExecutionInfo().getCoordinator()))
                .exceptionallyCompose(failure -> isUnavailable(failure)
                        ? otherServers
                                .ask()
                                .thenCompose(areUp -> areUp ? CompletableFuture.completedFuture(rows) : fromAll(read))
                        : CompletableFuture.failedFuture(failure));
    }

    /** Leaves out the silent server, which would delay each read if it is frozen. */
    private CompletableFuture<Boolean> areOtherServersUp() {
        var known = Objects.requireNonNull(watch.last());
        return watch.source()
                .identities(known::hasAnswered)
                .thenApply(up -> known.record().isRepaired() && up.size() >= known.localServers() - 1);
    }

    private CompletableFuture<AsyncResultSet> fromAll(Statement<?> read) {
        return send(read.setConsistencyLevel(ConsistencyLevel.ALL))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        isUnavailable(failure)
                                ? new NotServing(
                                        "a replica in Cassandra is down or missing, and reads need all replicas until the changed ring is repaired")
                                : failure));
    }

    private static boolean isUnavailable(Throwable failure) {
        var cause = Failures.cause(failure);
        return cause instanceof UnavailableException
                || cause instanceof AllNodesFailedException all
                        && all.getAllErrors().values().stream()
                                .flatMap(List::stream)
                                .anyMatch(UnavailableException.class::isInstance);
    }

    private CompletableFuture<AsyncResultSet> send(Statement<?> statement) {
        return session.executeAsync(statement).toCompletableFuture();
    }
}
