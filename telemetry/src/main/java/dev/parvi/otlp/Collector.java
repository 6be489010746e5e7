package dev.parvi.otlp;

import dev.parvi.tasks.BackgroundTask;
import io.opentelemetry.sdk.common.CompletableResultCode;
import java.net.URI;
import java.util.Optional;

/**
 * A collector that receives telemetry by OTLP over HTTP.
 *
 * @param endpoint the URL, such as {@code http://localhost:4318}; empty for none
 */
public record Collector(String endpoint) {
    /** Parses a setting. Throws an {@link IllegalArgumentException} with the key if the URL is invalid. */
    public static Collector of(String key, String endpoint) {
        if (!endpoint.isEmpty() && !isHttp(endpoint))
            throw new IllegalArgumentException(
                    key + " must be like http://localhost:4318, but is \"" + endpoint + "\"");
        return new Collector(endpoint);
    }

    public boolean isThere() {
        return !endpoint.isEmpty();
    }

    /** Returns the URL for one kind of signal, such as {@code traces}. */
    public String url(String signal) {
        return endpoint.replaceAll("/+$", "") + "/v1/" + signal;
    }

    /** Reports the result of an export when it is known. The exporter logs its failures. */
    public static CompletableResultCode watch(CompletableResultCode export, BackgroundTask task) {
        return export.whenComplete(() -> {
            var failure = export.getFailureThrowable();
            var cause = failure == null || failure.getCause() == null ? failure : failure.getCause();
            if (export.isSuccess()) task.onSuccess();
            else task.onLoggedFailure("the collector does not accept the export" + (cause == null ? "" : ": " + cause));
        });
    }

    private static boolean isHttp(String url) {
        try {
            var parsed = URI.create(url);
            var scheme = Optional.ofNullable(parsed.getScheme()).orElse("");
            return parsed.getHost() != null && (scheme.equals("http") || scheme.equals("https"));
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }
}
