package dev.parvi.runtime;

import dev.parvi.core.inspection.IndexBuild;
import dev.parvi.core.schema.StoredIndexes;
import dev.parvi.entity.Entity;
import dev.parvi.persistence.EntitySnapshots;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.ListStore;
import dev.parvi.tasks.PeriodicTask;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds indexes on one node, as soon as all nodes declare the same ones. Nodes announce what they declare as a cluster role. During a
 * rolling update, nodes of the previous release do not write the entries of new indexes.
 */
final class IndexBuilder {
    private static final Logger LOG = LoggerFactory.getLogger(IndexBuilder.class);

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Only the start of a node makes a complete index incomplete again. */
    private static final Duration INTERVAL_IF_COMPLETE = Duration.ofSeconds(5);

    private static final String ROLE = "indexes-";

    private final Cluster cluster;
    private final EventStore store;
    private final ListStore lists;
    private final List<Entity<?, ?>> entities;
    private final EntitySnapshots snapshots;
    private boolean isDeclared;
    private long nextReadNanos = System.nanoTime();

    private IndexBuilder(
            Cluster cluster,
            EventStore store,
            ListStore lists,
            List<Entity<?, ?>> entities,
            EntitySnapshots snapshots) {
        this.cluster = cluster;
        this.store = store;
        this.lists = lists;
        this.entities = entities;
        this.snapshots = snapshots;
    }

    /** Returns the role of nodes that declare these indexes and have the same code; empty without indexes. */
    static List<String> roles(Collection<Entity<?, ?>> entities) {
        var release = new TreeSet<String>();
        for (var entity : entities)
            for (var index : entity.type().indexes())
                release.add(index.number(entity.type().name()) + " "
                        + StoredIndexes.code(entity).hashCode());
        return EqualReleases.roles(ROLE, release);
    }

    /** Checks for incomplete indexes until it is closed. */
    static PeriodicTask start(
            Cluster cluster,
            EventStore store,
            ListStore lists,
            List<Entity<?, ?>> entities,
            EntitySnapshots snapshots) {
        var builder = new IndexBuilder(cluster, store, lists, entities, snapshots);
        return PeriodicTask.every(INTERVAL, "index-builder", builder::build);
    }

    private void build(Runnable onProgress) throws InterruptedException, ExecutionException {
        if (!isDeclared) {
            // Others may have completed a build between the start of this node and its entry into the cluster.
            if (!cluster.selfMember().status().equals(MemberStatus.up())) return;
            StoredIndexes.declare(store, entities);
            isDeclared = true;
        }
        if (!isChosen() || System.nanoTime() - nextReadNanos < 0) return;
        var state = StoredIndexes.read(store).get();
        if (entities.stream().noneMatch(state::needsBuild))
            nextReadNanos = System.nanoTime() + INTERVAL_IF_COMPLETE.toNanos();
        BooleanSupplier afterPage = () -> {
            onProgress.run();
            maintain(onProgress);
            return isChosen();
        };
        for (var entity : entities)
            if (state.needsBuild(entity)) new IndexBuild(store, lists, entity, snapshots, afterPage).run();
        maintain(onProgress);
    }

    private void maintain(Runnable onProgress) {
        for (var entity : entities)
            for (var index : entity.type().indexes()) {
                if (!isChosen()) return;
                lists.sweep(index.number(entity.type().name()));
                try {
                    lists.grow(index.number(entity.type().name()));
                } catch (RuntimeException failure) {
                    LOG.warn(
                            "the index ({}) of {} cannot get more partitions now: {}",
                            index,
                            entity.type().name(),
                            failure.toString());
                }
                onProgress.run();
            }
    }

    /** Two nodes may be chosen during a partition, which does no harm. */
    private boolean isChosen() {
        return new EqualReleases(cluster, ROLE).isChosen();
    }
}
