package dev.parvi.runtime.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.conditions.Conditions;
import dev.parvi.core.delivery.WorkerHost.AttemptEnd;
import dev.parvi.protobuf.Condition;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class RecentFailuresTest {
    private Instant now = Instant.parse("2030-01-02T03:04:05Z");
    private final RecentFailures failures = new RecentFailures(() -> now);

    @Test
    void a_step_is_suspected_from_ten_seconds_after_its_first_failure_until_it_ends() {
        end("wire/a", 0, AttemptEnd.FAILED);
        end("wire/b", 0, AttemptEnd.FAILED);
        end("wires/c", 0, AttemptEnd.FAILED);
        assertThat(failures.suspects("wire").keySet()).isEmpty();

        now = now.plusSeconds(10);
        end("wire/a", 0, AttemptEnd.FAILED);
        end("wire/a", 1, AttemptEnd.ANSWERED);
        assertThat(failures.suspects("wire").keySet()).containsExactly("wire/a", "wire/b");

        end("wire/a", 0, AttemptEnd.ANSWERED);
        end("wire/b", 0, AttemptEnd.GIVEN_UP);
        assertThat(failures.suspects("wire").keySet()).isEmpty();
    }

    @Test
    void a_step_that_only_asks_for_pauses_is_suspected_after_ten_minutes() {
        end("wire/a", 2, AttemptEnd.POSTPONED);
        now = now.plus(Duration.ofMinutes(9));
        end("wire/a", 2, AttemptEnd.POSTPONED);
        assertThat(failures.suspects("wire")).isEmpty();

        now = now.plus(Duration.ofMinutes(1));
        assertThat(failures.suspects("wire")).containsEntry("wire/a", 2);

        end("wire/a", 2, AttemptEnd.ANSWERED);
        assertThat(failures.suspects("wire")).isEmpty();
    }

    @Test
    void a_paused_step_from_the_store_is_suspected_until_its_next_attempt_has_ended_elsewhere() {
        failures.onPaused("wire/a", 0, now.plusSeconds(60));
        failures.onPaused("wire/b", 0, now.plusSeconds(60));
        now = now.plusSeconds(60);
        end("wire/b", 0, AttemptEnd.FAILED);
        assertThat(failures.suspects("wire").keySet()).containsExactly("wire/b", "wire/a");

        now = now.plusSeconds(60);
        assertThat(failures.suspects("wire").keySet()).containsExactly("wire/b");
    }

    @Test
    void a_timer_is_named_while_it_fails_again_and_again() {
        var timers = failures.timers();
        var answered = new FailingTimers.Name("bells", "reminder/a", "ring");
        var cancelled = new FailingTimers.Name("bells", "reminder/b", "ring");
        timers.onFailed(answered, Duration.ofSeconds(20));
        timers.onFailed(cancelled, Duration.ofSeconds(20));
        now = now.plusSeconds(20);
        assertThat(timers.conditions()).isEmpty();

        timers.onFailed(answered, Duration.ofSeconds(40));
        timers.onFailed(cancelled, Duration.ofSeconds(40));
        assertThat(Conditions.merged(timers.conditions()))
                .map(Condition::getCount)
                .containsExactly(2L);

        timers.onAnswered(answered);
        assertThat(timers.conditions()).flatMap(Condition::getEntitiesList).containsExactly("reminder/b");

        now = now.plusSeconds(71);
        assertThat(timers.conditions()).isEmpty();
    }

    @Test
    void only_the_latest_failing_steps_are_kept() {
        for (var n = 0; n < 10_500; n++) end("wire/" + n, 0, AttemptEnd.FAILED);
        now = now.plusSeconds(10);

        assertThat(failures.suspects("wire").keySet())
                .hasSize(10_000)
                .startsWith("wire/10499")
                .endsWith("wire/500");
    }

    @Test
    void what_was_given_up_is_counted_for_a_day() {
        for (var n = 0; n < 5; n++) end("wire/old" + n, 0, AttemptEnd.GIVEN_UP);
        now = now.plus(Duration.ofHours(20));
        end("wire/new", 0, AttemptEnd.GIVEN_UP);
        assertThat(Conditions.merged(failures.givenUp()))
                .map(Condition::getCount)
                .containsExactly(6L);

        now = now.plus(Duration.ofHours(5));
        assertThat(Conditions.merged(failures.givenUp()))
                .map(Condition::getWhat)
                .containsExactly("In wire/new, the step has given up.");

        now = now.plus(Duration.ofHours(20));
        assertThat(failures.givenUp()).isEmpty();
    }

    @Test
    void a_consumer_is_stuck_only_if_its_oldest_event_stays_the_same() {
        var first = new ConsumerLag.Oldest(0, 1_000, 1_000);

        assertThat(first.conditionOf("mails")).isEmpty();
        assertThat(first.followedBy(new ConsumerLag.Oldest(1, 121_000, 121_000)).conditionOf("mails"))
                .map(Condition::getName)
                .contains("consumer-behind");
        assertThat(first.followedBy(new ConsumerLag.Oldest(0, 121_000, 121_000)).conditionOf("mails"))
                .map(Condition::getName)
                .contains("stuck-consumer");
    }

    private void end(String process, int place, AttemptEnd end) {
        failures.onAttemptEnded("wire-process", process, place, "the step", end);
    }
}
