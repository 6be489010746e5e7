package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.entity.Retry;
import dev.parvi.entity.Settings;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.ProcessContext;
import dev.parvi.scenarios.trades.TradeProcess;
import dev.parvi.scenarios.trades.TradeRequest;
import dev.parvi.scenarios.trades.TradeResult;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a real node after a cancelled process has left its hold. The provider is a folder with a file for each charge. */
final class CancelledWhileHeldIT {
    @TempDir
    Path folder;

    /** Undoes a charge without an answer, and then tries another card. */
    public static final class TwoCards extends TradeProcess {
        private final Path provider;

        public TwoCards(Settings settings) {
            provider = Path.of(settings.string("provider", ""));
        }

        @Override
        protected TradeResult run(TradeRequest request, ProcessContext process) {
            try {
                process.step("charge", 1, Retry.times(1), this::chargeWithoutAnswer, done -> revoke(done.key()));
            } catch (StepFailed failed) {
                process.undo(failed);
            }
            process.step("charge", 2, key -> Files.writeString(provider.resolve(key), "second card"));
            return TradeResult.getDefaultInstance();
        }

        private void chargeWithoutAnswer(String key) throws IOException {
            Files.writeString(provider.resolve(key), "first card");
            throw new IOException("no answer");
        }

        /** The request that takes effect gets no answer. */
        private void revoke(String key) throws IOException, InterruptedException {
            if (Files.exists(provider.resolve("closed"))) throw new StepFailed("the provider is closed");
            if (Files.deleteIfExists(provider.resolve(key))) Thread.sleep(WAIT_MAX.toMillis());
        }
    }

    @Test
    void the_next_node_charges_nothing() throws IOException {
        var provider = Files.createDirectory(folder.resolve("provider"));
        var closed = Files.createFile(provider.resolve("closed"));
        try (var first = start(provider).awaitReady()) {
            assertThat(TestNode.send("POST", first.url() + "/trade/e/run", "{}", "Prefer", "respond-async")
                            .statusCode())
                    .isEqualTo(202);
            await().atMost(WAIT_MAX).until(() -> infoFrom(first).contains("COMPENSATION_FAILED"));
            assertThat(TestNode.send("POST", first.url() + "/trade/e/cancel", "{}")
                            .statusCode())
                    .isEqualTo(200);
            Files.delete(closed);
            await().atMost(WAIT_MAX)
                    .until(() -> TestNode.send("POST", first.managementUrl() + "/retry/trade/e", "")
                                    .statusCode()
                            == 200);
            await().atMost(WAIT_MAX).untilAsserted(() -> assertThat(provider).isEmptyDirectory());

            try (var next = first.restart().awaitReady()) {
                var info = await().atMost(WAIT_MAX).until(() -> infoFrom(next), text -> text.contains("endedAt"));
                assertThat(provider).isEmptyDirectory();
                assertThat(info).contains("CANCELLED");
            }
        }
    }

    private ProcessNode start(Path provider) throws IOException {
        var jars = TradeCluster.writeJar(folder, TwoCards.class);
        return ProcessNode.start(
                ProcessNode.SMALL_JVM,
                folder.resolve("data"),
                List.of("--entities=" + jars, "--set=provider=" + provider));
    }

    private static String infoFrom(ProcessNode node) throws IOException {
        return TestNode.send("GET", node.url() + "/trade/e", "").body();
    }
}
