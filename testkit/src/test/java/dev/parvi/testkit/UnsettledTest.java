package dev.parvi.testkit;

import static dev.parvi.testkit.errands.Jar.note;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.entity.Rejection;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.ProcessContext;
import dev.parvi.process.Task;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.protobuf.UnsettledEffect;
import dev.parvi.testkit.errands.ErrandClient;
import dev.parvi.testkit.errands.Note;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that each effect of a run is taken, undone or reported. */
final class UnsettledTest extends ErrandFixture {
    private final Set<String> charged = new LinkedHashSet<>();

    @Test
    void a_caught_failure_is_reported_with_its_key_also_in_later_runs() {
        errand.replace((request, process) -> {
            if (request.getAmount() == 2) return request;
            if (request.getAmount() == 0) chargeWithoutAnswer(process);
            return process.continueWith(note("", request.getAmount() + 1));
        });
        runToEnd();

        var effect = errands.get("e").getUnsettled(0);
        assertThat(unsettledKeys()).containsExactlyElementsOf(charged);
        assertThat(effect.getWhat()).isEqualTo("the step \"charge\"");
        assertThat(effect.getRun()).isOne();
        assertThat(effect.getSucceeded()).isFalse();
    }

    @Test
    void a_test_can_fail_for_it() {
        entities.failingOnUnsettled();
        release(this::chargeWithoutAnswer);

        assertThatThrownBy(this::runToEnd)
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(charged.iterator().next());
        assertThat(statusOf("e")).isEqualTo(Status.COMPLETED);
    }

    @Test
    void a_step_that_the_function_undoes_is_not_undone_again() {
        release(process -> {
            process.undo(chargeWithoutAnswer(process));
            process.step("next", key -> log.add("next"));
            throw new StepFailed("no card");
        });
        runToEnd();

        assertThat(log).containsExactly("revoked", "next");
        assertThat(charged).isEmpty();
        assertThat(unsettledKeys()).isEmpty();
    }

    @Test
    void a_step_that_the_function_keeps_stands() {
        release(process -> {
            var failed = chargeWithoutAnswer(process);
            process.step("ask", key -> log.add(failed.key()));
            process.keep(failed);
        });
        runToEnd();

        assertThat(charged).hasSize(1).containsExactlyElementsOf(log);
        assertThat(unsettledKeys()).isEmpty();
    }

    @Test
    void a_failure_is_a_refusal_only_in_the_first_attempt() {
        release(process -> process.step(
                "charge",
                1,
                key -> {
                    if (process.id().equals("second") && charged.add(key)) throw new IOException("504");
                    throw new StepFailed("declined");
                },
                step -> log.add(process.id() + " " + step.isRefused())));
        start("first", "second");
        entities.advance(ofHours(1));

        assertThat(log).containsExactly("first true", "second false");
    }

    @Test
    void a_rejection_after_an_unknown_outcome_is_reported_unless_the_function_settles_it() {
        release(process -> {
            try {
                process.step(
                        "charge",
                        1,
                        key -> {
                            if (charged.add(key)) throw new IOException("504");
                            throw Rejection.of(Rejection.Code.FAILED_PRECONDITION, "401");
                        },
                        step -> log.add(process.id() + " " + step.isRefused()));
            } catch (Rejection rejection) {
                if (process.id().equals("undo")) process.undo(rejection);
                if (process.id().equals("keep")) process.keep(rejection);
            }
        });
        start("undo", "keep");
        runToEnd();

        assertThat(log).containsExactly("undo false");
        assertThat(List.of("e", "undo", "keep"))
                .map(id -> errands.get(id).getUnsettledTotal())
                .containsExactly(1, 0, 0);
    }

