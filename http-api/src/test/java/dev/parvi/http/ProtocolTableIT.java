package dev.parvi.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.EntityCommand;
import dev.parvi.http.proto.DepositRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends one table of requests through each protocol of the client port. {@code GrpcIT} has what only HTTP/2 adds. */
@NullMarked
final class ProtocolTableIT {
    private static final int LIMIT = 2 << 20;
    private static final TestHttpServer SERVER =
            new TestHttpServer("parvi.http.body-bytes-max = " + LIMIT, Tills.TYPES);
    private static final String DEPOSIT = "/parvi.http.test.Jar/Deposit";
    private static final String SHOW = "/parvi.http.test.Till/Show";

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    private enum Protocol {
        HTTP("application/json", ""),
        CONNECT("application/json", ""),
        CONNECT_STREAM("application/connect+json", "Connect-Content-Encoding"),
        WEB("application/grpc-web+json", "grpc-encoding"),
        WEB_TEXT("application/grpc-web-text+json", "grpc-encoding");

        private final String type;
        private final String compression;

        Protocol(String type, String compression) {
            this.type = type;
            this.compression = compression;
        }
    }

    /** @param refusal empty if the request is executed */
    private record Case(String name, String json, String refusal) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Arguments> table() {
        var longest = "{\"amount\":1" + " ".repeat(LIMIT - 12) + "}";
        var cases = List.of(
                new Case("no id", "{\"amount\":1}", ""),
                new Case("its own id", "{\"amount\":1,\"note\":\"ann\"}", ""),
                new Case("another id", "{\"amount\":1,\"note\":\"bob\"}", "note: is "),
                new Case("an unknown field", "{\"amout\":1}", "amout"),
                new Case("the longest body", longest, ""),
                new Case("one more byte", longest + " ", "longer than " + LIMIT),
                new Case("twice the limit", longest + " ".repeat(LIMIT), "longer than " + LIMIT));
        return Stream.of(Protocol.values())
                .flatMap(protocol -> cases.stream()
                        .flatMap(each ->
                                Stream.of(Arguments.of(protocol, each, false), Arguments.of(protocol, each, true))));
    }

    @ParameterizedTest
    @MethodSource("table")
    void each_protocol_decides_alike(Protocol protocol, Case sent, boolean isGzip) throws Exception {
        var before = SERVER.entities.attempts().size();
        var message = isGzip ? gzip(sent.json.getBytes(UTF_8)) : sent.json.getBytes(UTF_8);
        var request = request(protocol == Protocol.HTTP ? "/v1/jars/ann/deposits" : DEPOSIT, protocol.type);
        if (isGzip) request.header(protocol.compression.isEmpty() ? "Content-Encoding" : protocol.compression, "gzip");
        var body = protocol.compression.isEmpty() ? message : framed(message, isGzip, protocol == Protocol.WEB_TEXT);

        var answer = send(request.POST(BodyPublishers.ofByteArray(body))).body();

        var attempts = SERVER.entities.attempts();
        var text =
                protocol == Protocol.WEB_TEXT ? new String(Base64.getDecoder().decode(answer), UTF_8) : answer;
        assertThat(text).contains(sent.refusal.isEmpty() ? "balance" : sent.refusal);
        assertThat(attempts.subList(before, attempts.size()))
                .extracting(EntityCommand::request)
                .isEqualTo(
                        sent.refusal.isEmpty()
                                ? List.of(DepositRequest.newBuilder()
                                        .setAmount(1)
                                        .setNote("ann")
                                        .build())
                                : List.of());
    }

    @Test
    void a_body_may_be_one_chunk() {
        var body = "{\"amount\":1" + " ".repeat(LIMIT - 12) + "}";
        var head = "POST /wallet/chunk/deposit HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n";

        assertThat(SERVER.raw(head + Integer.toHexString(LIMIT) + "\r\n" + body + "\r\n0\r\n\r\n"))
                .startsWith("HTTP/1.1 200");
        assertThat(SERVER.raw(head + Integer.toHexString(2 * LIMIT) + "\r\n{")).startsWith("HTTP/1.1 413");
    }

    @Test
    void the_path_of_an_update_fills_a_field_of_its_body() {
        var request = HttpRequest.newBuilder(SERVER.uri("/v1/tills/t/slots/7"));

        assertThat(SERVER.send(request.method("PATCH", BodyPublishers.ofString("{\"anInt32\":3}")))
                        .body())
                .contains("\"aString\":\"slots/7\"", "\"anInt32\":3");
        assertThat(SERVER.send(request.method("PATCH", BodyPublishers.ofString("{\"aString\":\"slots/8\"}")))
                        .statusCode())
                .isEqualTo(400);
    }

    @Test
    void connect_sends_queries_by_get() throws Exception {
        var json = "{\"aString\":\"a b+ä\"}";
        var packed = Base64.getUrlEncoder().withoutPadding().encodeToString(gzip(json.getBytes(UTF_8)));
        for (var message : List.of(URLEncoder.encode(json, UTF_8), packed + "&base64=1&compression=gzip"))
            assertThat(send(request(SHOW + "?connect=v1&encoding=json&message=" + message, ""))
                            .body())
                    .contains("a b+ä");

        assertThat(send(request(SHOW + "?encoding=xml&message=", "")).statusCode())
                .isEqualTo(415);
        assertThat(send(request(DEPOSIT + "?encoding=json&message=%7B%7D", "")).body())
                .contains("unimplemented");
    }

    @Test
    void an_unknown_codec_or_compression_has_the_status_of_its_protocol() throws Exception {
        var any = BodyPublishers.ofByteArray(framed(new byte[1], true, false));

        assertThat(send(request(DEPOSIT, "application/xml").POST(any)).statusCode())
                .isEqualTo(415);
        var answer = send(request(DEPOSIT, "application/grpc-web")
                .header("grpc-encoding", "snappy")
                .POST(any));
        assertThat(answer.body()).contains("grpc-status: 12");
        assertThat(answer.headers().firstValue("grpc-accept-encoding")).contains("gzip");
    }

    @Test
    void a_live_value_is_what_its_path_returns_until_the_deadline() throws Exception {
        var path = "/v1/tills/live/balance";
        var once = SERVER.get(path).body();
        var paths = framed(("{\"watch\":[\"" + path + "\"]}").getBytes(UTF_8), false, false);

        var stream = send(request("/parvi.v1.Live/Watch", Protocol.CONNECT_STREAM.type)
                .header("Connect-Timeout-Ms", "3000")
                .POST(BodyPublishers.ofByteArray(paths)));

        assertThat(once).isEqualTo("\"0\"");
        assertThat(stream.body()).contains("\"value\":\"\\\"0\\\"\"", "deadline_exceeded");
    }

    private static HttpRequest.Builder request(String path, String type) {
        var request = HttpRequest.newBuilder(SERVER.uri(path)).header("parvi-id", "ann");
        return type.isEmpty() ? request : request.header("Content-Type", type);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return SERVER.http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static byte[] gzip(byte[] bytes) throws IOException {
        var packed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(packed)) {
            out.write(bytes);
        }
        return packed.toByteArray();
    }

    /** As text, the head and the message each have their own padding. */
    private static byte[] framed(byte[] message, boolean isCompressed, boolean asText) {
        var head = ByteBuffer.allocate(5).put((byte) (isCompressed ? 1 : 0)).putInt(message.length);
        var all = new ByteArrayOutputStream();
        for (var part : List.of(head.array(), message))
            all.writeBytes(asText ? Base64.getEncoder().encode(part) : part);
        return all.toByteArray();
    }
}
