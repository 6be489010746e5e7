package dev.parvi.persistence.cassandra.simulation;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.cassandra.history.Histories;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Servers with one keyspace. A request that cannot be completed gets no answer. */
public final class SimulatedRing {

    private final EventLoop loop;
    private final RingFaults faults;
    private final RingServers servers;
    private final Map<Partition, Paxos> transactions = new LinkedHashMap<>();
    private final Map<String, Long> countsByKind = new HashMap<>();
    private final Map<Partition, Long> countsByPartition = new HashMap<>();
    private Predicate<RingRequest> isDropped = request -> false;
    private Runnable onEpoch = () -> {};
    private long writtenAt;

    record Partition(String table, RowKey key) {}

    public SimulatedRing(EventLoop loop) {
        this(loop, 3, 3);
    }

    SimulatedRing(EventLoop loop, int serverCount, int replicas) {
        this.servers = new RingServers(loop, serverCount, replicas);
        this.loop = loop;
        this.faults = new RingFaults(loop);
        migrate(request("INSERT INTO parvi.feed_epoch(feed, current, first) VALUES (0, 1, 1)"));
        migrate(request("INSERT INTO parvi.meta(name, value) VALUES (?, ?)", "ring", "new"));
    }

    private void migrate(RingRequest write) {
        for (var replica : servers.replicas())
            replica.apply(
                    write.kind().table.name(), write.partitions().get(0), RingRequest.mutationOf(List.of(write), 1));
    }

    RingServers servers() {
        return servers;
    }

    /** Cassandra does so before a server takes the place of another. */
    void finishTransactions(List<Replica> survivors) {
        transactions.values().forEach(paxos -> paxos.finish(survivors));
    }

    public RingFaults faults() {
        return faults;
    }

    EventLoop loop() {
        return loop;
    }

    long writtenAt() {
        return writtenAt;
    }

    /** Acknowledges these writes without storing them, which takes a mechanism out of the store. */
    void drop(Predicate<RingRequest> writes) {
        isDropped = writes;
    }

    public void onEpoch(Runnable listener) {
        onEpoch = listener;
    }

    /** Returns the number of statements so far by their text. A batch counts as its first statement. */
    Map<String, Long> countsByKind() {
        return countsByKind;
    }

    /** Returns the number of statements so far that have named only this partition. */
    Map<Partition, Long> countsByPartition() {
        return countsByPartition;
    }

    private void count(RingRequest request) {
        countsByKind.merge(request.kind().text, 1L, Long::sum);
        if (request.partitions().size() == 1) countsByPartition.merge(partitionOf(request), 1L, Long::sum);
    }

    /** Stops a server for a while, runs a repair, or drops the tombstones that the store has declared short-lived. */
    public void disturb() {
        var replicas = servers.replicas();
        var replica = loop.oneOf(replicas);
        switch (loop.below(4)) {
            case 0 -> {
                loop.trace(() -> "a repair runs");
                for (var other : replicas)
                    if (other != replica && other.isUp() && replica.isUp()) other.streamTo(replica);
            }
            case 1 -> replica.compact();
            default -> {
                var millis = faults.stall();
                loop.trace(() -> "server " + replicas.indexOf(replica) + " stops for " + millis + " ms");
                replica.stop();
                var hintsExpire = loop.chance(50);
                loop.after(millis, () -> {
                    for (var hint : replica.start()) if (!hintsExpire) loop.after(faults.longDelay(), hint);
                });
            }
        }
    }

    /** Returns any quorum, or no replica if too few are up. */
    List<Replica> quorum() {
        return any(quorumSize());
    }

    List<Replica> all() {
        return any(servers.replicas().size());
    }

    private int quorumSize() {
        return servers.replicas().size() / 2 + 1;
    }

    private List<Replica> any(int count) {
        var up = new ArrayList<>(servers.replicas());
        up.removeIf(replica -> !replica.isUp());
        while (up.size() > count) up.remove(loop.below(up.size()));
        return up.size() == count ? up : List.of();
    }

    /** @param onDone gets whether the condition held, if there is one */
    void write(List<RingRequest> batch, long timestamp, Consumer<Boolean> onDone) {
        var first = batch.get(0);
        count(first);
        if (isDropped.test(first)) onDone.accept(true);
        else if (!first.kind().conditions.isEmpty()) paxos(first).write(batch, onDone);
        else {
            var mutation = RingRequest.mutationOf(batch, timestamp);
            var onStored = afterCalls(first.partitions().size(), () -> onDone.accept(true));
            for (var partition : first.partitions())
                replicate(first.kind().table.name(), partition, mutation, onStored);
        }
    }

