package dev.parvi.testkit.harness;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;
import com.typesafe.config.ConfigFactory;
import dev.parvi.runtime.ask.SignInOptions;
import dev.parvi.runtime.ask.SignedInClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Sends one request to one node and classifies the answer. */
public final class Sender {
    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(6);
    private static final Duration MANAGEMENT_MAX = Duration.ofMinutes(1);
    /** Less than {@link #ATTEMPT_MAX}, so that a node can answer before its client gives up. */
    private static final Map<String, String> ASKED_TIMEOUT = Map.of("Request-Timeout", "5");

    private static final Set<Integer> LATER = Set.of(408, 501, 503);
    private static final Pattern CODE = Pattern.compile("\"code\"\\s*:\\s*\"([^\"]*)\"");

    private final SignedInClient http;
    private final Duration attemptMax;
    private final Map<String, String> headers;

    public Sender(SignedInClient http) {
        this(http, ATTEMPT_MAX, ASKED_TIMEOUT);
    }

    private Sender(SignedInClient http, Duration attemptMax, Map<String, String> headers) {
        this.http = http;
        this.attemptMax = attemptMax;
        this.headers = headers;
    }

    public static Sender withoutSignIn() {
        return new Sender(new SignInOptions().client(ConfigFactory.load(), "parvi.http.tls"));
    }

    /** Returns a sender that waits this long for an answer, and leaves the time limit of the request to the node. */
    public Sender waiting(Duration limit) {
        return new Sender(http, limit, Map.of());
    }

    /** Sends a command, or a query if the key is empty. */
    public Answer ask(String node, EntityRequest request, String id, String key) {
        var entity = node + '/' + request.type() + '/' + id;
        var asked = attempt(request.isDeletion() ? entity : entity + '/' + request.path())
                .header("Content-Type", "application/json")
                // The binary reply can be compared with the stored one byte by byte.
                .header("Accept", "application/protobuf, application/problem+json")
                // The start of a process is the command that can be compared with the store.
                .header("Prefer", "respond-async");
        if (request.isDeletion()) asked.DELETE();
        else asked.POST(HttpRequest.BodyPublishers.ofString(request.json()));
        if (!key.isEmpty()) asked.header("Idempotency-Key", key);
        return send(asked);
    }

    /** Asks for the outcome of a command. */
    Answer outcome(String node, String type, String id, String key) {
        var path = '/' + type + '/' + id + "/commands/" + URLEncoder.encode(key, StandardCharsets.UTF_8);
        return get(node + path);
    }

    public Answer get(String url) {
        return send(attempt(url));
    }

    private HttpRequest.Builder attempt(String url) {
        var request = HttpRequest.newBuilder(URI.create(url)).timeout(attemptMax);
        headers.forEach(request::header);
        return request;
    }

    /** Sends a GET to a management port, or a POST if there is a body. Such requests may have to read much of the store. */
    public Answer manage(String url, String body) {
        var request = HttpRequest.newBuilder(URI.create(url)).timeout(MANAGEMENT_MAX);
        return send(body.isEmpty() ? request : request.POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    /** Opens the stream of an entity's events, after the event with this id unless the id is empty. */
    HttpResponse<InputStream> events(String node, String type, String id, String query, String lastId)
            throws IOException, InterruptedException {
        var asked = HttpRequest.newBuilder(URI.create(node + '/' + type + '/' + id + "/events" + query))
                .header("Accept", "text/event-stream");
        if (!lastId.isEmpty()) asked.header("Last-Event-ID", lastId);
        return http.send(asked, HttpResponse.BodyHandlers.ofInputStream());
    }

    private Answer send(HttpRequest.Builder request) {
        try {
            return Answer.of(http.send(request, HttpResponse.BodyHandlers.ofByteArray()));
        } catch (IOException silence) {
            return new Answer(Meaning.UNKNOWN, 0, 0, false, new byte[0]);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return new Answer(Meaning.UNKNOWN, 0, 0, false, new byte[0]);
        }
    }

    /** The meaning of an answer for a client, as defined in docs/http.md. */
    public enum Meaning {
        DONE,
        /** This attempt has stored nothing, and a retry would not either. */
        REFUSED,
        /** The node failed. This attempt has stored nothing. */
        FAILED,
        /** This attempt has stored nothing, but a retry may. */
        LATER,
        /** This attempt may have stored something. */
        UNKNOWN
    }

    /**
     * The answer of a node.
     *
     * @param status the HTTP status, or 0 if there was no answer
     * @param revision the entity's revision, or 0 if the answer has none
     */
    public record Answer(Meaning meaning, int status, long revision, boolean isReplayed, byte[] body) {
        static Answer of(HttpResponse<byte[]> response) {
            var headers = response.headers();
            var tag = headers.firstValue("ETag").orElse("0").replaceAll("[^0-9]", "");
            return new Answer(
                    meaning(response.statusCode(), response.body()),
                    response.statusCode(),
                    tag.isEmpty() ? 0 : Long.parseLong(tag),
                    headers.firstValue("Idempotency-Replayed").isPresent(),
                    response.body());
        }

        private static Meaning meaning(int status, byte[] body) {
            if (status / 100 == 2) return Meaning.DONE;
            if (LATER.contains(status) || status == 429 && !code(body).equals("resource-exhausted"))
                return Meaning.LATER;
            if (status == 500) return code(body).equals("internal") ? Meaning.UNKNOWN : Meaning.FAILED;
            return status / 100 == 4 ? Meaning.REFUSED : Meaning.UNKNOWN;
        }

        ByteString reply() {
            return ByteString.copyFrom(body);
        }

        /** Parses the body as a JSON object. */
        public Struct json() {
            try {
                var object = Struct.newBuilder();
                JsonFormat.parser().merge(new String(body, StandardCharsets.UTF_8), object);
                return object.build();
            } catch (InvalidProtocolBufferException unreadable) {
                throw new IllegalStateException("an answer is not JSON: " + unreadable.getMessage(), unreadable);
            }
        }

        /** Returns a short text for messages, such as {@code 409 failed-precondition}. */
        public String summary() {
            return status == 0 ? "no answer" : (status + " " + code(body)).strip();
        }

        private static String code(byte[] body) {
            var code = CODE.matcher(new String(body, StandardCharsets.UTF_8));
            return code.find() ? code.group(1) : "";
        }
    }
}
