package dev.parvi.process;

import com.google.protobuf.ByteString;
import com.google.protobuf.StringValue;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.Failures;
import dev.parvi.protobuf.ListedIds;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessCall.Kind;
import dev.parvi.protobuf.ProcessJoined;
import dev.parvi.protobuf.ProcessReported;
import dev.parvi.protobuf.ProcessWait;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands and queries of a process, alone, in groups, or to all entities of a list. Their futures complete on the thread of the function and
 * in the order of the calls, so a replay runs their callbacks in the same order. Only the visits of a fan-out, which are not replayed, use other threads.
 */
final class ProcessCommands {
    private static final int GROUP = 64;

    private final EntityType<?, ?> type;
    private final String process;
    private final CurrentTurn turn;
    private final ProcessHost host;
    private final Map<String, Integer> counts = new HashMap<>();

    /** The calls that the code of {@link #all} has made, or null outside of it. */
    private @Nullable Queue<Asked> group;

    /** Null outside of {@link #forEach}. */
    private volatile @Nullable Function<EntityCommand, EntityCommand> visiting;

    private record Asked(EntityCommand command, boolean awaitsEnd, CompletableFuture<CommandOutcome> answer) {}

    ProcessCommands(EntityType<?, ?> type, String process, CurrentTurn turn, ProcessHost host) {
        this.type = type;
        this.process = process;
        this.turn = turn;
        this.host = host;
    }

    boolean isVisiting() {
        return visiting != null;
    }

    boolean isConcurrent() {
        return group != null || isVisiting();
    }

    /** @param awaitsEnd whether the outcome is the result of the process that the command starts */
    CompletableFuture<CommandOutcome> ask(EntityCommand command, boolean awaitsEnd) {
        turn.requireRunning();
        var naming = visiting;
        if (naming != null && awaitsEnd)
            throw turn.fail(new IllegalStateException("a visit of forEach cannot wait for a process; use start"));
        if (naming != null) return host.ask(naming.apply(command));
        var asked = new Asked(command.withCauseKey(causeOf(command, process, counts)), awaitsEnd, new Deferred<>());
        if (group != null) group.add(asked);
        else send(List.of(asked));
        return asked.answer;
    }

    /** The events of the receiver are named by the id of the process, so they get the same keys if a restore loses it and it is started again. */
    private String causeOf(EntityCommand command, String prefix, Map<String, Integer> counts) {
        // After a force, the number may be that of a command of the earlier code.
        return command.method().isQuery() || turn.wasForced()
                ? ""
                : prefix + "/" + counts.merge(command.entity(), 1, Integer::sum) + "/";
    }

    private void send(List<Asked> all) {
        var calls = new ArrayList<@Nullable ProcessCall>();
        var added = new ArrayList<ProcessCall.Builder>();
        for (var asked : all) {
            var call = callOf(asked.command);
            calls.add(turn.repeat(call));
            if (calls.get(calls.size() - 1) == null) added.add(call);
        }
        if (!added.isEmpty()) turn.begin(added.get(0), false);
        var sent = new ArrayDeque<CompletableFuture<CommandOutcome>>();
        for (var n = 0; n < all.size(); n++) {
            var command = all.get(n).command;
            if (calls.get(n) == null) sent.add(turn.guarded(() -> host.ask(command)));
        }
        var unrecorded = added.iterator();
        var outcomes = new ArrayList<CommandOutcome>();
        for (var n = 0; n < all.size(); n++) {
            var command = all.get(n).command;
            var earlier = calls.get(n);
            var call = earlier != null ? earlier : record(unrecorded.next(), command, sent.remove());
            outcomes.add(turn.guarded(() -> Calls.outcome(call, command.method().reply())));
        }
        var children = IntStream.range(0, all.size())
                .filter(n -> all.get(n).awaitsEnd && outcomes.get(n) instanceof CommandOutcome.Completed)
                .boxed()
                .toList();
        var ended = new HashMap<Integer, ProcessCall>();
        for (int n : children)
            if (calls.get(n) == null) join(all.get(n).command).ifPresent(result -> ended.put(n, result));
        for (int n : children) {
            var run = all.get(n).command;
            var result = ended.containsKey(n)
                    ? ended.get(n)
                    : turn.repeatOrAwait(Calls.of(Kind.PROCESS, run.entity()), ProcessWait.newBuilder());
            outcomes.set(
                    n, turn.guarded(() -> Calls.outcome(result, run.method().reply())));
        }
        if (!added.isEmpty()) turn.endIfFull();
        for (var n = 0; n < all.size(); n++) all.get(n).answer.complete(outcomes.get(n));
        turn.requireRunning();
    }

    private static ProcessCall.Builder callOf(EntityCommand command) {
        return Calls.of(Kind.COMMAND, Calls.nameOf(command.method().name(), command.entity()))
                .setDigest(OutcomeRecords.digest(command.request()));
    }

