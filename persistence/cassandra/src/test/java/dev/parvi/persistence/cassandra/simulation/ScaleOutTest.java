package dev.parvi.persistence.cassandra.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts the statements of the store with the same load for each node. Each consumer has 16 readers of the feed, which are placed as nodes place their
 * workers. Positions, early reads and the roster are above the store, and are not counted.
 */
@Tag("unit")
final class ScaleOutTest {
    private static final int ENTITIES = 50;
    private static final int COMMAND_MILLIS = 40;
    private static final int POLL_MILLIS = 100;
    private static final int WARM_UP_MILLIS = 10_000;
    private static final int SECONDS = 11;

    /** All but the statements and the reads are for each second. */
    private record Counts(double statements, double feedReads, double epochMoves, double busiestPartition) {}

    @Test
    void consumers_share_their_reads_and_one_node_moves_the_epoch() {
        var counts = new Load(3, 10).counts();
        assertThat(counts.feedReads()).isBetween(0.8, 1.2);
        assertThat(counts.epochMoves()).isBetween(0.7, 1.2);
    }

    @Tag("seeds")
    @ParameterizedTest
    @ValueSource(ints = {1, 10, 50})
    void a_command_costs_the_same_on_a_hundred_nodes(int consumers) {
        var few = new Load(3, consumers).counts();
        for (var nodes : List.of(12, 100)) {
            var many = new Load(nodes, consumers).counts();
            assertThat(many.statements() / few.statements()).isBetween(0.8, 1.2);
            assertThat(many.epochMoves()).isBetween(0.7, 1.2);
        }
    }

    private static final class Load {
        private final BlockingRing simulated = new BlockingRing(50_000);
        private final EventLoop loop = simulated.loop;
        private final int nodes;
        private final int consumers;
        private long commands;
        private long delivered;

        Load(int nodes, int consumers) {
            this.nodes = nodes;
            this.consumers = consumers;
        }

        Counts counts() {
            loop.allowSteps(nodes * 200_000);
            var ring = simulated.ring;
            var stores = Stream.generate(() -> {
                        loop.sleep(loop.below(POLL_MILLIS));
                        return simulated.stores.open(ring, new RingClient(loop));
                    })
                    .limit(nodes)
                    .toList();
            var start = loop.await(stores.get(0).recentCursor()).join();
            for (var node = 0; node < nodes; node++) write(stores.get(node), node, 0);
            for (var n = 0; n < consumers * Slices.COUNT; n++)
                read(stores.get(n % Slices.COUNT % nodes), n % Slices.COUNT, start);
            loop.sleep(WARM_UP_MILLIS);
            ring.countsByKind().clear();
            ring.countsByPartition().clear();
            commands = 0;
            delivered = 0;
            loop.sleep(SECONDS * 1_000L);

            assertThat((double) delivered / consumers / commands).isBetween(0.8, 1.2);
            var counts = new Counts(
                    count("") / commands,
                    count("number >= ? LIMIT") / commands,
                    count("UPDATE parvi.feed_epoch") / SECONDS,
                    (double) Collections.max(ring.countsByPartition().values()) / SECONDS);
            System.out.println(nodes + " nodes, " + consumers + " consumers: " + counts);
            return counts;
        }

        private void write(EventStore store, int node, int number) {
            var append = new Append(
                    "a/" + node + "-" + number % ENTITIES,
                    number / ENTITIES,
                    "w",
                    List.of(new Record(ByteString.EMPTY, "")));
            var unused = store.append(append).thenRun(() -> commands++);
            loop.after(COMMAND_MILLIS, () -> write(store, node, number + 1));
        }

        private void read(EventStore store, int slice, String cursor) {
            var unused = store.feed(new Slices(slice, slice), "a/", cursor, 500).thenAccept(page -> {
                delivered += page.events().size();
                loop.after(page.isLast() ? POLL_MILLIS : 0, () -> read(store, slice, page.next()));
            });
        }

        private double count(String text) {
            return simulated.ring.countsByKind().entrySet().stream()
                    .filter(kind -> kind.getKey().contains(text))
                    .mapToDouble(Map.Entry::getValue)
                    .sum();
        }
    }
}
