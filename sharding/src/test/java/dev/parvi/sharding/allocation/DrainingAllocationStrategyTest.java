package dev.parvi.sharding.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.sharding.ShardCoordinator.AbstractShardAllocationStrategy;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;
import scala.concurrent.Future$;
import scala.jdk.javaapi.CollectionConverters;

final class DrainingAllocationStrategyTest {
    private static ActorSystem system;
    private static ActorRef goes;
    private static ActorRef stays;

    private final Set<ActorRef> leaving = new HashSet<>();
    private final Set<ActorRef> unlisted = new HashSet<>();
    private final Usual usual = new Usual();
    private long nanos;
    private final DrainingAllocationStrategy allocation = new DrainingAllocationStrategy(
            usual,
            region -> !unlisted.contains(region),
            leaving::contains,
            () -> !leaving.isEmpty(),
            region -> Optional.empty(),
            () -> nanos);

    @BeforeAll
    static void start() {
        system = ActorSystem.create("allocation");
        goes = system.actorOf(Props.empty(), "goes");
        stays = system.actorOf(Props.empty(), "stays");
    }

    @AfterAll
    static void stop() {
        system.terminate();
    }

    @Test
    void the_next_shard_moves_when_the_last_one_is_allocated() {
        leaving.add(goes);
        assertThat(next(regions("1 2", "3"))).containsExactly("1");
        assertThat(next(regions("1 2", "3"), "1")).as("it is moving").isEmpty();
        assertThat(next(regions("2", "3")))
                .as("it was handed off, and is not allocated yet")
                .isEmpty();
        assertThat(next(regions("2", "3 1"))).containsExactly("2");
        assertThat(next(regions("", "3 1 2"))).as("all have left").isEmpty();
        assertThat(usual.asked).isEmpty();
    }

    @Test
    void an_unallocated_shard_does_not_block_the_others_for_ever() {
        leaving.add(goes);
        assertThat(next(regions("1 2", ""))).containsExactly("1");
        nanos += Duration.ofSeconds(3).toNanos();
        assertThat(next(regions("2", ""))).containsExactly("2");
    }

    @Test
    void leaving_nodes_get_no_shards_unless_all_nodes_leave() {
        leaving.add(goes);
        allocate(regions("", "1"));
        leaving.add(stays);
        allocate(regions("", "1"));
        assertThat(usual.asked).containsExactly(Set.of(stays), Set.of(goes, stays));
        assertThat(next(regions("1", "2"))).as("no node could take them").isEmpty();
    }

    @Test
    void without_leaving_nodes_the_usual_strategy_runs_no_more_often_than_the_ticks_of_pekko() {
        for (var n = 0; n < 100; n++) {
            assertThat(next(regions("1", "2"))).isEmpty();
            nanos += Duration.ofMillis(89).toNanos();
        }
        assertThat(usual.asked).isEmpty();
        nanos += Duration.ofMillis(100).toNanos();
        assertThat(next(regions("1", "2"))).containsExactly("usual");
        assertThat(next(regions("1", "2"))).isEmpty();
    }

    @Test
    void no_shard_is_rebalanced_between_the_end_of_a_region_and_the_end_of_its_node() {
        leaving.add(goes);
        nanos += Duration.ofSeconds(10).toNanos();
        assertThat(next(Map.of(stays, shards("1 2")))).isEmpty();
        leaving.clear();
        assertThat(next(Map.of(stays, shards("1 2")))).containsExactly("usual");
    }

    @Test
    void a_node_that_the_roster_lacks_gets_no_shard_even_if_all_others_leave() {
        unlisted.add(stays);
        leaving.add(goes);
        allocate(regions("1", ""));
        assertThat(usual.asked).containsExactly(Set.of(goes));
        assertThat(next(regions("1", ""))).isEmpty();
        assertThat(allocation
                        .allocateShard(stays, "9", scala(Map.of(stays, shards(""))))
                        .isCompleted())
                .isFalse();
    }

    private Set<String> next(Map<ActorRef, IndexedSeq<String>> regions, String... moving) {
        var future = allocation.rebalance(
                scala(regions), CollectionConverters.asScala(Set.of(moving)).toSet());
        return future.isCompleted()
                ? CollectionConverters.asJava(future.value().get().get())
                : Set.of();
    }

    private void allocate(Map<ActorRef, IndexedSeq<String>> regions) {
        assertThat(allocation.allocateShard(stays, "9", scala(regions)).isCompleted())
                .isTrue();
    }

    private static Map<ActorRef, IndexedSeq<String>> regions(String ofGoes, String ofStays) {
        return Map.of(goes, shards(ofGoes), stays, shards(ofStays));
    }

    private static IndexedSeq<String> shards(String names) {
        var shards = names.isEmpty() ? List.<String>of() : Arrays.asList(names.split(" "));
        return CollectionConverters.asScala(shards).toIndexedSeq();
    }

    private static scala.collection.immutable.Map<ActorRef, IndexedSeq<String>> scala(
            Map<ActorRef, IndexedSeq<String>> regions) {
        return scala.collection.immutable.Map.from(CollectionConverters.asScala(new HashMap<>(regions)));
    }

    /** Records the regions from which it had to choose. */
    private static final class Usual extends AbstractShardAllocationStrategy {
        final List<Set<ActorRef>> asked = new ArrayList<>();

        @Override
        public Future<ActorRef> allocateShard(ActorRef asker, String shard, Map<ActorRef, IndexedSeq<String>> regions) {
            asked.add(Set.copyOf(regions.keySet()));
            return Future$.MODULE$.successful(asker);
        }

        @Override
        public Future<Set<String>> rebalance(Map<ActorRef, IndexedSeq<String>> regions, Set<String> moving) {
            asked.add(Set.copyOf(regions.keySet()));
            return Future$.MODULE$.successful(Set.of("usual"));
        }
    }
}
