package dev.parvi.core.process;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.parvi.core.delivery.EntityIds;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.StepFailed;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.RecordedClient;
import dev.parvi.process.Awaitable;
import dev.parvi.process.First;
import dev.parvi.process.ProcessContext;
import dev.parvi.process.Secret;
import dev.parvi.process.StepSpec;
import dev.parvi.process.Task;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.ProcessEngine;
import dev.parvi.process.journal.SignalSource;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessCall.Kind;
import dev.parvi.protobuf.ProcessWait;
import dev.parvi.protobuf.schema.ProcessService;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The context that the function of a process gets for one turn. It checks that each call is allowed, and delegates it. */
final class FunctionContext implements ProcessContext, SignalSource, RecordedClient {
    private static final int STATUS_BYTES_MAX = 16 << 10;
    private static final int SECRET_BYTES = 16;

    private final TurnRunner.Scope scope;
    private final FunctionGuard guard;
    private final CallJournal journal;
    private final ProcessCommands commands;
    private final ProcessSteps steps;
    private final ProcessLists lists;
    private final StartedTasks tasks;
    private final Random random;

    FunctionContext(TurnRunner.Scope scope) {
        this.scope = scope;
        this.guard = scope.guard();
        this.journal = scope.journal();
        this.commands = new ProcessCommands(scope);
        this.steps = new ProcessSteps(scope);
        this.lists = new ProcessLists(scope, commands);
        this.tasks = new StartedTasks(scope, this::enterInOrder);
        var ofFunction = scope.keys().randomOfFunction(journal.now());
        this.random = new Random(0) {
            @Override
            protected int next(int bits) {
                if (!lists.isInDelivery()) guard.enter();
                var visit = commands.visit();
                return (visit == null ? ofFunction : visit.random()).getAsInt() >>> (Integer.SIZE - bits);
            }
        };
    }

    @Override
    public String id() {
        return EntityName.parse(scope.start().entity()).id();
    }

    @Override
    public String principal() {
        return scope.start().state().getPrincipal();
    }

    @Override
    public Instant now() {
        return journal.now();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    /**
     * The secret is not stored at once, but before the next effect. If a crash loses the secret, no effect has used it, and the replay may draw
     * another.
     */
    @Override
    public Secret secret(String name) {
        enterInOrder();
        requireJournal("process.secret");
        var asked = journal.call(Kind.LIST, Calls.nameOfSecret(name));
        var call = journal.repeat(asked);
        if (call == null) {
            journal.beginRead(asked);
            var bits = new byte[SECRET_BYTES];
            scope.start().host().secrets().nextBytes(bits);
            call = journal.add(asked.setValue(ByteString.copyFrom(bits)));
            journal.endIfFull();
        }
        return new Secret(ProcessKeys.hex(call.getValue()));
    }

    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        if (command.method().isQuery() && guard.progress().isPresent()) return askInStep(command);
        if (lists.isInDelivery()) return lists.askInDelivery(command);
        guard.enter();
        if (!commands.isInGroup()) journal.endAbandonedUndo();
        return commands.ask(command, false);
    }

    /**
     * Sends a query from a step, without recording the reply. The host must control when the step's thread runs, but a pending future would wake that
     * thread directly. So this method blocks in {@code host.await}, and returns a completed future.
     */
    private CompletableFuture<CommandOutcome> askInStep(EntityCommand query) {
        var host = scope.start().host();
        if (ProcessCommands.canErase(query)) progress().onReadErasable();
        var fault = EntityIds.faultOf(query.id(), host.idBytesMax());
        var outcome = fault.isEmpty()
                ? host.await(CommandRetries.ask(host, query.withKey("", false)))
                : Rejection.ofField(Rejection.Code.INVALID_ARGUMENT, "id", "the id " + fault);
        if (outcome instanceof Rejection) progress().onRejectedQuery();
        return CompletableFuture.completedFuture(outcome);
    }

    @Override
    public CompletableFuture<CommandOutcome> askAndWait(EntityCommand command, Predicate<Message> condition) {
        enterOutsideOfVisits("wait for a process; use start");
        if (!command.type().isRun(command.method()))
            throw guard.misuse("a process cannot wait for the reply to a query; let a consumer send it a signal");
        if (!commands.isInGroup()) journal.endAbandonedUndo();
        return commands.ask(command, true);
    }

    @Override
    public CompletableFuture<ListQuery.Page> list(ListQuery.Request request) {
        enterInOrder();
        return CompletableFuture.completedFuture(lists.page(request));
    }

