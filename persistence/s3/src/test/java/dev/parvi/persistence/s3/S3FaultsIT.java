package dev.parvi.persistence.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import dev.parvi.core.backup.BackupPlace;
import dev.parvi.core.backup.BackupPlace.Range;
import dev.parvi.core.copy.TransferFailure;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a real server does not do on request, with a scripted one. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class S3FaultsIT {
    private static final byte[] CONTENT = "content".getBytes(UTF_8);
    private static final String FIRST = "/bucket/path/000000000001.parvi";
    private static final InetSocketAddress LOOPBACK = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final HttpServer server = HttpServer.create(LOOPBACK, 0);
    private final List<String> requests = new CopyOnWriteArrayList<>();
    /** The headers with which each object was stored. */
    private final Map<String, Headers> objects = new ConcurrentHashMap<>();

    S3FaultsIT() throws IOException {
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void a_server_that_ignores_the_condition_gets_no_file() {
        serve(exchange -> {
            if (exchange.getRequestMethod().equals("PUT")) objects.remove(path(exchange));
            store(exchange);
        });
        try (var place = open("")) {
            for (var attempt = 0; attempt < 2; attempt++)
                assertThatIOException()
                        .isThrownBy(() -> place.create(1, CONTENT))
                        .withMessageContaining(S3Access.endpoint(port()) + " does not support conditional writes");
        }
        assertThat(objects).isEmpty();
    }

    @Test
    void the_server_is_tested_once_and_need_not_allow_deletes() throws IOException {
        serve(exchange -> {
            if (exchange.getRequestMethod().equals("DELETE")) fail(exchange, 403, "AccessDenied");
            else store(exchange);
        });
        try (var place = open("")) {
            assertThat(place.create(1, CONTENT)).isTrue();
            requests.clear();
            assertThat(place.create(2, CONTENT)).isTrue();
        }
        assertThat(requests).containsExactly("PUT");
    }

    @Test
    void an_upload_has_only_the_checksum_that_all_servers_support() throws IOException {
        serve(this::store);
        try (var place = open("")) {
            place.create(1, CONTENT);
        }
        assertThat(Objects.requireNonNull(objects.get(FIRST)))
                .containsEntry("Content-md5", List.of("mgNkuembtIDdJeHwKEyFVQ=="))
                .containsEntry("Content-length", List.of("7"))
                .doesNotContainKeys("X-amz-trailer", "X-amz-checksum-crc32", "Content-encoding");
    }

    @Test
    void a_create_whose_answer_was_lost_succeeds() throws IOException {
        serve(exchange -> {
            if (path(exchange).equals(FIRST) && objects.putIfAbsent(FIRST, exchange.getRequestHeaders()) == null)
                exchange.close();
            else store(exchange);
        });
        try (var place = open("")) {
            assertThat(place.create(1, CONTENT)).isTrue();
            assertThat(place.create(1, CONTENT)).isFalse();
        }
    }

    @Test
    void a_conflict_with_a_write_in_progress_is_retried() throws IOException {
        var conflicts = new AtomicBoolean(true);
        serve(exchange -> {
            if (path(exchange).equals(FIRST) && conflicts.getAndSet(false))
                fail(exchange, 409, "ConditionalRequestConflict");
            else store(exchange);
        });
        try (var place = open("")) {
            assertThat(place.create(1, CONTENT)).isTrue();
        }
        assertThat(objects).containsOnlyKeys(FIRST);
    }

    @ParameterizedTest
    @CsvSource({
        "501, NotImplemented, does not support conditional writes",
        "404, NoSuchBucket, has no bucket bucket",
        "301, PermanentRedirect, set parvi.persistence.s3.region to eu-west-1",
        "503, ServiceUnavailable, answered 503 ServiceUnavailable"
    })
    void an_error_of_the_server_becomes_one_sentence(int status, String code, String reason) {
        serve(exchange -> {
            exchange.getResponseHeaders().add("x-amz-bucket-region", "eu-west-1");
            fail(exchange, status, code);
        });
        try (var place = open("")) {
            assertThatIOException().isThrownBy(() -> place.create(1, CONTENT)).withMessageContaining(reason);
        }
    }

    @Test
    void a_web_server_without_the_page_is_not_an_empty_backup() {
        serve(exchange -> answer(exchange, 404, "Not here"));
        try (var place = open("")) {
            assertThatIOException().isThrownBy(() -> place.read(1)).withMessageEndingWith("answered 404");
            assertThatIOException().isThrownBy(place::range).withMessageEndingWith("answered 404");
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 100, 1", "1, 101, 10", "1, 1000000, 25", "31000001, 32000000, 25"})
    void the_range_takes_few_requests(long first, long last, int requestsMax) throws IOException {
        serve(exchange ->
                list(exchange, Math.max(first, Long.parseLong(parameter(exchange, "start-after=path/")) + 1), last));
        try (var place = open("")) {
            assertThat(place.range()).contains(new Range(first, last));
        }
        assertThat(requests).hasSizeLessThanOrEqualTo(requestsMax);
    }

    @Test
    void a_server_that_always_lists_from_the_start_is_refused() {
        serve(exchange -> list(exchange, 1, 1000));
        try (var place = open("")) {
            assertThatIOException().isThrownBy(place::range).withMessageContaining("ignores start-after");
        }
    }

    @Test
    void a_server_that_is_down_is_named() throws IOException {
        try (var notListening = new Socket()) {
            notListening.bind(LOOPBACK);
            try (var place = BackupPlace.open("s3://bucket", S3Access.to(notListening.getLocalPort()))) {
                assertThatIOException()
                        .isThrownBy(place::range)
                        .withMessageContainingAll(S3Access.endpoint(notListening.getLocalPort()), "ConnectException");
            }
        }
    }

    @Test
    void calls_to_a_server_that_stops_reading_or_answering_end() throws IOException {
        server.createContext("/", this::store);
        server.createContext(FIRST, exchange -> {});
        try (var place = open("timeout = 3s")) {
            assertThatIOException().isThrownBy(() -> place.read(1)).withMessageEndingWith(S3Settings.TIMEOUT);
            assertThatIOException()
                    .isThrownBy(() -> place.create(1, new byte[50_000_000]))
                    .withMessageEndingWith(S3Settings.TIMEOUT);
        }
    }

    @Test
    void a_download_that_trickles_ends() {
        serve(exchange -> trickle(exchange, () -> {}));
        try (var place = open("timeout = 2s")) {
            assertThatIOException().isThrownBy(() -> place.read(1)).withMessageEndingWith(S3Settings.TIMEOUT);
        }
    }

    @Test
    void an_interrupt_ends_a_download() {
        var caller = Thread.currentThread();
        serve(exchange -> trickle(exchange, caller::interrupt));
        try (var place = open("timeout = 1h")) {
            assertThatThrownBy(() -> place.read(1)).isInstanceOf(InterruptedIOException.class);
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void an_interrupt_ends_a_call_and_is_kept() {
        try (var place = open("")) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(place::range).isInstanceOf(InterruptedIOException.class);
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3://",
                "s3:///path",
                "s3://user:hunter2@bucket/path",
                "s3://user:a/hunter2@bucket",
                "s3://bucket/path?key=hunter2",
                "s3://bucket//path",
                "s3://bucket/a/../b",
                "s3://bucket--use1-az4--x-s3"
            })
    void an_invalid_location_is_refused_without_repeating_it(String url) {
        assertThatThrownBy(() -> BackupPlace.open(url, S3Access.to(port())))
                .isInstanceOf(TransferFailure.class)
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @CsvSource({
        "endpoint, 127.0.0.1:PORT",
        "endpoint, http://user:hunter2@127.0.0.1:PORT",
        "endpoint, http://user:hunter2 @127.0.0.1:PORT",
        "region, eu central",
        "timeout, 0s",
        "timeout, soon"
    })
    void an_invalid_setting_is_named(String key, String value) {
        assertThatThrownBy(() -> open(key + " = \"" + value.replace("PORT", "" + port()) + "\""))
                .isInstanceOf(TransferFailure.class)
                .hasMessageContaining("parvi.persistence.s3." + key)
                .hasMessageNotContaining("hunter2");
    }

    private int port() {
        return server.getAddress().getPort();
    }

    private BackupPlace open(String settings) {
        var config = ConfigFactory.parseString(settings).atPath("parvi.persistence.s3");
        return BackupPlace.open("s3://bucket/path", config.withFallback(S3Access.to(port())));
    }

    private void serve(HttpHandler handler) {
        server.createContext("/", exchange -> {
            requests.add(exchange.getRequestMethod());
            exchange.getRequestBody().readAllBytes();
            handler.handle(exchange);
        });
    }

    /** Answers like a correct server. */
    private void store(HttpExchange exchange) throws IOException {
        exchange.getRequestBody().readAllBytes();
        var path = path(exchange);
        var status = 200;
        switch (exchange.getRequestMethod()) {
            case "PUT" -> status = objects.putIfAbsent(path, exchange.getRequestHeaders()) == null ? 200 : 412;
            case "DELETE" -> objects.remove(path);
            default ->
                exchange.getResponseHeaders()
                        .add(
                                "x-amz-meta-upload",
                                Objects.requireNonNull(objects.get(path)).getFirst("x-amz-meta-upload"));
        }
        answer(exchange, status, "");
    }

    /** Sends ten spaces a second, until the client has left. */
    private static void trickle(HttpExchange exchange, Runnable afterOneSecond) throws IOException {
        exchange.sendResponseHeaders(200, 100_000);
        for (var sent = 0; sent < 1000; sent++) {
            if (sent == 10) afterOneSecond.run();
            exchange.getResponseBody().write(' ');
            exchange.getResponseBody().flush();
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
    }

    private static void list(HttpExchange exchange, long from, long last) throws IOException {
        var to = Math.min(last, from + Long.parseLong(parameter(exchange, "max-keys=")) - 1);
        var page = new StringBuilder("<ListBucketResult><IsTruncated>" + (to < last) + "</IsTruncated>");
        for (var number = from; number <= to; number++)
            page.append("<Contents><Key>path/")
                    .append(BackupPlace.nameOf(number))
                    .append("</Key></Contents>");
        answer(exchange, 200, page + "</ListBucketResult>");
    }

    private static String parameter(HttpExchange exchange, String before) {
        return exchange.getRequestURI().getQuery().replaceFirst(".*" + before + "(\\d+).*", "$1");
    }

    private static String path(HttpExchange exchange) {
        return exchange.getRequestURI().getPath();
    }

    private static void fail(HttpExchange exchange, int status, String code) throws IOException {
        answer(exchange, status, "<Error><Code>" + code + "</Code></Error>");
    }

    private static void answer(HttpExchange exchange, int status, String body) throws IOException {
        exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
        exchange.getResponseBody().write(body.getBytes(UTF_8));
        exchange.close();
    }
}
