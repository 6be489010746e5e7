package dev.parvi.http.server;

import static dev.parvi.http.server.TestListener.get;
import static dev.parvi.http.server.TestListener.isEnded;
import static dev.parvi.http.server.TestListener.send;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.http.admission.Reason;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the limits for slow clients, and which connections are closed if there are too many. Uses real sockets and real time. */
@Execution(ExecutionMode.CONCURRENT)
class ListenerIT {
    private static final String OK = "HTTP/1.1 200 OK";
    private static final ConnectionSettings WIDE = TestListener.settings();

    private static ConnectionSettings withHeadTimeout(int millis) {
        return new ConnectionSettings(
                WIDE.connectionsMax(),
                0,
                1,
                Duration.ofMillis(millis),
                WIDE.idleTimeout(),
                WIDE.answerTimeout(),
                WIDE.answerRateMin(),
                WIDE.answersBytesMax());
    }

    private static ConnectionSettings withMax(int max, int perSource) {
        return new ConnectionSettings(
                max,
                perSource,
                1,
                WIDE.headTimeout(),
                WIDE.idleTimeout(),
                WIDE.answerTimeout(),
                WIDE.answerRateMin(),
                WIDE.answersBytesMax());
    }

    private static ConnectionSettings withAnswerTimeout(int millis, int rate) {
        return new ConnectionSettings(
                WIDE.connectionsMax(),
                0,
                1,
                WIDE.headTimeout(),
                WIDE.idleTimeout(),
                Duration.ofMillis(millis),
                rate,
                WIDE.answersBytesMax());
    }

    private static double secondsSince(long startedNanos) {
        return (System.nanoTime() - startedNanos) / 1e9;
    }

    @Test
    void a_connection_with_slow_headers_is_closed_after_the_timeout() throws Exception {
        try (var listener = new TestListener(withHeadTimeout(1_000))) {
            var started = System.nanoTime();
            try (var slow = listener.connect()) {
                slow.setSoTimeout(100);
                send(slow, "GET / HTTP/1.1\r\n");
                while (!isEnded(slow) && secondsSince(started) < 60) send(slow, "X");
            }

            assertThat(secondsSince(started)).isGreaterThan(0.9);
            assertThat(listener.cuts(Reason.SLOW_HEAD)).isOne();
        }
    }

    @Test
    void a_silent_connection_is_closed_after_the_timeout() throws Exception {
        try (var listener = new TestListener(withHeadTimeout(500))) {
            var started = System.nanoTime();
            try (var silent = listener.connect()) {
                assertThat(isEnded(silent)).isTrue();
            }
            assertThat(secondsSince(started)).isGreaterThan(0.4);
        }
    }

    @Test
    void the_idle_timeout_applies_between_requests_only() throws Exception {
        try (var listener = new TestListener(withHeadTimeout(2_000));
                var client = listener.connect()) {
            assertThat(get(client, "/")).isEqualTo(OK);
            Thread.sleep(4_000);
            assertThat(get(client, "/")).isEqualTo(OK);

            send(client, "GET / HT");

            assertThat(isEnded(client)).isTrue();
        }
    }

    @Test
    void an_idle_connection_ends_after_the_timeout() throws Exception {
        var settings = new ConnectionSettings(
                10,
                0,
                1,
                Duration.ofSeconds(2),
                Duration.ofSeconds(2),
                WIDE.answerTimeout(),
                WIDE.answerRateMin(),
                WIDE.answersBytesMax());
        try (var listener = new TestListener(settings);
                var client = listener.connect()) {
            var started = System.nanoTime();
            assertThat(get(client, "/")).isEqualTo(OK);

            assertThat(isEnded(client)).isTrue();
            assertThat(secondsSince(started)).isGreaterThan(1.9);
            assertThat(listener.cuts(Reason.IDLE)).isOne();
        }
    }

    @Test
    void an_unread_response_is_aborted() throws Exception {
        try (var listener = new TestListener(withAnswerTimeout(500, 1 << 30));
                var nonReading = listener.connect()) {
            send(nonReading, "GET /big?30000000 HTTP/1.1\r\nHost: h\r\n\r\n");

            Awaitility.await()
                    .atMost(60, TimeUnit.SECONDS)
                    .until(() -> listener.cuts(Reason.SLOW_ANSWER) == 1 && listener.listener.size() == 0);
            assertThat(readAll(nonReading)).isLessThan(30_000_000);
        }
    }

