package dev.parvi.runtime.consumers;

import com.google.protobuf.ByteString;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Int32Value;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.process.HoldAdvice;
import dev.parvi.core.process.ProcessConditions;
import dev.parvi.core.process.ProcessTimeline;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.MessageBytes;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.EntitySnapshots;
import dev.parvi.persistence.EventStore;
import dev.parvi.process.DurableProcess;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.Unsettled;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.HeldView;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessLine;
import dev.parvi.protobuf.ProcessProgress;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessView;
import dev.parvi.protobuf.ProcessesView;
import dev.parvi.protobuf.schema.ProcessService;
import dev.parvi.runtime.history.StateReplayer;
import dev.parvi.runtime.history.StateView;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Lists, retries and ends processes for operators, without access rules. All methods block, and throw the failures of entities and lists. */
public final class ProcessAdmin {
    private static final int PAGE = 100;
    private static final Duration COMMAND_MAX = Duration.ofSeconds(5);
    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(10);
    private static final Duration ASKED_EVERY = Duration.ofMillis(100);

    private final Map<String, DurableProcess<?, ?>> byType = new TreeMap<>();
    private final EntityClient client;
    private final ConsumerAdmin consumers;
    private final StateReplayer replayer;
    private final Logs logs;

    public ProcessAdmin(
            List<EventConsumer<?>> all,
            EntityClient client,
            ConsumerAdmin consumers,
            EventStore store,
            EntitySnapshots snapshots) {
        this.replayer = new StateReplayer(store, snapshots);
        this.logs = new StoreAdapter(store);
        for (var each : all)
            if (each instanceof DurableProcess<?, ?> process)
                byType.put(process.type().name(), process);
        this.client = client;
        this.consumers = consumers;
    }

    public List<String> types() {
        return List.copyOf(byType.keySet());
    }

    /** Returns a page of those that have started before this time. */
    public ProcessesView list(String type, ProcessInfo.Status status, Instant before, String cursor) {
        return page(oldestFirst(type, status), before, cursor);
    }

    /** Like {@link #list}, for the processes with unsettled effects, whatever their status is. */
    public ProcessesView listUnsettled(String type, Instant before, String cursor) {
        return page(unsettledOf(type), before, cursor);
    }

    private ListQuery unsettledOf(String type) {
        return ListQuery.of(client, process(type).type())
                .where("unsettled.succeeded", true, false)
                .orderBy("startedAt");
    }

    private ProcessesView page(ListQuery query, Instant before, String cursor) {
        var type = query.request().type().name();
        var page = Failures.await(
                query.where("startedAt.before", before).limit(PAGE).page(cursor));
        var held = held(type);
        var asked = new LinkedHashMap<String, CompletableFuture<CommandOutcome>>();
        for (var id : page.ids()) asked.computeIfAbsent(id, first -> ask(type, id, ProcessService.GET));
        var view = ProcessesView.newBuilder().addAllTypes(types()).setNext(page.next());
        asked.forEach(
                (id, info) -> view.addProcesses(view(new EntityName(type, id).text(), Failures.await(info), held)));
        return view.build();
    }

    /** Returns one process with its timeline. */
    public ProcessView one(String type, String id) {
        var info = require(ask(type, id, ProcessService.GET));
        var name = new EntityName(type, id).text();
        var view = view(name, info, held(type));
        var state = storedState(type, id);
        var run = Calls.run(process(type).type());
        view.setRequest(jsonOf(run.request(), state.getRequest()));
        var result = state.getResult();
        if (result.hasValue()) view.setResult(jsonOf(run.reply(), result.getValue()));
        if (result.hasRejection())
            view.setRejection(result.getRejection().getCode() + ": "
                    + result.getRejection().getMessage());
        if (state.hasEndedAt()) view.setEndedAt(state.getEndedAt());

        var timeline = StateReplayer.join(ProcessTimeline.read(logs, name, state));
        var signals = new ArrayList<ProcessLine>();
        for (var effect : Unsettled.shown(state)) {
            var signal = timeline.takeSignalOf(effect);
            var content = signal.map(Calls::signalOf)
                    .map(process(type).type()::method)
                    .map(rpc -> jsonOf(rpc.request(), signal.orElseThrow().getValue()));
            view.addUnsettled(Unsettled.describe(effect));
            content.ifPresent(json -> signals.add(ProcessLine.newBuilder()
                    .setTime(effect.getTime())
                    .setText("the content of " + effect.getWhat() + ": " + json)
                    .build()));
        }
        timeline.currentWait().ifPresent(view::setWait);
        view.setUnsettledTotal(Unsettled.count(state));
        var awaited = state.getWait().getCall();
        if (awaited.getKind() == ProcessCall.Kind.SIGNAL)
            view.addAllAwaitedSignals(List.of(awaited.getName().split(Calls.OR, -1)));
        view.addAllAwaitedSignals(awaited.getJoin().getSignalsList());
        return view.addAllLines(timeline.lines()).addAllLines(signals).build();
    }

