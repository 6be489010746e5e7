package dev.parvi.testkit.edits;

import static dev.parvi.testkit.errands.Jar.note;
import static java.time.Duration.ofDays;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.process.ProcessContext;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.testkit.errands.Errand;
import dev.parvi.testkit.errands.Note;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests changed durations in journals that have not recorded where their waits are in the code. */
final class WaitWithoutSiteTest extends SerialHost {
    private static Errand release(Consumer<ProcessContext> function) {
        return new Errand((request, process) -> {
            function.accept(process);
            return request;
        });
    }

    /** Runs the first code to its last wait, and returns why the second code would hold the process. */
    private @Nullable Throwable change(int signals, Consumer<ProcessContext> before, Consumer<ProcessContext> after) {
        execute("e", "Run", note("", 0));
        for (var n = 0; n < signals; n++) execute("e", "Nudge", note("", 0));
        while (!stateOf("e").hasWait())
            assertThat(runTurn(release(before), "e", stateOf("e"))).isNull();
        var state = stateOf("e").toBuilder();
        state.getCallsBuilderList().forEach(ProcessCall.Builder::clearSite);
        state.getWaitBuilder().getCallBuilder().clearSite();
        return rehearse(release(after), "e", state.build());
    }

    @Test
    void the_last_wait_for_a_signal_may_change() {
        assertThat(change(
                        1,
                        process -> {
                            Errand.nudge(process, ofDays(1));
                            Errand.nudge(process, ofDays(5));
                        },
                        process -> {
                            Errand.nudge(process, ofDays(2));
                            Errand.nudge(process, ofDays(7));
                        }))
                .isNull();
    }

    @Test
    void a_wait_that_may_have_been_added_holds_the_process() {
        assertThat(change(0, process -> Errand.nudge(process, ofDays(5)), process -> {
                    Errand.nudge(process, ofDays(1));
                    Errand.nudge(process, ofDays(5));
                }))
                .hasMessageContaining("1d instead of 5d");
    }

    @Test
    void a_sleep_may_be_another_one_and_holds_the_process() {
        assertThat(change(0, process -> process.sleep(ofDays(5)), process -> process.sleep(ofDays(7))))
                .hasMessageContaining("7d instead of 5d");
    }

    @Test
    void a_sleep_before_another_call_may_change() {
        assertThat(change(
                        0,
                        process -> {
                            process.sleep(ofDays(0));
                            Errand.nudge(process, ofDays(5));
                        },
                        process -> {
                            process.sleep(ofDays(1));
                            Errand.nudge(process, ofDays(5));
                        }))
                .isNull();
    }

    @Override
    CommandOutcome transmit(EntityCommand command) {
        return execute(command);
    }

    @Override
    void onAdded(Note note) {}
}
