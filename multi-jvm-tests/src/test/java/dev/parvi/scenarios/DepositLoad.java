package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.persistence.EventStore;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/** No deposit is lost or applied twice, the change feed has each of them, and each subscriber receives each event once and in order. */
@NullMarked
final class DepositLoad extends FeatureLoad {
    private static final int CLIENTS = 4;
    private static final int ENTITIES = 20;
    private static final int BETWEEN_FAULTS = 60;

    /** Subscribers that join after each fault, when the entity's owner may be down, and begin with a snapshot. */
    private static final int LATE = 5;

    private final History history = new History();
    private final List<Watcher> watchers = new ArrayList<>();
    private final List<Watcher> late = new ArrayList<>();
    private final List<TestNode> nodes;
    private final FeedFollower feed;
    private final Driver driver;

    DepositLoad(TestCluster cluster, EventStore store) {
        nodes = new AbstractList<>() {
            @Override
            public TestNode get(int index) {
                return cluster.nodes().get(index);
            }

            @Override
            public int size() {
                return cluster.nodes().size();
            }
        };
        for (var n = 0; n < ENTITIES; n++) watchers.add(Watcher.start(nodes, "e" + n));
        feed = FeedFollower.start(store, "account/");
        driver = Driver.start(nodes, 0, ENTITIES, history).withLongTimeout();
        for (var n = 0; n < CLIENTS; n++)
            repeat(
                    Duration.ofMillis(100),
                    () -> driver.deposit(UUID.randomUUID().toString()));
    }

    CompletableFuture<Void> sendToEach(TestNode first) {
        return driver.burst(first, ENTITIES);
    }

    @Override
    Callable<Boolean> nextGoal() {
        if (history.size() > BETWEEN_FAULTS)
            for (var n = 0; n < LATE; n++) late.add(Watcher.startWithSnapshot(nodes, "e" + late.size() % ENTITIES));
        var wanted = history.size() + BETWEEN_FAULTS;
        return () -> history.size() > wanted;
    }

    @Override
    void check() throws IOException {
        var heads = Map.<String, Long>of();
        for (var witness : nodes.stream().filter(TestNode::isAlive).toList()) {
            heads = driver.revisions(witness);
            assertThat(history.violations(heads)).isEmpty();
        }
        assertThat(heads).hasSize(ENTITIES);
        requireDelivered(heads);
        for (var n = 0; n < ENTITIES; n++) requireEach(watchers.get(n), 1, heads.getOrDefault("e" + n, 0L));
        for (var n = 0; n < late.size(); n++) requireWhole(late.get(n), heads.getOrDefault("e" + n % ENTITIES, 0L));
        assertThat(watchers.stream().mapToInt(Watcher::connections).sum())
                .as("streams were opened again")
                .isGreaterThan(ENTITIES);
    }

    private void requireDelivered(Map<String, Long> heads) {
        heads.forEach((id, head) ->
                eventually().untilAsserted(() -> assertThat(feed.reached()).containsEntry("account/" + id, head)));
        assertThat(feed.faults()).isEmpty();
    }

    /** Requires one snapshot and every later event. Each event deposits one, so the balance shows that the snapshot is complete. */
    private static void requireWhole(Watcher watcher, long head) {
        var first = eventually().until(watcher::seen, seen -> !seen.isEmpty()).get(0);
        requireEach(watcher, first, head);
        assertThat(watcher.snapshots())
                .as(watcher.toString())
                .containsExactly("{\"revision\":\"" + first + "\",\"snapshot\":{\"balance\":\"" + first + "\"}}");
    }

    private static void requireEach(Watcher watcher, long first, long head) {
        eventually()
                .untilAsserted(
                        () -> assertThat(watcher.seen()).as(watcher.toString()).contains(head));
        assertThat(watcher.seen())
                .as(watcher.toString())
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(first, head).boxed().toList());
    }

    @Override
    public void close() {
        super.close();

        feed.close();
        watchers.forEach(Watcher::close);
        late.forEach(Watcher::close);
    }
}
