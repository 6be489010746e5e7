package dev.parvi.core.process;

import com.google.protobuf.ByteString;
import com.google.protobuf.StringValue;
import dev.parvi.core.delivery.FanOut;
import dev.parvi.core.lists.ListPages;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ListedIds;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessCall.Kind;
import dev.parvi.protobuf.ProcessFanOut;
import dev.parvi.protobuf.ProcessRecord;
import dev.parvi.protobuf.ProcessReported;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads lists for a process, and visits their entities. A fan-out ({@code forEach} or {@code collect}) first stores the ids of its list in events.
 * The state of the process does not keep these ids. It then visits the entities in groups, and the journal has only the calls of the current group.
 * For the earlier groups, it keeps the number of visits and their combined result.
 */
final class ProcessLists {
    private static final int IDS_LENGTH_MAX = 64 << 10;

    private final TurnRunner.Scope scope;
    private final FunctionGuard guard;
    private final CallJournal journal;
    private final ProcessCommands commands;
    private final ListPages pages = new ListPages();
    private int fanOuts;

    /**
     * Gives each command its cause key while a fan-out runs in a turn without a journal; otherwise null. The callbacks of such a fan-out run on other
     * threads.
     */
    private volatile @Nullable UnaryOperator<EntityCommand> inDelivery;

    /** How the values of visits are combined. */
    record Fold<T>(Class<T> type, T initial, BinaryOperator<T> combine) {}

    ProcessLists(TurnRunner.Scope scope, ProcessCommands commands) {
        this.scope = scope;
        this.guard = scope.guard();
        this.journal = scope.journal();
        this.commands = commands;
    }

    ListQuery.Page page(ListQuery.Request request) {
        var asked = callOf(Kind.LIST, request);
        var call = journal.repeat(asked);
        if (call == null) {
            journal.beginRead(asked);
            var page = guard.guarded(() -> scope.effects().list(request, pages));
            var value = ListedIds.newBuilder()
                    .addAllIds(page.ids())
                    .setNext(page.next())
                    .build()
                    .toByteString();
            if (value.size() > CallJournal.VALUE_BYTES_MAX)
                throw guard.hold(new Withheld(
                        HoldReason.LIMIT_REACHED,
                        "a list of " + request.type().name() + " has more than 448 KiB of ids; use forEach"));
            call = journal.add(asked.setValue(value));
            journal.endIfFull();
        }
        var listed = Calls.parse(ListedIds.getDefaultInstance(), call.getValue());
        return pages.onRead(request, new ListQuery.Page(listed.getIdsList(), listed.getNext()));
    }

    private ProcessCall.Builder callOf(Kind kind, ListQuery.Request request) {
        var conditions = request.conditions().stream()
                .map(each -> each.name()
                        + each.values().stream().map(String::valueOf).sorted().toList())
                .collect(Collectors.joining());
        var text =
                String.join("\n", conditions, request.orderBy(), request.cursor(), Integer.toString(request.limit()));
        return journal.call(kind, request.type().name()).setDigest(OutcomeRecords.digest(StringValue.of(text)));
    }

    void forEach(ListQuery.Request list, Function<String, ? extends CompletableFuture<?>> visit) {
        this.<Object>fanOut(list, null, visit);
    }

    <T> T collect(
            ListQuery.Request list, Fold<T> fold, Function<String, ? extends CompletableFuture<? extends T>> visit) {
        guard.guarded(() -> StepResults.supported(fold.type));
        var call = fanOut(list, fold, visit);
        return StepResults.read(scope, call, call.getValue(), fold.type);
    }

