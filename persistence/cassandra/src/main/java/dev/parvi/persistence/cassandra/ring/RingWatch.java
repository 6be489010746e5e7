package dev.parvi.persistence.cassandra.ring;

import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.RiskKind;
import dev.parvi.persistence.cassandra.connection.Clocks.Moment;
import dev.parvi.persistence.cassandra.connection.Requests.SingleFlight;
import dev.parvi.persistence.cassandra.connection.StoreHost;
import dev.parvi.protobuf.Risk;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices changes of the ring and their repair, and keeps the {@link RingRecord} up to date. */
public final class RingWatch {
    private static final Logger LOG = LoggerFactory.getLogger("dev.parvi.persistence.cassandra.RingWatch");
    private static final Duration PERIOD = Duration.ofSeconds(5);
    private static final Duration REPAIRS_PERIOD = Duration.ofSeconds(15);

    /** A server that has joined accepts clients within this time. */
    private static final Duration MOVE_MAX = Duration.ofMinutes(2);

    private final RingSource source;
    private final RingRecords records;
    private final StoreHost host;
    private final SingleFlight<KnownRing> looks;

    // Only the running look uses these two.
    private final Map<UUID, Moment> answers = new HashMap<>();
    private @Nullable Move move;

    private volatile @Nullable KnownRing known;
    private volatile long repairedSinceMillis = -1;

    /** One server has joined or left a repaired ring while all servers answered. Each replica then passes its own data to its successor. */
    private record Move(UUID server, Moment seen, long millis) {}

    public RingWatch(RingSource source, RingRecords records, StoreHost host) {
        this.source = source;
        this.records = records;
        this.host = host;
        this.looks = new SingleFlight<>(() -> Futures.done().thenCompose(now -> lookNow()), host.timer());
    }

    /** Starts the background tasks. */
    public void start() {
        var repairs = new SingleFlight<>(this::findRepair, host.timer());
        host.every("store-ring", PERIOD, this::look);
        host.every("store-repairs", REPAIRS_PERIOD, repairs::ask);
    }

    RingSource source() {
        return source;
    }

    /** Returns null before the first look has ended. */
    @Nullable
    KnownRing last() {
        return known;
    }

    /** Returns the result of a look that begins after this call. */
    CompletableFuture<KnownRing> look() {
        return looks.ask();
    }

    /** Returns the risk as of the last look. */
    public Optional<Risk> risk() {
        return Optional.ofNullable(known)
                .map(KnownRing::record)
                .map(record -> record.isRepaired()
                        ? RiskKind.CHANGED_RING.absent("no change of the ring waits for a repair")
                        : RiskKind.CHANGED_RING.found(
                                describe(record)
                                        + ": reads need all replicas, so the loss of one server stops the service",
                                records.remedy(record)));
    }

    private static String describe(RingRecord record) {
        return record.isUnknown()
                ? "the store cannot show whether Cassandra's ring has changed"
                : "Cassandra's servers or replication have changed, and no complete repair has begun and ended since "
                        + Instant.ofEpochMilli(record.sinceMillis());
    }

    private CompletableFuture<Void> findRepair() {
        var last = known;
        if (last == null || last.record().isRepaired() || last.record().isUnknown()) return Futures.done();
        var since = last.record().sinceMillis();
        return source.isRepairedSince(since).thenAccept(isRepaired -> {
            if (isRepaired) repairedSinceMillis = since;
        });
    }

    /** Reads the record before the ring, so that an outdated view is not taken for a further change. */
    private CompletableFuture<KnownRing> lookNow() {
        var begun = host.clocks().now();
        var last = known;
        var own = Optional.ofNullable(last).map(KnownRing::record).filter(record -> !record.isUnknown());
        return source.identities(any -> true).thenCompose(servers -> {
            if (servers.isEmpty()) throw new NotServing("Cassandra does not answer");
            return (own.isEmpty() ? records.readFirst() : records.read()).thenCompose(stored -> {
                var before =
                        Stream.concat(stored.stream(), own.stream()).max(Comparator.comparingLong(RingRecord::version));
                var expected =
                        before.filter(any -> last == null || !last.isDisputed()).map(RingRecord::topology);
                return RingViews.ask(source, servers, expected, host.random()).thenCompose(views -> {
                    if (last != null) noteMove(last, views.common());
                    return decide(before, views.common(), servers)
                            .thenCompose(record -> adopt(knownAfter(record, servers, views, begun), stored));
                });
            });
        });
    }

