package dev.parvi.persistence.cassandra.history;

import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.DamagedRecord;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds leftovers in a restored keyspace: writes that were restored although the writes before them were not. Two kinds would hide new events:
 *
 * <ul>
 *   <li>A plain append was restored, but the conditional write that began its term was not. The append then has higher timestamps than the appends of
 *       the next owner, and would win against them.
 *   <li>A partition was restored, but the seal of the previous partition was not. The restored partition then takes the place of the partition that
 *       an owner would create next.
 * </ul>
 *
 * <p>Other leftovers either are a part of the history, or leave a gap that {@code parvi verify} reports.
 */
final class Leftovers {
    private static final String CURE = "is followed by data from a later moment, which would hide new events."
            + " Start no node on this keyspace. Restore it again, without the commit logs and hints of any server."
            + " If the snapshots themselves disagree, run parvi export now, and import the file into a new keyspace";

    private final Partitions partitions;
    private volatile @Nullable DamagedRecord found;

    Leftovers(Partitions partitions) {
        this.partitions = partitions;
    }

    /**
     * Checks one scanned partition. While a node is running, a scan can see a write without the write before it, which looks like a leftover. A
     * suspicion therefore counts only if a later serial read confirms it.
     */
    CompletableFuture<Void> check(String entity, PartitionState scanned) {
        var plain = scanned.cas().plain();
        var ofTerm = !plain.isAfter(scanned.term())
                ? Futures.done()
                : partitions.at(entity, scanned.bucket()).thenAccept(same -> {
                    if (plain.isAfter(same.term())) note(entity, same);
                });
        return scanned.bucket() == 0 || !scanned.exists()
                ? ofTerm
                : ofTerm.thenCompose(checked -> partitions.at(entity, scanned.bucket() - 1))
                        .thenAccept(before -> {
                            if (!before.isSealed()) note(entity, before);
                        });
    }

    private void note(String entity, PartitionState end) {
        found = new DamagedRecord("Cassandra", entity, end.head(), CURE);
    }

    void requireNone() {
        var damage = found;
        if (damage != null) throw damage;
    }
}
