package dev.parvi.testkit.history;

import dev.parvi.entity.util.EntityName;
import dev.parvi.testkit.history.Operation.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Records what clients sent and which answers they got. Thread-safe.
 *
 * <p>All clients must run in one process, because {@link System#nanoTime} orders the operations. An operation takes about 80 bytes plus its
 * key; nothing is dropped.
 */
public final class History {
    private final LongSupplier clock;
    private final long origin;
    private final Map<String, String> names = new ConcurrentHashMap<>();
    private final List<Operation> operations = new ArrayList<>();
    private final List<Sightings> streams = new ArrayList<>();

    public History() {
        this(System::nanoTime);
    }

    History(LongSupplier clock) {
        this.clock = clock;
        this.origin = clock.getAsLong();
    }

    /**
     * Records that a command is sent for the first time. Retries with the same key belong to the same operation.
     *
     * @param method the rpc's name as in the {@code .proto}, such as {@code Withdraw}, or {@link dev.parvi.entity.EntityType#DELETION}
     * @param key the idempotency key; empty if the client chose none
     */
    public Operation command(String client, String type, String id, String method, String key) {
        return begin(Kind.COMMAND, client, type, id, method, key);
    }

    /** Records a query whose answer may be stale, such as one through a cache. It only shows stored events. */
    public Operation query(String client, String type, String id, String method) {
        return begin(Kind.QUERY, client, type, id, method, "");
    }

    /** Records a query whose answer must not be stale, as that of every query to a node. */
    public Operation confirmedQuery(String client, String type, String id, String method) {
        return begin(Kind.CONFIRMED_QUERY, client, type, id, method, "");
    }

    /**
     * Records that a reader subscribes to an entity.
     *
     * @param firstRevision the first revision expected: the one after {@code Last-Event-ID}, or after a snapshot
     */
    public Sightings stream(String reader, String type, String id, long firstRevision) {
        var sightings = new Sightings(reader, nameOf(type, id), firstRevision);
        synchronized (streams) {
            streams.add(sightings);
        }
        return sightings;
    }

    /** Returns all operations in the order in which they began. */
    public List<Operation> operations() {
        synchronized (operations) {
            return List.copyOf(operations);
        }
    }

    /** Returns what each subscriber received. */
    public List<Sightings> streams() {
        synchronized (streams) {
            return List.copyOf(streams);
        }
    }

    /** Returns every entity with an operation or a stream, as type, slash and id. */
    public Set<String> entities() {
        return new TreeSet<>(names.keySet());
    }

    /** Returns the nanoseconds since this history began. All times of the history use this unit. */
    public long nowNanos() {
        return clock.getAsLong() - origin;
    }

    /** Maps each key to the entity that its command was sent to. If a key was sent to several entities, the last one counts. */
    Map<String, String> entitiesByKey() {
        var byKey = new HashMap<String, String>();
        for (var operation : operations()) byKey.put(operation.key(), operation.entity());
        byKey.remove("");
        return byKey;
    }

    private Operation begin(Kind kind, String client, String type, String id, String method, String key) {
        var entity = nameOf(type, id);
        synchronized (operations) {
            var operation = new Operation(this, kind, client, entity, method, key, nowNanos());
            operations.add(operation);
            return operation;
        }
    }

    /** Interns entity names, so that a million operations do not hold a million strings. */
    private String nameOf(String type, String id) {
        return names.computeIfAbsent(new EntityName(type, id).text(), name -> name);
    }
}
