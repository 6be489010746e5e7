package dev.parvi.runtime.management;

import com.google.protobuf.util.Timestamps;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.logs.RemovalReason;
import dev.parvi.core.removal.Copies;
import dev.parvi.core.removal.RetentionPass;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.protobuf.RetentionView;
import dev.parvi.protobuf.StoredEntity;
import dev.parvi.protobuf.TypeStorage;
import dev.parvi.runtime.history.StateReplayer;
import dev.parvi.runtime.history.TypeSize;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The routes of the management port for the sizes of types and the removal of old data. Any node can answer them from the store. */
public final class RetentionRoutes {
    private final EventStore store;
    private final Logs logs;
    private final Supplier<String> obstacle;
    private final Map<String, EntityType<?, ?>> types = new TreeMap<>();

    /** @param obstacle returns why nothing is removed at the moment, or an empty string */
    public RetentionRoutes(EventStore store, List<EntityType<?, ?>> types, Supplier<String> obstacle) {
        this.store = store;
        this.obstacle = obstacle;
        this.logs = new StoreAdapter(store);
        types.forEach(type -> this.types.put(type.name(), type));
    }

    public void addTo(ManagementServer server) {
        server.onSlow("GET", "/retention", request -> HistoryRoutes.reading(this::all))
                .onSlow("GET", "/retention/*", request -> HistoryRoutes.reading(() -> size(request)))
                .onSlow("POST", "/retention/release", request -> HistoryRoutes.reading(() -> release(request)));
    }

    private Answer all() {
        var view = RetentionView.newBuilder();
        types.values().forEach(type -> view.addTypes(status(type)));
        StateReplayer.join(Copies.read(logs))
                .times()
                .forEach((name, millis) -> view.putCopies(name, Timestamps.fromMillis(millis)));
        return ExplainRoutes.json(view);
    }

    private Answer size(Request request) {
        var type = types.get(request.rest());
        if (type == null)
            return Answer.problem(
                    404,
                    "unknown-entity-type",
                    "There is no type \"" + request.rest() + "\", only " + String.join(", ", types.keySet()) + ".");
        var storage = status(type);
        try {
            TypeSize.count(store, request.query().getOrDefault("cursor", ""), storage);
        } catch (LostCursor lost) {
            throw new IllegalArgumentException("cursor is not valid: " + lost.reason(), lost);
        }
        return ExplainRoutes.json(storage);
    }

    private TypeStorage.Builder status(EntityType<?, ?> type) {
        var storage = TypeStorage.newBuilder().setType(type.name());
        if (type.retention().isDeclared()) storage.setRetention(type.retention().toString());
        if (RemovalReason.anyAppliesTo(type)) {
            var replies = StateReplayer.join(RetentionPass.statusOfReplies(logs, type.name()));
            storage.setHeld(replies.getLastHeld()).addAllReasons(replies.getLastReasonsList());
        }
        if (type.retention().window() == null) return storage;
        var status = StateReplayer.join(RetentionPass.statusOf(logs, type.name()));
        if (status.getCompleteMillis() > 0) storage.setComplete(Timestamps.fromMillis(status.getCompleteMillis()));
        var reason = obstacle.get();
        if (!reason.isEmpty()) return storage.addReasons(reason);
        var isWorseNow = status.getHeld() > status.getLastHeld();
        return storage.setHeld(storage.getHeld() + (isWorseNow ? status.getHeld() : status.getLastHeld()))
                .addAllReasons(isWorseNow ? status.getReasonsList() : status.getLastReasonsList());
    }

    private Answer release(Request request) {
        var name = request.bodyText().strip();
        if (!StateReplayer.join(Copies.read(logs)).times().containsKey(name))
            return Answer.problem(
                    404,
                    "unknown-copy",
                    "No backup or standby has the name \"" + name + "\"; parvi retention lists them.");
        StateReplayer.join(Copies.release(logs, name));
        return Answer.json(200, json -> json.writeStringField("released", name));
    }

    /** Adds what the retention of its type has left of an entity. */
    static CompletableFuture<StoredEntity> describe(
            Logs logs, EntityType<?, ?> type, String entity, StoredEntity known) {
        if (!type.retention().isDeclared()) return CompletableFuture.completedFuture(known);
        var stored = known.toBuilder().setRetention(type.retention().toString());
        var head = new ShownRevision(known.getRevision()).place();
        return logs.read(entity, 1, head, 1)
                .thenCombine(logs.read(entity, Math.max(1, head), head, 1), (first, last) -> {
                    if (first.isEmpty() || last.isEmpty()) return stored.build();
                    return stored.setFirstRevision(first.get(0).shownRevision())
                            .setFirstTime(
                                    Timestamps.fromMillis(first.get(0).event().getTimeMillis()))
                            .setExpired(OwnEvents.isExpiry(last.get(0).event()))
                            .setErasing(first.get(0).revision()
                                    < last.get(0).event().getForgotten())
                            .build();
                });
    }
}
