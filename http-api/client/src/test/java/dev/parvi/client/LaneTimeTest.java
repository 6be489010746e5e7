package dev.parvi.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LaneTimeTest {
    private final LaneTime time = new LaneTime();

    private long millisAfter(int repeats, long... responseMillis) {
        for (var n = 0; n < repeats; n++)
            for (var millis : responseMillis)
                time.onResponse(Duration.ofMillis(millis).toNanos());
        return Duration.ofNanos(time.nanos()).toMillis();
    }

    @Test
    void a_busy_node_gets_twice_its_response_time_up_to_a_limit() {
        assertThat(millisAfter(20, 30)).isEqualTo(60);
        assertThat(millisAfter(20, 5_000)).isEqualTo(100);
        assertThat(millisAfter(1, 1)).isEqualTo(10);
    }

    @Test
    void slow_entities_among_quick_ones_hardly_lengthen_it() {
        assertThat(millisAfter(20, 1, 5_000, 5_000)).isLessThan(20);
    }
}
