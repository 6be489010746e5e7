package dev.parvi.runtime.consumers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class HandoverTest {
    private static final Duration SHORT = Duration.ofMillis(500);
    private static final Duration LONG = Duration.ofMinutes(1);

    private final List<Cluster> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(HandoverTest::crash);
    }

    @Test
    void a_worker_waits_for_its_predecessor_on_any_node() throws InterruptedException {
        var earlier = begun(join(), "mail/1");
        var other = join();
        begun(other, "mail/2");

        for (var next : List.of(new Handover(other, "mail/1"), new Handover(other, "mail/1"))) {
            assertThat(next.await(SHORT, () -> false)).isFalse();
            earlier.close();
            assertThat(next.await(LONG, () -> false)).isTrue();
            earlier = next;
        }
    }

    @Test
    void a_worker_does_not_wait_for_a_member_that_is_down() throws InterruptedException {
        var survivor = join();
        var crashed = join();
        begun(crashed, "mail/1");

        crash(crashed);
        survivor.down(crashed.selfAddress());
        await().atMost(LONG)
                .until(() -> !survivor.state()
                        .members()
                        .exists(member -> member.address().equals(crashed.selfAddress())
                                && !member.status().equals(MemberStatus.down())));

        assertThat(new Handover(survivor, "mail/1").await(Duration.ZERO, () -> false))
                .isTrue();
    }

    private static Handover begun(Cluster node, String worker) throws InterruptedException {
        var handover = new Handover(node, worker);
        assertThat(handover.await(LONG, () -> false)).isTrue();
        return handover;
    }

    private Cluster join() {
        var node = Cluster.get(
                ActorSystem.create("handover", ConfigFactory.parseString("""
                pekko.actor.provider = cluster
                pekko.cluster.jmx.enabled = off
                pekko.coordinated-shutdown.run-by-actor-system-terminate = off
                pekko.loglevel = ERROR
                pekko.remote.artery { canonical { hostname = "127.0.0.1", port = 0 }, bind.bind-timeout = 1m }
                """).withFallback(ConfigFactory.load())));
        nodes.add(node);
        node.join(nodes.get(0).selfAddress());
        await().atMost(LONG)
                .until(() ->
                        nodes.stream().allMatch(each -> each.state().members().size() == nodes.size()));
        return node;
    }

    private static void crash(Cluster node) {
        node.system().terminate();
        node.system().getWhenTerminated().toCompletableFuture().join();
    }
}