    @Test
    void cancel_is_false_for_a_child_with_an_earlier_run_or_an_unsettled_grandchild() {
        errand.replace((request, process) -> {
            switch (process.id()) {
                case "e" -> {
                    for (var id : List.of("idle", "runs", "middle")) {
                        var child = childWithUndo(process, id);
                        process.sleep(ofHours(1));
                        var line = id + " " + child.cancel();
                        process.step("note", line, key -> log.add(line));
                    }
                }
                case "last" -> chargeWithoutAnswer(process);
                default -> {
                    if (process.id().equals("middle"))
                        ErrandClient.blocking(process).run("last", request);
                    if (request.getText().equals("runs")) process.step("charge", charged::add);
                    if (List.of("idle", "runs").contains(request.getText())) process.continueWith(note("", 0));
                    process.sleep(ofDays(1));
                }
            }
            return request;
        });
        runToEnd();

        assertThat(log).containsExactly("idle true", "runs false", "middle false");
    }

    @Test
    void a_completed_child_in_an_all_that_throws_is_reported_unless_it_has_a_compensation() {
        release(process -> {
            if (process.id().equals("bad")) throw new StepFailed("no");
            if (process.id().equals("e"))
                process.all(
                        List.of("dropped", "covered", "bad"),
                        id -> ErrandClient.of(process).run(id, note("", 0)).thenRun(() -> {
                            if (id.equals("covered")) process.onFailure(() -> {});
                        }));
        });
        runToEnd();

        assertThat(unsettledKeys()).containsExactly("errand/dropped");
    }

    @Test
    void cancel_is_false_for_an_interrupted_step_without_an_undo() {
        entities.stepTakes("charge", ofHours(1));
        release(process -> {
            var charge = process.startStep("charge", 1, PATIENT, charged::add);
            process.sleep(ofMinutes(1));
            var isGone = charge.cancel();
            process.step("note", isGone, key -> log.add("" + isGone));
        });
        runToEnd();

        assertThat(log).containsExactly("false");
        assertThat(unsettledKeys()).containsExactlyElementsOf(charged);
    }

    @Test
    void get_has_the_last_results_that_a_failed_all_has_dropped_and_their_number() {
        release(process -> process.all(IntStream.rangeClosed(0, 201)
                .mapToObj(n -> process.startStep("mail", n, PATIENT, key -> {
                    if (n == 0) throw new StepFailed("no address");
                }))
                .toList()));
        runToEnd();

        assertThat(errands.get("e").getUnsettledTotal()).isEqualTo(201);
        assertThat(errands.get("e").getUnsettledList()).hasSize(200).allMatch(UnsettledEffect::getSucceeded);
    }

    @Test
    void a_completed_child_of_a_cancelled_parent_is_undone_or_reported() {
        release(process -> {
            if (!process.id().equals("e")) return;
            process.startChild(() -> ErrandClient.of(process).run("plain", note("", 0)));
            childWithUndo(process, "a");
            process.sleep(ofDays(1));
        });
        start("e");
        errands.cancel("e");
        entities.advance(ofDays(1));

        assertThat(log).containsExactly("refund a", "mail a");
        assertThat(unsettledKeys()).containsExactly("errand/plain");
    }

    @Test
    void a_child_whose_undo_drops_a_rejection_is_not_undone() {
        release(process -> {
            if (process.id().startsWith("refund")) throw Rejection.of(Rejection.Code.FAILED_PRECONDITION, "too late");
            if (!process.id().equals("e")) return;
            for (var id : List.of("dropped", "handled", "caught")) {
                var child = process.startChild(
                        () -> ErrandClient.of(process).run(id, note(id, 0)), booked -> refund(process, booked));
                process.sleep(ofMinutes(1));
                var line = id + " " + child.cancel();
                process.step("note", line, key -> log.add(line));
            }
        });
        runToEnd();

        assertThat(log).containsExactly("dropped false", "handled true", "caught true");
        assertThat(unsettledKeys()).containsExactly("errand/dropped");
    }

