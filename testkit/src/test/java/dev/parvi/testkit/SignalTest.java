package dev.parvi.testkit;

import static dev.parvi.testkit.errands.Errand.ON_CONFIRM;
import static dev.parvi.testkit.errands.Errand.ON_NUDGE;
import static dev.parvi.testkit.errands.Jar.note;
import static java.time.Duration.ofHours;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.entity.EventContext;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Rejection;
import dev.parvi.process.ProcessContext;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.protobuf.UnsettledEffect;
import dev.parvi.testkit.errands.Errand;
import dev.parvi.testkit.errands.ErrandClient;
import dev.parvi.testkit.errands.JarClient;
import dev.parvi.testkit.errands.JarConsumer;
import dev.parvi.testkit.errands.Note;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests that a signal is taken, rejected or reported. */
final class SignalTest extends ErrandFixture {
    private static final Note ANY = note("any", 0);

    private void confirm(ProcessContext process) {
        var signal = (Note) process.first(ON_CONFIRM).value();
        process.step("log", signal, key -> log.add(signal.getText()));
    }

    private void assertRejected(String id) {
        assertThatThrownBy(() -> errands.confirm(id, ANY))
                .isInstanceOfSatisfying(
                        Rejection.class,
                        rejection -> assertThat(rejection.code()).isEqualTo(Rejection.Code.FAILED_PRECONDITION));
    }

    @Test
    void an_early_signal_is_rejected_and_does_not_end_a_later_wait() {
        release(process -> {
            process.sleep(ofHours(1));
            Errand.nudge(process, ofHours(1));
            process.step("long", "", PATIENT, key -> {});
            confirm(process);
        });
        entities.stepTakes("long", ofHours(1));
        start("e");

        for (var wait = 0; wait < 3; wait++) {
            assertRejected("e");
            entities.advance(ofHours(1));
        }
        assertThat(errands.get("e").getWaitsFor()).isEqualTo("the signal Confirm");
        errands.confirm("e", note("in time", 0));

        assertThat(log).containsExactly("in time");
        assertRejected("e");
        assertThat(errands.get("e").getUnsettledList()).isEmpty();
    }

    @Test
    void an_awaited_signal_is_accepted_while_tasks_run() {
        release(process -> {
            var first = process.startStep("long", 1, PATIENT, key -> {});
            confirm(process);
            if (process.first(first, ON_CONFIRM).is(ON_CONFIRM)) process.step("log", key -> log.add("before the task"));
        });
        entities.stepTakes("long", ofHours(1));
        start("e");

        errands.confirm("e", note("beside the task", 0));
        errands.confirm("e", ANY);

        assertThat(log).containsExactly("beside the task", "before the task");
    }

    @Test
    void a_held_process_rejects_it() {
        release(process -> {
            throw new IllegalStateException("a bug");
        });
        assertThatThrownBy(() -> start("e")).hasMessage("a bug");

        assertRejected("e");
    }

    @Test
    void signals_that_directly_follow_the_start_and_each_other_wait_for_their_turns() {
        release(process -> {
            var children = ErrandClient.blocking(process);
            if (process.id().equals("parent")) {
                children.start("child", ANY);
                children.confirm("child", note("first", 0));
                children.confirm("child", note("second", 0));
                return;
            }
            process.step("prepare", key -> {});
            confirm(process);
            confirm(process);
        });

        start("parent");

        assertThat(log).containsExactly("first", "second");
        assertThat(statusOf("parent")).isEqualTo(Status.COMPLETED);
    }

    @Test
    void a_consumer_gets_the_rejection_of_an_early_signal_and_does_not_repeat_it() {
        release(process -> {
            process.sleep(ofHours(1));
            confirm(process);
        });
        entities.with(new JarConsumer() {
            @Override
            protected void added(Note event, EventContext context) {
                var processes = ErrandClient.blocking(context);
                processes.start("e", event);
                try {
                    processes.confirm("e", event);
                } catch (Rejection early) {
                    log.add(early.message());
                }
            }
        });

        JarClient.blocking(entities).add("j", ANY);
        entities.advance(ofHours(2));

        assertThat(log).containsOnly("the process does not wait for the signal Confirm");
        assertThat(statusOf("e")).isEqualTo(Status.RUNNING);
    }

    @Test
    void a_process_does_not_wait_for_its_own_turn() {
        release(process -> ErrandClient.blocking(process).confirm(process.id(), ANY));

        start("e");

        assertThat(errands.get("e").getRejection().getMessage()).contains("does not wait");
    }

    @Test
    void a_signal_that_comes_after_its_wait_is_reported() {
        release(process -> {
            Errand.nudge(process, ofHours(1));
            process.sleep(ofHours(1));
        });
        start("e");
        entities.advance(ofHours(1));
        errands.nudge("e", ANY);
        errands.nudge("e", ANY);
        entities.failingOnUnsettled();

        assertThatThrownBy(() -> entities.advance(ofHours(1)))
                .hasMessageContaining("the signal Nudge was acknowledged at 2026-01-01T01:00:00Z")
                .hasMessageContaining("discardUnused");

        assertThat(errands.get("e").getUnsettledList())
                .map(UnsettledEffect::getWhat)
                .containsExactly("the signal Nudge", "the signal Nudge");
        assertThat(ErrandClient.of(entities)
                        .list()
                        .where("unsettled.succeeded", true)
                        .ids()
                        .join())
                .containsExactly("e");
    }

    @Test
    void a_signal_is_reported_after_a_cancellation_but_not_while_a_next_run_may_take_it() {
        errand.replace((request, process) -> {
            process.sleep(ofHours(1));
            return process.continueWith(request);
        });
        start("e");
        errands.nudge("e", ANY);
        entities.advance(ofHours(1));
        assertThat(errands.get("e").getUnsettledTotal()).isZero();

        errands.cancel("e");

        assertThat(errands.get("e").getUnsettledTotal()).isOne();
    }

    @Test
    void a_discarded_signal_can_still_be_taken_and_is_not_reported() {
        entities.failingOnUnsettled();
        release(process -> process.sleep(ofHours(1)));
        start("e");
        errands.nudge("e", note("taken", 0));
        errands.nudge("e", ANY);

        release(process -> {
            process.discardUnused(ON_NUDGE);
            process.sleep(ofHours(1));
            log.add(Errand.nudge(process, ofHours(1)).orElseThrow().getText());
        });
        entities.advance(ofHours(1));

        assertThat(log).containsOnly("taken");
        assertThat(errands.get("e").getUnusedSignalsList()).containsExactly("Nudge");
        assertThat(errands.get("e").getUnsettledList()).isEmpty();
    }

    @Test
    void a_signal_during_the_last_turn_is_reported() {
        release(process -> process.step("last", key -> errands.nudge("e", ANY)));

        start("e");

        assertThat(errands.get("e").getUnsettledList())
                .map(UnsettledEffect::getWhat)
                .containsExactly("the signal Nudge");
    }

    @Test
    void only_the_first_attempt_of_a_step_defers_the_answer() {
        release(process -> {
            process.step("flaky", key -> {
                try {
                    errands.confirm("e", ANY);
                } catch (NotServing | Rejection answer) {
                    log.add(answer.getClass().getSimpleName());
                }
                if (log.size() == 1) throw new IOException("no answer");
            });
            confirm(process);
        });

        start("e");
        entities.advance(ofHours(1));

        assertThat(log).containsExactly("NotServing", "Rejection");
    }
}
