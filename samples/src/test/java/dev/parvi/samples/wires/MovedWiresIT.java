package dev.parvi.samples.wires;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.awaitility.Awaitility.await;

import dev.parvi.entity.Retry;
import dev.parvi.process.ProcessContext;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves the shards of processes while their steps run. */
@Timeout(TEST_SECONDS_MAX)
@Tag("cluster")
final class MovedWiresIT {
    private static final String REQUEST = "{\"from\":\"a\",\"to\":\"b\",\"amount\":\"1\"}";

    private final Set<String> running = ConcurrentHashMap.newKeySet();
    private final Set<String> overlapping = ConcurrentHashMap.newKeySet();
    private final CountDownLatch provider = new CountDownLatch(1);

    private final class SlowWire extends WireProcess {
        @Override
        protected WireResult run(WireRequest request, ProcessContext process) {
            return process.step("charge", WireResult.class, Retry.forever().within(Retry.TIMEOUT_MAX), key -> {
                if (!running.add(key)) overlapping.add(key);
                try {
                    provider.await();
                    return WireResult.getDefaultInstance();
                } finally {
                    running.remove(key);
                }
            });
        }
    }

    @Test
    void the_new_owner_does_not_repeat_a_step_that_still_runs(@TempDir Path data) {
        var ids = IntStream.range(0, 40).mapToObj(n -> "w" + n).toList();
        try (var cluster = TestCluster.startInOneJvm(data, 3, List.of(), List.of(new SlowWire()))) {
            cluster.apply(Fault.terminate("C"));
            var url = cluster.node("A").url() + "/wire/";
            for (var id : ids)
                await().atMost(WAIT_MAX)
                        .until(() -> TestNode.send("POST", url + id + "/run", REQUEST, "Prefer", "respond-async")
                                        .statusCode()
                                == 202);
            await().atMost(WAIT_MAX).until(() -> running.size() == ids.size());
            cluster.apply(Fault.restart("C"));
            await().atMost(WAIT_MAX)
                    .until(() -> ids.stream()
                                    .map(id -> placement(url + id))
                                    .filter(each -> each.contains("owner"))
                                    .distinct()
                                    .count()
                            == 3);
            // A worker asks the owner at least every five seconds.
            await().during(Duration.ofSeconds(7))
                    .atMost(WAIT_MAX)
                    .failFast(() -> !overlapping.isEmpty())
                    .until(overlapping::isEmpty);
            provider.countDown();

            for (var id : ids)
                await().atMost(WAIT_MAX)
                        .until(() -> TestNode.send("GET", url + id, "").body().contains("COMPLETED"));
        }
    }

    private static String placement(String url) {
        try {
            return TestNode.send("GET", url, "", "Parvi-Placement", "?1")
                    .headers()
                    .firstValue("Parvi-Placement")
                    .orElse("");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
