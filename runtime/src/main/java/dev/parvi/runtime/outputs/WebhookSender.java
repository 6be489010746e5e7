package dev.parvi.runtime.outputs;

import com.fasterxml.jackson.core.JsonFactory;
import com.google.protobuf.Message;
import dev.parvi.core.delivery.EventKeys;
import dev.parvi.core.delivery.PacedConsumer;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.util.Failures;
import dev.parvi.http.ExternalMessages;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Posts the public events of an entity type to a URL. The attributes are in the body, so that the signature covers them.
 *
 * <p>Source: CloudEvents 1.0.2, HTTP protocol binding, structured content mode.
 */
final class WebhookSender<E extends Message> extends EventOutput<E> implements PacedConsumer {
    /** Half of the time that a consumer has for an event. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Duration BODY_MAX = Duration.ofSeconds(1);

    /** The JDK reports this fault of a response in place of its status. */
    private static final String NO_CONTENT_WITH_LENGTH = "unexpected content length header with 204 response";

    private static final JsonFactory JSON = new JsonFactory();

    private final WebhookSettings settings;
    private final WebhookSecrets secrets;
    private final HttpClient client;
    private final WebhookPause pause = new WebhookPause(System::nanoTime);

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
    public int deliveriesMax() {
        return settings.requestsMax();
    }

    @Override
    public String pause() {
        return pause.reason();
    }

    @Override
    protected void send(String kind, byte @Nullable [] value, EventContext context) {
        var body = body(kind, value, context);
        var key = EventKeys.ofWebhook(name(), context);
        var seconds = Instant.now().getEpochSecond();
        var request = HttpRequest.newBuilder(url())
                .header("Content-Type", "application/cloudevents+json; charset=utf-8")
                .header("Idempotency-Key", key)
                .header("webhook-id", key)
                .header("webhook-timestamp", Long.toString(seconds))
                .header("webhook-signature", secrets.sign(key, seconds, body))
                .POST(HttpRequest.BodyPublishers.ofByteArray(body));
        if (!context.traceparent().isEmpty()) request.header("traceparent", context.traceparent());
        context.await(statusOf(request.build()).handle((status, failure) -> {
            if (failure == null) return requireSuccess(status);
            var cause = Failures.cause(failure);
            throw failed(
                    cause instanceof TimeoutException
                            ? "has not responded within " + TIMEOUT.toSeconds() + " seconds"
                            : "has not responded: " + cause);
        }));
    }

    /** The JDK's client refuses a name with an underscore, as containers have them, so it gets the address. */
    private URI url() {
        var url = settings.url();
        if (url.getHost() != null) return url;
        try {
            var address = InetAddress.getByName(settings.host()).getHostAddress();
            var host = address.contains(":") ? "[" + address + "]" : address;
            return URI.create(url.toString().replaceFirst("//" + Pattern.quote(settings.host()), "//" + host));
        } catch (UnknownHostException unknown) {
            throw failed("has no address: " + unknown.getMessage());
        }
    }

    /** The status decides. The body gets a moment, so that the connection can be used again, and is then cut off. */
    private CompletableFuture<Integer> statusOf(HttpRequest request) {
        var status = new AtomicInteger();
        var ended = new CompletableFuture<Void>().orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        var sent = client.sendAsync(request, head -> {
            pause.onResponse(
                    head.statusCode(), head.headers().firstValue("Retry-After").orElse(""), Instant.now());
            status.set(head.statusCode());
            var unusedLimit = ended.orTimeout(BODY_MAX.toMillis(), TimeUnit.MILLISECONDS);
            return HttpResponse.BodySubscribers.discarding();
        });
        var unused = sent.handle(
                (response, failure) -> failure == null ? ended.complete(null) : ended.completeExceptionally(failure));
        return ended.handle((done, failure) -> {
            if (failure != null) sent.cancel(true);
            if (failure == null || status.get() != 0) return status.get();
            if (NO_CONTENT_WITH_LENGTH.equals(Failures.cause(failure).getMessage())) return 204;
            throw new CompletionException(failure);
        });
    }

    private int requireSuccess(int status) {
        if (status / 100 == 2) return status;
        throw failed("has responded with " + status + (status / 100 == 3 ? "; redirects are not followed" : ""));
    }

    private IllegalStateException failed(String what) {
        var failure = new IllegalStateException("the webhook on " + settings.host() + " " + what);
        failure.setStackTrace(new StackTraceElement[0]);
        return failure;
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
