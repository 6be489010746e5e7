package dev.parvi.samples.rides;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.parvi.runtime.command.Parvi;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** What tests of restores do as an operator: run commands in a shell, and look at nodes. */
final class Operator {
    static final ObjectMapper JSON = new ObjectMapper();

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String PARVI =
            "parvi() { \"$JAVA\" -XX:TieredStopAtLevel=1 " + Parvi.class.getName() + " \"$@\"; }\nset -e\n";

    /** The variables of the shell. */
    final Map<String, String> variables = new HashMap<>(Map.of(
            "JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "CLASSPATH", System.getProperty("java.class.path")));

    private final Path folder;

    Operator(Path folder) {
        this.folder = folder;
    }

    record Result(int exit, String output) {
        String require(int wanted) {
            assertThat(exit).as(output).isEqualTo(wanted);
            return output;
        }
    }

    Result run(String script) throws IOException, InterruptedException {
        var log = Files.createTempFile(folder, "shell", ".log");
        var shell = new ProcessBuilder("bash", "-c", PARVI + script)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        shell.environment().putAll(variables);
        var process = shell.start();
        try {
            assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .as(script)
                    .isTrue();
            return new Result(process.exitValue(), Files.readString(log));
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    /** Returns the JSON objects among these lines. */
    static List<JsonNode> rows(String output) throws IOException {
        var rows = new ArrayList<JsonNode>();
        for (var line : output.lines().toList()) if (line.startsWith("{")) rows.add(JSON.readTree(line));
        return rows;
    }

    static JsonNode get(String url) throws IOException {
        return JSON.readTree(TestNode.send("GET", url, "").body());
    }

    /** Waits until the node's backup has all commands so far, and returns a time that restores them. */
    static Instant awaitCut(TestNode node) {
        var now = Instant.now();
        until(() -> Instant.parse(get(node.managementUrl() + "/status")
                        .at("/backup/lastCut")
                        .asText(Instant.EPOCH.toString()))
                .isAfter(now));
        return Instant.now();
    }

    /** Waits until the consumers have handled all events. */
    static void awaitConsumers(TestNode node) {
        until(() -> {
            var view = get(node.managementUrl() + "/consumers");
            return view.has("consumers")
                    && view.findValues("waitingSince").isEmpty()
                    && view.findValues("entity").isEmpty();
        });
    }

    static void until(Callable<Boolean> condition) {
        await().atMost(WAIT_MAX)
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(HttpTimeoutException.class)
                .until(condition);
    }
}