    private ProcessCall record(
            ProcessCall.Builder call, EntityCommand command, CompletableFuture<CommandOutcome> sent) {
        var outcome = turn.guarded(() -> Failures.await(sent));
        if (outcome instanceof Rejection rejection) Calls.rejected(call, rejection);
        else if (outcome instanceof CommandOutcome.Completed completed)
            call.setValue(completed.reply().toByteString());
        else throw turn.fail(((Throwable) outcome).getCause() instanceof Exception cause ? cause : (Throwable) outcome);
        var canErase = command.type().retention().isDeclared()
                || command.type().deletion().isPresent();
        return turn.add(call.setErasable(
                canErase && (call.hasRejection() || !call.getValue().isEmpty())));
    }

    /** Asks a process that was just started to report its end, because it may be removed before this one waits for it. Returns its result if it has one. */
    private Optional<ProcessCall> join(EntityCommand run) {
        var joined = ProcessJoined.newBuilder().setParent(process).build();
        var result = (ProcessCall) turn.guarded(
                () -> Calls.require(Failures.await(host.ask(Calls.own(run.type(), run.id(), ".Join", joined)))));
        return Optional.of(result)
                .filter(Calls::hasOutcome)
                .map(ended -> turn.add(Calls.endedBy(turn.own(Calls.of(Kind.PROCESS, run.entity())), ended)));
    }

    <T, R> List<R> all(List<T> items, Function<? super T, ? extends CompletableFuture<? extends R>> call) {
        var results = new ArrayList<R>();
        var asked = new ArrayDeque<Asked>();
        group = asked;
        try {
            for (var from = 0; from < items.size(); from += GROUP) {
                var futures = new ArrayList<CompletableFuture<? extends R>>();
                for (var item : items.subList(from, Math.min(items.size(), from + GROUP)))
                    futures.add(call.apply(item));
                while (!asked.isEmpty()) {
                    var round = List.copyOf(asked);
                    asked.clear();
                    send(round);
                }
                if (!futures.stream().allMatch(CompletableFuture::isDone))
                    throw turn.fail(new IllegalStateException(
                            "all(...) can only wait for calls through its process; use a step for others"));
                // A bug in one callback must not end as the rejection of another call.
                for (var future : futures)
                    if (!(Failures.of(future) instanceof Rejection)) results.add(Failures.await(future));
                futures.forEach(Failures::await);
            }
        } finally {
            group = null;
        }
        return results;
    }

    ListQuery.Page list(ListQuery.Request request) {
        var asked = callOf(Kind.LIST, request);
        var call = turn.repeat(asked);
        if (call == null) {
            turn.begin(asked, false);
            var page = turn.guarded(() -> Failures.await(host.list(request)));
            call = turn.add(asked.setValue(ListedIds.newBuilder()
                    .addAllIds(page.ids())
                    .setNext(page.next())
                    .build()
                    .toByteString()));
            turn.endIfFull();
        }
        var listed = Calls.parse(ListedIds.getDefaultInstance(), call.getValue());
        return new ListQuery.Page(listed.getIdsList(), listed.getNext());
    }

    private static ProcessCall.Builder callOf(Kind kind, ListQuery.Request request) {
        var conditions = request.conditions().stream()
                .map(each -> each.name()
                        + each.values().stream().map(String::valueOf).sorted().toList())
                .collect(Collectors.joining());
        var text =
                String.join("\n", conditions, request.orderBy(), request.cursor(), Integer.toString(request.limit()));
        return Calls.of(kind, request.type().name()).setDigest(OutcomeRecords.digest(StringValue.of(text)));
    }

    void forEach(ListQuery.Request list, Function<String, ? extends CompletableFuture<?>> visit) {
        var asked = callOf(Kind.FAN_OUT, list);
        var prefix = process + "/*" + counts.merge("*", 1, Integer::sum);
        var call = turn.repeat(asked);
        if (call == null) {
            turn.begin(asked, false);
            var visits = new ConcurrentHashMap<String, Integer>();
            visiting = command -> command.withCauseKey(causeOf(command, prefix, visits));
            try {
                host.forEach(list, visit, this::report);
                asked.setValue(ByteString.EMPTY);
            } catch (Rejection first) {
                Calls.rejected(asked, first).setErasable(true);
            } catch (RuntimeException failure) {
                throw turn.fail(failure);
            } finally {
                visiting = null;
            }
            turn.requireRunning();
            turn.add(asked);
            // A repeated delivery would send all commands again.
            throw turn.end();
        }
        if (call.hasRejection()) throw Calls.rejection(call.getRejection());
    }

    private void report(String progress) {
        var unused = host.ask(Calls.own(
                type,
                host.id(),
                ".Report",
                ProcessReported.newBuilder().setProgress(progress).build()));
    }

    /** The calls of a group are sent when its code has returned, so code that waits for one would never return. */
    private final class Deferred<T> extends CompletableFuture<T> {
        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new Deferred<>();
        }

        @Override
        public T join() {
            if (!isDone())
                throw turn.fail(new IllegalStateException(
                        "the code of all(...) must not wait; use clients that return futures"));
            return super.join();
        }
    }
}
