package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The conditional writes and serial reads of one partition. They have one order among themselves, but plain writes can land between the read of a
 * condition and its write. A serial read repairs no plain write. The ballots themselves are not modelled.
 */
final class Paxos {
    private final SimulatedRing ring;
    private final EventLoop loop;
    private final String table;
    private final RowKey partition;
    private final int sector;
    private long ballot;

    /** The last decided write. It may not have reached any replica yet. */
    private @Nullable PartitionData decided;

    /** The replicas that know of that decision. A quorum without any of them has only its data. */
    private final Set<Replica> witnesses = new HashSet<>();

    private boolean isCommitted;

    /** A write that a minority has accepted. The next operation completes it, or supersedes it for good. */
    private @Nullable PartitionData proposed;

    Paxos(SimulatedRing ring, EventLoop loop, String table, RowKey partition) {
        this.ring = ring;
        this.loop = loop;
        this.table = table;
        this.partition = partition;
        this.sector = ring.sectorOf(table, partition);
    }

    /** Returns a quorum that has all decided writes, or no replica if too few are up. */
    List<Replica> prepare() {
        var quorum = ring.quorum(sector);
        if (quorum.isEmpty()) return quorum;
        ballot = Math.max(ballot + 1, loop.millis() * 1_000);
        if (proposed != null && loop.chance(50)) decide(proposed, quorum);
        proposed = null;
        if (!Collections.disjoint(witnesses, quorum)) commit(quorum);
        return quorum;
    }

    void finish(int moved, List<Replica> quorum) {
        if (moved == sector && decided != null && !isCommitted) commit(quorum);
    }

    void handOver(int moved, Replica from, Replica to) {
        if (moved == sector && witnesses.contains(from)) witnesses.add(to);
    }

    void decide(PartitionData mutation, List<Replica> quorum) {
        decided = mutation;
        isCommitted = false;
        witnesses.clear();
        witnesses.addAll(quorum);
    }

    private void commit(List<Replica> quorum) {
        for (var replica : quorum) replica.apply(table, partition, decided);
        witnesses.addAll(quorum);
        isCommitted = true;
    }

    void write(List<RingRequest> batch, Consumer<Boolean> onApplied) {
        var quorum = prepare();
        if (quorum.isEmpty()) return;
        var current = new PartitionData();
        for (var replica : quorum)
            current.merge(replica.partitions(table).getOrDefault(partition, new PartitionData()));
        var own = ballot;
        if (!batch.get(0).holdsIn(current)) onApplied.accept(false);
        else
            loop.after(ring.faults().delay(), () -> {
                if (ballot == own) propose(RingRequest.mutationOf(batch, own), onApplied);
                else loop.after(1 + loop.below(10), () -> write(batch, onApplied));
            });
    }

    private void propose(PartitionData mutation, Consumer<Boolean> onApplied) {
        if (ring.quorum(sector).isEmpty()
                || ring.faults().loses()
                || table.equals("event") && ring.faults().hitsAppend() && loop.chance(25)) {
            proposed = mutation;
            return;
        }
        decide(mutation, ring.quorum(sector));
        ring.replicate(table, partition, mutation, () -> {
            if (decided == mutation) isCommitted = true;
            onApplied.accept(true);
        });
    }
}
