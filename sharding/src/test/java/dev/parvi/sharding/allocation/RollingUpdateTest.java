package dev.parvi.sharding.allocation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.EmptyLocalActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.sharding.internal.LeastShardAllocationStrategy;
import org.apache.pekko.util.Version;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scala.Option;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Map$;
import scala.collection.immutable.Set$;
import scala.collection.immutable.TreeSet$;
import scala.jdk.javaapi.CollectionConverters;

/** Replaces all nodes of a cluster one after the other, as Kubernetes does. Our strategy delegates to Pekko's own. */
final class RollingUpdateTest {
    private static final int NODES = 5;
    private static final int SHARDS = 50;
    private static final scala.collection.immutable.Set<String> ROLES =
            CollectionConverters.asScala(Set.of("dc-default")).toSet();
    private static final ActorSystem SYSTEM = ActorSystem.create("allocation");

    private final Map<ActorRef, Member> members = new HashMap<>();
    private final Map<ActorRef, List<String>> shards = new HashMap<>();
    private final DrainingAllocationStrategy allocation = new DrainingAllocationStrategy(
            new UsualStrategy(),
            region -> true,
            region -> false,
            () -> false,
            region -> Optional.ofNullable(members.get(region)),
            () -> 0);
    private int joined;

    @AfterAll
    static void stop() {
        SYSTEM.terminate();
    }

    @ParameterizedTest
    @CsvSource({"1.4.0, 1.5.0", "1.5.0, 1.4.0", "1.5.0, 0.0.0"})
    void no_node_gets_the_shards_of_all_others(String from, String to) {
        for (var node = 0; node < NODES; node++) join(node, from);
        for (var shard = 0; shard < SHARDS; shard++) allocate("shard-" + shard);

        for (var node = NODES - 1; node >= 0; node--) {
            replace(node, to);
            assertThat(shards.values().stream().mapToInt(List::size).max().orElseThrow())
                    .as("shards on one node after node %s was replaced", node)
                    .isLessThan(2 * SHARDS / NODES);
        }
    }

    private void replace(int node, String version) {
        var region = region(node);
        members.remove(region);
        var unallocated = requireNonNull(shards.remove(region));
        unallocated.forEach(this::allocate);
        join(node, version);
    }

    private void join(int node, String version) {
        var region = region(node);
        var address = new UniqueAddress(region.path().address(), (long) joined);
        members.put(region, new Member(address, ++joined, MemberStatus.up(), ROLES, new Version(version)));
        shards.put(region, new ArrayList<>());
    }

    private void allocate(String shard) {
        var regions = new HashMap<ActorRef, IndexedSeq<String>>();
        shards.forEach((region, names) ->
                regions.put(region, CollectionConverters.asScala(names).toIndexedSeq()));
        var chosen = allocation.allocateShard(
                ActorRef.noSender(), shard, Map$.MODULE$.from(CollectionConverters.asScala(regions)));
        requireNonNull(shards.get(chosen.value().get().get())).add(shard);
    }

    private static ActorRef region(int node) {
        var path = new RootActorPath(new Address("pekko", "parvi", "node-" + node, 1), "/").child("region");
        return new EmptyLocalActorRef(((ExtendedActorSystem) SYSTEM).provider(), path, SYSTEM.eventStream());
    }

    private final class UsualStrategy extends LeastShardAllocationStrategy {
        UsualStrategy() {
            super(20, 0.1);
        }

        @Override
        public CurrentClusterState clusterState() {
            var sorted = TreeSet$.MODULE$.from(CollectionConverters.asScala(members.values()), Member.ordering());
            return new CurrentClusterState(
                    sorted,
                    Set$.MODULE$.empty(),
                    Set$.MODULE$.empty(),
                    Option.empty(),
                    Map$.MODULE$.empty(),
                    Set$.MODULE$.empty(),
                    Set$.MODULE$.empty());
        }
    }
}
