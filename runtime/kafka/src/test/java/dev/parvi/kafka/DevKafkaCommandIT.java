package dev.parvi.kafka;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.runtime.command.Parvi;
import dev.parvi.testkit.jvm.JavaCommands;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("kafka")
class DevKafkaCommandIT {
    private static final Pattern BROKER = Pattern.compile("Kafka  pid (\\d+)  127\\.0\\.0\\.1:\\d+");

    @TempDir
    Path folder;

    @Test
    void a_broker_runs_until_the_command_is_stopped() throws IOException, InterruptedException {
        var stopped = start();
        var broker = broker(stopped);
        assertThat(broker.isAlive()).isTrue();
        stopped.destroy();
        assertThat(stopped.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(stopped.exitValue()).isZero();
        assertThat(broker.isAlive()).isFalse();
    }

    @Test
    void a_broker_ends_if_the_command_is_killed() throws IOException {
        var killed = start();
        var other = broker(killed);
        killed.destroyForcibly();
        await().atMost(WAIT_MAX).until(() -> !other.isAlive());
    }

    private Process start() throws IOException {
        var command = JavaCommands.of(Parvi.class, "-Dparvi.kafka.lib=" + System.getProperty("parvi.kafka.lib"));
        command.addAll(List.of("dev", "kafka", "--port", "0", "--data", folder.toString()));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    private static ProcessHandle broker(Process command) {
        var line = new BufferedReader(new InputStreamReader(command.getInputStream(), UTF_8))
                .lines()
                .filter(each -> !each.contains("is still starting"))
                .findFirst()
                .orElse("");
        var found = BROKER.matcher(line);
        assertThat(found.matches()).as(line).isTrue();
        return ProcessHandle.of(Long.parseLong(found.group(1))).orElseThrow();
    }
}
