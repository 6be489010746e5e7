package dev.parvi.runtime.management;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Timestamps;
import dev.parvi.core.conditions.Conditions;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EntitySnapshots;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.persistence.pekko.EventStoreExtension;
import dev.parvi.process.journal.Unsettled;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.Explanation;
import dev.parvi.protobuf.Shards;
import dev.parvi.protobuf.StoredEntity;
import dev.parvi.protobuf.Top;
import dev.parvi.protobuf.TopRow;
import dev.parvi.runtime.code.StoredSchemas;
import dev.parvi.runtime.consumers.ConsumerAdmin;
import dev.parvi.runtime.consumers.ProcessAdmin;
import dev.parvi.runtime.consumers.Timelines;
import dev.parvi.runtime.history.ShownRevisions;
import dev.parvi.sharding.explain.Explainer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** The routes of the management port that explain entities. Each node can answer for the entities of all nodes. */
public final class ExplainRoutes {
    private static final Duration STORE_MAX = Duration.ofSeconds(3);
    private static final int TOP_MAX = 50;
    static final JsonFormat.Printer JSON =
            JsonFormat.printer().alwaysPrintFieldsWithNoPresence().omittingInsignificantWhitespace();

    private final Explainer explainer;
    private final RecentResult<Top> top;
    private final RecentResult<Shards> shards;
    private final EventStore store;
    private final EntitySnapshots snapshots;
    private final ConsumerAdmin consumers;
    private final ProcessAdmin processes;
    private final List<String> types;
    private final Map<String, EntityType<?, ?>> served = new HashMap<>();
    private final Timelines timelines;
    private final ConditionSource ofCluster;
    private final Map<String, String> unserved;

    public ExplainRoutes(
            NodeComponents node,
            Explainer explainer,
            ConsumerAdmin consumers,
            ProcessAdmin processes,
            Timelines timelines,
            ConditionSource conditions,
            List<EntityType<?, ?>> served) {
        served.forEach(type -> this.served.put(type.name(), type));
        this.explainer = explainer;
        this.top = new RecentResult<>(() -> explainer.top(TOP_MAX));
        this.store = node.store();
        this.snapshots = EventStoreExtension.of(node.system()).snapshots();
        this.consumers = consumers;
        this.processes = processes;
        this.types = node.shownTypes();
        this.timelines = timelines;
        this.ofCluster = conditions;
        this.unserved = node.unservedTypes();
        this.shards = new RecentResult<>(() -> explainer.shards(types));
    }

    public void addTo(ManagementServer server) {
        server.onSlow("GET", "/explain/**", this::explain)
                .onSlow("GET", "/top", this::top)
                .onSlow("GET", "/shards", request -> json(shards.take()));
    }

    private Answer explain(Request request) {
        var nearest = unserved.get(request.entityType());
        if (nearest != null)
            return Answer.problem(404, "unknown-entity-type", StoredSchemas.describe(request.entityType(), nearest));
        return Answer.refusal(request, types).orElseGet(() -> explain(request.entityType(), request.entityId()));
    }

    /** Programs take the code of a finding as a statement about the entity. So a condition of other entities is no finding, and neither is a repetition. */
    private static boolean addsTo(List<Condition> own, String entity, Condition ofCluster) {
        return ofCluster.getEntitiesCount() == 0
                || ofCluster.getEntitiesList().contains(entity)
                        && own.stream().noneMatch(found -> found.getName().equals(ofCluster.getName()));
    }

    private Answer explain(String type, String id) {
        var entity = new EntityName(type, id).text();
        var stored = stored(Objects.requireNonNull(served.get(type)), entity);
        var known = explainer.explain(type, id).join().setStored(stored.join());
        known.setProcess(processes.types().contains(type));
        var ofWork = known.getStored().getRevision() > 0 ? addWork(known, entity) : List.<Condition>of();
        var own = Conditions.merged(Stream.concat(Explainer.diagnose(known).stream(), ofWork.stream())
                .toList());
        var all = Stream.concat(own.stream(), ofCluster.latest(0).stream().filter(Conditions::isProblem))
                .toList();
        var findings = all.stream()
                .filter(each -> own.contains(each) || addsTo(own, entity, each))
                .toList();
        return json(known.addAllConditions(all).addAllFindings(Conditions.findingsOf(findings)));
    }

