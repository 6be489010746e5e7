package dev.parvi.runtime.management;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.parvi.core.logs.ErasedEvents;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.Entity;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EntitySnapshots;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.Expiry;
import dev.parvi.protobuf.IdleEntity;
import dev.parvi.protobuf.Tombstone;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.history.ShownRevisions;
import dev.parvi.runtime.history.StateReplayer;
import dev.parvi.runtime.history.StateReplayer.StateAt;
import dev.parvi.runtime.history.StateView;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The routes of the management port for the history of entities, without private fields. */
public final class HistoryRoutes {
    private static final int EVENTS_MAX = 1_000;
    private static final int EVENTS = 100;
    /** Further events are listed without their contents. */
    private static final long CONTENT_BYTES_MAX = 4 << 20;

    private final Map<String, Entity<?, ?>> entities = new TreeMap<>();
    private final EventStore store;
    private final EntitySnapshots snapshots;

    public HistoryRoutes(List<Entity<?, ?>> entities, EventStore store, EntitySnapshots snapshots) {
        entities.forEach(entity -> this.entities.put(entity.type().name(), entity));
        this.store = store;
        this.snapshots = snapshots;
    }

    public void addTo(ManagementServer server) {
        server.onSlow("GET", "/history/**", request -> answer(request, this::history))
                .onSlow("GET", "/state/**", request -> answer(request, this::state));
    }

    private Answer answer(Request request, Handler handler) {
        return Answer.refusal(request, List.copyOf(entities.keySet()))
                .orElseGet(() -> reading(() -> handler.call(
                        Objects.requireNonNull(entities.get(request.entityType())), request.entityId(), request)));
    }

    /** Turns wrong parameters and failures of the store into problems. */
    static Answer reading(Supplier<Answer> work) {
        try {
            return work.get();
        } catch (IllegalArgumentException wrong) {
            return Answer.problem(400, "invalid-parameter", NodeSettings.sentence(wrong.getMessage()));
        } catch (DamagedRecord damaged) {
            return Answer.problem(422, "unreadable", NodeSettings.sentence(damaged.getMessage()));
        } catch (CommandPipeline.Unreplayable unreadable) {
            return Answer.problem(422, "unreadable", NodeSettings.sentence(unreadable.reason()));
        } catch (NotServing refused) {
            return Answer.problem(503, "not-serving", NodeSettings.sentence(refused.reason()));
        } catch (CompletionException unavailable) {
            return Answer.problem(503, "not-serving", "The store does not answer: " + unavailable.getMessage() + ".");
        }
    }

    private Answer state(Entity<?, ?> entity, String id, Request request) {
        var replayer = new StateReplayer(store, snapshots);
        var at = replayer.at(entity, id, request.query().getOrDefault("at", StateReplayer.NOW));
        var since = Optional.ofNullable(request.query().get("since")).map(when -> replayer.at(entity, id, when));
        var name = new EntityName(entity.type().name(), id).text();
        var first = firstShown(name);
        for (var revision : List.of(at.revision(), since.orElse(at).revision()))
            if (revision > 0 && new ShownRevision(revision).place() < first)
                throw new IllegalArgumentException("revision " + revision + " of " + name + " is deleted or erased");
        return Answer.json(200, fields(at, since.orElse(null)));
    }

    private long firstShown(String entity) {
        return ErasedEvents.firstShown(StateReplayer.join(new StoreAdapter(store).last(entity)));
    }

    /** Returns a moment as the fields of a JSON object, with the changes since an earlier moment if there is one. */
    public static Json.Fields fields(StateAt at, @Nullable StateAt since) {
        return json -> {
            json.writeNumberField("revision", at.revision());
            if (at.time() != null) json.writeStringField("time", at.time().toString());
            json.writeStringField("method", at.method());
            json.writeStringField("principal", at.principal());
            json.writeBooleanField("deleted", at.isDeleted());
            StateView.of(at.state()).writeTo(json, "state");
            if (since == null) return;
            json.writeNumberField("sinceRevision", since.revision());
            json.writeArrayFieldStart("changes");
            for (var change : StateView.changes(since.state(), at.state())) {
                json.writeStartObject();
                json.writeStringField("path", change.path());
                json.writeStringField("before", change.before());
                json.writeStringField("after", change.after());
                json.writeEndObject();
            }
            json.writeEndArray();
        };
    }

    private Answer history(Entity<?, ?> entity, String id, Request request) {

        var max = request.number("max", EVENTS, EVENTS_MAX);
        var name = new EntityName(entity.type().name(), id).text();
        var revisions = new ShownRevisions(store);
        var from = Math.max(from(request, name, revisions), firstShown(name));
        var events = new ArrayList<Row>();
        var bytes = new AtomicLong();
        Consumer<StoredEvent> add = stored -> {
            var event = StoredEvents.record(stored).toBuilder().clearOutcome().clearCheckpoint();
            var isOmitted = bytes.getAndAdd(event.getPayload().size()) > CONTENT_BYTES_MAX;
            if (isOmitted) event.clearPayload();
            events.add(new Row(ShownRevisions.of(stored), stored.revision(), event.build(), isOmitted));
        };
        var head = StateReplayer.join(revisions
                .head(name)
                .thenCombine(store.replay(name, from, Long.MAX_VALUE, max, add), (found, done) -> found));
        return Answer.json(200, json -> {
            json.writeNumberField("revision", head);
            json.writeArrayFieldStart("events");
            for (var event : events) write(json, entity, event);
            json.writeEndArray();
        });
    }

    /** Returns the place of the first event to show. {@code #5} is the fifth event, whatever its revision is. */
    private static long from(Request request, String entity, ShownRevisions revisions) {
        var text = request.query().getOrDefault("from", "");
        if (text.matches("#[1-9]\\d{0,17}")) return Long.parseLong(text.substring(1));
        return StateReplayer.join(revisions.placeUpTo(entity, request.number("from", 1, Long.MAX_VALUE) - 1)) + 1;
    }

    private static void write(JsonGenerator json, Entity<?, ?> entity, Row row) throws IOException {
        json.writeStartObject();
        json.writeNumberField("revision", row.revision);
        var event = row.event;
        json.writeStringField(
                "time", Instant.ofEpochMilli(event.getTimeMillis()).toString());
        json.writeStringField("method", event.getMethod());
        json.writeStringField("principal", event.getPrincipal());
        json.writeStringField("trace", event.getTrace());
        if (OwnEvents.forgets(event, row.place)) json.writeBooleanField("forgets", true);
        var message = StoredEvents.message(entity.type(), event);
        if (message == null) json.writeNullField("event");
        else if (message instanceof Tombstone) json.writeStringField("event", "deleted");
        else if (message instanceof Expiry) json.writeStringField("event", "expired");
        else if (message instanceof IdleEntity) json.writeStringField("event", "checkpoint");
        else if (row.isOmitted) json.writeStringField("event", "omitted");
        else StateView.of(message).writeTo(json, "event");
        json.writeEndObject();
    }

    private record Row(long revision, long place, EventRecord event, boolean isOmitted) {}

    private interface Handler {
        Answer call(Entity<?, ?> entity, String id, Request request);
    }
}
