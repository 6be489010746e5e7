package dev.parvi.core.process;

import com.google.protobuf.StringValue;
import dev.parvi.core.delivery.FanOut;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.KeySpelling;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.EarlierUses;
import dev.parvi.process.journal.ProcessEngine;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessCall.Kind;
import dev.parvi.protobuf.ProcessJoined;
import dev.parvi.protobuf.ProcessTask;
import dev.parvi.protobuf.ProcessWait;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands and queries of a process, alone or in groups. Their futures complete on the thread of the function and in the order of the
 * calls, so a replay runs their callbacks in the same order.
 */
final class ProcessCommands {
    private final TurnRunner.Scope scope;
    private final FunctionGuard guard;
    private final CallJournal journal;
    private final ProcessEngine engine;

    /** The outcomes of the commands of the undo that is running. */
    private @Nullable List<CommandFuture<?>> ofUndo;

    private final Map<String, Integer> counts = new HashMap<>();
    private final Map<List<Object>, Asked> children = new HashMap<>();

    /** The calls of a group that are not sent yet, or null outside of a group. */
    private @Nullable List<Asked> group;

    private @Nullable Visit visit;

    /**
     * The places of the child processes that have ended within the current {@code all}. The function gets their results only if {@code all} returns
     * normally, so they count as settled only then.
     */
    private final List<Integer> childrenOfAll = new ArrayList<>();

    /** The visit of one entity in a fan-out. A replay skips it, so it has counters and random numbers of its own. */
    record Visit(String entity, String fanOut, Map<String, Integer> counts, IntSupplier random) {}

    private static final class Asked {
        final EntityCommand command;
        final boolean awaitsEnd;
        final @Nullable Visit visit;
        final CompletableFuture<CommandOutcome> answer;

        /** The record of the command. If the function awaits a child, the record of the child's end replaces it. */
        ProcessCall call = ProcessCall.getDefaultInstance();

        /** Whether it starts a child for which the function waits later. */
        boolean isTask;

        boolean hasUndo;

        /** The place of the command. */
        int place;

        Asked(
                EntityCommand command,
                boolean awaitsEnd,
                @Nullable Visit visit,
                CompletableFuture<CommandOutcome> answer) {
            this.command = command;
            this.awaitsEnd = awaitsEnd;
            this.visit = visit;
            this.answer = answer;
        }
    }

    ProcessCommands(TurnRunner.Scope scope) {
        this.scope = scope;
        this.guard = scope.guard();
        this.journal = scope.journal();
        this.engine = ProcessEngine.of(scope.start().state());
    }

    @Nullable
    Visit visit() {
        return visit;
    }

    boolean isInGroup() {
        return group != null;
    }

    /** @param awaitsEnd whether the outcome is the result of the process that the command starts */
    CompletableFuture<CommandOutcome> ask(EntityCommand command, boolean awaitsEnd) {
        var named = visit == null
                ? named(command, partName() + scope.keys().useOf(command.entity()), counts, "")
                : named(command, visit.fanOut, visit.counts, command.entity().equals(visit.entity) ? "" : visit.entity);
        var answer = new CommandFuture<CommandOutcome>(this::requireDone);
        if (ofUndo != null && visit == null) ofUndo.add(answer);
        var asked = new Asked(named, awaitsEnd, visit, answer);
        if (group != null) group.add(asked);
        else send(List.of(asked));
        return asked.answer;
    }

    /** Starts the child that the code asks for. Its future completes when the function joins it. */
    <T> StartedTasks.Work<T> startChild(Supplier<? extends CompletableFuture<T>> run, @Nullable Consumer<T> undo) {
        if (undo != null) journal.requireFunction();
        var round = new ArrayList<Asked>();
        group = round;
        CompletableFuture<T> result;
        try {
            result = run.get();
        } finally {
            group = null;
        }
        if (round.size() != 1 || !round.get(0).awaitsEnd)
            throw guard.misuse(
                    "the code of startChild must only call run of one process, as in WireClient.of(process).run(id, request)");
        var asked = round.get(0);
        asked.isTask = true;
        asked.hasUndo = undo != null;
        record(round);
        var child = new ChildTask<>(
                scope,
                asked.call.getPlace(),
                () -> awaitTask(asked, result),
                result,
                undo == null ? null : value -> isCompleteAfter(() -> undo.accept(value)));
        if (undo != null) scope.run().undoOnFailure(child::undo);
        if (Calls.isOpen(asked.call)) {
            if (!journal.mayResume()) throw journal.endPart();
            var failure = execute(round);
            if (failure != null) throw guard.hold(failure);
            journal.endIfFull();
        }
        return child;
    }

