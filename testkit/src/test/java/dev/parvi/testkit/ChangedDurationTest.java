package dev.parvi.testkit;

import static dev.parvi.testkit.errands.Errand.ON_CONFIRM;
import static dev.parvi.testkit.errands.Errand.ON_NUDGE;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.entity.Retry;
import dev.parvi.process.ProcessContext;
import dev.parvi.process.StepSpec;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.testkit.errands.Errand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests that a changed duration holds nothing, and that no wait takes the deadline of another. */
final class ChangedDurationTest extends ErrandFixture {
    private Duration setting = ofDays(5);
    private int processes;

    private static void pause(ProcessContext process, int days) {
        process.sleep(ofDays(days));
    }

    /** Starts a process with the first code, and replaces that during its first wait. Returns its id. */
    private String change(Consumer<ProcessContext> before, Consumer<ProcessContext> after) {
        var id = "e" + processes++;
        release(before);
        start(id);
        entities.advance(ofHours(1));
        release(after);
        return id;
    }

    private void assertEndsAfter(int days, String id) {
        entities.advance(ofDays(30));
        var info = errands.get(id);
        assertThat(info.getStatus()).isEqualTo(Status.COMPLETED);
        assertThat(info.getEndedAt().getSeconds() - info.getStartedAt().getSeconds())
                .isEqualTo(ofDays(days).toSeconds());
    }

    private void assertHeld(String id) {
        assertThatThrownBy(() -> entities.advance(ofDays(30))).hasMessageContaining("the code differs");
        assertThat(errands.get(id).getHeld()).isEqualTo(HoldReason.CODE_DIFFERS);
    }

    @Test
    void each_kind_of_wait_keeps_its_deadline_and_the_next_one_follows_the_setting() {
        entities.stepTakes("long", ofDays(6));
        List<Consumer<ProcessContext>> waits = List.of(
                process -> process.sleep(setting),
                process -> process.sleepUntil(process.now().plus(setting)),
                process -> Errand.nudge(process, setting),
                process -> process.first(
                        ON_NUDGE, ON_CONFIRM, process.until(process.now().plus(setting))),
                process -> {
                    var task = process.startStep(StepSpec.of("long", key -> {})
                            .input(process.now())
                            .retry(Retry.forever().within(ofDays(7))));
                    process.first(task, process.until(process.now().plus(setting)));
                });
        for (var wait : waits) {
            Consumer<ProcessContext> function = process -> {
                for (var pass = 0; pass < 2; pass++) wait.accept(process);
            };
            setting = ofDays(5);
            var id = change(function, function);

            setting = ofDays(2);

            assertEndsAfter(7, id);
        }
    }

    @Test
    void an_edit_may_change_the_durations_of_several_waits() {
        assertEndsAfter(
                1 + 4,
                change(
                        process -> {
                            process.sleep(ofDays(1));
                            process.sleep(ofDays(2));
                        },
                        process -> {
                            var longer = ofDays(3);
                            process.sleep(longer);
                            process.sleep(ofDays(4));
                        }));
    }

    @Test
    void a_setting_may_change_although_a_release_has_added_waits() {
        var id = change(process -> process.sleep(setting), process -> {
            if (process.isAfter("first")) process.sleep(ofDays(2));
            process.sleep(setting);
            process.sleep(ofDays(1));
        });

        setting = ofDays(7);

        assertEndsAfter(5 + 1, id);
    }

    @Test
    void an_added_wait_holds_the_process() {
        assertHeld(change(process -> process.sleep(ofDays(5)), process -> {
            process.sleep(ofDays(1));
            process.step("remind", key -> log.add("too late"));
            process.sleep(ofDays(5));
        }));
        assertThat(log).isEmpty();
    }

    @Test
    void a_wait_that_is_added_while_the_first_moves_to_a_method_holds_the_process() {
        class Before {
            static Consumer<ProcessContext> function() {
                return process -> process.sleep(ofDays(5));
            }
        }
        class After {
            static Consumer<ProcessContext> function() {
                return process -> {
                    process.sleep(ofDays(1));
                    grace(process);
                };
            }

            static void grace(ProcessContext process) {
                process.sleep(ofDays(5));
            }
        }
        assertHeld(change(Before.function(), After.function()));
    }

