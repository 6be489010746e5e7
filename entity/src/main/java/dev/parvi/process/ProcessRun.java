package dev.parvi.process;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.RecordedClient;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessCall.Kind;
import dev.parvi.protobuf.ProcessEnded;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessTurn;
import dev.parvi.protobuf.ProcessWait;
import dev.parvi.protobuf.schema.ProcessService;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Runs the function of a process for one turn, and then its compensations. It is the context of that function. */
final class ProcessRun implements ProcessContext, RecordedClient {
    private final EntityType<?, ?> type;
    private final ProcessState state;
    private final ProcessHost host;
    private final CurrentTurn turn;
    private final ProcessCommands commands;
    private final ProcessSteps steps;
    private final Random random;
    private final Deque<Runnable> compensations = new ArrayDeque<>();
    private final Map<String, Boolean> markers = new HashMap<>();

    interface Body {
        Message run(ProcessContext process) throws Exception;
    }

    ProcessRun(EntityType<?, ?> type, ProcessState state, ProcessHost host) {
        var name = new EntityName(type.name(), host.id()).text();
        this.type = type;
        this.state = state;
        this.host = host;
        this.turn = new CurrentTurn(state, host);
        this.commands = new ProcessCommands(type, name, turn, host);
        this.steps = new ProcessSteps(name, turn, host);
        // The algorithm of this class is specified, so another JDK replays the same numbers.
        this.random = new Random(31 * turn.now().toEpochMilli() + name.hashCode() * 0x9E3779B97F4A7C15L);
    }

    /** Returns what the entity must store. Throws if the delivery must fail. */
    ProcessTurn takeTurn(Body function) throws Exception {
        try {
            var end = run(function);
            if (end.getStatus() != ProcessInfo.Status.COMPLETED) {
                turn.beginCompensations();
                while (!compensations.isEmpty()) compensations.pop().run();
                turn.requireRunning();
            }
            return turn.toEnd(end);
        } catch (Exception | Error thrown) {
            var stop = turn.stopped();
            if (stop == null) throw thrown;
            if (stop.getCause() instanceof Exception failure) throw failure;
            return turn.toPause();
        }
    }

    private ProcessEnded.Builder run(Body function) throws Exception {
        try {
            var result = Objects.requireNonNull(function.run(this), "the function of the process has returned null");
            turn.requireRunning();
            return ProcessEnded.newBuilder()
                    .setStatus(ProcessInfo.Status.COMPLETED)
                    .setResult(ProcessCall.newBuilder().setValue(result.toByteString()));
        } catch (Exception | Error thrown) {
            var stop = turn.stopped();
            var cause = Failures.cause(thrown);
            // The process that this one has waited for may have passed a cancellation back.
            var status = state.getCancelRequested() ? ProcessInfo.Status.CANCELLED : ProcessInfo.Status.REJECTED;
            if (stop == null && cause instanceof Rejection rejection) return ended(status, rejection);
            if (stop == null && cause instanceof StepFailed failed)
                return ended(status, Rejection.of(Rejection.Code.FAILED_PRECONDITION, steps.describe(failed)));
            if (stop == null || turn.hasFailed(stop) ? isCancelled() : stop.isCancellation)
                return ended(
                        ProcessInfo.Status.CANCELLED,
                        Rejection.of(Rejection.Code.FAILED_PRECONDITION, "the process was cancelled"));
            throw thrown;
        }
    }

    /** The other codes would tell the caller something about the process that is true of another entity. */
    private static ProcessEnded.Builder ended(ProcessInfo.Status status, Rejection reason) {
        var shown = reason.code().isForAuthors()
                ? reason
                : Rejection.of(Rejection.Code.FAILED_PRECONDITION, reason.message());
        return ProcessEnded.newBuilder().setStatus(status).setResult(Calls.rejected(ProcessCall.newBuilder(), shown));
    }

