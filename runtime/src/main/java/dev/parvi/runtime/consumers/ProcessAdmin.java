package dev.parvi.runtime.consumers;

import com.google.protobuf.Empty;
import com.google.protobuf.util.Timestamps;
import dev.parvi.core.positions.Positions;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.process.DurableProcess;
import dev.parvi.process.ProcessEntity;
import dev.parvi.protobuf.HeldView;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessView;
import dev.parvi.protobuf.ProcessesView;
import dev.parvi.protobuf.schema.ProcessService;
import dev.parvi.runtime.history.StateReplayer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Lists and cancels processes for operators, without access rules. All methods block, and throw the failures of entities and lists. */
public final class ProcessAdmin {
    private static final int PAGE = 100;
    private static final Duration COMMAND_MAX = Duration.ofSeconds(5);

    private final Map<String, DurableProcess<?, ?>> byType = new TreeMap<>();
    private final EntityClient client;
    private final ConsumerAdmin consumers;
    private final StateReplayer replayer;

    public ProcessAdmin(
            List<EventConsumer<?>> all, EntityClient client, ConsumerAdmin consumers, StateReplayer replayer) {
        this.replayer = replayer;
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
        var page = Failures.await(oldestFirst(type, status)
                .where("startedAt.before", before)
                .limit(PAGE)
                .page(cursor));
        var held = held(type);
        var asked =
                page.ids().stream().map(id -> ask(type, id, ProcessService.GET)).toList();
        var view = ProcessesView.newBuilder().addAllTypes(types()).setNext(page.next());
        for (var n = 0; n < asked.size(); n++)
            view.addProcesses(view(new EntityName(type, page.ids().get(n)).text(), Failures.await(asked.get(n)), held));
        return view.build();
    }

    /** Returns one process with the calls of the turns that it has ended. */
    public ProcessView one(String type, String id) {
        var info = require(ask(type, id, ProcessService.GET));
        var view = view(new EntityName(type, id).text(), info, held(type));
        var state = (ProcessState)
                replayer.at(process(type).entity(), id, StateReplayer.NOW).state();
        view.addLinesBuilder().setTime(state.getStartedAt()).setText("the start");
        for (var call : state.getCallsList())
            view.addLinesBuilder()
                    .setTime(Timestamps.fromMillis(call.getTimeMillis()))
                    .setText(ProcessEntity.describe(call));
        return view.build();
    }

    /** Returns the failures by entity. */
    private Map<String, String> held(String type) {
        return consumers.view(process(type).name()).stream()
                .flatMap(view -> view.getConsumers(0).getHeldList().stream())
                .filter(each -> each.getAttempts() > 0)
                .collect(Collectors.toMap(HeldView::getEntity, HeldView::getFailure, (one, same) -> one));
    }

    private static ProcessView.Builder view(String entity, CommandOutcome outcome, Map<String, String> held) {
        var view = ProcessView.newBuilder().setEntity(entity).setHeld(held.containsKey(entity));
        if (outcome instanceof CommandOutcome.Completed completed && completed.reply() instanceof ProcessInfo info)
            view.setStartedAt(info.getStartedAt()).setDetail(detail(info));
        else view.setDetail("does not answer: " + ((Throwable) outcome).getMessage());
        return view.getHeld() ? view.setDetail("is held: " + held.get(entity)) : view;
    }

    private static String detail(ProcessInfo info) {
        if (info.getStatus() != ProcessInfo.Status.RUNNING)
            return "was " + info.getStatus().name().toLowerCase(Locale.ROOT) + " at "
                    + Timestamps.toString(info.getEndedAt())
                    + (info.getStatus() == ProcessInfo.Status.REJECTED
                            ? " with " + info.getRejection().getCode()
                            : "");
        return (info.getWaitsFor().isEmpty() ? "runs" : "waits for " + info.getWaitsFor())
                + (info.hasWaitsUntil() ? " until " + Timestamps.toString(info.getWaitsUntil()) : "")
                + (info.getCancelRequested() ? ", after its cancellation" : "");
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

    /** A held process sees its cancellation at its next attempt, so that follows at once. */
    public void cancel(String type, String id) {
        require(ask(type, id, ProcessService.CANCEL));
        consumers.resolve(process(type).name(), new EntityName(type, id).text(), 0, Positions.Resolution.RETRY);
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
        EntityType<?, ?> of = process(type).type();
        return client.ask(new EntityCommand(
                of,
                id,
                Objects.requireNonNull(of.method(rpc)),
                Empty.getDefaultInstance(),
                "",
                true,
                EntityCommand.ANY_REVISION,
                Instant.now().plus(COMMAND_MAX),
                "",
                ""));
    }

    private static CommandOutcome.Completed require(CompletableFuture<CommandOutcome> asked) {
        var outcome = Failures.await(asked);
        if (outcome instanceof RuntimeException failure) throw failure;
        return (CommandOutcome.Completed) outcome;
    }
}