    @Override
    public <T, R> List<R> all(Collection<T> items, Function<? super T, ? extends CompletableFuture<? extends R>> call) {
        enterInOrder();
        return commands.all(List.copyOf(items), call);
    }

    @Override
    public void forEach(ListQuery list, Function<String, ? extends CompletableFuture<?>> visit) {
        enterInOrder();
        lists.forEach(list.request(), visit);
    }

    @Override
    public <T> T collect(
            ListQuery list,
            Class<T> type,
            T initial,
            BinaryOperator<T> combine,
            Function<String, ? extends CompletableFuture<? extends T>> visit) {
        enterInOrder();
        return lists.collect(list.request(), new ProcessLists.Fold<>(type, initial, combine), visit);
    }

    @Override
    public <T> T step(StepSpec<T> step) {
        enterInOrder();
        return steps.run(guard.guarded(step::parts));
    }

    @Override
    public <T> Task<T> startStep(StepSpec<T> step) {
        return start(() -> steps.start(guard.guarded(step::parts)));
    }

    @Override
    public <T> Task<T> startChild(Supplier<? extends CompletableFuture<T>> run) {
        return start(() -> commands.startChild(run, null));
    }

    @Override
    public <T> Task<T> startChild(Supplier<? extends CompletableFuture<T>> run, Consumer<? super T> undo) {
        return start(() -> commands.<T>startChild(run, result -> tasks.finishing(() -> undo.accept(result))));
    }

    @Override
    public void undo(StepFailed failure) {
        enterInOrder();
        requireJournal("process.undo");
        steps.undo(failure);
    }

    @Override
    public void keep(StepFailed failure) {
        enterInOrder();
        steps.keep(failure);
    }

    @Override
    public void undo(Rejection rejection) {
        enterInOrder();
        requireJournal("process.undo");
        steps.undo(rejection);
    }

    @Override
    public void keep(Rejection rejection) {
        enterInOrder();
        steps.keepIfOfStep(rejection);
    }

    private <T> Task<T> start(Supplier<StartedTasks.Work<T>> work) {
        enterInOrder();
        requireJournal("a task");
        return tasks.add(work);
    }

    @Override
    public <R> List<R> all(List<? extends Task<? extends R>> started) {
        enterInOrder();
        return tasks.all(started);
    }

    void finishTasks() {
        tasks.finish();
    }

    @Override
    public void recordProgress(String progress) {
        guard.uncatchable(() -> {
            progress().record(progress);
            return progress;
        });
    }

    @Override
    public Optional<String> lastProgress() {
        return Optional.of(progress().last()).filter(text -> !text.isEmpty());
    }

    private StepProgress progress() {
        return guard.progress()
                .orElseThrow(() ->
                        guard.misuse("only the thread of a step has a progress; the function has process.status"));
    }

    @Override
    public void status(Message status) {
        enterOutsideOfVisits("set the status, because a replay skips it");
        var type = status.getDescriptorForType();
        if (!ProcessService.statusOf(scope.start().process().type().service()).equals(Optional.of(type)))
            throw guard.misuse(
                    "process.status needs the message that the option of the process names, as in {status: \""
                            + type.getName() + "\"}");
        if (status.getSerializedSize() > STATUS_BYTES_MAX)
            throw guard.hold(new Withheld(HoldReason.LIMIT_REACHED, "the status has more than 16 KiB"));
        if (ProcessEngine.of(scope.start().state()).hasJournal()) journal.setStatus(status.toByteString());
        else
            scope.start()
                    .host()
                    .observer()
                    .onAdvice("process.status has no effect in a turn that has begun without a journal");
    }

    @Override
    public void sleep(Duration time) {
        await(Kind.SLEEP, "", Calls.lasting(time), 0);
    }

    @Override
    public void sleepUntil(Instant time) {
        await(Kind.SLEEP, "", ProcessWait.newBuilder().setUntil(Calls.timestamp(time)), 0);
    }

    @Override
    public <M extends Message> Optional<M> awaitSignal(String rpc, M prototype, Duration timeout) {
        var call = await(Kind.SIGNAL, rpc, Calls.lasting(timeout), 0);
        return call.hasValue() ? Optional.of(journal.read(prototype, call)) : Optional.empty();
    }