    @Test
    void a_steady_slow_reader_gets_the_complete_response() throws Exception {
        try (var listener = new TestListener(withAnswerTimeout(500, 500_000));
                var slow = listener.connect()) {
            send(slow, "GET /big?20000000 HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n");
            Thread.sleep(3_000);

            assertThat(readAll(slow)).isGreaterThan(20_000_000);
            assertThat(listener.cuts(Reason.SLOW_ANSWER)).isZero();
        }
    }

    @Test
    void unread_responses_have_a_memory_limit() throws Exception {
        var settings = new ConnectionSettings(
                100, 0, 1, WIDE.headTimeout(), WIDE.idleTimeout(), Duration.ofSeconds(60), 1 << 30, 40_000_000);
        try (var listener = new TestListener(settings)) {
            var nonReading = new ArrayList<Socket>();
            for (var n = 1; n <= 6; n++) {
                nonReading.add(listener.connect());
                send(nonReading.get(n - 1), "GET /big?12000000 HTTP/1.1\r\nHost: h\r\n\r\n".repeat(3));
                // The last connection is opened when the others are stable, so that it is the newest.
                if (n >= 5) awaitAtMostThreeOf(n, listener);
            }

            assertThat(isEnded(nonReading.get(5))).isFalse();
            close(nonReading);
        }
    }

    private static void awaitAtMostThreeOf(int all, TestListener listener) {
        Awaitility.await()
                .atMost(60, TimeUnit.SECONDS)
                .until(() -> listener.listener.size() <= 3
                        && listener.cuts(Reason.SLOW_ANSWER) == all - listener.listener.size());
    }

    @Test
    void a_stream_may_pause_for_longer_than_a_response() throws Exception {
        try (var listener = new TestListener(withAnswerTimeout(300, 1 << 30));
                var idle = listener.connect()) {
            send(idle, "GET /stream HTTP/1.1\r\nHost: h\r\n\r\n");
            Thread.sleep(4_000);

            assertThat(listener.cuts(Reason.SLOW_ANSWER)).isZero();
            assertThat(listener.listener.size()).isOne();
        }
    }

    @Test
    void the_longest_idle_connection_is_closed_for_a_new_one() throws Exception {
        try (var listener = new TestListener(withMax(50, 0));
                var kept = listener.connect()) {
            assertThat(get(kept, "/")).isEqualTo(OK);
            var silent = new ArrayList<Socket>();
            for (var n = 0; n < 49; n++) {
                silent.add(listener.connect());
                send(silent.get(n), "GET / HT");
            }
            Awaitility.await().until(() -> listener.listener.size() == 50);

            for (var n = 0; n < 10; n++)
                try (var newcomer = listener.connect()) {
                    assertThat(get(newcomer, "/")).isEqualTo(OK);
                }

            assertThat(isEnded(silent.get(0))).isTrue();
            assertThat(get(kept, "/")).isEqualTo(OK);
            assertThat(listener.listener.size()).isLessThanOrEqualTo(50);
            assertThat(listener.cuts(Reason.SHED)).isBetween(1L, 10L);
            close(silent);
        }
    }

    @Test
    void a_connection_that_waits_for_a_response_is_never_closed_for_a_new_one() throws Exception {
        try (var listener = new TestListener(withMax(5, 0))) {
            var waiting = new ArrayList<Socket>();
            for (var n = 0; n < 5; n++) {
                waiting.add(listener.connect());
                send(waiting.get(n), "GET /wait HTTP/1.1\r\nHost: h\r\n\r\n");
            }
            Awaitility.await().until(() -> listener.waiting() == 5);

            try (var newcomer = listener.connect()) {
                assertThat(isEnded(newcomer)).isTrue();
            }
            assertThat(listener.cuts(Reason.CONNECTIONS_MAX)).isOne();
            listener.answerAll();
            for (var socket : waiting)
                assertThat(socket.getInputStream().read()).isEqualTo('H');
            close(waiting);
        }
    }

