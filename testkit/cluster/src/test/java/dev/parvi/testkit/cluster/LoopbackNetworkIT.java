package dev.parvi.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.testkit.Link;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests connections between addresses through the kernel. */
@ResourceLock("the firewall rules of this process")
@Tag("testkits")
final class LoopbackNetworkIT {
    private static final int TIMEOUT_MILLIS = 60_000;
    /** On loopback, packets arrive at once or not at all. */
    private static final int SILENCE_MILLIS = 300;

    private static final Link A_TO_B = new Link("A", "B");
    private static final Link B_TO_A = new Link("B", "A");

    private final LoopbackNetwork network = LoopbackNetwork.create();

    @BeforeEach
    void needs_root() {
        assumeTrue(LoopbackNetwork.missing().isEmpty(), "skipped, not passed: needs " + LoopbackNetwork.missing());
    }

    @AfterEach
    void close() {
        network.close();
    }

    @Test
    void a_cut_link_transmits_nothing_until_it_is_repaired() throws IOException {
        assertThat(connects("A", "B")).isTrue();
        network.cut(List.of(A_TO_B));
        assertThat(isCut("A", "B")).isTrue();
        assertThat(connects("A", "C")).isTrue();
        assertThat(connects("C", "B")).isTrue();
        network.heal();
        assertThat(connects("A", "B")).isTrue();
    }

    /** TCP needs both directions, so the test uses an open connection and only checks what arrives. */
    @Test
    void a_cut_can_affect_one_direction_only() throws IOException {
        try (var server = new ServerSocket()) {
            server.bind(new InetSocketAddress(network.hostOf("B"), 0));
            try (var client = new Socket()) {
                client.bind(new InetSocketAddress(network.hostOf("A"), 0));
                client.connect(server.getLocalSocketAddress(), TIMEOUT_MILLIS);
                try (var accepted = server.accept()) {
                    network.cut(List.of(A_TO_B));
                    accepted.getOutputStream().write(1);
                    client.setSoTimeout(TIMEOUT_MILLIS);
                    assertThat(client.getInputStream().read()).isEqualTo(1);
                    client.getOutputStream().write(2);
                    accepted.setSoTimeout(SILENCE_MILLIS);
                    assertThat(isSilent(accepted)).isTrue();
                }
            }
        }
    }

    @Test
    void all_packets_of_a_link_can_be_lost() throws IOException {
        network.lose(B_TO_A, 1);
        assertThat(isCut("A", "B")).isTrue();
        assertThat(connects("A", "C")).isTrue();
    }

    @Test
    void in_a_ring_only_neighbours_reach_each_other() throws IOException {
        network.cut(Link.beyondNeighbours(List.of("A", "B", "C", "D")));
        assertThat(connects("A", "B")).isTrue();
        assertThat(connects("D", "A")).isTrue();
        assertThat(isCut("A", "C")).isTrue();
        assertThat(isCut("D", "B")).isTrue();
    }

    @Test
    void only_repaired_links_transmit() throws IOException {
        network.cut(List.of(A_TO_B, B_TO_A));
        network.cut(List.of(A_TO_B, new Link("A", "C")));
        network.mend(List.of(A_TO_B, B_TO_A));
        assertThat(isCut("A", "B")).as("it was cut twice").isTrue();
        network.mend(List.of(A_TO_B));
        assertThat(connects("A", "B")).isTrue();
        assertThat(isCut("A", "C")).isTrue();
    }

    @Test
    void two_clusters_have_separate_networks() throws IOException {
        try (var other = LoopbackNetwork.create()) {
            assertThat(other.hostOf("A")).isNotEqualTo(network.hostOf("A"));
            network.cut(List.of(A_TO_B));
            other.cut(List.of(B_TO_A));
            other.close();
            assertThat(isCut("A", "B")).isTrue();
        }
    }

    @Test
    void the_firewall_rules_of_a_killed_process_are_removed() throws IOException, InterruptedException {
        var dead = new ProcessBuilder("true").start();
        assertThat(dead.waitFor(10, TimeUnit.SECONDS)).isTrue();
        var chain = "PARVI-" + dead.pid() + "-1";
        iptables("-N", chain);
        iptables("-I", "INPUT", "-i", "lo", "-j", chain);
        network.cut(List.of(A_TO_B));
        assertThat(iptables("-S"))
                .doesNotContain(chain)
                .contains("PARVI-" + ProcessHandle.current().pid());
        network.close();
        assertThat(iptables("-S"))
                .doesNotContain("PARVI-" + ProcessHandle.current().pid());
    }

    private static boolean isSilent(Socket socket) throws IOException {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException silent) {
            return true;
        }
    }

    private boolean connects(String from, String to) throws IOException {
        return connects(from, to, TIMEOUT_MILLIS);
    }

    private boolean isCut(String from, String to) throws IOException {
        return !connects(from, to, SILENCE_MILLIS);
    }

    private boolean connects(String from, String to, int millis) throws IOException {
        try (var server = new ServerSocket();
                var client = new Socket()) {
            server.bind(new InetSocketAddress(network.hostOf(to), 0));
            client.bind(new InetSocketAddress(network.hostOf(from), 0));
            client.connect(server.getLocalSocketAddress(), millis);
            return true;
        } catch (SocketTimeoutException silence) {
            return false;
        }
    }

    private static String iptables(String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("iptables", "-w"));
        command.addAll(List.of(arguments));
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
