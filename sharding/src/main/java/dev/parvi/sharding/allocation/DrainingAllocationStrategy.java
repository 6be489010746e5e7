package dev.parvi.sharding.allocation;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.sharding.ShardCoordinator.ActorSystemDependentAllocationStrategy;
import org.apache.pekko.cluster.sharding.ShardCoordinator.ShardAllocationStrategy;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Map;
import scala.collection.immutable.Set;
import scala.concurrent.Future;
import scala.concurrent.Future$;
import scala.concurrent.Promise$;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Moves the shards away from leaving nodes one at a time, and allocates no shards to these nodes. Delegates all other decisions to the
 * usual strategy. While a node leaves, {@link NodeAnnouncements} has it called many times a second. It calls the usual strategy no more often than Pekko would.
 *
 * <p>The usual strategy does not rebalance while a node leaves: a move that the leaving coordinator has begun would wait for its successor.
 * Nor does it while a node warms up, because clients of the moved entities would wait for a cold JVM.
 *
 * <p>While nodes of several releases run, shards are allocated to the release of the node that joined last, because the other nodes are
 * about to be replaced. Pekko's strategy would take the highest version. In a rollback, this would gather the shards on the nodes that are
 * still to be stopped.
 */
public final class DrainingAllocationStrategy implements ActorSystemDependentAllocationStrategy {
    /** A little less than the interval of Pekko's own calls, so that none of them is left out. */
    private static final long USUAL_EVERY_NANOS = Duration.ofSeconds(9).toNanos();

    /** The time after which the next shard moves, even if the last one is not allocated yet. */
    private static final long PLACED_MAX_NANOS = Duration.ofSeconds(2).toNanos();

    private final ShardAllocationStrategy usual;
    private final Predicate<ActorRef> isListed;
    private final Predicate<ActorRef> isLeaving;
    private final BooleanSupplier isRebalancingPaused;
    private final Function<ActorRef, Optional<Member>> members;
    private final LongSupplier nanoTime;
    private long usualNanos;
    private String taken = "";
    private long takenNanos;

    DrainingAllocationStrategy(
            ShardAllocationStrategy usual,
            Predicate<ActorRef> isListed,
            Predicate<ActorRef> isLeaving,
            BooleanSupplier isRebalancingPaused,
            Function<ActorRef, Optional<Member>> members,
            LongSupplier nanoTime) {
        this.usual = usual;
        this.isListed = isListed;
        this.isLeaving = isLeaving;
        this.isRebalancingPaused = isRebalancingPaused;
        this.members = members;
        this.nanoTime = nanoTime;
        this.usualNanos = nanoTime.getAsLong();
    }

    /**
     * @param isListed whether the node of a region has proved that it uses the store of this node. Other regions get no shards
     * @param isProbe whether the warm-up sends its commands to this type, so that a node needs its shards to become warm
     */
    public DrainingAllocationStrategy(
            ShardAllocationStrategy usual, NodeAnnouncements nodes, Predicate<ActorRef> isListed, boolean isProbe) {
        this(
                usual,
                isListed,
                nodes::isLeaving,
                () -> nodes.isAnyoneLeaving() || (!isProbe && nodes.isAnyoneWarmingUp()),
                nodes::member,
                System::nanoTime);
    }

    @Override
    public void start(ActorSystem system) {
        if (usual instanceof ActorSystemDependentAllocationStrategy dependent) dependent.start(system);
    }

    @Override
    public Future<ActorRef> allocateShard(ActorRef asker, String shard, Map<ActorRef, IndexedSeq<String>> all) {
        var regions = only(isListed, all);
        // The region asks again.
        if (regions.isEmpty()) return nothing();
        var staying = staying(regions);
        return usual.allocateShard(asker, shard, ofLatestRelease(staying.isEmpty() ? regions : staying));
    }

    @Override
    public Future<Set<String>> rebalance(Map<ActorRef, IndexedSeq<String>> all, Set<String> moving) {
        var regions = only(isListed, all);
        var staying = staying(regions);
        var now = nanoTime.getAsLong();
        if (staying.size() < regions.size() && !staying.isEmpty()) {
            var next = moving.isEmpty() && isTakenPlaced(regions, now) ? firstToLeave(regions) : null;
            if (next == null) return nothing();
            taken = next;
            takenNanos = now;
            return Future$.MODULE$.successful(
                    CollectionConverters.asScala(java.util.Set.of(next)).toSet());
        }
        if (isRebalancingPaused.getAsBoolean() || now - usualNanos < USUAL_EVERY_NANOS) return nothing();
        usualNanos = now;
        return usual.rebalance(regions, moving);
    }

    /**
     * Returns a future that never completes, which means that no shard moves. An empty set would mean the same, but Pekko would log it at
     * each call.
     */
    private static <T> Future<T> nothing() {
        return Promise$.MODULE$.<T>apply().future();
    }

    /**
     * Returns whether the last moved shard is allocated. The coordinator stores one change at a time: if the next move started now, this
     * shard would have to wait for it.
     */
    private boolean isTakenPlaced(Map<ActorRef, IndexedSeq<String>> regions, long now) {
        return taken.isEmpty()
                || now - takenNanos > PLACED_MAX_NANOS
                || CollectionConverters.asJava(regions).values().stream().anyMatch(shards -> shards.contains(taken));
    }

    private @Nullable String firstToLeave(Map<ActorRef, IndexedSeq<String>> regions) {
        for (var region : CollectionConverters.asJava(regions).entrySet())
            if (isLeaving.test(region.getKey()) && !region.getValue().isEmpty())
                return region.getValue().head();
        return null;
    }

    private Map<ActorRef, IndexedSeq<String>> ofLatestRelease(Map<ActorRef, IndexedSeq<String>> regions) {
        var latest = CollectionConverters.asJava(regions).keySet().stream()
                .flatMap(region -> members.apply(region).stream())
                .max(Member.ageOrdering())
                .map(Member::appVersion);
        var suitable = regions;
        for (var region : CollectionConverters.asJava(regions).keySet())
            if (!members.apply(region).map(Member::appVersion).equals(latest)) suitable = suitable.removed(region);
        return suitable;
    }

    private Map<ActorRef, IndexedSeq<String>> staying(Map<ActorRef, IndexedSeq<String>> regions) {
        return only(isLeaving.negate(), regions);
    }

    private static Map<ActorRef, IndexedSeq<String>> only(
            Predicate<ActorRef> isKept, Map<ActorRef, IndexedSeq<String>> regions) {
        var kept = regions;
        for (var region : CollectionConverters.asJava(regions).keySet())
            if (!isKept.test(region)) kept = kept.removed(region);
        return kept;
    }
}