    @Test
    void one_address_cannot_use_all_connections() throws Exception {
        try (var listener = new TestListener(withMax(50, 3))) {
            var greedy = new ArrayList<Socket>();
            for (var n = 0; n < 3; n++) greedy.add(listener.connectFrom("127.0.0.2"));
            Awaitility.await().until(() -> listener.listener.size() == 3);

            try (var fourth = listener.connectFrom("127.0.0.2");
                    var other = listener.connectFrom("127.0.0.3")) {
                assertThat(isEnded(fourth)).isTrue();
                assertThat(get(other, "/")).isEqualTo(OK);
            }
            assertThat(listener.cuts(Reason.CONNECTIONS_PER_SOURCE_MAX)).isOne();

            close(greedy);
            Awaitility.await().until(() -> listener.listener.size() == 0);
            try (var again = listener.connectFrom("127.0.0.2")) {
                assertThat(get(again, "/")).isEqualTo(OK);
            }
        }
    }

    @Test
    void a_client_that_is_still_sending_can_read_an_early_response() throws Exception {
        try (var listener = new TestListener(WIDE);
                var sending = listener.connect()) {
            send(sending, "POST /deaf HTTP/1.1\r\nHost: h\r\nContent-Length: 4000000\r\n\r\n");
            for (var n = 0; n < 40; n++) {
                sending.getOutputStream().write(new byte[100_000]);
                Thread.sleep(5);
            }

            var answer = new String(sending.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            assertThat(answer).startsWith("HTTP/1.1 413");
        }
    }

    @Test
    void a_client_that_never_stops_sending_is_disconnected() throws Exception {
        try (var listener = new TestListener(WIDE);
                var sending = listener.connect()) {
            var started = System.nanoTime();
            send(sending, "POST /deaf HTTP/1.1\r\nHost: h\r\nContent-Length: 4000000000\r\n\r\n");

            assertThat(sendUntilCut(sending, started)).isTrue();
            assertThat(secondsSince(started)).isGreaterThan(4.0);
        }
    }

    private static boolean sendUntilCut(Socket socket, long startedNanos) throws InterruptedException {
        try {
            while (secondsSince(startedNanos) < 60) {
                socket.getOutputStream().write(new byte[1_000]);
                Thread.sleep(10);
            }
            return false;
        } catch (IOException cut) {
            return true;
        }
    }

    @Test
    void a_closed_connection_leaves_nothing_behind() throws Exception {
        try (var listener = new TestListener(WIDE)) {
            for (var n = 0; n < 20; n++)
                try (var client = listener.connect()) {
                    if (n % 2 == 0) get(client, "/");
                    if (n % 5 == 0) send(client, "GET /big?5000000 HTTP/1.1\r\nHost: h\r\n\r\n");
                }

            Awaitility.await().until(() -> listener.listener.size() == 0);
        }
    }

    @Test
    void a_leaving_node_only_waits_for_its_responses() throws Exception {
        try (var listener = new TestListener(WIDE);
                var idle = listener.connect();
                var busy = listener.connect()) {
            get(idle, "/");
            send(busy, "GET /wait HTTP/1.1\r\nHost: h\r\n\r\n");
            Awaitility.await().until(() -> listener.waiting() == 1);

            listener.listener.unbind().orTimeout(60, TimeUnit.SECONDS).join();
            var gone = listener.listener.terminate(Duration.ofSeconds(40));
            assertThat(isEnded(idle)).isTrue();
            assertThat(gone).isNotDone();
            listener.answerAll();

            assertThat(busy.getInputStream().read()).isEqualTo('H');
            gone.orTimeout(60, TimeUnit.SECONDS).join();
        }
    }

    private static long readAll(Socket socket) {
        var total = 0L;
        var buffer = new byte[64 << 10];
        try {
            for (int read; (read = socket.getInputStream().read(buffer)) >= 0; ) total += read;
        } catch (IOException reset) {
            return total;
        }
        return total;
    }

    private static void close(List<Socket> sockets) throws IOException {
        for (var socket : sockets) socket.close();
    }
}
