package dev.parvi.testkit;

import static dev.parvi.testkit.errands.Jar.note;
import static java.time.Duration.ofHours;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.ProcessContext;
import dev.parvi.process.StepSpec;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.testkit.errands.ErrandClient;
import dev.parvi.testkit.errands.JarClient;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests the forms of a step, and its queries. */
final class StepSpecTest extends ErrandFixture {
    private static final Retry TWICE = Retry.times(2);

    private String fail(String what) throws IOException {
        log.add(what);
        throw new IOException("no answer");
    }

    @Test
    void a_policy_is_never_taken_for_an_input() {
        List<Consumer<ProcessContext>> forms = List.of(
                process -> process.step(
                        StepSpec.of("sms", key -> fail("try")).retry(TWICE).undo(done -> log.add("undo"))),
                process -> process.step("sms", TWICE, key -> fail("try"), done -> log.add("undo")),
                process -> process.step("sms", TWICE, String.class, key -> fail("try"), done -> log.add("undo")),
                process -> process.step("sms", String.class, TWICE, key -> fail("try"), done -> log.add("undo")));
        for (var form : forms) {
            var id = "e" + forms.indexOf(form);
            log.clear();
            release(form);

            start(id);
            entities.advance(ofHours(1));

            assertThat(log).containsExactly("try", "try", "undo");
            assertThat(statusOf(id)).isEqualTo(Status.REJECTED);
        }
    }

    @Test
    void a_release_may_replace_a_short_form() {
        release(process -> {
            process.step("plain", key -> log.add(key));
            process.step("charge", 7, String.class, key -> key);
            process.sleep(ofHours(1));
        });
        start("e");

        release(process -> {
            process.step(StepSpec.of("plain", key -> log.add(key)));
            var receipt = process.step(
                    StepSpec.of("charge", String.class, key -> "again").input(7));
            process.sleep(ofHours(1));
            process.startStep(StepSpec.of("log", key -> log.add(receipt))).join();
        });
        entities.advance(ofHours(1));

        assertThat(log).hasSize(2).doesNotContain("again");
    }

    @Test
    void a_step_or_task_gets_the_current_reply_and_the_journal_does_not() {
        var jars = JarClient.blocking(entities);
        jars.add("j", note("", 358_409_998));
        release(process -> {
            ProcessContext.Action read = key -> log.add(""
                    + JarClient.blocking(process)
                            .get("j", Empty.getDefaultInstance())
                            .getAmount());
            process.step("first", read);
            process.sleep(ofHours(1));
            process.step(StepSpec.of("second", read).retry(PATIENT));
        });
        start("e");

        jars.add("j", note("", -358_409_998));
        entities.advance(ofHours(1));

        assertThat(log).containsExactly("358409998", "0");
        assertThat(statusOf("e")).isEqualTo(Status.COMPLETED);
    }

    @Test
    void the_failure_of_a_step_that_has_read_erasable_data_is_recorded_without_its_text() {
        release(process -> {
            try {
                process.step("sms", key -> {
                    throw new StepFailed("invalid number "
                            + ErrandClient.blocking(process).get("e").getStatusValue() + "555");
                });
            } catch (StepFailed failed) {
                log.add(failed.getMessage());
            }
        });

        start("e");

        assertThat(log)
                .isNotEmpty()
                .allSatisfy(text -> assertThat(text).contains("StepFailed").doesNotContain("555"));
    }

    @Test
    void the_rejection_of_a_query_ends_its_step_but_is_no_refusal() {
        for (var retry : List.of(Retry.forever(), PATIENT)) {
            var id = "e" + log.size();
            release(process -> process.step(
                    StepSpec.of("charge", key -> ErrandClient.blocking(process).get("missing"))
                            .retry(retry)
                            .undo(done -> log.add("refused: " + done.isRefused()))));

            start(id);

            assertThat(statusOf(id)).isEqualTo(Status.REJECTED);
        }
        assertThat(log).containsExactly("refused: false", "refused: false");
    }

    @Test
    void a_command_in_a_step_still_holds_the_process() {
        release(process ->
                process.step("add", key -> JarClient.blocking(process).add("j", note("", 1))));

        assertThatThrownBy(() -> start("e")).hasMessageContaining("except for queries");
    }
}
