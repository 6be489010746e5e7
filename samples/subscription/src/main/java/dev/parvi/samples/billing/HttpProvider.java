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

/** Sends {@code POST /OPERATION/ARGUMENT/...} with the key in a header. */
final class HttpProvider implements Provider {
    private final HttpClient http = HttpClient.newHttpClient();
    private final URI url;

    HttpProvider(URI url) {
        this.url = url;
    }

    @Override
    public String post(String key, String operation, Object... arguments) throws IOException, InterruptedException {
        var target = new StringBuilder(url + "/" + operation);
        for (var argument : arguments) target.append('/').append(URLEncoder.encode(argument.toString(), UTF_8));
        var request = HttpRequest.newBuilder(URI.create(target.toString()))
                .header("Idempotency-Key", key)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return answerTo(operation, http.send(request, HttpResponse.BodyHandlers.ofString()));
    }

    private static String answerTo(String operation, HttpResponse<String> response) throws IOException {
        var status = response.statusCode();
        if (status == 200) return response.body();
        // The card is invalid or not covered, so repeating the request would not help.
        if (operation.equals("charge") && (status == 400 || status == 402)) return "declined";
        if (status == 429) {
            var seconds = response.headers().firstValueAsLong("Retry-After").orElse(1);
            throw new RetryAfter(Duration.ofSeconds(seconds));
        }
        throw new IOException("the provider answers " + status);
    }
}
