package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.tasks.Daemons;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that are known by a name, and by other ports than they listen on, as in containers on several hosts. */
@Tag("features")
final class ForwardedFormationIT {
    @TempDir
    Path folder;

    private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (var each : opened) each.close();
    }

    @Test
    void nodes_form_a_cluster_through_forwarded_ports_and_say_what_they_wait_for() throws IOException {
        var first = listen("127.0.0.1");
        var second = listen("127.0.0.1");
        var late = "localhost:" + second.getLocalPort();
        var contacts = "[\"localhost:" + first.getLocalPort() + "\", \"" + late + "\"]";
        var one = start(first, contacts);
        await().atMost(Duration.ofMinutes(3))
                .failFast(() -> !one.isAlive())
                .until(() -> one.logged().contains("There is no answer from [" + late + "]"));

        var other = start(second, contacts).awaitReady();
        one.awaitReady();
        for (var n = 0; n < 10; n++) {
            assertThat(TestNode.send("POST", one.url() + "/account/a" + n + "/deposit", "{\"amount\": 7}")
                            .statusCode())
                    .isEqualTo(200);
            assertThat(TestNode.send("GET", other.url() + "/account/a" + n, "").body())
                    .contains("\"7\"");
        }
        var started = TestNode.send(
                "POST",
                one.url() + "/wire/w/run",
                "{\"from\": \"a\", \"to\": \"b\", \"amount\": 200000}",
                "Prefer",
                "respond-async");
        assertThat(started.headers().firstValue("Location")).contains("/shop/wire/w");
    }

    private ProcessNode start(ServerSocket management, String contacts) throws IOException {
        var inner = TestNode.freePort();
        var outer = listen("127.0.0.2");
        inBackground(() -> accept(outer, inner));
        var arguments = new ArrayList<>(List.of("--set", "parvi.http.path-prefix=/shop"));
        for (var setting : List.of(
                "host=127.0.0.2",
                "port=" + outer.getLocalPort(),
                "bind-host=127.0.0.1",
                "bind-port=" + inner,
                "formation.contact-points=" + contacts,
                "formation.give-up-after=5m")) arguments.addAll(List.of("--set", "parvi.node." + setting));
        var node = ProcessNode.start(ProcessNode.SMALL_JVM, folder, arguments);
        opened.add(node);
        inBackground(() -> accept(management, ScatteredNodes.managementPort(node)));
        return node;
    }

    private ServerSocket listen(String address) throws IOException {
        var listener = new ServerSocket(0, 50, InetAddress.getByName(address));
        opened.add(listener);
        return listener;
    }

    private static long accept(ServerSocket listener, int target) throws IOException {
        try (var client = listener.accept()) {
            inBackground(() -> accept(listener, target));
            try (var server = new Socket(InetAddress.getLoopbackAddress(), target)) {
                inBackground(() -> client.getInputStream().transferTo(server.getOutputStream()));
                return server.getInputStream().transferTo(client.getOutputStream());
            }
        }
    }

    private static void inBackground(Callable<Long> work) {
        Daemons.of("forwarding", new FutureTask<>(work)).start();
    }
}
