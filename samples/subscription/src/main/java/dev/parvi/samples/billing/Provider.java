package dev.parvi.samples.billing;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.parvi.entity.RetryAfter;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** The payment provider. It executes a request once for each key. */
interface Provider {
    String post(String key, Object... path) throws IOException, InterruptedException;

    static Provider at(URI url) {
        var http = HttpClient.newHttpClient();
        return (key, path) -> {
            var target = new StringBuilder(url.toString());
            for (var part : path) target.append('/').append(URLEncoder.encode(part.toString(), UTF_8));
            var request = HttpRequest.newBuilder(URI.create(target.toString())).header("Idempotency-Key", key);
            request.POST(HttpRequest.BodyPublishers.noBody());
            var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() == 200) return response.body();
            if (response.statusCode() == 402) return "declined";
            if (response.statusCode() != 429) throw new IOException("the provider answers " + response.statusCode());
            var seconds = response.headers().firstValueAsLong("Retry-After").orElse(1);
            throw new RetryAfter(Duration.ofSeconds(seconds));
        };
    }
}
