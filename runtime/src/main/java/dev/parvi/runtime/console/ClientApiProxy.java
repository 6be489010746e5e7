package dev.parvi.runtime.console;

import dev.parvi.http.tls.TlsSettings;
import dev.parvi.runtime.management.Answer;
import dev.parvi.runtime.management.Request;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Forwards requests of the console to the client port of the same node. They are subject to the same rules and limits as those of any
 * client, and responses contain no private fields.
 */
final class ClientApiProxy {
    /** The path prefix of requests for the client port. */
    private static final String PREFIX = "/edge";
    /** Longer than the client port needs for any request with default settings. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(65);

    private static final List<String> FORWARDED =
            List.of("Authorization", "Content-Type", "Idempotency-Key", "If-Match", "traceparent");
    private static final List<String> RETURNED =
            List.of("Content-Type", "ETag", "Idempotency-Key", "Idempotency-Replayed", "Retry-After");

    private final URI clientUrl;
    private final TlsSettings tls;
    /** Created on first use, because its threads end only some time after the last request. */
    private @Nullable HttpClient client;

    ClientApiProxy(URI clientUrl, TlsSettings tls) {
        this.tls = tls;
        this.clientUrl = clientUrl;
    }

    private synchronized HttpClient client() {
        var known = client;
        if (known == null) {
            var builder =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY);
            tls.folder().ifPresent(folder -> builder.sslContext(folder.contextForItself()));
            known = builder.build();
            client = known;
        }
        return known;
    }

    /** Forwards the request and returns the response. */
    Answer forward(Request request) {
        var path = request.uri().getRawPath();
        if (!path.startsWith(PREFIX + "/"))
            return Answer.problem(400, "invalid-path", "The path must start with " + PREFIX + "/ without escapes.");
        try {
            return toAnswer(
                    client().send(toClientPort(request, path.substring(PREFIX.length())), BodyHandlers.ofByteArray()));
        } catch (IOException unavailable) {
            return Answer.problem(
                    502,
                    "no-answer",
                    "The client port of this node did not respond: the outcome of a command is unknown.");
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
            return Answer.problem(503, "not-serving", "This node is stopping.");
        }
    }

    private HttpRequest toClientPort(Request request, String path) {
        var query = request.uri().getRawQuery();
        var forwarded = HttpRequest.newBuilder(URI.create(clientUrl + path + (query == null ? "" : "?" + query)))
                .timeout(WAIT_MAX)
                .header("Accept", "application/json")
                .method(request.method(), BodyPublishers.ofByteArray(request.body()));
        for (var name : FORWARDED) request.header(name).ifPresent(value -> forwarded.header(name, value));
        return forwarded.build();
    }

    /** Only JSON is forwarded, because pages and images of the client port would have the console's origin and its permissions. */
    private static Answer toAnswer(HttpResponse<byte[]> response) {
        var type = response.headers().firstValue("Content-Type").orElse("");
        if (response.body().length > 0 && !type.contains("json"))
            return Answer.problem(406, "not-json", "The console forwards only JSON, but the response is " + type + ".");
        var headers = new TreeMap<String, String>();
        for (var name : RETURNED) response.headers().firstValue(name).ifPresent(value -> headers.put(name, value));
        headers.put("X-Content-Type-Options", "nosniff");
        return Answer.of(response.statusCode(), headers, response.body());
    }
}
