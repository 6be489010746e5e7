package dev.parvi.persistence.cassandra.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.persistence.cassandra.server.CassandraOptions.CommitLogSync;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("testkits")
class CassandraServersIT {
    private static final int SUPPORTED = 0x06;
    private static final long INTERRUPT = 1 << 1;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration SILENCE = Duration.ofSeconds(1);

    @TempDir
    private Path folder;

    @Test
    void one_server_can_be_frozen_killed_and_restarted() throws IOException {
        var progress = new ArrayList<String>();
        try (var ring = CassandraServers.start(1, folder, progress::add)) {
            var node = ring.nodes().get(0);
            assertThat(progress).hasSize(2);
            assertThat(node.address()).isEqualTo(ring.contactPoint());
            assertThat(answerTo(node.address())).isEqualTo(SUPPORTED);
            assertThat(ignoredSignals(node) & INTERRUPT).isEqualTo(INTERRUPT);

            node.freeze();
            assertThatThrownBy(() -> answerTo(node.address(), SILENCE)).isInstanceOf(SocketTimeoutException.class);
            node.thaw();
            assertThat(answerTo(node.address())).isEqualTo(SUPPORTED);

            var first = node.pid();
            node.kill();
            assertThat(node.isAlive()).isFalse();
            node.restart();
            assertThat(node.pid()).isNotEqualTo(first);
            assertThat(answerTo(node.address())).isEqualTo(SUPPORTED);
            assertThat(node.logged()).contains("Startup complete");
        }
    }

    @Test
    void three_servers_form_a_cluster_and_a_killed_one_can_rejoin() throws IOException {
        var options = CassandraOptions.standard().withHeapMegabytes(256).withCommitLogSync(CommitLogSync.BATCH);
        try (var ring = CassandraServers.start(3, folder, options, line -> {})) {
            for (var node : ring.nodes()) assertThat(answerTo(node.address())).isEqualTo(SUPPORTED);

            var second = ring.nodes().get(1);
            second.kill();
            second.restart();
            assertThat(answerTo(second.address())).isEqualTo(SUPPORTED);
        }
    }

    /** Returns the signals that the process ignores. */
    private static long ignoredSignals(CassandraServers.Node node) throws IOException {
        try (var lines = Files.lines(Path.of("/proc", "" + node.pid(), "status"))) {
            var mask =
                    lines.filter(line -> line.startsWith("SigIgn:")).findFirst().orElseThrow();
            return Long.parseLong(mask.substring("SigIgn:".length()).strip(), 16);
        }
    }

    private static int answerTo(InetSocketAddress address) throws IOException {
        return answerTo(address, TIMEOUT);
    }

    /** Sends an OPTIONS frame of protocol 4 without a driver, and returns the opcode of the response. */
    private static int answerTo(InetSocketAddress address, Duration timeout) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(address, (int) TIMEOUT.toMillis());
            socket.setSoTimeout((int) timeout.toMillis());
            socket.getOutputStream().write(new byte[] {4, 0, 0, 0, 5, 0, 0, 0, 0});
            var head = new DataInputStream(socket.getInputStream()).readNBytes(9);
            return head.length == 9 ? head[4] : -1;
        }
    }
}