    private <T> ProcessCall fanOut(
            ListQuery.Request list,
            @Nullable Fold<T> fold,
            Function<String, ? extends CompletableFuture<? extends T>> visit) {
        var name = "/*" + ++fanOuts + scope.keys().useOf(ProcessEvents.VISITED);
        var asked = callOf(Kind.FAN_OUT, list);
        var call = journal.repeat(asked);
        var contents = Captures.contentsOf(visit);
        if (call != null
                && call.getCaptured().equals(contents)
                && !scope.start().wasForced())
            throw guard.differ(
                    "the visits of forEach have changed a variable, and a replay skips them; return the values from the visits of process.collect instead. This process has lost them, and --force continues without them");
        if (call == null) journal.begin(asked);
        else if (Calls.isOpen(call) && !journal.mayResume() && !scope.effects().isRehearsal()) throw journal.endPart();
        if (call == null || Calls.isOpen(call)) {
            var visits = new Visits<>(list, name, fold, visit, contents);
            var recorded = call;
            call = guard.uncatchable(() -> recorded != null
                    ? visits.run(recorded, storedIds(recorded.getFanOut()))
                    : scope.effects() instanceof DeliveryEffects delivery
                            ? visits.runIn(delivery, asked)
                            : visits.begin(asked));
            journal.endIfFull();
        }
        if (!call.getLeavesEffects()) scope.run().settle(call.getPlace());
        if (call.hasRejection()) throw Calls.rejection(call.getRejection());
        return call;
    }

    private List<String> storedIds(ProcessFanOut fanOut) {
        var host = scope.start().host();
        var ids = new ArrayList<String>();
        if (fanOut.getTotal() > 0)
            guard.guarded(() -> host.await(
                    LogPages.scan(host.store(), scope.start().entity(), fanOut.getIdsFrom(), Long.MAX_VALUE, entry -> {
                        ids.addAll(StoredCalls.eventIn(entry).getRecorded().getIdsList());
                        return ids.size() < fanOut.getTotal();
                    })));
        if (ids.size() != fanOut.getTotal()) throw new IllegalStateException("the history lacks ids of a fan-out");
        return ids;
    }

    private void report(String progress) {
        var unused = scope.effects()
                .send(
                        scope.start()
                                .own(
                                        ".Report",
                                        ProcessReported.newBuilder()
                                                .setProgress(progress)
                                                .build()),
                        ProcessCall.getDefaultInstance());
    }

    boolean isInDelivery() {
        return inDelivery != null;
    }

    CompletableFuture<CommandOutcome> askInDelivery(EntityCommand command) {
        guard.requireRunning();
        return scope.effects()
                .send(Objects.requireNonNull(inDelivery).apply(command), ProcessCall.getDefaultInstance());
    }

    /** One fan-out. */
    private final class Visits<T> {
        private final ListQuery.Request list;
        private final String name;
        private final @Nullable Fold<T> fold;
        private final Function<String, ? extends CompletableFuture<? extends T>> visit;
        private final ByteString contents;

        Visits(
                ListQuery.Request list,
                String name,
                @Nullable Fold<T> fold,
                Function<String, ? extends CompletableFuture<? extends T>> visit,
                ByteString contents) {
            this.list = list;
            this.name = name;
            this.fold = fold;
            this.visit = visit;
            this.contents = contents;
        }

        ProcessCall begin(ProcessCall.Builder call) {
            var own = new ListPages();
            var ids = guard.guarded(
                    () -> FanOut.idsOf(list, request -> scope.effects().list(request, own)));
            var progress = start(call).setTotal(ids.size());
            journal.clearVisits();
            for (var each = ids.iterator(); each.hasNext(); ) {
                var record = ProcessRecord.newBuilder();
                for (var length = 0; each.hasNext() && length < IDS_LENGTH_MAX; )
                    length += record.addIds(each.next())
                                    .getIds(record.getIdsCount() - 1)
                                    .length()
                            + 2;
                var place = journal.store(record);
                if (progress.getIdsFrom() == 0) progress.setIdsFrom(place);
            }
            return run(journal.open(call), ids);
        }

        private ProcessFanOut.Builder start(ProcessCall.Builder call) {
            return call.getFanOutBuilder()
                    .setCollected(
                            fold == null
                                    ? ByteString.EMPTY
                                    : StepResults.encode(call.build(), fold.initial, fold.type));
        }