    @Override
    public First first(Awaitable... any) {
        enterInOrder();
        if (any.length == 0) throw guard.misuse("first needs a signal, a task or a time");
        var signals = new TreeMap<String, Awaitable.Signal>();
        var started = new ArrayList<Task<?>>();
        var times = new ArrayList<Instant>();
        for (var each : any)
            if (each instanceof Awaitable.Signal signal) signals.put(signal.rpc(), requireOwn(signal));
            else if (each instanceof Task<?> task) started.add(task);
            else if (each instanceof Awaitable.Until until) times.add(until.time());
        var deadline = TaskWaits.Deadline.earliestOf(times);
        var end = deadline.time();
        if (signals.size() > 1) requireJournal("first with several signals");
        var call = !started.isEmpty()
                ? tasks.first(started, signals.keySet(), deadline)
                : await(
                        signals.isEmpty() ? Kind.SLEEP : Kind.SIGNAL,
                        String.join(Calls.OR, signals.keySet()),
                        ProcessWait.newBuilder().setUntil(Calls.timestamp(end)),
                        deadline.earliest());
        for (var task : started) if (tasks.hasWon(task, call)) return new First(task, task);
        if (!call.hasValue()) return new First(until(end), end);
        var winner = Objects.requireNonNull(signals.get(Calls.signalOf(call)));
        return new First(winner, journal.read(winner.prototype(), call));
    }

    @Override
    public void discardUnused(Awaitable... signals) {
        enterOutsideOfVisits("discard signals, because a replay skips it");
        for (var each : signals) {
            if (!(each instanceof Awaitable.Signal signal))
                throw guard.misuse("discardUnused takes only signals, such as ON_APPROVE");
            scope.run().discardUnused(requireOwn(signal).rpc());
        }
    }

    private Awaitable.Signal requireOwn(Awaitable.Signal signal) {
        var method = scope.start().process().type().method(signal.rpc());
        if (method == null
                || !ProcessService.isSignal(signal.rpc())
                || !method.request().equals(signal.prototype()))
            throw guard.misuse(signal.rpc() + " is a signal of another process; pass the constants of this one");
        return signal;
    }

    @Override
    public <R> R continueWith(Message request) {
        enterInOrder();
        requireJournal("continueWith");
        var wanted = Calls.run(scope.start().process().type()).request().getDescriptorForType();
        if (!request.getDescriptorForType().equals(wanted))
            throw guard.misuse("continueWith needs a " + wanted.getFullName() + ", not a "
                    + request.getDescriptorForType().getFullName());
        if (request.getSerializedSize() > CallJournal.VALUE_BYTES_MAX)
            throw guard.hold(new Withheld(
                    HoldReason.LIMIT_REACHED,
                    "the request of continueWith has more than 448 KiB; store the data in entities"));
        tasks.finishRun();
        throw journal.continueWith(Calls.answered(ProcessCall.newBuilder(), request)
                .setDigest(scope.keys().next(request))
                .build());
    }

    private void requireJournal(String what) {
        if (ProcessEngine.of(scope.start().state()).isEarlier())
            throw guard.misuse(what + " is not possible in a turn that has begun without a journal");
    }

    @Override
    public System.Logger log() {
        return new ProcessLog(
                System.getLogger(scope.start().process().getClass().getName()),
                scope.start().entity(),
                () -> guard.isLive(journal::isLive));
    }

    /** @param earliest as in {@link TaskWaits.Deadline} */
    private ProcessCall await(Kind kind, String name, ProcessWait.Builder wait, int earliest) {
        enterInOrder();
        var asked = journal.call(kind, name);
        if (ProcessEngine.of(scope.start().state()).hasJournal()) {
            asked.setDigest(wait.build().toByteString());
            if (earliest > 0) asked.getSiteBuilder().setEarliest(earliest);
        }
        var call = journal.repeatOrAwait(asked, wait);
        if (call.getCancelled()) throw journal.endPart();
        return call;
    }

    @Override
    public void onFailure(Runnable compensation) {
        enterOutsideOfVisits(
                "register a compensation, because a replay skips it; let process.collect return what to undo");
        journal.onFailure(compensation);
    }

    @Override
    public boolean isAfter(String change) {
        enterInOrder();
        return journal.isAfter(change);
    }

    private void enterOutsideOfVisits(String what) {
        guard.enter();
        if (commands.visit() != null || lists.isInDelivery()) throw guard.misuse("a visit of forEach cannot " + what);
    }

    private void enterInOrder() {
        guard.enter();
        journal.endAbandonedUndo();
        if (commands.isInGroup() || lists.isInDelivery())
            throw guard.misuse(
                    "the code of all and forEach can only send commands and queries; for steps, pass the tasks of startStep to all");
    }
}
