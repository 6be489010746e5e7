package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code {A, B, C}} under load: a subscriber receives each event of its entity once and in order, whichever node fails. */
@Tag("faults")
class StreamScenario {
    private static final int KILLS = Integer.getInteger("parvi.scenario.kills", 1);
    private static final int ENTITIES = 20;
    private static final int ENOUGH = 100;
    private static final int CLIENTS = 4;
    /** Subscribers that join after each kill, when the entity's owner may be down, and begin with a snapshot. */
    private static final int LATE = 10;

    private final History history = new History();

    @Test
    @ClusterTest(inOneJvm = true)
    void owners_end_and_every_stream_shows_every_event_once(TestCluster cluster) throws IOException {
        watchAndKill(cluster);
    }

    @Test
    @ClusterTest
    void owners_are_killed_and_every_stream_shows_every_event_once(TestCluster cluster) throws IOException {
        watchAndKill(cluster);
    }

    private void watchAndKill(TestCluster cluster) throws IOException {
        var nodes = new CopyOnWriteArrayList<>(cluster.nodes());
        var watchers = IntStream.range(0, ENTITIES)
                .mapToObj(n -> Watcher.start(nodes, "e" + n))
                .toList();
        var driver = Driver.start(nodes, CLIENTS, ENTITIES, history);
        var late = new ArrayList<Watcher>();
        for (var kill = 0; kill < KILLS; kill++) {
            awaitMore();
            var victim = TestCluster.names(nodes.size()).get(kill % nodes.size());
            cluster.apply(Fault.kill(victim));
            for (var n = 0; n < LATE; n++) late.add(Watcher.startWithSnapshot(nodes, "e" + late.size() % ENTITIES));
            awaitMore();
            cluster.apply(Fault.restart(victim));
            nodes.set(kill % nodes.size(), cluster.node(victim));
        }
        driver.close();

        var heads = driver.revisions(nodes.get(0));
        for (var n = 0; n < ENTITIES; n++) {
            var head = heads.getOrDefault("e" + n, 0L);
            var watcher = watchers.get(n);
            await().atMost(WAIT_MAX)
                    .untilAsserted(() -> assertThat(watcher.seen())
                            .as(watcher.toString())
                            .hasSizeGreaterThanOrEqualTo(head.intValue()));
        }
        for (var n = 0; n < late.size(); n++) requireWhole(late.get(n), heads.getOrDefault("e" + n % ENTITIES, 0L));
        watchers.forEach(Watcher::close);
        late.forEach(Watcher::close);
        var connections = watchers.stream().mapToInt(Watcher::connections).sum();
        System.out.printf(
                "%d kills, %d entities, %d streams opened: %d acknowledged, %d events seen%n",
                KILLS,
                ENTITIES,
                connections,
                history.size(),
                watchers.stream().mapToInt(watcher -> watcher.seen().size()).sum());
        System.out.printf(
                "%d snapshots, %d streams opened for them: %d events seen after them%n",
                late.size(),
                late.stream().mapToInt(Watcher::connections).sum(),
                late.stream().mapToInt(watcher -> watcher.seen().size() - 1).sum());
        for (var n = 0; n < ENTITIES; n++)
            assertThat(watchers.get(n).seen())
                    .as("e" + n)
                    .containsExactlyElementsOf(LongStream.rangeClosed(1, heads.getOrDefault("e" + n, 0L))
                            .boxed()
                            .toList());
        assertThat(connections).as("streams were opened again").isGreaterThan(ENTITIES);
        assertThat(history.violations(new java.util.HashMap<>(heads))).isEmpty();
        assertThat(new ArrayList<>(heads.keySet())).hasSize(ENTITIES);
    }

    private void awaitMore() {
        var before = history.size();
        await().atMost(WAIT_MAX).until(() -> history.size() > before + ENOUGH);
    }

    /** Requires one snapshot and every later event. Each event deposits one, so the balance shows that the snapshot is complete. */
    private static void requireWhole(Watcher watcher, long head) {
        await().atMost(WAIT_MAX)
                .untilAsserted(() -> assertThat(watcher.seen())
                        .as(watcher.toString())
                        .isNotEmpty()
                        .endsWith(head));
        var seen = watcher.seen();
        var first = seen.get(0);
        assertThat(watcher.snapshots())
                .as(watcher.toString())
                .containsExactly("{\"revision\":\"" + first + "\",\"snapshot\":{\"balance\":\"" + first + "\"}}");
        assertThat(seen)
                .as(watcher.toString())
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(first, head).boxed().toList());
    }
}
