package dev.parvi.testkit.edits;

import static dev.parvi.testkit.errands.Jar.note;

import com.google.protobuf.DoubleValue;
import com.google.protobuf.Empty;
import com.google.protobuf.Int64Value;
import com.google.protobuf.Message;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.Limit;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.Retry;
import dev.parvi.entity.RetryAfter;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.ProcessContext;
import dev.parvi.process.Task;
import dev.parvi.process.journal.SignalSource;
import dev.parvi.testkit.errands.Errand;
import dev.parvi.testkit.errands.ErrandClient;
import dev.parvi.testkit.errands.JarClient;
import dev.parvi.testkit.errands.Note;
import dev.parvi.testkit.errands.RetypedNote;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Runs a generated function once, through the API that applications use, and reports each value that it reads to the oracle. */
final class Interpreter {
    static final String CHILD = "+";
    static final String BUG = "a generated bug";
    private static final String TILL = "till";

    /** The jars that fan-outs visit. Each keeps the amount {@link #STOCK}. */
    static final List<String> SHELF = List.of("s1", "s2");

    private static final long STOCK = 1_000;
    private static final Retry LIMITED =
            Retry.forever().limitedBy(Limit.named("provider").atOnce(1));

    private final ProcessContext process;
    private final Note request;
    private final Oracle oracle;
    private final JarClient jars;
    private final String name;
    private final boolean isRetyped;
    private boolean isRejected;
    private long timeFactor = 1;

    /** The time of the current statement. In real code, it is no element of a list. */
    private long seconds;

    private Interpreter(ProcessContext process, Note request, Oracle oracle, boolean isRetyped) {
        this.isRetyped = isRetyped;
        this.process = process;
        this.request = request;
        this.oracle = oracle;
        this.jars = JarClient.of(process);
        this.name = Oracle.nameOf(process.id(), request);
    }

    static void fillShelf(EntityClient client) {
        SHELF.forEach(jar -> JarClient.of(client).add(jar, note("stock", STOCK)));
    }

    static Errand release(Program program, boolean isSecond, Oracle oracle) {
        return new Errand((request, process) -> new Interpreter(
                        process, request, oracle, isSecond && program.edit() == Program.Edit.RETYPE_SIGNAL)
                .run(program, isSecond));
    }

    private Note run(Program program, boolean isSecond) {
        var function = program.functionOf(process.id());
        if (isSecond && program.edit() == Program.Edit.RETIME) timeFactor = 2;
        var hasMarker = program.isMarked() && !function.first().equals(function.second());
        oracle.onReplay(name, process.random().nextLong());
        try {
            function.first().stream().limit(function.unchanged()).forEach(this::run);
            var isEdited = isSecond && (!hasMarker || process.isAfter("edit"));
            (isEdited ? function.second() : function.first())
                    .stream().skip(function.unchanged()).forEach(this::run);
        } catch (Rejection | StepFailed rejection) {
            isRejected = true;
            throw rejection;
        }
        return note(name, 0);
    }

    private void run(Statement statement) {
        if (statement.kind() == Statement.Kind.ALL)
            process.all(statement.effects(), effect -> add(TILL, effect).thenRun(() -> compensate(statement, effect)));
        else if (statement.kind() == Statement.Kind.PARALLEL_STEPS) {
            var results = process.<Object>all(statement.effects().stream()
                    .map(effect -> start(statement, effect, statement.result()))
                    .toList());
            for (var n = 0; n < results.size(); n++)
                expectPrice(statement.effects().get(n), statement.result(), results.get(n));
        } else for (var item : statement.items()) runAtOwnSite(statement, statement.number() + item);
    }

    /** Each statement of real code has a line of its own, from which Parvi identifies its wait. */
    @SuppressWarnings("DuplicateBranches")
    private void runAtOwnSite(Statement statement, String label) {
        seconds = statement.number() * timeFactor;
        switch (statement.number()) {
            case 1 -> run(statement, label);
            case 2 -> run(statement, label);
            case 3 -> run(statement, label);
            case 4 -> run(statement, label);
            case 5 -> run(statement, label);
            case 6 -> run(statement, label);
            case 7 -> run(statement, label);
            default -> run(statement, label);
        }
    }

    private void run(Statement statement, String label) {
        var time = Duration.ofSeconds(seconds);
        switch (statement.kind()) {
            case COMMAND -> {
                expect(label, name + " " + label, addAndWait(TILL, label).getText());
                compensate(statement, label);
            }
            case QUERY ->
                expect(
                        label,
                        STOCK,
                        jars.blocking()
                                .get(SHELF.get(statement.number() % 2), Empty.getDefaultInstance())
                                .getAmount());
            case STEP -> charge(statement, label, statement.result());
            case LIMITED_STEP -> {
                process.status(note(label, 0));
                charge(statement, label, statement.result());
            }
            case RACED_STEP ->
                expectPrice(label, statement.result(), race(start(statement, label, statement.result()), label, time));
            case RACED_CHILD -> {
                var id = process.id() + CHILD + label;
                expect(
                        label,
                        Oracle.nameOf(id, request),
                        race(process.startChild(() -> ErrandClient.of(process).run(id, request)), label, time)
                                .getText());
            }
            case SLOW_STEP -> {
                charge(statement, label, statement.result());
                sleep(label, time);
            }
            case SLEEP -> sleep(label, time);
            case SIGNAL -> awaitSignal(label, time);
            case FOR_EACH -> process.forEach(shelf(statement, label), jar -> add(jar, label + "#" + jar));
            case COLLECT -> expect(label, STOCK * SHELF.size(), collect(statement, label));
            case CHILD -> {
                var id = process.id() + CHILD + label;
                expect(
                        label,
                        Oracle.nameOf(id, request),
                        ErrandClient.blocking(process).run(id, request).getText());
            }
            case REJECTED_COMMAND -> addAndWait("lid", label);
            case DECLINED_STEP ->
                process.step("decline", label, key -> {
                    throw new StepFailed("declined");
                });
            case CLEANUP -> onFailure(Oracle.CLEANUP + label);
            case BUG -> throw new IllegalStateException(BUG);
            case REJECTED_COMPENSATION -> process.onFailure(() -> addAndWait("lid", label));
            case NESTED_COMPENSATION -> process.onFailure(() -> process.onFailure(() -> addAndWait(TILL, "nested")));
            case ALL, PARALLEL_STEPS -> throw new AssertionError("all is its own loop");
        }
    }