    /** Adds what waits for consumers. Returns what has failed or was given up for the entity. */
    private List<Condition> addWork(Explanation.Builder known, String entity) {
        try {
            consumers.explain(entity, known);
            if (!known.getProcess()) return timelines.givenUpFor(entity);
            var state = processes.storedState(known.getEntityType(), known.getEntityId());
            known.setUnsettled(Unsettled.count(state));
            return processes.conditionsOf(entity, state);
        } catch (CompletionException
                | NotServing
                | DamagedRecord
                | CommandPipeline.Unreplayable
                | IllegalArgumentException unread) {
            // The store has answered if a record is damaged. The entity reports that when it is loaded.
            if (known.getProcess() || !(Failures.cause(unread) instanceof DamagedRecord))
                known.getStoredBuilder().setProblem(describe(unread));
            return List.of();
        }
    }

    private CompletableFuture<StoredEntity> stored(EntityType<?, ?> type, String entity) {
        return new ShownRevisions(store)
                .head(entity)
                .thenCombine(snapshots.load(entity, SnapshotRange.ALL), ExplainRoutes::stored)
                .thenCombine(
                        new StoreAdapter(store).last(entity),
                        (known, last) -> known.toBuilder()
                                .setDeleted(last.filter(Logs.Entry::isTombstone).isPresent())
                                .build())
                .thenCompose(known -> RetentionRoutes.describe(new StoreAdapter(store), type, entity, known))
                .orTimeout(STORE_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure ->
                        StoredEntity.newBuilder().setProblem(describe(failure)).build());
    }

    private static StoredEntity stored(long head, Optional<EntitySnapshots.Loaded> snapshot) {
        var stored = StoredEntity.newBuilder().setRevision(head);
        snapshot.ifPresent(loaded -> {
            var found = loaded.stored();
            stored.setSnapshotRevision(ShownRevision.of(
                                    found.revision(),
                                    loaded.envelope().getSnapshot().getGeneration())
                            .value())
                    .setSnapshotTime(Timestamps.fromMillis(found.time().toEpochMilli()))
                    .setSnapshotBytes(found.record().size());
        });
        return stored.build();
    }

    private static String describe(Throwable failure) {
        var cause = Failures.cause(failure);
        if (cause instanceof TimeoutException) return "no answer within " + STORE_MAX.toSeconds() + " s";
        return Optional.ofNullable(cause.getMessage()).orElseGet(cause::toString);
    }

    /** Returns the statistics without the internal entities of nodes. */
    private Answer top(Request request) {
        var full = top.take().toBuilder();
        var entities = full.getEntitiesList().stream().filter(this::isShown).toList();
        var shown = full.getTypesList().stream()
                .filter(row -> types.contains(row.getName()))
                .toList();
        for (var node : full.getNodesBuilderList())
            node.setCommandsPerSecond(perSecond(node.getTypesList()))
                    .clearEntities()
                    .clearTypes();
        return json(full.clearEntities().addAllEntities(entities).clearTypes().addAllTypes(shown));
    }

    private double perSecond(List<TopRow> ofTypes) {
        return ofTypes.stream()
                .filter(row -> types.contains(row.getName()))
                .mapToDouble(TopRow::getCommandsPerSecond)
                .sum();
    }

    private boolean isShown(TopRow entity) {
        return types.stream().anyMatch(type -> entity.getName().startsWith(EntityName.prefixOf(type)));
    }

    public static Answer json(MessageOrBuilder message) {
        try {
            return Answer.text(200, "application/json", JSON.print(message));
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