    /** A turn with a bug never ends, so no later one would see the cancellation. */
    private boolean isCancelled() {
        if (state.getCancelRequested() || state.hasWait()) return state.getCancelRequested();
        var asked = host.ask(Calls.own(type, host.id(), ProcessService.GET, Empty.getDefaultInstance()));
        return Failures.await(asked) instanceof CommandOutcome.Completed info
                && ((ProcessInfo) info.reply()).getCancelRequested();
    }

    @Override
    public String id() {
        return host.id();
    }

    @Override
    public String principal() {
        return state.getPrincipal();
    }

    @Override
    public Instant now() {
        return turn.now();
    }

    @Override
    public RandomGenerator random() {
        steps.requireOutside();
        return random;
    }

    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        steps.requireOutside();
        return commands.ask(command, false);
    }

    @Override
    public CompletableFuture<CommandOutcome> askAndWait(EntityCommand command, Predicate<Message> condition) {
        steps.requireOutside();
        if (!command.type().isRun(command.method()))
            throw turn.fail(new UnsupportedOperationException(
                    "a process cannot wait for the reply to a query; let a consumer send it a signal"));
        return commands.ask(command, true);
    }

    @Override
    public CompletableFuture<ListQuery.Page> list(ListQuery.Request request) {
        requireSequential();
        return CompletableFuture.completedFuture(commands.list(request));
    }

    @Override
    public <T, R> List<R> all(Collection<T> items, Function<? super T, ? extends CompletableFuture<? extends R>> call) {
        requireSequential();
        return commands.all(List.copyOf(items), call);
    }

    @Override
    public void forEach(ListQuery list, Function<String, ? extends CompletableFuture<?>> visit) {
        requireSequential();
        commands.forEach(list.request(), visit);
    }

    @Override
    public <T> T step(String name, Class<T> result, Step<T> code) {
        requireSequential();
        return steps.run(name, result, null, code);
    }

    @Override
    public <T> T step(String name, Class<T> result, Retry retry, Step<T> code) {
        requireSequential();
        return steps.run(name, result, retry, code);
    }

    @Override
    public void step(String name, Action code) {
        step(name, Boolean.class, key -> {
            code.run(key);
            return true;
        });
    }

    @Override
    public void sleep(Duration time) {
        await(Calls.of(Kind.SLEEP, ""), Calls.lasting(time));
    }

    @Override
    public void sleepUntil(Instant time) {
        await(Calls.of(Kind.SLEEP, ""), ProcessWait.newBuilder().setUntil(Calls.timestamp(time)));
    }

    <M extends Message> Optional<M> awaitSignal(String rpc, M prototype, Duration timeout) {
        var call = await(Calls.of(Kind.SIGNAL, rpc), Calls.lasting(timeout));
        return call.hasValue()
                ? Optional.of(turn.guarded(() -> Calls.parse(prototype, call.getValue())))
                : Optional.empty();
    }

    private ProcessCall await(ProcessCall.Builder call, ProcessWait.Builder wait) {
        requireSequential();
        return turn.repeatOrAwait(call, wait);
    }

    @Override
    public void onFailure(Runnable compensation) {
        steps.requireOutside();
        turn.requireRunning();
        // A replay skips both, and would lack the compensation.
        if (commands.isVisiting())
            throw turn.fail(new IllegalStateException("a visit of forEach cannot register a compensation"));
        compensations.push(compensation);
    }

    @Override
    public boolean isAfter(String change) {
        requireSequential();
        return markers.computeIfAbsent(change, first -> {
            var marker = Calls.of(Kind.MARKER, change);
            if (turn.repeat(marker) != null) return true;
            if (turn.isReplaying() || !turn.guarded(() -> host.isAfter(change))) return false;
            turn.add(marker.setValue(ByteString.EMPTY));
            return true;
        });
    }

    private void requireSequential() {
        steps.requireOutside();
        if (commands.isConcurrent())
            throw turn.fail(
                    new IllegalStateException("the code of all and forEach can only send commands and queries"));
    }
}
