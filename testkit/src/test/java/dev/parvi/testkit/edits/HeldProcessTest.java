package dev.parvi.testkit.edits;

import static dev.parvi.testkit.errands.Jar.note;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.ProcessContext;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.protobuf.UnsettledEffect;
import dev.parvi.testkit.errands.Errand;
import dev.parvi.testkit.errands.ErrandEntity;
import dev.parvi.testkit.errands.JarClient;
import dev.parvi.testkit.errands.Note;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Cancels, retries, forces and abandons a held process. A release is a list of statements: see {@link #interpret}. */
final class HeldProcessTest extends SerialHost {
    /** What the provider and the jars have executed. */
    private final List<String> effects = new ArrayList<>();

    private final Map<String, String> itemsByKey = new HashMap<>();
    private String code = "";
    private String failingJar = "";
    private boolean refusesUndos;
    private boolean hasCrashed;
    private Runnable onEffect = () -> {};

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            charge:a wait                         | charge:b wait                         | force   | a
            charge:a wait                         | charge:b wait reject                  | force   | a
            charge:a wait                         | charge:b wait continue                | force   | a
            charge:a wait                         | charge:b wait                         | abandon | a signal
            charge:a wait                         | step:a wait reject                    | force   | a
            charge:a wait                         | step:a wait                           | force   |
            charge:a wait                         | charge:b step:a wait reject           | force   | a
            pay:a wait                            | pay:b wait                            | force   | jar/a
            pay:a refund:a wait                   | pay:b wait                            | abandon | jar/a signal compensation
            query:a wait                          | query:b wait                          | force   |
            visit:a wait                          | wait                                  | force   | fan-out
            undone:a wait                         | wait                                  | force   |
            step:a refund:a step:b wait           | step:a step:c charge:b wait reject    | force   | compensation
            step:a wait                           | step:a                                | force   | signal
            step:a refund:a wait                  | step:a step:b refund:a wait           | abandon | signal compensation
            step:a refund:a wait                  | step:a step:b refund:a wait reject    | force   |
            step:a refund:a wait                  | step:a refund:a step:b wait reject    | force   |
            step:a refund:a wait                  | step:a charge:b wait reject           | force   | compensation
            step:a refund:a wait                  | step:a wait sleep refund:b reject     | force   | compensation
            step:a refund:a wait                  | refund:b step:a wait reject           | force   | compensation
            wait step:a refund:a refund:lid reject | wait step:a reject                   | force   | compensation compensation
            wait step:a refund:lid reject         | wait step:a nothing reject            | force   | compensation
            wait step:a refund:lid reject         | wait step:a refund:a reject           | force   |
            """)
    void an_override_lists_exactly_what_it_leaves_behind(String first, String second, String flag, String listed) {
        holdWith(first, second);
        if (flag.equals("abandon")) send(".Abandon");
        resume(flag.equals("force"));

        assertThat(stateOf("e").getStatus()).isNotEqualTo(Status.RUNNING);
        assertThat(String.join(" ", unsettled())).isEqualTo(Objects.requireNonNullElse(listed, ""));
    }

    @Test
    void a_fan_out_whose_forced_visits_differ_is_listed() {
        failingJar = "y";
        start("visit:a");
        failingJar = "";
        code = "visit:b";
        resume(false);
        resume(true);

        assertThat(effects).containsExactly("a", "b", "b");
        assertThat(unsettled()).containsExactly("fan-out");
    }

    @ParameterizedTest
    @CsvSource({".Retry, a", ".Abandon, a c"})
    void a_force_outlasts_a_failed_undo(String rpc, String listed) {
        holdWith("charge:a wait", "charge:b wait undone:c");
        refusesUndos = true;
        resume(true);
        assertHeld(HoldReason.COMPENSATION_FAILED);
        refusesUndos = false;
        send(rpc);
        resume(false);

        assertThat(stateOf("e").getStatus()).isEqualTo(Status.COMPLETED);
        assertThat(String.join(" ", unsettled())).isEqualTo(listed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"charge:c", "pay:c", "visit:c", "continue"})
    void a_rollback_does_not_overtake_a_cancellation(String next) {
        holdWith("charge:a wait", "charge:b wait");
        send("Cancel");
        code = "charge:a wait " + next;
        resume(false);

        if (next.equals("continue")) assertCancelledWith("a", "undo a");
        else assertCancelledBeforeSignalWith("a", "undo a");
    }

    @ParameterizedTest
    @CsvSource({"Cancel, .Retry", ".Retry, Cancel"})
    void a_retry_does_not_overtake_a_cancellation_even_across_a_crash(String first, String second) {
        refusesUndos = true;
        start("undone:a charge:b");
        refusesUndos = false;
        send(first);
        send(second);
        onEffect = () -> hasCrashed = true;
        resume(false);
        hasCrashed = false;
        resume(false);

        assertCancelledWith("a", "undo a");
    }

    @Test
    void a_cancellation_from_before_the_hold_counts_too() {
        refusesUndos = true;
        onEffect = () -> send("Cancel");
        start("undone:a charge:b");
        refusesUndos = false;
        send(".Retry");
        resume(false);

        assertCancelledWith("a", "undo a");
    }

    @Test
    void a_cancellation_stops_an_attempt_that_has_already_read_the_held_state() {
        failingJar = "a";
        start("pay:a refund:a charge:b");
        failingJar = "";
        var held = stateOf("e");
        send("Cancel");
        assertThat(runTurn(release(), "e", held)).isNull();
        resume(false);

        assertCancelledWith("a", "refund a");
    }

    @Test
    void a_cancelled_process_completes_its_fan_out() {
        failingJar = "y";
        start("visit-twice:a refund:a charge:b");
        failingJar = "";
        send("Cancel");
        resume(false);

        assertCancelledWith("a", "a", "a", "a", "refund a");
    }

    @Test
    void a_cancelled_process_completes_if_its_last_call_succeeds() {
        failingJar = "b";
        start("pay:a refund:a pay:b");
        failingJar = "";
        send("Cancel");
        resume(false);

        assertThat(stateOf("e").getStatus()).isEqualTo(Status.COMPLETED);
        assertThat(effects).containsExactly("a", "b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pay:a refund:a pay:b query:a          | COMPLETED | a, b                     |
            pay:b query:a refund:b pay:c          | CANCELLED | b, refund b              |
            pay:a refund:a pay:b step:mail        | CANCELLED | a, b, refund a           | jar/b
            pay:a pay:b refund:b pay:c            | CANCELLED | a, b, refund b           | jar/a
            charge:a step:c pay:b pay:d           | CANCELLED | a, c, b, undo a          | c jar/b
            undone:a pay:b refund:b pay:c         | CANCELLED | a, undo a, b, refund b   |
            pay:b wait                            | CANCELLED | b                        |
            pay:b refund:b poll:a                 | CANCELLED | b, refund b              |
            """)
    void a_cancellation_between_two_effects_lists_what_nothing_takes_back(
            String function, Status end, String executed, String listed) {
        failingJar = "b";
        start(function);
        failingJar = "";
        send("Cancel");
        resume(false);

        assertThat(stateOf("e").getStatus()).isEqualTo(end);
        assertThat(stateOf("e").getCallsCount()).isLessThan(200);
        assertThat(String.join(", ", effects)).isEqualTo(executed);
        assertThat(String.join(" ", unsettled())).isEqualTo(Objects.requireNonNullElse(listed, ""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            step:a bug                  | step:a bug                  | Cancel   | a
            step:a bug                  | step:a bug                  | .Abandon | a
            step:a bug                  | step:a step:b               | .Abandon | a
            step:a bug                  | step:a                      | .Abandon | a
            step:a bug                  | step:a refund:a step:b      | .Abandon |
            step:a bug                  | step:a wait                 | .Abandon |
            step:a refund:a bug         | step:a refund:a bug         | Cancel   |
            charge:a bug                | charge:a bug                | .Abandon |
            pay:a refund:a pay:b bug    | pay:a refund:a pay:b bug    | Cancel   | jar/b
            pay:a refund:a pay:b bug    | pay:a refund:a pay:b bug    | .Abandon | jar/b
            step:a sleep step:b bug     | step:a sleep step:b bug     | Cancel   | b
            """)
    void a_function_that_ends_at_its_bug_lists_what_nothing_takes_back(
            String first, String second, String rpc, String listed) {
        start(first);
        assertHeld(HoldReason.CODE_FAILED);
        send(rpc);
        code = second;
        resume(false);

        assertThat(stateOf("e").getStatus()).isEqualTo(Status.CANCELLED);
        assertThat(String.join(" ", unsettled())).isEqualTo(Objects.requireNonNullElse(listed, ""));
    }

    @Test
    void a_function_that_is_abandoned_at_a_wait_lists_nothing() {
        start("step:a wait");
        send(".Abandon");
        resume(false);

        assertThat(stateOf("e").getStatus()).isEqualTo(Status.CANCELLED);
        assertThat(unsettled()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"visit-one:b visit:a", "visit-one:b wait visit:a"})
    void a_forced_fan_out_before_an_open_one_repeats_none_of_its_visits(String second) {
        failingJar = "y";
        start("visit:a");
        failingJar = "";
        send("Nudge");
        code = second;
        resume(false);
        resume(true);

        assertThat(effects).containsExactly("a", "b", "a");
        assertThat(stateOf("e").getStatus()).isEqualTo(Status.COMPLETED);
        assertThat(unsettled()).isEqualTo(second.contains("wait") ? List.of() : List.of("signal"));
    }

    @Test
    void an_abandoned_function_does_not_take_the_tasks_that_it_joins_at_its_end() {
        start("task:a");
        runTasks(release(), "e");
        code = "task:b";
        resume(false);
        assertHeld(HoldReason.CODE_DIFFERS);
        send(".Abandon");
        code = "task:a";
        resume(false);

        assertThat(stateOf("e").getStatus()).isEqualTo(Status.CANCELLED);
        assertThat(unsettled()).containsExactly("a");
    }

    @Test
    void forced_code_only_reads_after_a_cancellation() {
        holdWith("charge:a wait", "charge:b charge:a wait");
        send("Cancel");
        resume(true);
        assertHeld(HoldReason.CODE_DIFFERS);
        code = "query:b charge:a wait charge:c";
        resume(true);

        assertCancelledBeforeSignalWith("a", "undo a");
    }

    private void start(String first) {
        for (var id : List.of("x", "y")) {
            var unused = JarClient.of(command -> CompletableFuture.completedFuture(execute(command)))
                    .add(id, note("", 1));
        }
        effects.clear();
        code = first;
        send("Run");
        resume(false);
    }

    private void holdWith(String first, String second) {
        start(first);
        send("Nudge");
        if (!first.endsWith("wait")) resume(false);
        code = second;
        resume(false);
        assertHeld(HoldReason.CODE_DIFFERS);
    }

    private void send(String rpc) {
        assertThat(execute(
                        "e",
                        rpc,
                        Objects.requireNonNull(ErrandEntity.TYPE.method(rpc)).request()))
                .isInstanceOf(CommandOutcome.Completed.class);
    }

    /** Runs turns until the process waits, ends or is held. A force lasts for one turn. */
    private void resume(boolean isForced) {
        var hold = runTurn(release(), "e", stateOf("e"), isForced);
        if (hold == null
                && !hasCrashed
                && stateOf("e").getStatus() == Status.RUNNING
                && !stateOf("e").hasWait()) resume(false);
    }

    private Errand release() {
        return new Errand((request, process) -> {
            if (request.getAmount() > 0) return request;
            for (var statement : code.split(" ", -1)) {
                var parts = (statement + ":").split(":", -1);
                interpret(parts[0], parts[1], process);
            }
            return request;
        });
    }

    private void interpret(String verb, String item, ProcessContext process) {
        var jars = JarClient.of(process);
        var filled = jars.list().where("amount", 1);
        switch (verb) {
            case "step" -> process.step("charge", item, key -> provide(key, item));
            case "charge" ->
                process.step("charge", item, key -> provide(key, item), done -> undo(done.undoKey(), item));
            case "task" -> process.startStep("charge", item, Retry.forever(), key -> provide(key, item));
            case "undone" -> chargeAndUndo(item, process);
            case "pay" -> JarClient.blocking(process).add(item, note(item, 0));
            case "query" -> JarClient.blocking(process).get(item, Empty.getDefaultInstance());
            case "visit" -> process.forEach(filled, id -> jars.add(id, note(item, 0)));
            case "visit-one" -> process.forEach(filled.limit(1), id -> jars.add(id, note(item, 0)));
            case "poll" -> {
                while (true) interpret("query", item, process);
            }
            case "visit-twice" ->
                process.forEach(
                        filled, id -> jars.add(id, note(item, 0)).thenCompose(done -> jars.add(id, note(item, 0))));
            case "refund" -> process.onFailure(() -> JarClient.blocking(process).add(item, note("refund " + item, 0)));
            case "bug" -> throw new IllegalStateException("a bug");
            case "nothing" -> process.onFailure(() -> {});
            case "wait" -> Errand.nudge(process, Duration.ofDays(1));
            case "sleep" -> process.sleep(Duration.ZERO);
            case "continue" -> process.continueWith(note("", 1));
            case "reject" -> throw Rejection.of(Rejection.Code.FAILED_PRECONDITION, "sold out");
            default -> throw new IllegalArgumentException(verb);
        }
    }

    private void chargeAndUndo(String item, ProcessContext process) {
        try {
            process.step(
                    "charge",
                    item,
                    Retry.times(1),
                    key -> {
                        provide(key, item);
                        throw new IllegalStateException("no answer");
                    },
                    done -> undo(done.undoKey(), item));
        } catch (StepFailed failed) {
            process.undo(failed);
        }
    }

    private void undo(String key, String item) {
        if (refusesUndos) throw new StepFailed("refused");
        provide(key, "undo " + item);
    }

    private void provide(String key, String item) {
        if (itemsByKey.put(key, item) != null) return;
        effects.add(item);
        onEffect.run();
    }

    private List<String> unsettled() {
        return stateOf("e").getUnsettledList().stream().map(this::shortNameOf).toList();
    }

    private String shortNameOf(UnsettledEffect effect) {
        return effect.getKey().isEmpty()
                ? effect.getWhat().replaceAll(".*?(compensation|fan-out|signal).*", "$1")
                : itemsByKey.getOrDefault(effect.getKey(), effect.getKey());
    }

    private void assertHeld(HoldReason reason) {
        assertThat(stateOf("e").getHold().getReason()).isEqualTo(reason);
    }

    /** The function has had no effect since the signal that has ended its wait. */
    private void assertCancelledBeforeSignalWith(String... expected) {
        assertThat(effects).containsExactly(expected);
        assertThat(stateOf("e").getStatus()).isEqualTo(Status.CANCELLED);
        assertThat(unsettled()).containsExactly("signal");
    }

    private void assertCancelledWith(String... expected) {
        assertThat(effects).containsExactly(expected);
        assertThat(stateOf("e").getStatus()).isEqualTo(Status.CANCELLED);
        assertThat(unsettled()).isEmpty();
    }

    @Override
    CommandOutcome transmit(EntityCommand command) {
        return command.id().equals(failingJar)
                ? Rejection.of(Rejection.Code.ENTITY_FAILED, "no outcome")
                : execute(command);
    }

    @Override
    void onAdded(Note note) {
        effects.add(note.getText());
    }

    @Override
    public boolean isEnding() {
        return hasCrashed;
    }
}
