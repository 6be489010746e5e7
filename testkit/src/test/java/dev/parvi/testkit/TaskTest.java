package dev.parvi.testkit;

import static dev.parvi.testkit.errands.Jar.note;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.entity.Limit;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.ProcessContext;
import dev.parvi.process.Task;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.testkit.errands.Errand;
import dev.parvi.testkit.errands.ErrandClient;
import dev.parvi.testkit.errands.Note;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests long steps, and steps and children that run while their function goes on, in virtual time. */
final class TaskTest extends ErrandFixture {
    @Test
    void a_long_step_runs_once_and_its_process_takes_signals_meanwhile() {
        entities.stepTakes("export", ofHours(3));
        release(process -> {
            var export = process.startStep("export", 1, String.class, PATIENT, key -> mark("export"));
            while (process.first(export, Errand.ON_NUDGE).value() instanceof Note nudge)
                process.step("answer", nudge, key -> mark(nudge.getText()));
            var file = export.join();
            process.step("publish", key -> mark("published " + file));
        });
        start("e");
        entities.advance(ofHours(1));
        errands.nudge("e", note("ping", 0));
        entities.advance(ofHours(3));

        assertThat(log).containsExactly("export at 0", "ping at 3600", "published export at 10800");
    }

    @Test
    void a_test_finds_a_step_that_is_too_slow_and_each_attempt_gets_the_progress() {
        entities.stepTakes("export", ofSeconds(70));
        release(process -> process.step(
                "export",
                1,
                Retry.times(3),
                key -> process.recordProgress(mark(process.lastProgress().orElse("") + "x"))));
        start("e");
        assertThat(errands.get("e").getWaitsFor()).endsWith("at \"x\"");
        entities.advance(ofHours(1));

        assertThat(log).containsExactly("x at 0", "xx at 31", "xxx at 63");
        assertThat(statusOf("e")).isEqualTo(Status.REJECTED);
    }

    @Test
    void a_cancellation_interrupts_a_long_step_before_its_undo() {
        entities.stepTakes("export", ofHours(3));
        release(process ->
                process.step("export", 1, PATIENT, key -> mark("export"), step -> mark("unknown " + step.isUnknown())));
        start("e");
        entities.advance(ofMinutes(1));
        errands.cancel("e");

        assertThat(log).containsExactly("export at 0", "unknown true at 60");
        assertThat(statusOf("e")).isEqualTo(Status.CANCELLED);
    }

    @Test
    void a_step_that_ends_despite_the_cancellation_still_gets_its_compensation() {
        entities.stepTakes("charge", ofSeconds(1));
        release(process -> {
            process.step("charge", 1, PATIENT, key -> mark("charge"));
            process.onFailure(() -> process.step("refund", key -> mark("refund")));
            process.sleep(ofDays(1));
        });
        start("e");
        errands.cancel("e");
        entities.advance(ofMinutes(1));

        assertThat(log).containsExactly("charge at 0", "refund at 1");
    }

    @Test
    void all_runs_steps_in_parallel_with_the_variables_of_their_places() {
        entities.stepTakes("quote", ofSeconds(10));
        release(process -> {
            var tasks = new ArrayList<Task<String>>();
            var batch = new ArrayList<String>();
            for (var bank : List.of("a", "b")) {
                batch.add(bank);
                tasks.add(process.startStep("quote", bank, String.class, PATIENT, key -> String.join("", batch)));
                batch.clear();
            }
            var quotes = process.all(tasks);
            process.step("choose", key -> mark(quotes.toString()));
        });
        start("e");
        entities.advance(ofMinutes(1));

        assertThat(log).containsExactly("[a, b] at 10");
    }

    @Test
    void all_throws_after_the_others_have_ended_which_are_then_undone() {
        entities.stepTakes("slow", ofSeconds(10));
        release(process -> process.all(List.of(
                process.startStep("declined", 1, PATIENT, key -> {
                    throw new StepFailed("no");
                }),
                process.startStep("slow", 1, PATIENT, key -> {}, step -> mark("unknown " + step.isUnknown())))));
        start("e");
        entities.advance(ofMinutes(1));

        assertThat(log).containsExactly("unknown false at 10");
        assertThat(errands.get("e").getRejection().getMessage()).contains("declined");
    }

    @Test
    void the_winner_stays_the_winner_and_at_the_end_losers_are_undone_and_others_are_awaited() {
        entities.stepTakes("slow", ofSeconds(20))
                .stepTakes("quick", ofSeconds(10))
                .stepTakes("mail", ofMinutes(5));
        release(process -> {
            var slow = process.startStep("slow", 1, PATIENT, key -> {}, step -> mark("undo slow"));
            var quick = process.startStep("quick", 1, PATIENT, key -> {}, step -> mark("undo quick"));
            process.startStep("mail", 1, PATIENT, key -> {});
            var isQuick = process.first(slow, quick).is(quick);
            process.sleep(ofMinutes(1));
            process.step("note", key -> mark("quick " + isQuick));
        });
        start("e");
        entities.advance(ofHours(1));

        assertThat(log).containsExactly("quick true at 70", "undo slow at 70");
        assertThat(errands.get("e").getEndedAt().getSeconds()).isEqualTo(START.getEpochSecond() + 300);
    }

    @Test
    void an_undo_that_a_cancellation_interrupts_continues_with_its_key() {
        entities.stepTakes("charge", ofHours(1));
        release(process -> {
            var charge = process.startStep("charge", 1, PATIENT, key -> {}, step -> {
                log.add(step.undoKey());
                if (log.size() == 1) throw new IOException("the answer is lost");
            });
            process.first(charge, process.until(START.plusSeconds(60)));
            assertThat(charge.cancel()).isTrue();
        });
        start("e");
        entities.advance(ofSeconds(60));
        errands.cancel("e");

        assertThat(log).hasSize(2).containsOnly(log.get(0));
        assertThat(statusOf("e")).isEqualTo(Status.CANCELLED);
    }