    /** Reads a process from the store, without its owner. Throws as {@link StateReplayer#at} does. */
    public ProcessState storedState(String type, String id) {
        return (ProcessState)
                replayer.at(process(type).entity(), id, StateReplayer.NOW).state();
    }

    /** Returns the conditions of a process in this state. Reads the store. */
    public List<Condition> conditionsOf(String process, ProcessState state) {
        return StateReplayer.join(ProcessConditions.of(logs, process, state));
    }

    /** Returns the oldest processes with unsettled effects, from the index alone. */
    List<String> unsettled(String type, int max) {
        var query = unsettledOf(type).limit(max);
        return Failures.await(query.page("")).ids().stream()
                .distinct()
                .map(id -> new EntityName(type, id).text())
                .toList();
    }

    /** A process that is held because its messages have changed must still be shown. */
    private static String jsonOf(Message prototype, ByteString bytes) {
        try {
            return StateView.of(MessageBytes.parse(prototype, bytes)).toString();
        } catch (InvalidProtocolBufferException unfit) {
            return "unreadable: " + unfit.getMessage();
        }
    }

    private Map<String, HeldView> held(String type) {
        return consumers.view(process(type).name()).stream()
                .flatMap(view -> view.getConsumers(0).getHeldList().stream())
                .filter(each -> each.getAttempts() > 0)
                .collect(Collectors.toMap(HeldView::getEntity, each -> each, (one, same) -> one));
    }

    private ProcessView.Builder view(String entity, CommandOutcome outcome, Map<String, HeldView> held) {
        var view = ProcessView.newBuilder().setEntity(entity).setHeld(held.containsKey(entity));
        var info = ProcessInfo.getDefaultInstance();
        if (outcome instanceof CommandOutcome.Completed completed) {
            info = (ProcessInfo) completed.reply();
            view.setStartedAt(info.getStartedAt())
                    .setRunning(info.getStatus() == ProcessInfo.Status.RUNNING)
                    .setDetail(detail(info))
                    .setCustomStatus(statusOf(EntityName.parse(entity).type(), info));
        } else view.setDetail("does not answer: " + ((Throwable) outcome).getMessage());
        var hold = held.get(entity);
        if (hold != null)
            view.setDetail("is held: " + hold.getFailure()).setAdvice(HoldAdvice.of(hold.getReason(), entity));
        if (hold != null && info.getCancelRequested() && info.getStatus() == ProcessInfo.Status.RUNNING)
            view.setDetail(
                    view.getDetail() + "; its cancellation is stored, so even forced code begins only compensations");
        if (info.getUnsettledTotal() > 0)
            view.setDetail(view.getDetail() + "; unsettled effects: " + info.getUnsettledTotal());
        return view;
    }

    private String statusOf(String type, ProcessInfo info) {
        return ProcessService.statusOf(process(type).type().service())
                .filter(declared -> info.hasCustomStatus())
                .map(message -> jsonOf(
                        DynamicMessage.getDefaultInstance(message),
                        info.getCustomStatus().getValue()))
                .orElse("");
    }

    private static String detail(ProcessInfo info) {
        if (info.getStatus() != ProcessInfo.Status.RUNNING)
            return "was " + info.getStatus().name().toLowerCase(Locale.ROOT) + " at "
                    + textOf(info.getEndedAt())
                    + (info.getStatus() == ProcessInfo.Status.REJECTED
                            ? " with " + info.getRejection().getCode()
                            : "");
        return (info.getWaitsFor().isEmpty() ? "runs" : "waits for " + info.getWaitsFor())
                + (info.hasWaitsUntil() ? " until " + textOf(info.getWaitsUntil()) : "")
                + (info.getCancelRequested() ? ", after its cancellation" : "");
    }

