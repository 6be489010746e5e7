package dev.parvi.testkit;

import dev.parvi.core.startup.LogTail;
import dev.parvi.core.startup.StartWait;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.LoggerFactory;

/** A real node on free loopback ports, started by a test, in its own JVM or in that of the test. */
public interface TestNode extends AutoCloseable {
    /** How long a node may make no progress before it answers its first request. */
    Duration START_MAX = Duration.ofSeconds(180);

    /** Starts a small process on a data folder, with further arguments of {@code parvi run}. Does not wait until it is ready. */
    static ProcessNode start(Path data, String... arguments) {
        return ProcessNode.start(ProcessNode.SMALL_JVM, data, List.of(arguments));
    }

    boolean isAlive();

    /** Returns the exit code. Throws {@link IllegalThreadStateException} if the node still runs. */
    int exitCode();

    /** Returns the URL for clients. */
    String url();

    /** Returns the URL of the management port. */
    String managementUrl();

    /** Returns the time since the start. */
    Duration sinceStart();

    /** Returns the log file: one JSON object a line, and the output of the JVM. */
    Path log();

    /** Ends the node without a shutdown. Returns when it has ended. */
    void kill();

    /** Asks the node to drain and leave the cluster, waits for its end, and returns its exit code. */
    int terminate();

    /** Kills this node and starts it again with the same data and ports. Does not wait until it is ready. */
    TestNode restart();

    /** Waits until the node is ready. Fails with the last lines of its log if it ends or makes no progress. */
    default TestNode awaitReady() {
        awaitAnswer("GET", managementUrl() + "/ready", "");
        return this;
    }

    /** Repeats a request until the status is 2xx. Returns the time since the start of the node. */
    default Duration awaitAnswer(String method, String url, String body) {
        var start = this instanceof ProcessNode own ? own.beginWait() : StartWait.inThisJvm(START_MAX);
        while (true) {
            if (!isAlive()) throw new NotStarted("the node ended:\n" + logged());
            try {
                var status = send(method, url, body).statusCode();
                if (status / 100 == 2) return sinceStart();
                // The management port answers long before the end of a start.
                if (status != HttpURLConnection.HTTP_UNAVAILABLE && !url.startsWith(managementUrl())) start.onStarted();
            } catch (IOException notYet) {
                // The node does not listen yet.
            }
            var reason = start.whyGiveUp();
            if (reason.isPresent())
                throw new NotStarted("no answer from " + url + ", and the node " + reason.get() + ":\n" + logged());
            start.dueReport()
                    .ifPresent(report -> LoggerFactory.getLogger(TestNode.class)
                            .warn("The node at {} {}; {}", url(), report, LogTail.describe(log())));
            // Frequent requests would take CPU time from nodes that start slowly. The result is at most 2 % late.
            JsonRequests.pause(Duration.ofMillis(Math.min(1_000, start.elapsed().toMillis() / 50 + 10)));
        }
    }

    /** The node ended before it answered, or took too long. */
    final class NotStarted extends IllegalStateException {
        NotStarted(String message) {
            super(message);
        }
    }

    /** Returns the last lines of the log. */
    default String logged() {
        try {
            var lines = Files.readAllLines(log());
            return String.join("\n", lines.subList(Math.max(0, lines.size() - 40), lines.size()));
        } catch (IOException unreadable) {
            return "the log cannot be read: " + unreadable;
        }
    }

    @Override
    default void close() {
        kill();
    }

    /** Sends a JSON request. Headers are pairs of a name and a value. Throws an exception if the connection fails. */
    static HttpResponse<String> send(String method, String url, String body, String... headers) throws IOException {
        return JsonRequests.send(method, url, body, headers);
    }

    /** Returns a free loopback port. This process returns each port only once. */
    static int freePort() throws IOException {
        return FreePorts.take();
    }
}
