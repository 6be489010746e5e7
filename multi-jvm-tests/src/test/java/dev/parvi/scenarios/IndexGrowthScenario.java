package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Lets the index of the drivers grow on Cassandra, with partitions that are full at two entries. */
@NullMarked
@Tag("nightly")
final class IndexGrowthScenario {
    private static final List<String> SMALL =
            List.of("--set=parvi-test.index-growth.entries-max=1", "--set=parvi-test.index-growth.interval=2s");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder = Path.of("");

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean isOver;

    @AfterEach
    void stop() {
        isOver = true;
        threads.shutdownNow();
    }

    @Test
    void lists_stay_right_while_an_index_grows_and_the_node_that_grows_it_is_killed() throws IOException {
        try (var site = new Site(TestStore.CASSANDRA, folder)) {
            var cluster = site.startNodes(3, SMALL);
            var api = NodeApi.of(cluster);
            var fleets = List.of(new Fleet(api, "a"), new Fleet(api, "b"));
            var clients = fleets.stream()
                    .map(fleet -> CompletableFuture.runAsync(
                            () -> {
                                while (!isOver) fleet.changeAndCheck();
                            },
                            threads))
                    .toList();

            awaitLine(cluster.nodes(), "will grow to 256", clients).kill();
            var living = cluster.nodes().stream().filter(TestNode::isAlive).toList();
            awaitLine(living, "has grown to 256", clients);
            awaitLine(living, "has grown to 1024", clients);
            isOver = true;
            clients.forEach(CompletableFuture::join);

            fleets.forEach(Fleet::changeAndCheck);
            var drivers = fleets.stream().mapToInt(fleet -> fleet.places.size()).sum();
            assertThat(api.get("/_totals/driver?groupBy=cell").path("count").asInt())
                    .isEqualTo(drivers);
            System.out.println(drivers + " drivers, "
                    + fleets.stream().mapToInt(fleet -> fleet.moves).sum() + " moves");
        }
    }

    /** Returns the node that has logged this text. Throws the failure of a client. */
    private static TestNode awaitLine(List<TestNode> nodes, String text, List<CompletableFuture<Void>> clients) {
        return eventually()
                .alias(text)
                .until(
                        () -> {
                            clients.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
                            for (var node : nodes)
                                if (Files.readString(node.log()).contains(text)) return Optional.of(node);
                            return Optional.<TestNode>empty();
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    /** The drivers of one client, with the model of their list. A place further east has a later cell. */
    private static final class Fleet {
        final Map<String, Integer> places = new TreeMap<>();
        int moves;
        private final NodeApi api;
        private final String prefix;
        private final Random random = new Random(1);

        /** These ids have the last partition at each width, which is the one that is counted. */
        private final Iterator<String> crowded;

        Fleet(NodeApi api, String prefix) {
            this.api = api;
            this.prefix = prefix;
            this.crowded = Stream.generate(() -> prefix + Long.toHexString(random.nextLong()))
                    .filter(id -> Math.floorMod(("driver/" + id).hashCode(), 1024) == 1023)
                    .iterator();
        }

        void changeAndCheck() {
            move(crowded.next());
            for (var n = 0; n < 3; n++) move(prefix + random.nextInt(20));
            var expected = new ArrayList<>(places.keySet());
            expected.sort(Comparator.comparing(id -> places.getOrDefault(id, 0)));
            assertThat(listed()).isEqualTo(expected);
        }

        private void move(String id) {
            var place = random.nextInt(3);
            api.post(
                    "/driver/" + id + "/move",
                    "{\"position\":{\"latitude\":10,\"longitude\":" + (10 + 50 * place) + ",\"sequence\":" + ++moves
                            + "}}");
            places.put(id, place);
        }

        private List<String> listed() {
            var ids = new ArrayList<String>();
            var cursor = "";
            do {
                var page = api.get("/driver?orderBy=cell&limit=40"
                        + (cursor.isEmpty() ? "" : "&cursor=" + URLEncoder.encode(cursor, StandardCharsets.UTF_8)));
                ids.addAll(page.findValuesAsText("id"));
                cursor = page.path("next").asText("");
            } while (!cursor.isEmpty());
            return ids.stream().filter(id -> id.startsWith(prefix)).toList();
        }
    }
}
