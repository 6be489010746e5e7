package dev.parvi.persistence.cassandra.ring;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.RiskKind;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.connection.Requests.SingleFlight;
import dev.parvi.persistence.cassandra.connection.StoreHost;
import dev.parvi.protobuf.Risk;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices changes of the ring and their repair, and keeps the {@link RingRecord} up to date. */
public final class RingWatch {
    private static final Logger LOG = LoggerFactory.getLogger("dev.parvi.persistence.cassandra.RingWatch");

    private static final Duration PERIOD = Duration.ofSeconds(5);
    private static final Duration REPAIRS_PERIOD = Duration.ofSeconds(15);

    private final RingSource source;
    private final RingRecords records;
    private final StoreHost host;
    private final SingleFlight<KnownRing> looks;

    private volatile @Nullable KnownRing known;
    private volatile TokenMap<RingSource.Repaired> repairs = TokenMap.of(RingSource.Repaired.NEVER);

    public RingWatch(RingSource source, RingRecords records, StoreHost host) {
        this.source = source;
        this.records = records;
        this.host = host;
        this.looks = new SingleFlight<>(() -> Futures.done().thenCompose(now -> lookNow()), host.timer());
    }

    /** Starts the background tasks. */
    public void start() {
        var search = new SingleFlight<>(this::findRepairs, host.timer());
        host.every("store-ring", PERIOD, this::look);
        host.every("store-repairs", REPAIRS_PERIOD, search::ask);
    }

    RingSource source() {
        return source;
    }

    ConsistencyLevel quorum() {
        return records.quorum();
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
                        : RiskKind.CHANGED_RING.found(describe(record), records.remedy(record)));
    }

    private static String describe(RingRecord record) {
        return (record.isUnknown()
                        ? "the store cannot show whether Cassandra's ring has changed"
                        : record.movedPercent()
                                + " % of Cassandra's ring has got other replicas, and no sufficient repair since "
                                + Instant.ofEpochMilli(record.sinceMillis()))
                + ": the loss of one more server can stop the service";
    }

    private CompletableFuture<Void> findRepairs() {
        var last = known;
        if (last == null || last.record().isRepaired() || last.record().isUnknown()) return Futures.done();
        var since = last.record()
                .moves()
                .values()
                .filter(Move::isPending)
                .mapToLong(Move::sinceMillis)
                .min();
        return source.repairsSince(since.orElseThrow()).thenAccept(found -> repairs = found);
    }

    /** Reads the record before the ring, so that an outdated view is not taken for a further change. */
    private CompletableFuture<KnownRing> lookNow() {
        var begun = host.clocks().now();
        var last = known;
        var own = Optional.ofNullable(last).map(KnownRing::record).filter(record -> !record.isUnknown());
        return source.identities().thenCompose(servers -> {
            if (servers.isEmpty()) throw new NotServing("Cassandra does not answer");
            return own.map(records::read).orElseGet(records::readFirst).thenCompose(stored -> {
                // Of two equal versions, the first one wins, and only the own one has its details.
                var before =
                        Stream.concat(own.stream(), stored.stream()).max(Comparator.comparingLong(RingRecord::version));
                var expected =
                        before.filter(any -> last == null || !last.isDisputed()).map(RingRecord::layout);
                return RingViews.ask(source, servers, expected, host.random())
                        .thenCompose(views -> decide(before, views.common(), servers)
                                .thenCompose(record -> {
                                    if (last == null || !last.isDisputed()) warnOfDispute(views);
                                    return adopt(new KnownRing(record, begun, servers, views, last), stored);
                                }));
            });
        });
    }

    private static void warnOfDispute(RingViews views) {
        if (!views.others().isEmpty())
            LOG.warn(
                    "Most servers of Cassandra see {}, but others see {}, or other tokens. Reads through those ask all replicas",
                    views.common().layout().topology(),
                    views.others().stream().map(Layout::topology).toList());
    }

    private CompletableFuture<RingRecord> decide(
            Optional<RingRecord> before, RingSource.View view, List<RingSource.Identity> servers) {
        if (before.isEmpty())
            return CompletableFuture.completedFuture(RingRecord.first(view, servers, records.isNew()));
        if (before.get().isUnknown()) {
            var unknown = RingRecord.unknown(view.layout());
            return records.isConfirmed(unknown)
                    .thenApply(isConfirmed -> isConfirmed ? RingRecord.first(view, servers, false) : unknown);
        }
        var last = known;
        var now = host.clocks().now();
        var record = before.get().after(view, servers, server -> last != null && last.isAnswering(server, now));
        // Cassandra does not repair a single replica.
        if (record.isRepaired()
                || record.topology().replicas() == 1
                || record.topology().servers().size() == 1) return CompletableFuture.completedFuture(record.repaired());
        return bootstrapped(record, servers)
                .thenCombine(
                        records.isConfirmed(record),
                        (bootstrapped, isConfirmed) ->
                                isConfirmed ? record.repaired() : record.after(repairs, bootstrapped));
    }

    /** Leaves out the servers that do not answer. */
    private CompletableFuture<Map<UUID, Boolean>> bootstrapped(RingRecord record, List<RingSource.Identity> servers) {
        var wanted = record.newReplicas(move -> move.remedy() != Move.Remedy.FULL_REPAIR);
        var answers = new ConcurrentHashMap<UUID, Boolean>();
        return Requests.forEach(
                        servers.stream()
                                .filter(each -> wanted.contains(each.hostId()))
                                .toList(),
                        each -> source.hasBootstrapped(each.server())
                                .thenAccept(has -> answers.put(each.hostId(), has))
                                .exceptionally(silent -> null))
                .thenApply(all -> answers);
    }

    /** A change counts at once. A repaired ring is stored first, because the next node would take a missing record for a new keyspace. */
    private CompletableFuture<KnownRing> adopt(KnownRing next, Optional<RingRecord> stored) {
        var record = next.record();
        if (!record.isRepaired()) publish(next);
        var isStored =
                stored.filter(found -> found.version() == record.version()).isPresent();
        return (record.isUnknown() || isStored ? Futures.done() : records.write(record)).thenApply(written -> {
            publish(next);
            return next;
        });
    }

    private void publish(KnownRing next) {
        var last = known;
        var record = next.record();
        known = next;
        if (record.isRepaired()) {
            if (last != null && !last.record().isRepaired())
                LOG.info("Each quorum suffices again, because the ring needs no more repair");
        } else if (last == null || last.record().sinceMillis() != record.sinceMillis())
            LOG.warn(
                    "Some reads need more than a quorum, because {}. The ring has {} on {}. {}",
                    describe(record),
                    record.topology().replication(),
                    record.topology().servers(),
                    records.remedy(record));
    }
}
