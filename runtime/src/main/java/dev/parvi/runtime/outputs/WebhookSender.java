package dev.parvi.runtime.outputs;

import com.fasterxml.jackson.core.JsonFactory;
import com.google.protobuf.Message;
import dev.parvi.core.delivery.EventKeys;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.util.Failures;
import dev.parvi.http.ExternalMessages;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Posts the public events of an entity type to a URL. The attributes are in the body, so that the signature covers them.
 *
 * <p>Source: CloudEvents 1.0.2, HTTP protocol binding, structured content mode.
 */
final class WebhookSender<E extends Message> extends EventOutput<E> {
    /** Half of the time that a consumer has for an event. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final JsonFactory JSON = new JsonFactory();

    private final WebhookSettings settings;
    private final WebhookSecrets secrets;
    private final HttpClient client;

    WebhookSender(EntityType<?, E> type, WebhookSettings settings, ExternalMessages messages, HttpClient client) {
        super(type, new EventFormat(type.event().getDescriptorForType(), messages, ExternalMessages.Format.JSON));
        this.settings = settings;
        this.secrets = new WebhookSecrets(settings.secretFile(), settings.at() + ".secret-file");
        this.client = client;
        var unused = secrets.read();
    }

    @Override
    public String name() {
        return settings.name();
    }

    @Override
    public boolean receivesOldEvents() {
        return settings.receivesOldEvents();
    }

    @Override
    protected void send(String kind, byte @Nullable [] value, EventContext context) {
        var body = body(kind, value, context);
        var key = EventKeys.ofWebhook(context);
        var seconds = Instant.now().getEpochSecond();
        var request = HttpRequest.newBuilder(settings.url())
                .header("Content-Type", "application/cloudevents+json; charset=utf-8")
                .header("Idempotency-Key", key)
                .header("webhook-id", key)
                .header("webhook-timestamp", Long.toString(seconds))
                .header("webhook-signature", secrets.sign(key, seconds, body))
                .POST(HttpRequest.BodyPublishers.ofByteArray(body));
        if (!context.traceparent().isEmpty()) request.header("traceparent", context.traceparent());
        var sent = client.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding());
        // The timeout of a request would not cover the body of its response.
        context.await(sent.copy()
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .handle((response, failure) -> {
                    if (failure == null) return requireSuccess(response.statusCode());
                    sent.cancel(true);
                    var cause = Failures.cause(failure);
                    throw failed(
                            cause instanceof TimeoutException
                                    ? "has not responded within " + TIMEOUT.toSeconds() + " seconds"
                                    : "has not responded: " + cause);
                }));
    }

    private int requireSuccess(int status) {
        if (status / 100 == 2) return status;
        throw failed("has responded with " + status + (status / 100 == 3 ? "; redirects are not followed" : ""));
    }

    private IllegalStateException failed(String what) {
        return new IllegalStateException("the webhook on " + settings.url().getHost() + " " + what);
    }

    private byte[] body(String kind, byte @Nullable [] value, EventContext context) {
        var text = new StringWriter();
        try (var json = JSON.createGenerator(text)) {
            json.writeStartObject();
            for (var attribute : attributes(settings.source(), kind, context).entrySet())
                json.writeStringField(attribute.getKey(), attribute.getValue());
            if (value != null) {
                json.writeStringField("datacontenttype", "application/json");
                json.writeFieldName("data");
                json.writeRawValue(new String(value, StandardCharsets.UTF_8));
            }
            json.writeEndObject();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }
}