    /** Runs the undo of a child. Returns false if it has ignored a rejection, so that the child's effect may stand. */
    private boolean isCompleteAfter(Runnable undo) {
        var outer = ofUndo;
        var answers = new ArrayList<CommandFuture<?>>();
        ofUndo = answers;
        try {
            undo.run();
        } finally {
            ofUndo = outer;
        }
        return answers.stream().noneMatch(CommandFuture::isDroppedFailure);
    }

    private ProcessCall awaitTask(Asked asked, CompletableFuture<?> result) {
        awaitChildren(List.of(asked));
        if (!isAnswered(asked)) throw journal.endPart();
        asked.answer.complete(outcomeOf(asked));
        guard.requireRunning();
        if (!result.isDone()) throw guard.misuse("the code of startChild must return the future of run");
        return asked.call;
    }

    private static boolean isAnswered(Asked asked) {
        return asked.call.hasRejection()
                || asked.call.hasValue() && asked.awaitsEnd == (asked.call.getKind() == Kind.PROCESS);
    }

    /**
     * Returns the part of a cause key (see {@link #named}) that distinguishes compensations from the function. After a restore from a backup, the
     * function may fail at another call than before. If both shared one numbering, a compensation could then get the key that a command of the
     * function had before the restore.
     */
    private String partName() {
        return journal.isCompensating() && !scope.keys().areEarlier() ? "/compensation" : "";
    }

    /**
     * Gives a command its <i>cause key</i>. The receiver derives the keys of the command's events from it, and other systems recognize the events by
     * those keys. The cause key derives from the id and the first request of the process. So if a restore from a backup loses the process and it is
     * started again, the events get the same keys.
     */
    EntityCommand named(EntityCommand command, String within, Map<String, Integer> numbers, String suffix) {
        // After an operator has forced changed code, a command of the old code may already have used the next number.
        // So no cause key is set.
        if (command.method().isQuery() || scope.start().wasForced()) return command;
        var number = numbers.merge(within + command.entity(), 1, Integer::sum);
        return chosenKey(command).isEmpty()
                ? command.withCauseKey(scope.keys().ofCauses() + within + "/" + number + "/" + suffix)
                : command;
    }

    private static String chosenKey(EntityCommand command) {
        var key = command.idempotencyKey();
        return KeySpelling.unquoted(key).startsWith(EntityCommand.GENERATED_KEY_PREFIX) ? "" : key;
    }

    /**
     * Records and sends a round of calls, and completes their futures. If a call gets no outcome, the running code is stopped or the process is held.
     * The callbacks of the other calls may register compensations, so their futures are completed first.
     */
    private void send(List<Asked> calls) {
        record(calls);
        // Code that iterates over a set may make its calls in another order in a replay. The callbacks run in the
        // recorded order, so they still register their compensations in the same order each time.
        var round = scope.keys().areEarlier()
                ? calls
                : calls.stream()
                        .sorted(Comparator.comparingInt(asked -> asked.call.getPlace()))
                        .toList();
        var open = round.stream()
                .filter(asked -> Calls.isOpen(asked.call) && journal.mayResume())
                .toList();
        var failure = open.isEmpty() ? null : execute(open);
        if (failure == null) awaitChildren(round);
        var answered = round.stream().filter(ProcessCommands::isAnswered).toList();
        var outcomes = answered.stream().map(this::outcomeOf).iterator();
        if (failure == null && !open.isEmpty() && engine.hasJournal()) journal.endIfFull();
        var outer = visit;
        for (var asked : answered) {
            visit = asked.visit;
            var before = journal.compensations().total();
            asked.answer.complete(outcomes.next());
            if (asked.visit != null) continue;
            if (!asked.awaitsEnd || group == null || journal.compensations().total() > before)
                scope.run().settle(asked.place);
            else childrenOfAll.add(asked.place);
        }
        visit = outer;
        if (failure != null) throw guard.hold(failure);
        if (answered.size() < round.size()) throw journal.endPart();
        guard.requireRunning();
        if (!open.isEmpty()) journal.endIfFull();
    }