    private static String textOf(Timestamp time) {
        return Calls.instant(time).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Returns when the oldest running process of a type has started. */
    Optional<Instant> oldest(String type) {
        return Failures.await(
                        oldestFirst(type, ProcessInfo.Status.RUNNING).limit(1).ids())
                .stream()
                .findFirst()
                .map(id -> ((ProcessInfo)
                                require(ask(type, id, ProcessService.GET)).reply())
                        .getStartedAt())
                .map(time -> Instant.ofEpochMilli(Timestamps.toMillis(time)));
    }

    public void cancel(String type, String id) {
        require(ask(type, id, ProcessService.CANCEL));
        resolve(type, id, Positions.Resolution.RETRY);
    }

    /** Marks the unsettled effects of a process as settled, if it has this many. With 0, their number does not matter. */
    public void settle(String type, String id, int count) {
        require(ask(type, id, ".Settle", Int32Value.of(count)));
    }

    /** Ends the wait, or the function or compensation that is held. */
    public void abandon(String type, String id) {
        if (isInTurnWithoutHold(type, id) && isHeldByWorker(type, id)) {
            resolve(type, id, Positions.Resolution.RETRY);
            awaitHoldInJournal(type, id);
            if (progress(type, id).filter(now -> !now.getOpen()).isPresent())
                throw Rejection.of(
                        Rejection.Code.FAILED_PRECONDITION, "the process has continued, and is no longer held");
            if (isInAttempt(type, id))
                throw Rejection.of(
                        Rejection.Code.FAILED_PRECONDITION,
                        "the process is in another attempt; repeat this when it is held again");
        }
        require(ask(type, id, ".Abandon"));
        resolve(type, id, Positions.Resolution.RETRY);
    }

    /** Lets the next attempt of a held process repeat what only an operator may repeat, such as a compensation that has failed. */
    public void allowRetry(String process) {
        var name = EntityName.parse(process);
        if (!byType.containsKey(name.type())) return;
        awaitHoldInJournal(name.type(), name.id());
        try {
            require(ask(name.type(), name.id(), ".Retry"));
        } catch (Rejection rejection) {
            // A worker can hold an event of a process that has been removed since.
            if (rejection.code() != Rejection.Code.NOT_FOUND) throw rejection;
        }
    }

    /** A turn in the earlier form has its hold only in the position of its worker. The next attempt adds it to the journal, or ends the turn. */
    private void awaitHoldInJournal(String type, String id) {
        var begun = System.nanoTime();
        while (isInAttempt(type, id) && System.nanoTime() - begun < ATTEMPT_MAX.toNanos())
            LockSupport.parkNanos(ASKED_EVERY.toNanos());
    }

    private boolean isInAttempt(String type, String id) {
        return isInTurnWithoutHold(type, id) && !isHeldByWorker(type, id);
    }

    private boolean isHeldByWorker(String type, String id) {
        return held(type).containsKey(new EntityName(type, id).text());
    }

    private boolean isInTurnWithoutHold(String type, String id) {
        return progress(type, id).filter(now -> now.getOpen() && !now.getHeld()).isPresent();
    }

    private Optional<ProcessProgress> progress(String type, String id) {
        return Failures.await(ask(type, id, ".Progress")) instanceof CommandOutcome.Completed answer
                ? Optional.of((ProcessProgress) answer.reply())
                : Optional.empty();
    }

    /** Returns whether the process was held. */
    public boolean resolve(String type, String id, Positions.Resolution resolution) {
        return consumers.resolve(process(type).name(), new EntityName(type, id).text(), 0, resolution);
    }

    private ListQuery oldestFirst(String type, ProcessInfo.Status status) {
        return ListQuery.of(client, process(type).type())
                .where("status", status)
                .orderBy("startedAt");
    }

    private DurableProcess<?, ?> process(String type) {
        return Objects.requireNonNull(byType.get(type));
    }

    private CompletableFuture<CommandOutcome> ask(String type, String id, String rpc) {
        return ask(
                type,
                id,
                rpc,
                Objects.requireNonNull(process(type).type().method(rpc)).request());
    }

    private CompletableFuture<CommandOutcome> ask(String type, String id, String rpc, Message request) {
        var command = Calls.own(process(type).type(), id, rpc, request);
        return client.ask(command.withKey("", true).withDeadline(Instant.now().plus(COMMAND_MAX)));
    }

    private static CommandOutcome.Completed require(CompletableFuture<CommandOutcome> asked) {
        var outcome = Failures.await(asked);
        if (outcome instanceof RuntimeException failure) throw failure;
        return (CommandOutcome.Completed) outcome;
    }
}