        ProcessCall run(ProcessCall open, List<String> ids) {
            var call = open.toBuilder();
            for (var from = open.getFanOut().getVisited(); from < ids.size(); from += FanOut.GROUP) {
                if (!scope.effects().isRehearsal()) FanOut.report(list, from, ids.size(), ProcessLists.this::report);
                var group = ids.subList(from, Math.min(ids.size(), from + FanOut.GROUP)).stream()
                        .map(id -> new EntityName(list.type().name(), id).text())
                        .map(entity -> new ProcessCommands.Visit(
                                entity, name, new HashMap<>(), scope.keys().random(name + entity)))
                        .toList();
                add(visitAll(group), call);
                if (journal.postponedVisits().isEmpty()
                        && journal.visits()
                                .outstanding()
                                .anyMatch(left -> left.getNumber() > 0 && !left.hasRejection()))
                    call.setLeavesEffects(true);
                call.getFanOutBuilder().setVisited(from + group.size());
                if (journal.visits().all().stream().anyMatch(ProcessCall::getErasable)) call.setErasable(true);
                if (call.getCaptured().isEmpty() && !Captures.contentsOf(visit).equals(contents))
                    call.setCaptured(contents);
                journal.clearVisits();
                journal.update(call);
            }
            return journal.close(ended(call));
        }

        private List<CompletableFuture<? extends T>> visitAll(List<ProcessCommands.Visit> group) {
            journal.beginUnordered(true);
            try {
                var results = commands.<T>visit(group, visit);
                journal.requireMet("");
                return results;
            } finally {
                journal.endUnordered();
            }
        }

        private void add(List<CompletableFuture<? extends T>> results, ProcessCall.Builder call) {
            var progress = call.getFanOutBuilder();
            for (var result : results)
                if (!(Failures.of(result) instanceof Rejection rejection)) Failures.await(result);
                else if (fold != null)
                    throw guard.misuse(
                            "a visit of collect was rejected, which would lose what the others have returned; give it a value with handle or exceptionally");
                else if (!progress.hasFirstRejection())
                    progress.setFirstRejection(
                            Calls.rejected(ProcessCall.newBuilder(), rejection).getRejection());
            if (fold == null) return;
            var collected = StepResults.read(scope, call.build(), progress.getCollected(), fold.type);
            for (var result : results) collected = fold.combine.apply(collected, result.join());
            progress.setCollected(StepResults.encode(call.build(), collected, fold.type));
        }

        private ProcessCall.Builder ended(ProcessCall.Builder call) {
            var progress = call.getFanOut();
            call.clearFanOut();
            return progress.hasFirstRejection()
                    ? call.setRejection(progress.getFirstRejection()).setErasable(true)
                    : call.setValue(progress.getCollected());
        }

        /**
         * Runs the fan-out in a turn without a journal, and then ends that turn. If the turn went on and failed, its repeated delivery would send all
         * commands of the fan-out again.
         */
        ProcessCall runIn(DeliveryEffects delivery, ProcessCall.Builder call) {
            var counts = new ConcurrentHashMap<String, Integer>();
            var results = new ArrayList<CompletableFuture<? extends T>>();
            inDelivery = command -> commands.named(command, name, counts, "");
            try {
                guard.guarded(() -> {
                    delivery.forEach(
                            list,
                            id -> {
                                CompletableFuture<T> result = Futures.done()
                                        .thenCompose(begun -> visit.apply(id).<T>thenApply(value -> value));
                                results.add(result);
                                return result;
                            },
                            ProcessLists.this::report);
                    return true;
                });
            } finally {
                inDelivery = null;
            }
            guard.requireRunning();
            start(call);
            add(results, call);
            journal.add(ended(call));
            throw guard.stop(Stop.Kind.TURN, null);
        }
    }
}