    /** Stores a write on these replicas only. A conditional write counts as decided, so its condition must hold. */
    void land(List<RingRequest> batch, List<Replica> replicas) {
        var first = batch.get(0);
        var mutation = RingRequest.mutationOf(batch, loop.millis() * 1_000);
        if (!first.kind().conditions.isEmpty()) paxos(first).decide(mutation, servers.replicas());
        for (var replica : replicas)
            replica.apply(first.kind().table.name(), first.partitions().get(0), mutation);
    }

    /** A write reaches each replica at any time, or never. */
    void replicate(String table, RowKey partition, PartitionData mutation, Runnable onQuorum) {
        var replicas = servers.replicas();
        var onStored = afterCalls(quorumSize(), () -> {
            onQuorum.run();
            if (table.equals("feed_epoch")) onEpoch.run();
        });
        var missing = table.equals("event") && faults.hitsAppend() && loop.chance(50)
                ? 2
                : faults.missesReplica(table) ? replicas.size() - quorumSize() : 0;
        var start = loop.below(replicas.size());
        for (var n = 0; n < replicas.size(); n++) {
            var replica = replicas.get((start + n) % replicas.size());
            if (n >= missing || loop.chance(50))
                loop.after(
                        n < missing ? faults.longDelay() : faults.delay(),
                        () -> deliver(replica, table, partition, mutation, onStored));
        }
    }

    private void deliver(Replica replica, String table, RowKey partition, PartitionData mutation, Runnable onStored) {
        if (replica.isUp()) {
            writtenAt = loop.now();
            replica.apply(table, partition, mutation);
            onStored.run();
        } else replica.addHint(() -> deliver(replica, table, partition, mutation, () -> {}));
    }

    /** The replicas of a plain read answer at different times, and the result waits until they are repaired. */
    void read(RingRead read, Runnable onDone) {
        var request = read.request();
        count(request);
        var level = request.statement().getConsistencyLevel();
        var isSerial = level.isSerial();
        var quorum = isSerial ? paxos(request).prepare() : level == ConsistencyLevel.ALL ? all() : quorum();
        if (quorum.isEmpty()) return;
        read.ask(quorum.get(0));
        if (isSerial) {
            quorum.stream().skip(1).forEach(read::ask);
            read.resolve();
            onDone.run();
            return;
        }
        loop.after(faults.delay(), () -> {
            quorum.stream().skip(1).forEach(read::ask);
            var repairs = read.resolve();
            var onRepaired = afterCalls(repairs.size(), onDone);
            for (var repair : repairs)
                loop.after(
                        faults.delay(),
                        () -> deliver(
                                repair.replica(),
                                request.kind().table.name(),
                                repair.partition(),
                                repair.mutation(),
                                onRepaired));
        });
    }

    /** Reads what all replicas have together, at once and without a repair. */
    public List<Row> peek(String query, Object... values) {
        var read = new RingRead(request(query, values));
        servers.replicas().forEach(read::ask);
        read.resolve();
        return read.rows();
    }

    /** Returns the events of a log that any replica has, by revision. The last ones may still be discarded. */
    public Map<Long, StoredEvent> peekEvents(String log, long from) {
        var events = new TreeMap<Long, StoredEvent>();
        var partitions = peekPartitions(log).size();
        for (var bucket = 0L; bucket < partitions; bucket++)
            for (var row : peek(
                    "SELECT number, writer, record FROM parvi.event WHERE entity = ? AND bucket = ? AND kind = 0 AND number >= ?",
                    log,
                    bucket,
                    from))
                events.put(
                        row.getLong(0),
                        new StoredEvent(log, row.getLong(0), row.getString(1), Histories.bytes(row.getByteBuffer(2))));
        return events;
    }

    /** Returns the revision up to which a log is deleted. */
    public long peekDeleted(String log) {
        return peekPartitions(log).stream()
                .mapToLong(row -> row.getLong("deleted"))
                .max()
                .orElse(0);
    }

    private List<Row> peekPartitions(String log) {
        var found = new ArrayList<Row>();
        while (found.addAll(peek(
                "SELECT DISTINCT deleted FROM parvi.event WHERE entity = ? AND bucket = ?", log, (long) found.size())))
            continue;
        return found;
    }

    private static RingRequest request(String text, Object... values) {
        return RingRequest.of(StatementKind.of(text).prepared.bind(values));
    }

    private Paxos paxos(RingRequest request) {
        return transactions.computeIfAbsent(
                partitionOf(request), first -> new Paxos(this, loop, first.table, first.key));
    }

    private static Partition partitionOf(RingRequest request) {
        return new Partition(request.kind().table.name(), request.partitions().get(0));
    }

    /** Returns a callback whose call of this number runs the task. */
    private static Runnable afterCalls(int calls, Runnable task) {
        if (calls == 0) task.run();
        var left = new AtomicInteger(calls);
        return () -> {
            if (left.decrementAndGet() == 0) task.run();
        };
    }
}
