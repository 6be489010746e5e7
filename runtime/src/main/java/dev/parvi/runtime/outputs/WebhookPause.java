package dev.parvi.runtime.outputs;

import dev.parvi.core.outcomes.RetryPolicy;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Whether the receiver of a webhook wants no requests, as its responses to this node have said. Thread-safe.
 *
 * <p>Sources: CloudEvents 1.0.2, HTTP 1.1 Web Hooks, section 2.2; Standard Webhooks, "Delivery success and failure".
 */
final class WebhookPause {
    private static final int GONE = 410;
    private static final Set<Integer> OVERLOADED = Set.of(429, 502, 503, 504);
    private static final Duration FIRST = Duration.ofSeconds(1);
    private static final Duration LONGEST = Duration.ofMinutes(1);
    private static final Duration ASKED_MAX = Duration.ofDays(1);

    private final LongSupplier nanos;
    private long endNanos;
    private int pausesInRow;
    private boolean isGone;
    private String reason = "";

    WebhookPause(LongSupplier nanos) {
        this.nanos = nanos;
        this.endNanos = nanos.getAsLong();
    }

    /** @param retryAfter the value of that header, or an empty string */
    synchronized void onResponse(int status, String retryAfter, Instant now) {
        if (isGone) return;
        var isPaused = !reason().isEmpty();
        if (status / 100 == 2) {
            if (!isPaused) pausesInRow = 0;
            return;
        }
        isGone = status == GONE;
        if (isGone) {
            reason = "is stopped until this node restarts, because its receiver has responded with 410 (Gone):"
                    + " correct the URL, or remove the webhook";
            return;
        }
        var asked = asked(retryAfter.strip(), now);
        // Requests that began before the pause must not lengthen it.
        if (asked.isEmpty() && (isPaused || !OVERLOADED.contains(status))) return;
        var pause = asked.orElseGet(() -> RetryPolicy.pause(++pausesInRow, FIRST, LONGEST));
        var end = nanos.getAsLong() + pause.toNanos();
        if (end - endNanos <= 0) return;
        endNanos = end;
        reason = "pauses until " + now.plus(pause).truncatedTo(ChronoUnit.SECONDS)
                + ", because its receiver has responded with " + status;
    }

    /** Returns an empty string if requests may be sent. */
    synchronized String reason() {
        return isGone || endNanos - nanos.getAsLong() > 0 ? reason : "";
    }

    /** Reads seconds or a date, as in RFC 9110. A date that has passed asks for nothing. */
    private static Optional<Duration> asked(String header, Instant now) {
        try {
            var pause = header.matches("\\d{1,15}(\\.\\d*)?")
                    ? Duration.ofSeconds((long) Math.ceil(Double.parseDouble(header)))
                    : Duration.between(now, DateTimeFormatter.RFC_1123_DATE_TIME.parse(header, Instant::from));
            if (pause.isNegative() || pause.isZero()) return Optional.empty();
            return Optional.of(pause.compareTo(ASKED_MAX) < 0 ? pause : ASKED_MAX);
        } catch (DateTimeParseException none) {
            return Optional.empty();
        }
    }
}
