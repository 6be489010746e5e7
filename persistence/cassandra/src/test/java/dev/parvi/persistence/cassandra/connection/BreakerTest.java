package dev.parvi.persistence.cassandra.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.persistence.cassandra.connection.Requests.Breaker;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class BreakerTest {
    private static final long PAUSE = Duration.ofMillis(100).toNanos();
    private final Breaker breaker = new Breaker(3, Duration.ofMillis(100));

    @Test
    void a_few_timeouts_do_not_open_the_breaker() {
        breaker.onNoResponse(0);
        breaker.onNoResponse(0);
        assertThat(breaker.permits(0)).isTrue();
    }

    @Test
    void an_answer_starts_the_count_again() {
        for (var round = 0; round < 10; round++) {
            breaker.onNoResponse(0);
            breaker.onNoResponse(0);
            breaker.onAnswer();
        }
        assertThat(breaker.permits(0)).isTrue();
    }

    @Test
    void after_enough_timeouts_one_request_per_pause_is_permitted() {
        for (var n = 0; n < 3; n++) breaker.onNoResponse(0);
        assertThat(breaker.permits(PAUSE - 1)).isFalse();
        assertThat(breaker.permits(PAUSE)).isTrue();
        assertThat(breaker.permits(PAUSE)).isFalse();
        assertThat(breaker.permits(2 * PAUSE)).isTrue();
    }

    @Test
    void the_first_response_closes_the_breaker() {
        for (var n = 0; n < 5; n++) breaker.onNoResponse(0);
        breaker.onAnswer();
        assertThat(breaker.permits(1)).isTrue();
        assertThat(breaker.permits(1)).isTrue();
    }

    @Test
    void a_clock_that_begins_below_zero_or_overflows_does_no_harm() {
        for (var n = 0; n < 3; n++) breaker.onNoResponse(Long.MAX_VALUE - 1);
        assertThat(breaker.permits(Long.MAX_VALUE)).isFalse();
        assertThat(breaker.permits(Long.MAX_VALUE - 1 + PAUSE)).isTrue();
    }
}
