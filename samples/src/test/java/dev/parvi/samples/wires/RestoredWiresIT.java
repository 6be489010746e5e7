package dev.parvi.samples.wires;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.client.ParviClient;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.ProcessContext;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.GetRequest;
import dev.parvi.samples.bank.WithdrawRequest;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Takes processes through a restore as an operator does: start paused, repeat what was lost, resume, and list again. */
@Timeout(TEST_SECONDS_MAX)
final class RestoredWiresIT {
    private static final String REQUEST = "{\"from\":\"a\",\"to\":\"b\",\"amount\":\"1\"}";

    private static volatile String chargeKey = "";

    private final Stores stores;

    RestoredWiresIT(@TempDir Path folder) {
        stores = new Stores(folder, List.of(new Release()));
    }

    /** The process {@code p} waits for {@code pc}, which waits for {@code pcc}, which sleeps. {@code poor} withdraws. Any other reads an account and charges. */
    private static final class Release extends WireProcess {
        private static void leaveUnsettledEffect(ProcessContext process) {
            try {
                process.step("fee", "", Retry.times(1), _ -> {
                    throw new IOException("no answer");
                });
            } catch (StepFailed _) {
                // The function neither keeps nor undoes the step.
            }
        }

        @Override
        protected WireResult run(WireRequest request, ProcessContext process) {
            switch (process.id()) {
                case "p", "pc" -> WireClient.blocking(process).run(process.id() + "c", request);
                case "pcc" -> process.sleep(Duration.ofSeconds(request.getAmount()));
                case "poor" -> {
                    AccountClient.blocking(process)
                            .withdraw(
                                    "a",
                                    WithdrawRequest.newBuilder().setAmount(1).build());
                    leaveUnsettledEffect(process);
                }
                default -> {
                    AccountClient.blocking(process).get("a", GetRequest.getDefaultInstance());
                    process.sleep(Duration.ofMillis(1));
                    process.step("charge", String.class, key -> {
                        chargeKey = key;
                        return "receipt";
                    });
                }
            }
            return WireResult.getDefaultInstance();
        }
    }

    @Test
    void a_start_that_is_repeated_with_another_key_repeats_its_steps() throws IOException {
        try (var old = stores.start("old")) {
            run(old, "kept", "k1");
            await(old, "kept", ProcessInfo::hasEndedAt);
            stores.backUp();
            run(old, "w", "k2");
            await(old, "w", ProcessInfo::hasEndedAt);
        }
        stores.restore();
        assertThat(stores.lost())
                .containsSubsequence(
                        "lost ",
                        "wire/w ",
                        REQUEST,
                        "lost: step charge with the key " + chargeKey + " returned \"receipt\"")
                .doesNotContain(".Record");

        try (var restored = stores.start("new")) {
            run(restored, "w", "other");
            await(restored, "w", ProcessInfo::hasEndedAt);
        }
        assertThat(stores.lost())
                .contains("repeated: step charge", "0 commands lost")
                .doesNotContain("lost: ", "differs");
    }

    @Test
    void a_repeated_process_that_ends_differently_is_listed() throws IOException {
        try (var old = stores.start("old")) {
            run(old, "kept", "k1");
            stores.backUp();
            TestNode.send("POST", old.url() + "/wire/poor/run", REQUEST);
            await(old, "poor", ProcessInfo::hasEndedAt);
        }
        stores.restore();
        try (var restored = stores.start("new")) {
            TestNode.send("POST", restored.url() + "/account/a/deposit", "{\"amount\": 1}");
            run(restored, "poor", "k2");
            await(restored, "poor", ProcessInfo::hasEndedAt);
            assertThat(TestNode.send("POST", restored.node("A").managementUrl() + "/settle/wire/poor", "")
                            .statusCode())
                    .isEqualTo(200);
            assertThat(TestNode.send("GET", restored.node("A").managementUrl() + "/process/wire/poor", "")
                            .body())
                    .contains("marked as settled");
        }
        assertThat(stores.lost())
                .contains("differs: wire/poor was REJECTED, and is now COMPLETED", "have now ended differently: 1.");
    }

    @Test
    void a_deadline_does_not_overtake_a_cancellation_that_was_sent_during_a_pause() throws Exception {
        var seconds = 4;
        while (!isCancelledInTime("" + seconds, seconds)) seconds *= 2;
        try (var resumed = stores.start("" + seconds)) {
            assertThat(List.of("p", "pc", "pcc"))
                    .map(id -> await(resumed, id, ProcessInfo::hasEndedAt).getStatus())
                    .containsOnly(ProcessInfo.Status.CANCELLED);
        }
    }

    /** Returns after the end of the sleep, and returns false if the machine was too slow to pause before it. */
    private boolean isCancelledInTime(String store, int seconds) throws Exception {
        try (var running = stores.start(store)) {
            TestNode.send(
                    "POST",
                    running.url() + "/wire/p/run",
                    REQUEST.replace("1", "" + seconds),
                    "Prefer",
                    "respond-async");
            Awaitility.await()
                    .atMost(WAIT_MAX)
                    .until(() -> TestNode.send("GET", running.url() + "/wire/pcc", "")
                            .body()
                            .matches(".*(waitsUntil|endedAt)\":\".*"));
        }
        var stopped = Instant.now();
        try (var paused = stores.start(store, Stores.PAUSED)) {
            var sleeper = await(paused, "pcc", any -> true);
            var until = Instant.ofEpochSecond(sleeper.getWaitsUntil().getSeconds());
            if (!until.isAfter(stopped)) return false;
            assertThat(TestNode.send("POST", paused.url() + "/wire/p/cancel", "{}")
                            .statusCode())
                    .isEqualTo(200);
            Thread.sleep(Math.max(
                    0, Duration.between(Instant.now(), until.plusSeconds(1)).toMillis()));
            return true;
        }
    }

    private static void run(TestCluster cluster, String id, String key) throws IOException {
        assertThat(TestNode.send("POST", cluster.url() + "/wire/" + id + "/run", REQUEST, "Idempotency-Key", key)
                        .statusCode())
                .isIn(200, 202);
    }

    private static ProcessInfo await(TestCluster cluster, String id, Predicate<ProcessInfo> condition) {
        try (var client = ParviClient.connect(URI.create(cluster.url()))) {
            return WireHttpClient.of(client, id)
                    .get()
                    .until(condition)
                    .within(WAIT_MAX)
                    .send()
                    .value();
        }
    }
}