    private CompletableFuture<Note> add(String jar, String effect) {
        return jars.add(jar, note(name + " " + effect, 0));
    }

    private Note addAndWait(String jar, String effect) {
        return jars.blocking().add(jar, note(name + " " + effect, 0));
    }

    private void compensate(Statement statement, String effect) {
        if (statement.isUndone()) onFailure(Oracle.UNDO + effect);
    }

    private void onFailure(String effect) {
        oracle.onRegistered(name, effect);
        process.onFailure(() -> {
            if (!isRejected) oracle.onCancelled(name, process.now());
            addAndWait(TILL, effect);
        });
    }

    /** Each fan-out has a list of its own. Its visits are not recorded, so they are as free to change as the body of a step. */
    private ListQuery shelf(Statement statement, String label) {
        return jars.list().where("amount.from", 10 * statement.number() + label.charAt(label.length() - 1) % 7);
    }

    private long collect(Statement statement, String label) {
        return process.collect(
                shelf(statement, label),
                Long.class,
                0L,
                Long::sum,
                jar -> add(jar, label + "#" + jar).thenApply(Note::getAmount));
    }

    /** Returns a signal as the clients of a release send it. */
    static Message signal(String text, boolean isRetyped) {
        return isRetyped
                ? RetypedNote.newBuilder().setText(text).setAmount(STOCK).build()
                : note(text, STOCK);
    }

    private void awaitSignal(String label, Duration timeout) {
        var prototype = signal("", isRetyped).getDefaultInstanceForType();
        var text = ((SignalSource) process)
                .awaitSignal("Nudge", prototype, timeout)
                .map(signal -> {
                    var read = signal instanceof RetypedNote retyped
                            ? note(retyped.getText(), retyped.getAmount())
                            : (Note) signal;
                    expect(label, STOCK, read.getAmount());
                    return read.getText();
                });
        oracle.onWaitEnded(name, label, text.orElse("the timeout at " + process.now()));
    }

    private <T> T race(Task<T> task, String label, Duration time) {
        var hasWon =
                process.first(task, process.until(process.now().plus(time))).is(task);
        oracle.onWaitEnded(name, label, hasWon + " for " + label + " at " + process.now());
        return task.join();
    }

    private <T> Task<T> start(Statement statement, String label, Class<T> type) {
        return statement.isUndone()
                ? process.startStep("charge", label, type, LIMITED, code(statement, label, type), undo(label, type))
                : process.startStep("charge", label, type, LIMITED, code(statement, label, type));
    }

    private <T> void charge(Statement statement, String label, Class<T> type) {
        var retry = statement.kind() == Statement.Kind.LIMITED_STEP ? LIMITED : Retry.forever();
        var code = code(statement, label, type);
        expectPrice(
                label,
                type,
                statement.isUndone()
                        ? process.step("charge", label, type, retry, code, undo(label, type))
                        : process.step("charge", label, type, retry, code));
    }

    @SuppressWarnings("NullAway")
    private <T> ProcessContext.Step<T> code(Statement statement, String label, Class<T> type) {
        var isPolite = statement.kind() == Statement.Kind.LIMITED_STEP;
        return key -> {
            process.lastProgress().ifPresent(progress -> expect(label, key, progress));
            if (isPolite) process.recordProgress(key);
            try {
                oracle.charge(key, name, label);
            } catch (IOException outage) {
                if (isPolite) throw new RetryAfter(Duration.ofSeconds(10));
                throw outage;
            }
            return type == Void.class ? null : type.cast(priceAs(type, label.hashCode()));
        };
    }

    private <T> ProcessContext.Undo<T> undo(String label, Class<T> type) {
        return step -> {
            step.result().ifPresent(result -> expectPrice(label, type, result));
            oracle.refund(step, name, label);
        };
    }

    private void expectPrice(String label, Class<?> type, Object result) {
        if (type != Void.class) expect(label, priceAs(type, label.hashCode()), result);
    }

    private static Object priceAs(Class<?> type, long price) {
        if (type == Int64Value.class) return Int64Value.of(price);
        if (type == DoubleValue.class) return DoubleValue.of((double) price);
        return type == String.class ? Long.toString(price) : (Object) price;
    }

    private void sleep(String label, Duration time) {
        process.sleep(time);
        oracle.onWaitEnded(name, label, "the time " + process.now());
    }

    private void expect(String label, Object expected, Object read) {
        if (!expected.equals(read))
            oracle.report("misread: " + name + " " + label + " got " + read + " instead of " + expected);
    }
}
