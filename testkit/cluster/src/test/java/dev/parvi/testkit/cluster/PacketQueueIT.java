package dev.parvi.testkit.cluster;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.testkit.Link;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests sockets between addresses whose packets are delayed and modified. */
@ResourceLock("the firewall rules of this process")
@Tag("testkits")
final class PacketQueueIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int SILENCE_MILLIS = 300;
    private static final int DATAGRAMS = 200;
    private static final Link A_TO_B = new Link("A", "B");
    private static final Link C_TO_B = new Link("C", "B");

    private final LoopbackNetwork network = LoopbackNetwork.create();

    @BeforeEach
    void needs_a_queue() {
        var missing = LoopbackNetwork.missingForPackets();
        assumeTrue(missing.isEmpty(), "skipped, not passed: needs " + missing);
    }

    @AfterEach
    void close() {
        network.close();
    }

    @Test
    void delayed_packets_arrive_later_and_in_order() throws IOException {
        var min = Duration.ofMillis(200);
        network.delay(A_TO_B, min, Duration.ofMillis(400));
        try (var from = socket("A");
                var to = socket("B")) {
            var sent = System.nanoTime();
            send(from, to, 0);
            assertThat(receive(to)).isZero();
            assertThat(System.nanoTime() - sent).isGreaterThanOrEqualTo(min.toNanos());

            for (var n = 0; n < DATAGRAMS; n++) send(from, to, n);
            assertThat(receive(to, DATAGRAMS)).isEqualTo(numbers());
        }
        assertThat(network.overflowed()).isZero();
    }

    @Test
    void a_delay_affects_one_direction_and_also_tcp() throws IOException {
        network.delay(A_TO_B, Duration.ofSeconds(10), Duration.ofSeconds(10));
        assertThat(isCut("A", "B")).isTrue();
        assertThat(connects("A", "C")).isTrue();
        assertThat(connects("C", "B")).isTrue();
    }

    @Test
    void some_packets_are_reordered_and_none_is_lost() throws IOException {
        network.reorder(A_TO_B, 0.2);
        network.delay(C_TO_B, Duration.ZERO, Duration.ofMillis(1));
        try (var from = socket("A");
                var other = socket("C");
                var to = socket("B")) {
            for (var n = 0; n < DATAGRAMS; n++) send(from, to, n);
            assertThat(receive(to, DATAGRAMS))
                    .containsExactlyInAnyOrderElementsOf(numbers())
                    .isNotEqualTo(numbers());
            for (var n = 0; n < DATAGRAMS; n++) send(other, to, n);
            assertThat(receive(to, DATAGRAMS)).isEqualTo(numbers());
        }
    }

    /** Modifies every packet. Datagrams are not repeated, so they never arrive. */
    @Test
    void a_flipped_bit_is_detected_by_the_checksum() throws IOException {
        var before = counter("Udp:", "InCsumErrors");
        network.corrupt(A_TO_B, 1);
        try (var from = socket("A");
                var to = socket("B")) {
            to.setSoTimeout(SILENCE_MILLIS);
            for (var n = 0; n < DATAGRAMS; n++) send(from, to, n);
            assertThat(arrives(to)).isFalse();
            // A modified bit in the port or the length is not counted as a checksum error.
            await().atMost(WAIT_MAX).until(() -> counter("Udp:", "InCsumErrors") > before + DATAGRAMS / 2);
            network.heal();
            to.setSoTimeout((int) TIMEOUT.toMillis());
            send(from, to, 1);
            assertThat(receive(to)).isEqualTo(1);
        }
    }

    @Test
    void a_stream_with_corrupted_packets_is_still_correct() throws IOException {
        var errors = counter("Tcp:", "InCsumErrors");
        var again = counter("Tcp:", "RetransSegs");
        network.corrupt(A_TO_B, 0.1);
        network.delay(A_TO_B, Duration.ZERO, Duration.ofMillis(1));
        try (var server = new ServerSocket();
                var client = new Socket()) {
            server.bind(new InetSocketAddress(network.hostOf("B"), 0));
            client.bind(new InetSocketAddress(network.hostOf("A"), 0));
            client.connect(server.getLocalSocketAddress(), (int) TIMEOUT.toMillis());
            try (var accepted = server.accept()) {
                accepted.setSoTimeout((int) TIMEOUT.toMillis());
                await().atMost(WAIT_MAX).pollDelay(Duration.ZERO).until(() -> {
                    passesUnharmed(client, accepted);
                    return counter("Tcp:", "InCsumErrors") > errors && counter("Tcp:", "RetransSegs") > again;
                });
            }
        }
    }

    /** Verifies that data arrives unchanged. */
    private static void passesUnharmed(Socket client, Socket accepted) throws IOException {
        var payload = new byte[10_000];
        new Random().nextBytes(payload);
        client.getOutputStream().write(payload);
        assertThat(accepted.getInputStream().readNBytes(payload.length)).isEqualTo(payload);
    }

    @Test
    void a_delay_does_not_repair_a_cut_link() throws IOException {
        network.delay(A_TO_B, Duration.ZERO, Duration.ofMillis(1));
        network.cut(List.of(A_TO_B));
        assertThat(isCut("A", "B")).isTrue();
        network.mend(List.of(A_TO_B));
        assertThat(connects("A", "B")).isTrue();
    }

    @Test
    void held_packets_arrive_when_the_network_is_repaired() throws IOException {
        try (var queue = PacketQueue.open();
                var from = socket("A");
                var to = socket("B")) {
            var rule = new Rule(queue, from, to);
            queue.treat(
                    rule.addresses(), treatment -> treatment.delaying(Duration.ofSeconds(10), Duration.ofSeconds(10)));
            for (var n = 0; n < DATAGRAMS; n++) send(from, to, n);
            await().atMost(WAIT_MAX).until(() -> queue.held() == DATAGRAMS);
            queue.clear();
            assertThat(queue.held()).isZero();
            assertThat(receive(to, DATAGRAMS)).isEqualTo(numbers());
            rule.remove();
        }
    }

    @Test
    void packets_that_exceed_the_queue_are_counted() throws IOException {
        try (var queue = PacketQueue.open(10);
                var from = socket("A");
                var to = socket("B")) {
            var rule = new Rule(queue, from, to);
            queue.treat(
                    rule.addresses(), treatment -> treatment.delaying(Duration.ofSeconds(10), Duration.ofSeconds(10)));
            for (var n = 0; n < DATAGRAMS; n++) send(from, to, n);
            await().atMost(WAIT_MAX).until(() -> queue.dropped() == DATAGRAMS - 10);
            rule.remove();
        }
    }

    @Test
    void two_queues_of_a_machine_have_different_numbers() {
        try (var one = PacketQueue.open();
                var other = PacketQueue.open()) {
            assertThat(one.number()).isNotEqualTo(other.number());
        }
    }

    @Test
    void a_killed_test_leaves_no_firewall_rules() throws IOException, InterruptedException {
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var test = new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), Delaying.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (var lines = new BufferedReader(new InputStreamReader(test.getInputStream(), StandardCharsets.UTF_8))) {
            var from = lines.readLine();
            var to = lines.readLine();
            assertThat(connects(from, to, SILENCE_MILLIS)).isFalse();
            test.destroyForcibly().waitFor();
            assertThat(iptables("-S")).contains("PARVI-" + test.pid()).contains("NFQUEUE");
            assertThat(connects(from, to, (int) TIMEOUT.toMillis())).isTrue();
        }
        network.delay(A_TO_B, Duration.ZERO, Duration.ofMillis(1));
        assertThat(iptables("-S")).doesNotContain("PARVI-" + test.pid()).contains("NFQUEUE");
        network.close();
        assertThat(iptables("-S"))
                .doesNotContain("PARVI-" + ProcessHandle.current().pid());
    }

    /** A process that delays packets for a very long time, prints the addresses, and waits to be killed. */
    static final class Delaying {
        public static void main(String[] none) throws InterruptedException {
            try (var network = LoopbackNetwork.create()) {
                network.delay(A_TO_B, Duration.ofSeconds(10), Duration.ofSeconds(10));
                System.out.println(network.hostOf("A"));
                System.out.println(network.hostOf("B"));
                Thread.sleep(TIMEOUT.toMillis());
            }
        }
    }

    /** Redirects packets from one socket to another into a queue. */
    private record Rule(PacketQueue queue, DatagramSocket from, DatagramSocket to) {
        Rule {
            change("-I", queue, from, to);
        }

        void remove() {
            change("-D", queue, from, to);
        }

        long addresses() {
            return ByteBuffer.allocate(Long.BYTES)
                    .put(from.getLocalAddress().getAddress())
                    .put(to.getLocalAddress().getAddress())
                    .getLong(0);
        }

        private static void change(String change, PacketQueue queue, DatagramSocket from, DatagramSocket to) {
            var number = String.valueOf(queue.number());
            var source = from.getLocalAddress().getHostAddress();
            var destination = to.getLocalAddress().getHostAddress();
            iptables(change, "INPUT", "-s", source, "-d", destination, "-j", "NFQUEUE", "--queue-num", number);
        }
    }

    private static List<Integer> numbers() {
        return IntStream.range(0, DATAGRAMS).boxed().toList();
    }

    private DatagramSocket socket(String node) throws IOException {
        var socket = new DatagramSocket(new InetSocketAddress(InetAddress.getByName(network.hostOf(node)), 0));
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return socket;
    }

    private static void send(DatagramSocket from, DatagramSocket to, int number) throws IOException {
        var bytes = ByteBuffer.allocate(100).putInt(0, number).array();
        from.send(new DatagramPacket(bytes, bytes.length, to.getLocalSocketAddress()));
    }

    private static int receive(DatagramSocket to) throws IOException {
        var packet = new DatagramPacket(new byte[100], 100);
        to.receive(packet);
        return ByteBuffer.wrap(packet.getData()).getInt();
    }

    private static List<Integer> receive(DatagramSocket to, int count) throws IOException {
        var received = new ArrayList<Integer>();
        while (received.size() < count) received.add(receive(to));
        return received;
    }

    private static boolean arrives(DatagramSocket to) throws IOException {
        try {
            receive(to);
            return true;
        } catch (SocketTimeoutException silence) {
            return false;
        }
    }

    private boolean connects(String from, String to) throws IOException {
        return connects(network.hostOf(from), network.hostOf(to), (int) TIMEOUT.toMillis());
    }

    private boolean isCut(String from, String to) throws IOException {
        return !connects(network.hostOf(from), network.hostOf(to), SILENCE_MILLIS);
    }

    private static boolean connects(String from, String to, int millis) throws IOException {
        try (var server = new ServerSocket();
                var client = new Socket()) {
            server.bind(new InetSocketAddress(to, 0));
            client.bind(new InetSocketAddress(from, 0));
            client.connect(server.getLocalSocketAddress(), millis);
            return true;
        } catch (SocketTimeoutException silence) {
            return false;
        }
    }

    /** Returns a network counter of the whole machine. */
    private static long counter(String protocol, String name) throws IOException {
        var lines = Files.readAllLines(Path.of("/proc/net/snmp")).stream()
                .filter(line -> line.startsWith(protocol))
                .map(line -> List.of(line.split(" ")))
                .toList();
        return Long.parseLong(lines.get(1).get(lines.get(0).indexOf(name)));
    }

    private static String iptables(String... arguments) {
        var command = new ArrayList<>(List.of("iptables", "-w"));
        command.addAll(List.of(arguments));
        try {
            var process = new ProcessBuilder(command).redirectErrorStream(true).start();
            var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
            return output;
        } catch (IOException | InterruptedException failure) {
            throw new AssertionError(failure);
        }
    }
}
