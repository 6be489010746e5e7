package dev.parvi.bench;

import com.sun.net.httpserver.HttpServer;
import dev.parvi.bench.Installation.Node;
import dev.parvi.bench.peers.AddedClass;
import dev.parvi.bench.peers.DepositCount;
import dev.parvi.client.ParviClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** The work of the {@link Survey} on a whole store, which needs a node or a command of its own for each turn. */
record SurveyedBacklogs(Installation parvi, int accounts, int events) {
    private static final Duration TURN_MAX = Duration.ofSeconds(45);

    /** Returns the name of a data folder with this many deposits. */
    String fill() {
        var data = "filled-" + events;
        try (var node = parvi.start(data);
                var client = ParviClient.connect(URI.create(node.url()))) {
            node.load(64).callEach(events, new Deposits(List.of(client), "a", accounts));
        }
        return data;
    }

    /** Returns the folder of a new copy of a store. */
    String copy(String data) {
        var copy = data + "-" + System.nanoTime();
        parvi.run(List.of("cp", "-r", data, copy));
        return copy;
    }

    void addCopies(SurveyTable table, String data) {
        var size = " of " + events + " events";
        var floor = "cp" + size;
        table.add(floor, "", () -> parvi.time(List.of("cp", "-r", data, "copied-" + System.nanoTime())));
        parvi.run(parvi.command("export", data + ".parvi", "--data", data));
        table.add(
                "export" + size,
                floor,
                () -> parvi.time(parvi.command("export", "export-" + System.nanoTime(), "--data", data)));
        table.add(
                "import" + size,
                floor,
                () -> parvi.time(parvi.command("import", data + ".parvi", "--data", "imported-" + System.nanoTime())));
        table.add(
                "backup" + size,
                floor,
                () -> parvi.time(parvi.command(
                        "backup", "--once", "--to", "backup-" + System.nanoTime(), "--data", copy(data))));
    }

    /** Starts a node with a new webhook, and measures from its first answer until it has sent all events, or the time is over. */
    Turn webhook(String data) {
        var received = new AtomicLong();
        try {
            var receiver = HttpServer.create(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100, "/", exchange -> {
                        try (exchange) {
                            exchange.getRequestBody().readAllBytes();
                            received.incrementAndGet();
                            exchange.sendResponseHeaders(204, -1);
                        }
                    });
            receiver.start();
            try (var node = parvi.start(
                    copy(data), "--config=" + settings(receiver.getAddress().getPort()))) {
                return measure(node, received::get);
            } finally {
                receiver.stop(0);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Like {@link #webhook}, for a consumer that only counts. */
    Turn consumer(String data) {
        try (var node = parvi.start(
                copy(data),
                "--entities=" + parvi.home().resolve("samples"),
                AddedClass.PROJECTION.option(parvi.folder()))) {
            return measure(
                    node,
                    () -> (long) DepositCount.STEP
                            * DepositCount.delaysIn(node.processes()).size());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private Path settings(int port) throws IOException {
        var secret = Files.writeString(
                parvi.folder().resolve("secret"), "whsec_" + Base64.getEncoder().encodeToString(new byte[32]));
        return Files.writeString(
                parvi.folder().resolve("webhook.conf"),
                "parvi.webhooks = [{entity = account, url = \"http://127.0.0.1:" + port + "/\", secret-file = \""
                        + secret + "\"}]");
    }

    private Turn measure(Node node, LongSupplier received) {
        var begun = System.nanoTime();
        var before = LoadGenerator.processorTime(node.processes().programs());
        while (received.getAsLong() < events && System.nanoTime() - begun < TURN_MAX.toNanos())
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        return Turn.ofOnce(
                Math.max(1, received.getAsLong()),
                Duration.ofNanos(System.nanoTime() - begun),
                LoadGenerator.processorTime(node.processes().programs()).minus(before));
    }
}