    /** Finds the record of each call, or adds it. A command is stored before it is sent. */
    private void record(List<Asked> round) {
        var added = new ArrayList<Asked>();
        for (var asked : round) {
            var command = asked.command;
            var call = journal.call(Kind.COMMAND, Calls.nameOf(command.method().name(), command.entity()))
                    .setDigest(OutcomeRecords.digest(command.request()));
            if (asked.isTask) call.setTask(ProcessTask.getDefaultInstance());
            if (asked.hasUndo) Compensations.countUndo(call);
            var recorded = journal.repeat(call);
            asked.call = recorded == null ? call.build() : recorded;
            if (recorded == null) added.add(asked);
        }
        if (added.stream().anyMatch(asked -> !asked.command.method().isQuery())) {
            journal.begin(added.get(0).call.toBuilder());
            journal.requireLive();
        } else if (!added.isEmpty()) journal.beginRead(added.get(0).call.toBuilder());
        for (var asked : round)
            if (asked.awaitsEnd && !journal.isCompensating()) requireNewChild(asked, added.contains(asked));
        for (var asked : added) asked.call = journal.open(asked.call.toBuilder());
        round.forEach(asked -> asked.place = asked.call.getPlace());
        if (engine.isEarlier() || !journal.mayResume()) return;
        var unsent = round.stream()
                .filter(asked -> Calls.isOpen(asked.call)
                        && asked.call.getNumber() == 0
                        && !asked.command.method().isQuery())
                .toList();
        for (var asked : unsent)
            asked.call = journal.update(journal.numbered(asked.call.toBuilder())
                    .setChosenKey(chosenKey(asked.command))
                    .setAwaitsEnd(asked.awaitsEnd));
        if (!unsent.isEmpty()) journal.beginStore();
    }

    /**
     * Holds the process if the function runs the same child a second time. A child runs only once, so the function would get the first result again,
     * and take it for the result of new work. In two cases, the process may already rely on that behavior, and only gets advice: if the call is
     * already recorded, and if {@link EarlierUses#countsInputs} is false.
     */
    private void requireNewChild(Asked asked, boolean isAdded) {
        var state = scope.start().state();
        var earlier = children.put(List.of(asked.call.getName(), asked.call.getDigest()), asked);
        var hasStarted = earlier != null && !(earlier.call.getKind() == Kind.COMMAND && earlier.call.hasRejection());
        if (!hasStarted && !(isAdded && EarlierUses.of(state, asked.call) > 0)) return;
        var advice =
                " a second time, but a child runs only once; give each child its own id, or read the result with get";
        if (isAdded && EarlierUses.countsInputs(state))
            throw guard.misuse("the function runs " + asked.command.entity() + advice);
        scope.start()
                .host()
                .observer()
                .onAdvice("the function runs one " + asked.command.type().name() + advice);
    }

    /** Sends the calls when their record is stored, and records the outcomes. Returns the failure of the first call that got no outcome, or null. */
    private @Nullable Throwable execute(List<Asked> open) {
        var sending = scope.effects().written().thenApply(stored -> sendInOrder(open));
        awaitEnd(sending.thenCompose(ProcessCommands::allOf));
        guard.uncatchable(scope.effects()::awaitWrite);
        var sent = guard.uncatchable(sending::join);
        Throwable first = null;
        for (var n = 0; n < open.size(); n++)
            try {
                close(open.get(n), sent.get(n).join());
            } catch (CompletionException | Withheld failure) {
                if (first == null) first = Failures.cause(failure);
            }
        return first;
    }

    /** Sends the calls in parallel, except that a call waits for the outcome of the previous call to the same entity. */
    private List<CompletableFuture<CommandOutcome>> sendInOrder(List<Asked> open) {
        var last = new HashMap<String, CompletableFuture<CommandOutcome>>();
        var sent = new ArrayList<CompletableFuture<CommandOutcome>>();
        for (var asked : open) {
            var before = last.get(asked.command.entity());
            var answer = (before == null ? Futures.done() : before)
                    .thenCompose(done -> scope.effects().send(asked.command, asked.call));
            last.put(asked.command.entity(), answer);
            sent.add(answer);
        }
        return sent;
    }

