package dev.parvi.runtime.outputs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
final class WebhookPauseTest {
    private static final Instant NOW = Instant.parse("2027-01-05T10:00:00Z");

    private final AtomicLong seconds = new AtomicLong();
    private final WebhookPause pause = new WebhookPause(() -> TimeUnit.SECONDS.toNanos(seconds.get()));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            429 | 120                           | 120
            503 | Tue, 05 Jan 2027 10:05:00 GMT | 300
            500 | 1.5                           | 2
            429 | 99999999999                   | 86400
            429 | soon                          | 1
            503 | ''                            | 1
            500 | ''                            | 0
            202 | 120                           | 0
            """)
    void the_response_says_how_long(int status, String retryAfter, long expected) {
        pause.onResponse(status, retryAfter, NOW);
        assertThat(pass()).isEqualTo(expected);
    }

    @Test
    void pauses_double_until_a_success_and_concurrent_requests_count_once() {
        var pauses = new ArrayList<Long>();
        for (var status : List.of(429, 429, 429, 200, 429)) {
            for (var n = 0; n < 10; n++) pause.onResponse(status, "", NOW);
            pauses.add(pass());
        }
        assertThat(pauses).containsExactly(1L, 2L, 4L, 0L, 1L);
    }

    @Test
    void a_receiver_that_is_gone_gets_nothing_more() {
        pause.onResponse(410, "1", NOW);
        pause.onResponse(200, "", NOW);
        seconds.set(1_000_000);
        assertThat(pause.reason()).contains("410");
    }

    private long pass() {
        var begun = seconds.get();
        while (!pause.reason().isEmpty()) seconds.incrementAndGet();
        return seconds.get() - begun;
    }
}
