package dev.parvi.testkit.drill;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;
import dev.parvi.runtime.ask.SignedInClient;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.regex.Pattern;

/** Sends one request to one node and classifies the answer. */
final class Sender {
    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(6);
    private static final Duration MANAGEMENT_MAX = Duration.ofMinutes(1);
    private static final String ASKED_SECONDS = "5";
    private static final Set<Integer> LATER = Set.of(408, 501, 503);
    private static final Pattern CODE = Pattern.compile("\"code\"\\s*:\\s*\"([^\"]*)\"");

    private final SignedInClient http;

    Sender(SignedInClient http) {
        this.http = http;
    }

    /** Sends a command, or a query if the key is empty. */
    Answer ask(String node, DrillRequests.Request request, String id, String key) {
        var entity = node + '/' + request.type() + '/' + id;
        var asked = HttpRequest.newBuilder(URI.create(request.isDeletion() ? entity : entity + '/' + request.path()))
                .timeout(ATTEMPT_MAX)
                .header("Content-Type", "application/json")
                // The binary reply can be compared with the stored one byte by byte.
                .header("Accept", "application/protobuf, application/problem+json")
                // The start of a process is the command that can be compared with the store.
                .header("Prefer", "respond-async")
                .header("Request-Timeout", ASKED_SECONDS);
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

    Answer get(String url) {
        return send(
                HttpRequest.newBuilder(URI.create(url)).timeout(ATTEMPT_MAX).header("Request-Timeout", ASKED_SECONDS));
    }

    /** Sends a GET to a management port, or a POST if there is a body. Such requests may have to read much of the store. */
    Answer manage(String url, String body) {
        var request = HttpRequest.newBuilder(URI.create(url)).timeout(MANAGEMENT_MAX);
        return send(body.isEmpty() ? request : request.POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    /** Opens the stream of an entity's events after this revision. */
    HttpResponse<java.io.InputStream> events(String node, String type, String id, long after)
            throws IOException, InterruptedException {
        var asked = HttpRequest.newBuilder(URI.create(node + '/' + type + '/' + id + "/events"))
                .header("Accept", "text/event-stream");
        if (after > 0) asked.header("Last-Event-ID", Long.toString(after));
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
    enum Meaning {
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
    record Answer(Meaning meaning, int status, long revision, boolean isReplayed, byte[] body) {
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
        Struct json() {
            try {
                var object = Struct.newBuilder();
                JsonFormat.parser().merge(new String(body, StandardCharsets.UTF_8), object);
                return object.build();
            } catch (InvalidProtocolBufferException unreadable) {
                throw new IllegalStateException("an answer is not JSON: " + unreadable.getMessage(), unreadable);
            }
        }

        /** Returns a short text for messages, such as {@code 409 failed-precondition}. */
        String summary() {
            return status == 0 ? "no answer" : (status + " " + code(body)).strip();
        }

        private static String code(byte[] body) {
            var code = CODE.matcher(new String(body, StandardCharsets.UTF_8));
            return code.find() ? code.group(1) : "";
        }
    }
}