    private static CompletableFuture<Void> allOf(List<CompletableFuture<CommandOutcome>> sent) {
        return CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new));
    }

    private void awaitEnd(CompletableFuture<?> work) {
        guard.guarded(() -> scope.start().host().await(work.handle((done, failure) -> true)));
    }

    private void close(Asked asked, CommandOutcome outcome) {
        var command = asked.command;
        var call = asked.call.toBuilder();
        if (outcome instanceof Rejection rejection) {
            if (asked.awaitsEnd && isRemoved(command, rejection)) throw removed(command);
            Calls.rejected(call, rejection);
        } else Calls.answered(call, Calls.require(outcome));
        if (scope.start().state().getRuns() > 0
                && command.type().isRun(command.method())
                && outcome instanceof CommandOutcome.Completed known
                && new ShownRevision(known.revision()).place() > 1)
            scope.start()
                    .host()
                    .observer()
                    .onAdvice("a later run starts a " + command.type().name()
                            + " that exists, so that child does not run again; give each run's child its own id");
        if (engine.isEarlier()) call.clearShape();
        else if (call.getValue().size() > CallJournal.VALUE_BYTES_MAX)
            throw new Withheld(
                    HoldReason.LIMIT_REACHED,
                    "the reply to " + Calls.describe(asked.call)
                            + " has more than 448 KiB; let the entity reply with less"
                            + (command.method().isQuery()
                                    ? ""
                                    : ". This command has taken effect, and only --abandon ends its process"));
        var result = asked.awaitsEnd && call.hasValue() ? join(command) : ProcessCall.getDefaultInstance();
        if (asked.isTask && Calls.hasOutcome(result))
            keep(result.toBuilder()
                    .setKind(Kind.PROCESS)
                    .setName(command.entity())
                    .build());

        asked.call = journal.close(call.setErasable(
                canErase(command) && (call.hasRejection() || !call.getValue().isEmpty())));
        if (Calls.hasOutcome(result) && !asked.isTask)
            asked.call = journal.add(Calls.endedBy(journal.call(Kind.PROCESS, command.entity()), result));
    }

    static boolean canErase(EntityCommand command) {
        return command.type().retention().isDeclared()
                || command.type().deletion().isPresent();
    }

    /** Lets the entity keep the result of a child until the function waits for it. */
    private void keep(ProcessCall result) {
        var sent = scope.effects().send(scope.start().own(".Notify", result), ProcessCall.getDefaultInstance());
        awaitEnd(sent);
        sent.join();
    }

    /**
     * Asks a child to report its end, and returns its result if it has one. This happens right after the start, because the child may end and be
     * removed before this process waits for it.
     */
    private ProcessCall join(EntityCommand run) {
        var joined =
                ProcessJoined.newBuilder().setParent(scope.start().entity()).build();
        var sent = scope.effects()
                .send(Calls.own(run.type(), run.id(), ".Join", joined), ProcessCall.getDefaultInstance());
        awaitEnd(sent);
        if (sent.join() instanceof CommandOutcome.Completed answer) return (ProcessCall) answer.reply();
        throw removed(run);
    }

    /**
     * Returns whether a child has rejected {@code Run} because it was removed. {@code ALREADY_EXISTS} can also mean that the child has another
     * request, so this method then sends an inquiry, which only a removed child rejects. A turn without a journal must repeat exactly the commands
     * that its delivery has recorded, so the inquiry is sent without a record.
     */
    private boolean isRemoved(EntityCommand run, Rejection rejection) {
        if (rejection.code() != Rejection.Code.ALREADY_EXISTS) return rejection.code() == Rejection.Code.DELETED;
        var inquiry = Calls.own(run.type(), run.id(), ".Inquire", StringValue.getDefaultInstance());
        var sent = CommandRetries.ask(scope.start().host(), inquiry);
        awaitEnd(sent);
        return sent.join() instanceof Rejection;
    }

    private static Withheld removed(EntityCommand run) {
        return CommandRetries.noOutcome(run, "that process was removed with its result; give its type a longer keep");
    }

    /**
     * Takes the recorded results of the children, and waits for the first child that still runs. A new wait may begin only after the replay has
     * repeated all recorded calls, and a later child may have ended before an earlier child. So all recorded results are taken before the wait
     * begins.
     */
    private void awaitChildren(List<Asked> round) {
        var running = new ArrayList<ProcessCall.Builder>();
        for (var asked : round) {
            if (!asked.awaitsEnd || asked.call.getKind() != Kind.COMMAND || !asked.call.hasValue()) continue;
            var wait = journal.call(Kind.PROCESS, asked.command.entity());
            var over = journal.repeat(wait);
            if (over == null) running.add(wait);
            else asked.call = over;
        }
        if (!running.isEmpty() && journal.mayAwaitChild())
            journal.repeatOrAwait(running.get(0), ProcessWait.newBuilder());
    }

    /** Returns the recorded outcome of a call, with the revision 0. No generated client shows the revision, so the journal does not record it. */
    private CommandOutcome outcomeOf(Asked asked) {
        var call = asked.call;
        var method = asked.command.method();
        if (call.hasRejection())
            return journal.blame(
                    Calls.rejection(call.getRejection()),
                    call.getKind() == Kind.COMMAND ? List.of(call.getPlace()) : List.of());
        var isStart = asked.command.type().isRun(method) && !asked.awaitsEnd;
        return new CommandOutcome.Completed(0, isStart ? method.reply() : journal.read(method.reply(), call), false);
    }

    <T, R> List<R> all(List<T> items, Function<? super T, ? extends CompletableFuture<? extends R>> call) {
        var results = new ArrayList<R>();
        journal.beginUnordered(false);
        try {
            for (var from = 0; from < items.size(); from += FanOut.GROUP) {
                var futures =
                        this.<T, R>inGroup(items.subList(from, Math.min(items.size(), from + FanOut.GROUP)), call);
                Rejection first = null;
                // A bug in a callback is thrown at once, so that the rejection of another call cannot hide it.
                for (var future : futures)
                    if (!(Failures.of(future) instanceof Rejection rejection)) results.add(Failures.await(future));
                    else first = first == null ? rejection : journal.blame(first, journal.sourcesOf(rejection));
                if (first != null) throw first;
            }
            childrenOfAll.forEach(scope.run()::settle);
        } finally {
            childrenOfAll.clear();
            journal.endUnordered();
        }
        return results;
    }

    /** Runs the visits of one group of a fan-out. Returns their futures, which are complete. */
    <R> List<CompletableFuture<? extends R>> visit(
            List<Visit> visits, Function<String, ? extends CompletableFuture<? extends R>> code) {
        return this.<Visit, R>inGroup(visits, each -> {
            visit = each;
            try {
                return code.apply(EntityName.parse(each.entity).id());
            } catch (Rejection ofBlockingClient) {
                return CompletableFuture.<R>failedFuture(ofBlockingClient);
            }
        });
    }

    private <T, R> List<CompletableFuture<? extends R>> inGroup(
            List<T> items, Function<? super T, ? extends CompletableFuture<? extends R>> call) {
        var futures = new ArrayList<CompletableFuture<? extends R>>();
        group = new ArrayList<>();
        try {
            for (var item : items) futures.add(call.apply(item));
            sendGroup();
        } finally {
            group = null;
            visit = null;
        }
        if (!futures.stream().allMatch(CompletableFuture::isDone))
            throw guard.misuse("all and forEach can only wait for calls through their process; use a step for others");
        return futures;
    }

    private void sendGroup() {
        while (group != null && !group.isEmpty()) {
            var round = List.copyOf(group);
            group.clear();
            send(round);
        }
    }

    /**
     * Throws if the code waits for a future that cannot complete. The calls of a group are sent only after its code has returned, so code that waits
     * for such a call would wait forever. A visit of a fan-out is allowed to wait: this method then sends the calls that the group has collected so
     * far.
     */
    private void requireDone(CompletableFuture<?> awaited) {
        guard.enter();
        if (visit != null) sendGroup();
        if (!awaited.isDone())
            throw guard.misuse("the code of all(...) or startChild must not wait; use clients that return futures");
    }
}
