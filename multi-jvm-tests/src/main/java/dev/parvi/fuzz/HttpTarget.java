package dev.parvi.fuzz;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import dev.parvi.runtime.Node;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.config.LayeredSettings;
import dev.parvi.samples.bank.Account;
import dev.parvi.samples.bookings.Room;
import dev.parvi.samples.playback.Playback;
import dev.parvi.samples.rides.Driver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request for each input to a complete node, which has the samples and a store on disk. Jazzer finds the methods by their names.
 */
public final class HttpTarget {
    private static final String GOOD = "GET /account/fuzz-good HTTP/1.1\r\nHost: a\r\n\r\n";
    /** The number of inputs between two checks of the memory. */
    private static final int MEMORY_CHECK_INTERVAL = 50_000;

    private static final long GROWTH_MAX = 128L << 20;
    private static final Duration PASSIVATION_WAIT = Duration.ofSeconds(3);

    private static @Nullable FuzzConnection connection;
    private static ResponseCheck verdict = new ResponseCheck(List.of());
    private static long inputs;
    private static long memoryAtStart;

    private HttpTarget() {}

    /** Starts the node. */
    public static void fuzzerInitialize() {
        var folder = System.getProperty("parvi.fuzz.folder", "fuzz") + "/canary-folder";
        var layers = LayeredSettings.of(
                Map.of(),
                List.of(),
                Map.of(
                        "parvi.http.port",
                        "0",
                        "parvi.node.management.port",
                        "0",
                        "parvi.node.data",
                        folder,
                        "parvi.node.accepted-risks",
                        "unsynced-commits",
                        // Otherwise the memory would contain entities for minutes after a single request.
                        "parvi.sharding.passivate-after",
                        "1s"));
        var code = UserCode.of(
                layers, List.of(new Account(), new Room(), new Playback(), new Driver()), List.of(), Map.of());
        var node = Node.start(layers.effective(), code);
        node.awaitReady();
        connection = new FuzzConnection(node.http());
        verdict = new ResponseCheck(List.of("canary-folder", System.getProperty("parvi.fuzz.canary", "canary-folder")));
    }

    /** Sends one request. The only valid results are a successful response, a 4xx status, and the end of the connection. */
    public static void fuzzerTestOneInput(FuzzedDataProvider data) throws IOException {
        if (connection == null) throw new IllegalStateException("the node was not started");
        var request = RequestText.of(data);
        verdict.judge(request, connection.send(request));
        if (++inputs % MEMORY_CHECK_INTERVAL == 1) checkMemory();
    }

    private static void checkMemory() throws IOException {
        if (connection == null) throw new IllegalStateException("the node was not started");
        // On the old connection, the remains of the last input would precede this request.
        connection.close();
        var answer = connection.send(GOOD.getBytes(StandardCharsets.ISO_8859_1));
        if (!answer.startsWith("HTTP/1.1 200 "))
            throw new AssertionError("the node does not serve any more: " + answer);
        // The entities of the last requests must be passivated first, because otherwise the check would measure their
        // number.
        LockSupport.parkNanos(PASSIVATION_WAIT.toNanos());
        for (var round = 0; round < 3; round++) System.gc();
        var used = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        if (memoryAtStart == 0) memoryAtStart = used;
        System.err.println("memory in use: " + (used >> 20) + " MiB after " + inputs + " inputs");
        if (used - memoryAtStart > GROWTH_MAX) throw new AssertionError("memory usage grows");
    }
}
