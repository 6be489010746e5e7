package dev.parvi.testkit;

import static dev.parvi.testkit.errands.Jar.note;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.ProcessContext;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.testkit.errands.Errand;
import dev.parvi.testkit.errands.ErrandClient;
import dev.parvi.testkit.errands.Jar;
import dev.parvi.testkit.errands.JarClient;
import dev.parvi.testkit.errands.JarConsumer;
import dev.parvi.testkit.errands.Note;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests what the function of a process can rely on. The entities in memory replay it after each call. */
final class ProcessTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final Note NOTHING = Note.getDefaultInstance();

    private final Errand errand = new Errand((request, process) -> request);
    private final InMemoryEntities entities =
            InMemoryEntities.of(Clock.fixed(START, ZoneOffset.UTC), new Jar()).with(errand);
    private final ErrandClient.BlockingErrandClient errands = ErrandClient.blocking(entities);
    private final List<String> log = new ArrayList<>();

    @Test
    void each_call_takes_effect_once_although_the_function_is_replayed() {
        errand.replace((request, process) -> {
            log.add("replay");
            add(process, "a", 5);
            var receipt = process.step("charge", String.class, this::logged);
            process.step("charge", this::logged);
            return note(receipt, add(process, "a", 5).getAmount());
        });

        assertThat(errands.run("e", NOTHING)).isEqualTo(note(log.get(2), 10));
        assertThat(errands.run("e", NOTHING).getAmount()).isEqualTo(10);
        assertThat(log).filteredOn("replay"::equals).hasSize(5);
        assertThat(log)
                .filteredOn(line -> line.matches("\\p{XDigit}{32}"))
                .hasSize(2)
                .doesNotHaveDuplicates();
        assertThat(amount("a")).isEqualTo(10);
    }

    @Test
    void an_id_is_used_once_even_after_the_process_was_removed() {
        errands.run("e", NOTHING);
        assertThatThrownBy(() -> errands.run("e", note("other", 0))).hasMessageContaining("another request");
        assertThatThrownBy(() -> ErrandClient.of(entities).as("eve").blocking().run("e", NOTHING))
                .hasMessageContaining("another caller");

        entities.advance(ofDays(31));
        assertThatThrownBy(() -> errands.run("e", NOTHING)).hasMessageContaining("was removed");
    }

    @Test
    void a_rejection_becomes_the_result_after_the_compensations_in_reverse_order() {
        errand.replace((request, process) -> {
            for (var name : List.of("first", "second")) {
                add(process, "a", 1);
                process.onFailure(() -> {
                    process.sleep(ofHours(1));
                    process.step(name, key -> log.add(name));
                    add(process, "a", -1);
                });
            }
            return add(process, "lid", 1);
        });
        var result = ErrandClient.of(entities).run("e", NOTHING);
        entities.advance(ofHours(1));
        assertThat(result).isNotDone();

        entities.advance(ofHours(1));
        assertThatThrownBy(result::join)
                .cause()
                .isInstanceOfSatisfying(
                        Rejection.class,
                        rejection -> assertThat(List.of(rejection.code(), rejection.field()))
                                .containsExactly(Rejection.Code.OUT_OF_RANGE, "amount"));
        assertThat(log).containsExactly("second", "first");
        assertThat(amount("a")).isZero();
        assertThat(errands.get("e").getStatus()).isEqualTo(Status.REJECTED);
    }

    @Test
    void code_that_catches_everything_can_neither_skip_a_wait_nor_a_cancellation() {
        errand.replace((request, process) -> {
            process.onFailure(() -> add(process, "undone", 1));
            for (var n = 0; n < 3; n++)
                try {
                    process.sleep(ofHours(1));
                    add(process, "a", 1);
                } catch (Throwable any) {
                    log.add("caught");
                }
            return NOTHING;
        });
        errands.start("e", NOTHING);
        entities.advance(ofHours(1));
        assertThat(errands.get("e").getWaitsFor()).isEqualTo("the end of a sleep");

        errands.nudge("e", NOTHING);
        errands.cancel("e");
        errands.cancel("e");
        entities.advance(ofDays(1));
        assertThat(List.of(amount("a"), amount("undone"))).containsExactly(1L, 1L);
        assertThat(errands.get("e").getUnusedSignalsList()).containsExactly("Nudge");
        assertThat(errands.get("e").getStatus()).isEqualTo(Status.CANCELLED);
    }

    @Test
    void signals_are_kept_until_the_process_waits_for_them_and_a_wait_has_a_time_limit() {
        errand.replace((request, process) -> {
            process.sleep(ofHours(1));
            var texts = IntStream.range(0, 4)
                    .mapToObj(n ->
                            Errand.nudge(process, ofDays(40)).map(Note::getText).orElse("none"))
                    .toList();
            return note(
                    String.join(" ", texts),
                    Duration.between(START, process.now()).toHours());
        });
        assertThatThrownBy(() -> errands.nudge("e", NOTHING)).hasMessage("the process has not started");
        errands.start("e", NOTHING);
        errands.nudge("e", note("a", 0));
        errands.nudge("e", note("b", 0));
        entities.advance(ofHours(2));
        assertThat(errands.get("e").getWaitsFor()).isEqualTo("the signal Nudge");
        assertThatThrownBy(() -> errands.delete("e")).hasMessageContaining("still runs");

        errands.nudge("e", note("c", 0));
        entities.advance(ofDays(41));
        assertThat(errands.run("e", NOTHING)).isEqualTo(note("a b c none", 2 + 40 * 24));
        assertThatThrownBy(() -> errands.nudge("e", NOTHING)).hasMessage("the process has ended");
        errands.delete("e");
    }

    @Test
    void a_step_is_repeated_with_its_key_after_pauses_and_its_reason_is_not_shown_to_callers() {
        errand.replace((request, process) -> {
            process.onFailure(() -> add(process, "undone", 1));
            return process.step("charge", Note.class, Retry.times(3), key -> {
                throw new IOException(logged(key) + " with a password");
            });
        });
        errands.start("e", NOTHING);
        entities.advance(ofSeconds(2));
        assertThat(errands.get("e").getWaitsFor()).isEqualTo("attempt 3 of the step \"charge\"");

        entities.advance(ofSeconds(1));
        assertThatThrownBy(() -> errands.run("e", NOTHING)).hasMessage("the step \"charge\" has failed");
        assertThat(log).hasSize(3).containsOnly(log.get(0));
        assertThat(amount("undone")).isOne();
    }

    @Test
    void a_step_that_gives_up_is_caught_and_one_that_never_does_is_cancelled() {
        errand.replace((request, process) -> {
            try {
                process.step("first", key -> {
                    throw new StepFailed("declined");
                });
            } catch (StepFailed failed) {
                JarClient.blocking(process).add("a", note(failed.getMessage(), 1));
            }
            process.step("second", key -> {
                throw new IOException(logged(key));
            });
            return NOTHING;
        });
        errands.start("e", NOTHING);
        entities.advance(ofHours(1));
        errands.cancel("e");

        assertThat(JarClient.blocking(entities).get("a", Empty.getDefaultInstance()))
                .isEqualTo(note("declined", 1));
        assertThat(log).hasSize(20);
        assertThat(errands.get("e").getStatus()).isEqualTo(Status.CANCELLED);
    }

    @Test
    void a_bug_compensates_nothing() {
        errand.replace((request, process) -> {
            add(process, "a", 1);
            process.onFailure(() -> add(process, "a", -1));
            throw new IllegalStateException("a bug");
        });

        assertThatThrownBy(() -> errands.start("e", NOTHING)).hasMessage("a bug");
        assertThat(amount("a")).isOne();
        assertThat(errands.get("e").getStatus()).isEqualTo(Status.RUNNING);
    }

    @Test
    void code_that_is_not_repeatable_fails_before_its_second_effect() {
        errand.replace((request, process) ->
                JarClient.blocking(process).add("a", note(UUID.randomUUID().toString(), 1)));
        assertThatThrownBy(() -> errands.start("e", NOTHING))
                .hasMessageContaining("the call Add of jar/a with another request");
        assertThat(amount("a")).isOne();

        errand.replace((request, process) -> add(
                process,
                "b",
                1 + process.random().nextInt(1_000) + process.now().toEpochMilli()));
        assertThat(errands.run("f", NOTHING).getAmount()).isEqualTo(amount("b"));
    }

    @Test
    void a_marker_lets_a_release_add_a_step_before_the_place_at_which_a_process_waits() {
        errand.replace((request, process) -> Errand.nudge(process, ofDays(1)).orElseThrow());
        for (var id : List.of("old", "unmarked")) errands.start(id, NOTHING);

        errand.replace((request, process) -> {
            if (process.id().equals("unmarked") || process.isAfter("check"))
                process.step("check", key -> log.add(process.id()));
            return Errand.nudge(process, ofDays(1)).orElseThrow();
        });
        errands.start("new", NOTHING);
        errands.nudge("old", NOTHING);
        assertThatThrownBy(() -> errands.nudge("unmarked", NOTHING))
                .hasMessageContaining("the step \"check\" instead of the signal Nudge");

        errand.replace((request, process) -> {
            process.step("check", this::logged);
            return Errand.nudge(process, ofDays(1)).orElseThrow();
        });
        errands.nudge("new", NOTHING);
        assertThat(log).containsExactly("new");
        assertThat(List.of(errands.get("old"), errands.get("new")))
                .map(ProcessInfo::getStatus)
                .containsOnly(Status.COMPLETED);
    }

    @Test
    void calls_at_once_register_their_compensations_before_a_rejection_is_thrown() {
        var ids =
                IntStream.range(0, 100).mapToObj(n -> n == 70 ? "lid" : "j" + n).toList();
        errand.replace((request, process) -> {
            var jars = JarClient.of(process);
            assertThat(process.all(
                            List.of(3, 4),
                            amount -> jars.add("sum", note("", amount)).thenCompose(sum -> jars.add("twice", sum))))
                    .map(Note::getAmount)
                    .containsExactly(3L, 10L);
            process.all(
                    ids, id -> jars.add(id, note("", 1)).thenRun(() -> process.onFailure(() -> add(process, id, -1))));
            return NOTHING;
        });

        assertThatThrownBy(() -> errands.run("e", NOTHING)).hasMessage("lid does not take that");
        assertThat(JarClient.of(entities).list().where("amount", 0).ids().join())
                .hasSize(99);
    }

    @Test
    void code_that_would_never_return_or_be_skipped_by_a_replay_is_refused() {
        errand.replace((request, process) -> process.all(
                        List.of("a"),
                        id -> JarClient.of(process).add(add(process, id, 1).getText(), request))
                .get(0));
        assertThatThrownBy(() -> errands.start("e", NOTHING)).hasMessageContaining("must not wait");

        errand.replace((request, process) -> process.step("inner", Note.class, key -> add(process, "a", 1)));
        assertThatThrownBy(() -> errands.start("f", NOTHING)).hasMessageContaining("a step cannot use its process");
        assertThat(amount("a")).isZero();
    }

    @Test
    void a_process_waits_for_others_and_passes_its_cancellation_on() {
        errand.replace((request, process) -> {
            process.onFailure(() -> process.step("undo", key -> log.add(process.id())));
            if (request.getAmount() > 0)
                return Errand.nudge(process, ofDays(request.getAmount())).orElse(request);
            var children = ErrandClient.of(process);
            var results = process.all(List.of(50, 40), days -> children.run(process.id() + days, note("", days)));
            return note("", results.get(0).getAmount() + results.get(1).getAmount());
        });
        errands.start("p", NOTHING);
        errands.start("q", NOTHING);
        assertThat(errands.get("p").getWaitsFor()).isEqualTo("the process errand/p50");

        errands.cancel("q");
        assertThat(log).containsExactly("q50", "q40", "q");
        assertThat(errands.get("q").getStatus()).isEqualTo(Status.CANCELLED);
        entities.advance(ofDays(50));
        assertThat(errands.run("p", NOTHING).getAmount()).isEqualTo(90);
    }

    @Test
    void a_process_gets_the_result_of_another_that_was_removed_before_it_waited_for_that() {
        errand.replace((request, process) -> {
            if (request.getAmount() > 0)
                return Errand.nudge(process, ofDays(request.getAmount())).orElse(request);
            return process.all(List.of(50, 1), days -> ErrandClient.of(process).run("c" + days, note("", days)))
                    .get(1);
        });
        errands.start("p", NOTHING);
        entities.advance(ofDays(51));

        assertThatThrownBy(() -> errands.get("c1")).hasMessageContaining("was removed");
        assertThat(errands.run("p", NOTHING).getAmount()).isOne();
    }

    @Test
    void a_process_erases_its_copies_of_erasable_replies_a_day_after_its_end() {
        errand.replace((request, process) -> {
            if (request.getAmount() > 0) return note("personal", 0);
            ErrandClient.blocking(process).run("child", note("", 1));
            process.sleep(ofHours(1));
            return note("", 7);
        });
        var keyed = ErrandClient.of(entities).withKey("k").blocking();
        keyed.start("e", NOTHING);
        entities.advance(ofHours(24));
        assertThat(keyed.run("e", NOTHING).getAmount()).isEqualTo(7);

        entities.advance(ofHours(2));
        assertThatThrownBy(() -> keyed.run("e", NOTHING)).hasMessageContaining("key");
        assertThat(errands.run("e", NOTHING).getAmount()).isEqualTo(7);
    }

    @Test
    void a_fan_out_visits_each_entity_once_although_that_moves_it_in_the_index() {
        for (var n = 0; n < 1_100; n++) JarClient.blocking(entities).add("j" + n, note("", 1));
        errand.replace((request, process) -> {
            var jars = JarClient.of(process);
            process.forEach(jars.list().where("amount.from", 1), id -> jars.add(id, note("", 1)));
            return add(process, "after", 1);
        });
        errands.run("e", NOTHING);
        assertThat(JarClient.of(entities).list().where("amount", 2).ids().join())
                .hasSize(1_100);

        entities.with(new JarConsumer() {
            @Override
            protected void added(Note event, EventContext context) {
                var jars = JarClient.of(context);
                if (context.id().equals("after"))
                    context.forEach(jars.list().where("amount.from", 2), id -> jars.add(id, note("", 1)));
            }
        });
        JarClient.blocking(entities).add("after", note("", 0));
        assertThat(JarClient.of(entities).list().where("amount", 3).ids().join())
                .hasSize(1_100);
    }

    @Test
    void too_many_replies_hold_a_process_whatever_it_catches() {
        JarClient.blocking(entities).add("large", note("x".repeat(100_000), 0));
        errand.replace((request, process) -> {
            process.onFailure(() -> add(process, "undone", 1));
            try {
                while (true) JarClient.blocking(process).get("large", Empty.getDefaultInstance());
            } catch (RuntimeException any) {
                return NOTHING;
            }
        });

        assertThatThrownBy(() -> errands.run("e", NOTHING)).hasMessageContaining("10,000 calls, and 1 MiB");
        assertThat(amount("undone")).isZero();
        assertThat(errands.get("e").getHeld()).isEqualTo(HoldReason.LIMIT_REACHED);
    }

    @Test
    void a_client_waits_until_a_reply_meets_its_condition() {
        var jars = JarClient.of(entities);
        var full = jars.getUntil("a", Empty.getDefaultInstance(), jar -> jar.getAmount() >= 2);
        jars.blocking().add("a", note("", 1));
        assertThat(full).isNotDone();

        jars.blocking().add("a", note("", 1));
        assertThat(full.join().getAmount()).isEqualTo(2);
        assertThatThrownBy(
                        jars.within(Duration.ofMillis(200)).getUntil("a", Empty.getDefaultInstance(), jar -> false)
                                ::join)
                .hasCauseInstanceOf(TimeoutException.class);
    }

    private String logged(String key) {
        log.add(key);
        return key;
    }

    private static Note add(ProcessContext process, String id, long amount) {
        return JarClient.blocking(process).add(id, note("", amount));
    }

    private long amount(String id) {
        return JarClient.blocking(entities).get(id, Empty.getDefaultInstance()).getAmount();
    }
}
