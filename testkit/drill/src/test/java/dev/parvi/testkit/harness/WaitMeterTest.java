package dev.parvi.testkit.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.harness.Sender.Answer;
import dev.parvi.testkit.harness.Sender.Meaning;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class WaitMeterTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final WaitMeter meter = new WaitMeter(0);

    @Test
    void requests_that_were_answered_before_the_fault_do_not_count() {
        answer("a", 0, 4, 503);
        meter.begin(5 * SECOND);
        answer("a", 4, 5, 200);
        answer("a", 5, 7, 200);

        assertThat(meter.waits())
                .isEqualTo(new Waits(2, 0, Duration.ofSeconds(2), Duration.ofSeconds(2), Duration.ZERO, ""));
    }

    @Test
    void a_gap_begins_before_the_fault_and_is_measured_per_entity() {
        answer("a", 3, 4, 200);
        meter.begin(5 * SECOND);
        answer("b", 5, 6, 200);
        answer("a", 5, 6, 503);
        answer("a", 6, 9, 200);

        assertThat(meter.waits())
                .isEqualTo(new Waits(3, 1, Duration.ofSeconds(3), Duration.ofSeconds(5), Duration.ofSeconds(1), "503"));
    }

    private void answer(String entity, long sent, long done, int status) {
        var meaning = status == 200 ? Meaning.DONE : Meaning.LATER;
        meter.onAnswer(entity, sent * SECOND, done * SECOND, new Answer(meaning, status, 0, false, new byte[0]));
    }
}