    @Test
    void a_wait_of_another_class_holds_the_process() {
        class Warning implements Consumer<ProcessContext> {
            @Override
            public void accept(ProcessContext process) {
                process.sleep(ofDays(1));
            }
        }
        class Purge implements Consumer<ProcessContext> {
            @Override
            public void accept(ProcessContext process) {
                process.sleep(ofDays(5));
            }
        }
        assertHeld(change(new Purge(), new Warning()));
    }

    @Test
    void a_loop_over_items_may_change_the_time_that_they_share() {
        entities.stepTakes("long", ofDays(6));
        Consumer<ProcessContext> function = process -> {
            for (var item : List.of("a", "b")) race(process, item, setting);
        };
        var id = change(function, function);

        setting = ofDays(2);

        assertEndsAfter(5 + 2, id);
    }

    private static void race(ProcessContext process, String item, Duration time) {
        var task = process.startStep("long", item, Retry.forever().within(ofDays(7)), key -> {});
        process.first(task, process.until(process.now().plus(time)));
    }

    @Test
    void a_growing_pause_may_get_another_base() {
        Consumer<ProcessContext> function = process -> {
            var pause = setting;
            for (var pass = 0; pass < 2; pass++, pause = pause.multipliedBy(2)) process.sleep(pause);
        };
        setting = ofDays(2);
        var id = change(function, function);

        setting = ofDays(1);

        assertEndsAfter(2 + 2, id);
    }

    @Test
    void an_element_that_is_added_to_a_list_of_durations_holds_the_process() {
        var days = new ArrayList<>(List.of(5));
        Consumer<ProcessContext> function = process -> {
            for (int each : days) {
                pause(process, each);
                process.step("remind", each, key -> log.add("too late"));
            }
        };
        var id = change(function, function);

        days.addFirst(1);

        assertHeld(id);
    }

    @Test
    void a_removed_wait_holds_the_process() {
        assertHeld(change(
                process -> {
                    Errand.nudge(process, ofDays(1));
                    Errand.nudge(process, ofDays(5));
                },
                process -> Errand.nudge(process, ofDays(5))));
    }

    @Test
    void a_removed_wait_in_another_method_holds_the_process() {
        assertHeld(change(
                process -> {
                    pause(process, 1);
                    process.sleep(ofDays(5));
                },
                process -> process.sleep(ofDays(5))));
    }

    @Test
    void swapped_waits_hold_the_process() {
        assertHeld(change(
                process -> {
                    pause(process, 1);
                    pause(process, 5);
                },
                process -> {
                    pause(process, 5);
                    pause(process, 1);
                }));
    }

    @Test
    void a_wait_that_a_setting_adds_holds_the_process() {
        Consumer<ProcessContext> function = process -> {
            if (setting.isZero()) process.sleep(ofDays(1));
            process.sleep(ofDays(5));
        };
        var id = change(function, function);

        setting = Duration.ZERO;

        assertHeld(id);
    }

    @Test
    void a_pass_that_is_added_before_the_first_holds_the_process() {
        var days = new ArrayList<>(List.of(5));
        Consumer<ProcessContext> function = process -> days.forEach(each -> pause(process, each));
        var id = change(function, function);

        days.addFirst(1);

        assertHeld(id);
    }

    @Test
    void code_without_a_time_gets_no_timeout() {
        assertHeld(change(
                process -> process.first(ON_NUDGE, process.until(START.plus(setting))),
                process -> process.first(ON_NUDGE)));
    }

    @Test
    void one_of_several_times_does_not_get_the_timeout_of_another() {
        Consumer<ProcessContext> function =
                process -> process.first(process.until(START.plus(setting)), process.until(START.plus(ofDays(6))));
        var id = change(function, function);

        setting = ofDays(7);

        assertHeld(id);
    }
}
