package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A consumer has thousands of events to handle when the writes of its store begin to hang. Each event loads another account. */
@NullMarked
@Tag("cluster")
class BacklogScenario {
    private static final int TRANSFERS = 3_000;
    private static final int DELIVERIES_MAX = 64;
    private static final Duration ATTEMPT = Duration.ofSeconds(2);

    @Test
    void a_store_that_does_not_answer_gets_no_further_deliveries(@TempDir Path folder) throws Exception {
        try (var cluster = TestCluster.startInOneJvm(folder, 1, List.of())) {
            var bank = restarted(cluster, "off");
            IntStream.range(0, TRANSFERS).parallel().forEach(n -> bank.startTransfer("t" + n, "payer" + n, "bob", 1));
            var busy = restarted(cluster, "on");
            NodeApi.eventually().until(() -> entitiesIn(busy) > DELIVERIES_MAX);

            try (var connection = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("parvi.db"));
                    var lock = connection.createStatement()) {
                lock.execute("PRAGMA busy_timeout = 60000");
                lock.execute("BEGIN IMMEDIATE");
                Thread.sleep(ATTEMPT.multipliedBy(2).toMillis());
                var before = entitiesIn(busy);
                Thread.sleep(ATTEMPT.multipliedBy(4).toMillis());

                assertThat(before).as("entities before the end of the backlog").isLessThan(TRANSFERS);
                assertThat(entitiesIn(busy)).isLessThanOrEqualTo(before + DELIVERIES_MAX);
            }
            IntStream.range(0, TRANSFERS)
                    .forEach(n -> NodeApi.eventually().until(() -> busy.status("t" + n), NodeApi.REFUSED::equals));
        }
    }

    private static NodeApi restarted(TestCluster cluster, String consumers) {
        cluster.apply(Fault.terminate("A"));
        cluster.set(Map.of("parvi.node.consumers", consumers));
        cluster.apply(Fault.restart("A"));
        return NodeApi.of(cluster.node("A"));
    }

    private static int entitiesIn(NodeApi node) {
        return node.management("/status").at("/entities/live").asInt();
    }
}