    private KnownRing knownAfter(RingRecord record, List<RingSource.Identity> servers, RingViews views, Moment begun) {
        servers.forEach(server -> answers.put(server.hostId(), begun));
        answers.keySet().retainAll(record.topology().servers());
        var last = known;
        if (!views.others().isEmpty() && (last == null || !last.isDisputed()))
            LOG.warn(
                    "Most servers of Cassandra see {}, but others see {}. Reads through those ask all replicas",
                    views.common().topology(),
                    views.others());
        return new KnownRing(record, begun, answers, views);
    }

    private void noteMove(KnownRing last, RingSource.View view) {
        var now = view.topology();
        var before = last.record().topology();
        if (before.equals(now)) return;
        var seen = host.clocks().now();
        move = last.record().isRepaired() && !last.mayHaveLostServer(seen)
                ? before.onlyDifference(now)
                        .map(server -> new Move(server, seen, view.nowMillis()))
                        .orElse(null)
                : null;
    }

    private CompletableFuture<RingRecord> decide(
            Optional<RingRecord> before, RingSource.View view, List<RingSource.Identity> servers) {
        var newest = servers.stream()
                .mapToLong(RingSource.Identity::createdMillis)
                .max()
                .orElseThrow();
        var adopted = RingRecord.of(view, newest).repaired();
        if (before.isEmpty()) return CompletableFuture.completedFuture(adopted);
        if (before.get().isUnknown()) {
            var unknown = RingRecord.unknown(view.topology());
            return records.isConfirmed(unknown).thenApply(isConfirmed -> isConfirmed ? adopted : unknown);
        }
        var record = before.get().after(view, newest);
        if (record.isRepaired()) return CompletableFuture.completedFuture(record);
        // Cassandra does not repair a single server.
        if (record.sinceMillis() == repairedSinceMillis
                || view.topology().servers().size() == 1) return CompletableFuture.completedFuture(record.repaired());
        return isOrderly(view, servers)
                .thenCombine(
                        records.isConfirmed(record),
                        (isOrderly, isConfirmed) -> isOrderly || isConfirmed ? record.repaired() : record);
    }

    private CompletableFuture<Boolean> isOrderly(RingSource.View view, List<RingSource.Identity> servers) {
        var seen = move;
        var now = host.clocks().now();
        if (seen == null || !seen.seen.isWithin(MOVE_MAX, now)) return CompletableFuture.completedFuture(false);
        // Another server may have been replaced at its address since.
        if (servers.stream().anyMatch(each -> each.createdMillis() > seen.millis))
            return CompletableFuture.completedFuture(false);
        if (!view.topology().servers().contains(seen.server)) return CompletableFuture.completedFuture(true);
        return servers.stream()
                .filter(each -> each.hostId().equals(seen.server))
                .findAny()
                .map(joined -> source.hasBootstrapped(joined.server()))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    /** A change counts at once. A repaired ring is stored first, because the next node would take a missing record for a new keyspace. */
    private CompletableFuture<KnownRing> adopt(KnownRing next, Optional<RingRecord> stored) {
        var record = next.record();
        if (!record.isRepaired()) publish(next);
        return (record.isUnknown() || stored.equals(Optional.of(record)) ? Futures.done() : records.write(record))
                .thenApply(written -> {
                    publish(next);
                    return next;
                });
    }

    private void publish(KnownRing next) {
        var last = known;
        var record = next.record();
        known = next;
        if (last != null && last.record().equals(record)) return;
        if (!record.isRepaired())
            LOG.warn(
                    "Reads ask all replicas, because {}. The ring has {} on {}. {}",
                    describe(record),
                    record.topology().replication(),
                    record.topology().servers(),
                    records.remedy(record));
        else if (last != null && !last.record().isRepaired())
            LOG.info("Reads ask a quorum again, because the ring needs no more repair");
    }
}
