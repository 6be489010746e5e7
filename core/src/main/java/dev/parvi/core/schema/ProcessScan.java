package dev.parvi.core.schema;

import static dev.parvi.protobuf.schema.ProcessService.RUN;
import static dev.parvi.protobuf.schema.StoredData.REPLIES;
import static dev.parvi.protobuf.schema.StoredData.REQUESTS;

import com.google.protobuf.ByteString;
import dev.parvi.core.schema.SchemaCheck.Problem;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.CommandPipeline.Unreplayable;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.process.ProcessEntity;
import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.schema.ProcessService;
import dev.parvi.protobuf.schema.StoredData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Searches the states of processes for requests and replies that a release would misread. */
final class ProcessScan {
    private static final int PAGE = 500;
    /** A request or reply that a process keeps, with the entity type and the rpc that declare it. */
    record Kept(StoredData data, String entityType, String rpc, ByteString bytes) {}

    private final EventStore store;
    private final List<EntityType<?, ?>> processes;
    private final Function<Kept, Collection<String>> misread;
    private final Map<String, Problem> problems = new LinkedHashMap<>();

    /** @param misread returns the changes that affect a message */
    ProcessScan(EventStore store, Collection<EntityType<?, ?>> types, Function<Kept, Collection<String>> misread) {
        this.store = store;
        this.processes = types.stream().filter(EntityType::isProcess).toList();
        this.misread = misread;
    }

    /** Searches all processes, until one of the limits is reached. */
    List<Problem> search(int problemsMax, Duration timeMax) {
        var begin = System.nanoTime();
        var progress = new ScanProgress("Comparing the stored processes with their messages");
        for (var type : processes) {
            var cursor = "";
            do {
                if (problems.size() >= problemsMax || System.nanoTime() - begin > timeMax.toNanos()) break;
                var from = cursor;
                var page = read(() -> store.entities(EntityName.prefixOf(type.name()), from, PAGE));
                page.entities().forEach(extent -> check(type, extent));
                progress.add(page.entities().size());
                cursor = page.next();
            } while (!cursor.isEmpty());
        }
        return List.copyOf(problems.values());
    }

    private void check(EntityType<?, ?> type, EntityExtent extent) {
        for (var kept : keptIn(type.name(), stateOf(type, extent)))
            for (var what : misread.apply(kept))
                problems.putIfAbsent(
                        what,
                        new Problem(
                                "Stored " + kept.data(), kept.entityType(), what, "the process " + extent.entity()));
    }

    /** An ended process still compares its request with the request of a repeated {@code Run}, and answers with its result. */
    private List<Kept> keptIn(String type, ProcessState state) {
        if (state.getStatus() == ProcessInfo.Status.STATUS_UNSPECIFIED) return List.of();
        var kept = new ArrayList<>(List.of(new Kept(REQUESTS, type, RUN, state.getRequest())));
        if (state.getRuns() > 0) kept.add(new Kept(REQUESTS, type, RUN, state.getFirstRequest()));
        if (state.getResult().hasValue())
            kept.add(new Kept(REPLIES, type, RUN, state.getResult().getValue()));
        if (state.hasCustomStatus()) kept.add(new Kept(REPLIES, type, ProcessService.STATUS, state.getCustomStatus()));
        if (!state.hasEndedAt())
            Stream.concat(state.getCallsList().stream(), state.getSignalsList().stream())
                    .filter(ProcessCall::hasValue)
                    .forEach(call -> keptIn(type, call).ifPresent(kept::add));
        return kept;
    }

    private Optional<Kept> keptIn(String type, ProcessCall call) {
        return switch (call.getKind()) {
            case SIGNAL, TASKS -> Optional.of(new Kept(REQUESTS, type, Calls.signalOf(call), call.getValue()));
            case PROCESS ->
                Optional.of(new Kept(REPLIES, EntityName.parse(call.getName()).type(), RUN, call.getValue()));
            case COMMAND -> {
                var name = call.getName().split(" of ", 2);
                var target = EntityName.parse(name[1]).type();
                // The reply to the start of a child is empty. Its result is a call of its own.
                yield name[0].equals(RUN)
                                && processes.stream()
                                        .anyMatch(child -> child.name().equals(target))
                        ? Optional.empty()
                        : Optional.of(new Kept(REPLIES, target, name[0], call.getValue()));
            }
            default -> Optional.empty();
        };
    }

    private ProcessState stateOf(EntityType<?, ?> type, EntityExtent extent) {
        var entity = new ProcessEntity() {
            @Override
            @SuppressWarnings("unchecked")
            public EntityType<ProcessState, ProcessEvent> type() {
                return (EntityType<ProcessState, ProcessEvent>) type;
            }
        };
        var pipeline =
                CommandPipeline.of(entity, EntityName.parse(extent.entity()).id(), CommandPipeline.Limits.NO_OUTCOMES);
        try {
            List<StoredEvent> page;
            do {
                page = read(() -> {
                    var events = new ArrayList<StoredEvent>();
                    return store.replay(extent.entity(), pipeline.revision() + 1, extent.head(), PAGE, events::add)
                            .thenApply(done -> events);
                });
                for (var event : page) pipeline.replay(StoredEvents.record(event), event.revision());
            } while (!page.isEmpty() && pipeline.revision() < extent.head());
        } catch (Unreplayable quarantined) {
            // This release will not run the process, so it cannot misread it.
            return ProcessState.getDefaultInstance();
        }
        return pipeline.isDeleted() ? ProcessState.getDefaultInstance() : pipeline.state();
    }

    private static <T> T read(Supplier<CompletableFuture<T>> request) {
        return UnusableStore.retryFor(() -> StoreReads.get(request.get()), EventScan.TIMEOUT);
    }
}