    @Test
    void a_cancellation_neither_interrupts_nor_repeats_the_undo_of_a_child() {
        release(process -> {
            if (!process.id().equals("e")) return;
            var child = childWithUndo(process, "a");
            process.sleep(ofMinutes(1));
            assertThat(child.cancel()).isTrue();
            process.sleep(ofDays(1));
        });
        start("e");
        entities.advance(ofMinutes(2));
        errands.cancel("e");
        entities.advance(ofDays(1));

        assertThat(log).containsExactly("refund a", "mail a");
        assertThat(statusOf("e")).isEqualTo(Status.CANCELLED);
        assertThat(unsettledKeys()).isEmpty();
    }

    @Test
    void the_failed_undo_of_a_loser_holds_the_process_without_reversing_it() {
        release(process -> process.first(
                process.startStep("good", 1, PATIENT, key -> {}, step -> log.add("reversed")),
                process.startStep("bad", 1, PATIENT, key -> {}, step -> {
                    throw new StepFailed("no");
                })));

        assertThatThrownBy(this::runToEnd).hasMessageContaining("the undo of the step \"bad\" has failed");
        assertThat(errands.get("e").getHeld()).isEqualTo(HoldReason.COMPENSATION_FAILED);
        assertThat(log).isEmpty();
    }

    @Test
    void a_child_that_runs_again_in_a_loop_or_a_later_run_holds_its_parent() {
        release(process -> {
            while (!process.id().endsWith("-payment")) {
                ErrandClient.blocking(process).run(process.id() + "-payment", note("", 0));
                if (process.id().equals("runs")) process.continueWith(note("", 0));
            }
        });

        for (var id : List.of("loop", "runs")) {
            assertThatThrownBy(() -> start(id)).hasMessageContaining(id + "-payment a second time");
            assertThat(errands.get(id).getHeld()).isEqualTo(HoldReason.MISUSE);
        }
    }

    @Test
    void an_added_compensation_does_not_hide_a_removed_one() {
        release(process -> {
            process.step("charge", key -> {});
            process.onFailure(() -> {});
            process.sleep(ofDays(1));
        });
        start("e");
        release(process -> {
            process.onFailure(() -> {});
            process.step("charge", key -> {});
            process.sleep(ofDays(1));
        });

        assertThatThrownBy(() -> errands.cancel("e")).hasMessageContaining("lacks a compensation");
    }

    private StepFailed chargeWithoutAnswer(ProcessContext process) {
        try {
            process.step(
                    "charge",
                    1,
                    Retry.times(2),
                    key -> {
                        charged.add(key);
                        throw new IOException("504");
                    },
                    step -> {
                        charged.remove(step.key());
                        log.add("revoked");
                    });
        } catch (StepFailed failed) {
            return failed;
        }
        throw new AssertionError("the step has succeeded");
    }

    private Task<Note> childWithUndo(ProcessContext process, String id) {
        return process.startChild(() -> ErrandClient.of(process).run(id, note(id, 0)), booked -> {
            process.step("refund", booked, key -> log.add("refund " + booked.getText()));
            process.sleep(ofHours(1));
            process.startStep("mail", booked, PATIENT, key -> log.add("mail " + booked.getText()));
        });
    }

    private static void refund(ProcessContext process, Note booked) {
        var id = "refund-" + booked.getText();
        if (booked.getText().equals("caught")) {
            try {
                ErrandClient.blocking(process).run(id, booked);
            } catch (Rejection tooLate) {
                process.step("complain", key -> {});
            }
        } else {
            var refund = ErrandClient.of(process).run(id, booked);
            var unused = booked.getText().equals("handled") ? refund.exceptionally(tooLate -> booked) : refund;
        }
    }

    private void runToEnd() {
        start("e");
        entities.advance(ofDays(2));
    }

    private List<String> unsettledKeys() {
        return errands.get("e").getUnsettledList().stream()
                .map(UnsettledEffect::getKey)
                .toList();
    }
}
