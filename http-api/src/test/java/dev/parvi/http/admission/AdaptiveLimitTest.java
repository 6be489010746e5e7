package dev.parvi.http.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Simulates a node: time is a number, and a queue determines the duration of responses. */
class AdaptiveLimitTest {
    private static final AdmissionSettings SETTINGS = new AdmissionSettings(
            1024,
            16,
            0,
            Duration.ofMillis(500),
            Duration.ofMillis(500),
            1 << 20,
            0,
            0,
            0,
            16,
            AdmissionTest.NO_PROXIES);
    private static final long MILLI = 1_000_000;

    private final AdaptiveLimit limit = new AdaptiveLimit(SETTINGS, 0);
    private long now;

    /** Runs as many concurrent requests as the limit allows, at most {@code wanted}. Each waits for all before it. */
    private void load(int seconds, int wanted, int perSecond) {
        for (var millis = 0; millis < seconds * 1_000; millis += 10) {
            now += 10 * MILLI;
            var running = Math.min(wanted, limit.get());
            var took = 1_000L * MILLI * running / perSecond;
            for (var n = 0; n < Math.max(1, perSecond / 100); n++) limit.sample(now, took, running);
        }
    }

    @Test
    void a_fast_node_reaches_the_maximum() {
        load(10, 1024, 20_000);

        assertThat(limit.get()).isEqualTo(1024);
    }

    @Test
    void a_slow_store_reduces_the_limit() {
        load(20, 10_000, 400);

        // 400 requests per second, each with half a second.
        assertThat(limit.get()).isBetween(150, 230);
    }

    @Test
    void the_limit_recovers_with_the_store() {
        load(20, 10_000, 400);
        load(10, 10_000, 20_000);

        assertThat(limit.get()).isEqualTo(1024);
    }

    @Test
    void the_limit_never_falls_below_the_minimum() {
        load(30, 10_000, 1);

        assertThat(limit.get()).isEqualTo(16);
    }

    @Test
    void few_slow_requests_do_not_change_the_limit() {
        load(30, 16, 1);

        assertThat(limit.get()).isEqualTo(1024);
    }

    @Test
    void one_pause_reduces_the_limit_by_one_step() {
        now = 200 * MILLI;
        for (var n = 0; n < 1_000; n++) limit.sample(now, 900 * MILLI, 1_000);

        assertThat(limit.get()).isEqualTo(900);
    }
}