    @Test
    void the_first_child_wins_and_the_other_is_cancelled_as_all_are_with_their_parent() {
        errand.replace((request, process) -> {
            if (request.getAmount() > 0) {
                process.sleep(ofDays(request.getAmount()));
                return request;
            }
            var slow = process.startChild(() -> ErrandClient.of(process).run(process.id() + "-slow", note("slow", 5)));
            var quick =
                    process.startChild(() -> ErrandClient.of(process).run(process.id() + "-quick", note("quick", 3)));
            return (process.first(slow, quick).is(slow) ? slow : quick).join();
        });
        start("a", "b");
        errands.cancel("b");
        entities.advance(ofDays(3));

        assertThat(errands.run("a", note("a", 0)).getText()).isEqualTo("quick");
        assertThat(Stream.of("a-slow", "b", "b-slow", "b-quick").map(this::statusOf))
                .containsOnly(Status.CANCELLED);
    }

    @Test
    void a_result_that_cannot_be_stored_holds_the_process_without_a_repetition() {
        release(process -> process.step(
                "export", 1, String.class, PATIENT, key -> mark("x").repeat(400_000)));

        assertThatThrownBy(() -> start("e")).hasMessageContaining("256 KiB");
        entities.advance(ofDays(2));
        assertThat(errands.get("e").getHeld()).isEqualTo(HoldReason.UNSTORABLE_RESULT);
        assertThat(log).hasSize(1);
    }

    @Test
    void queued_tasks_share_the_replay_that_checks_their_code() {
        var replays = new AtomicInteger();
        var retry = PATIENT.limitedBy(Limit.named("mail").atOnce(1));
        release(process -> {
            replays.incrementAndGet();
            process.all(IntStream.range(0, 50)
                    .mapToObj(n -> process.startStep("mail", n, retry, log::add))
                    .toList());
        });

        start("e");
        entities.advance(ofHours(1));

        assertThat(log).hasSize(50).doesNotHaveDuplicates();
        assertThat(replays).hasValueLessThan(75);
    }

    @Test
    void too_many_tasks_hold_the_process_before_any_runs() {
        release(process ->
                IntStream.rangeClosed(0, 1_000).forEach(n -> process.startStep("mail", n, PATIENT, log::add)));

        assertThatThrownBy(() -> start("e")).hasMessageContaining("1,000 tasks");
        assertThat(log).isEmpty();
    }

    @Test
    void a_cancellation_reaches_all_children_while_the_first_still_compensates() {
        release(process -> {
            if (process.id().equals("e")) process.all(List.of(child(process, "a"), child(process, "b")));
            process.onFailure(() -> process.sleep(ofDays(1)));
            process.sleep(ofHours(1));
            process.step("charge", log::add);
        });
        start("e");
        errands.cancel("e");
        assertThat(errands.get("b").getCancelRequested()).isTrue();
        entities.advance(ofDays(3));

        assertThat(log).isEmpty();
        assertThat(statusOf("e")).isEqualTo(Status.CANCELLED);
    }

    @Test
    void a_cancellation_ends_tasks_that_wait_for_each_other() {
        release(process -> process.first(child(process, process.id().equals("a") ? "b" : "a"), Errand.ON_NUDGE));
        start("e");
        errands.cancel("e");

        assertThat(Stream.of("e", "a", "b").map(this::statusOf)).containsOnly(Status.CANCELLED);
    }

    @Test
    void a_child_that_is_no_longer_a_task_differs() {
        release(process -> {
            if (process.id().equals("e")) child(process, "a");
            Errand.nudge(process, ofDays(1));
        });
        start("e");
        release(process -> {
            ErrandClient.blocking(process).start("a", note("a", 0));
            Errand.nudge(process, ofDays(1));
        });

        assertThatThrownBy(() -> errands.nudge("e", note("", 0))).hasMessageContaining("outside of startChild");
    }

    @Test
    void cancel_returns_false_only_if_the_effect_stands() {
        release(process -> {
            var undone = process.startStep("charge", 1, PATIENT, key -> {}, step -> {});
            var kept = process.startStep("mail", 1, PATIENT, key -> {});
            process.sleep(ofHours(1));
            var answers = undone.cancel() + " " + kept.cancel();
            process.step("note", key -> log.add(answers));
        });
        start("e");
        entities.advance(ofHours(1));

        assertThat(log).containsExactly("true false");
    }

    @Test
    void a_broken_task_shows_while_its_process_waits_for_a_signal_and_runs_after_a_release_with_a_marker() {
        release(process -> {
            process.startStep("mail", 1, PATIENT, key -> {
                throw new NoClassDefFoundError();
            });
            Errand.nudge(process, ofDays(1));
        });
        start("e");
        assertThat(errands.get("e").getHeld()).isEqualTo(HoldReason.CODE_FAILED);
        release(process -> {
            process.startStep("mail", 1, PATIENT, log::add);
            if (process.isAfter("closed")) throw new StepFailed("closed");
            Errand.nudge(process, ofDays(1));
        });
        entities.advance(ofMinutes(1));

        assertThat(log).hasSize(1);
        assertThat(errands.get("e").getHeld()).isEqualTo(HoldReason.HOLD_REASON_UNSPECIFIED);
    }

    private static Task<Note> child(ProcessContext process, String id) {
        return process.startChild(() -> ErrandClient.of(process).run(id, note(id, 0)));
    }
}
