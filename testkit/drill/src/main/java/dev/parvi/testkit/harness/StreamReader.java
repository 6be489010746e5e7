package dev.parvi.testkit.harness;

import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.testkit.history.Sightings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Subscribes to one entity as a browser does: when the stream breaks or is silent, it reconnects to another node with the last revision
 * received.
 */
public final class StreamReader {
    /** Nodes send a heartbeat every 15 seconds. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(20);

    private static final Duration PAUSE = Duration.ofMillis(200);

    private final ClientGroup clients;
    private final String name;
    private final String type;
    private final String id;
    private final boolean wantsSnapshot;
    private final List<String> snapshots = new CopyOnWriteArrayList<>();
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicReference<@Nullable InputStream> connection = new AtomicReference<>();

    /** Null until a wanted snapshot has shown where the events begin. */
    private volatile @Nullable Sightings sightings;

    private volatile String firstId = "";
    private volatile String lastId = "";
    private volatile long receivedNanos = System.nanoTime();
    private volatile boolean isOver;
    private volatile boolean isForbidden;

    StreamReader(ClientGroup clients, String name, String type, String id, boolean wantsSnapshot) {
        this.clients = clients;
        this.name = name;
        this.type = type;
        this.id = id;
        this.wantsSnapshot = wantsSnapshot;
        this.sightings = wantsSnapshot ? null : clients.history().stream(name, type, id, 1);
    }

    /** Returns the entity's type and id, joined by a slash, as in the store. */
    public String entity() {
        return new EntityName(type, id).text();
    }

    /** Returns whether the rules of the entity type forbid the stream to this principal. */
    public boolean isForbidden() {
        return isForbidden;
    }

    /** Returns the data of the snapshots that have arrived. */
    public List<String> snapshots() {
        return List.copyOf(snapshots);
    }

    /** Returns the id of the first event or snapshot, or an empty string if none has arrived. */
    public String firstId() {
        return firstId;
    }

    /** Returns how often a node has answered the request for the stream. */
    public int connections() {
        return connections.get();
    }

    /** @param head a place in the journal */
    boolean hasReached(long head) {
        var last = lastId;
        if (last.isEmpty()) return head == 0 && !wantsSnapshot;
        return new ShownRevision(Long.parseLong(last)).place() >= head;
    }

    void read() {
        while (!isOver && !isForbidden) {
            try {
                Thread.sleep(PAUSE);
                follow(clients.nodes().choose());
            } catch (IOException | UncheckedIOException broken) {
                receivedNanos = System.nanoTime();
            } catch (InterruptedException over) {
                return;
            }
        }
    }

    private void follow(String node) throws IOException, InterruptedException {
        receivedNanos = System.nanoTime();
        var answer = clients.sender().events(node, type, id, wantsSnapshot ? "?snapshot=true" : "", lastId);
        connections.incrementAndGet();
        try (var body = answer.body();
                var lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
            connection.set(body);
            isForbidden = answer.statusCode() == 403;
            if (answer.statusCode() != 200) return;
            for (var line = lines.readLine(); line != null && !isOver; line = lines.readLine()) onLine(line);
        } finally {
            connection.set(null);
        }
    }

    private void onLine(String line) {
        receivedNanos = System.nanoTime();
        if (wantsSnapshot && line.startsWith("data: ") && line.contains("\"snapshot\":"))
            snapshots.add(line.substring(6));
        if (!line.startsWith("id: ")) return;
        var revision = Long.parseLong(line.substring(4));
        var known = sightings;
        if (known == null) sightings = clients.history().stream(name, type, id, revision + 1);
        else known.saw(revision);
        if (firstId.isEmpty()) firstId = line.substring(4);
        lastId = line.substring(4);
    }

    void closeIfSilent() {
        if (System.nanoTime() - receivedNanos > SILENCE_MAX.toNanos()) leave();
    }

    /** Stops reading, after there was time for all stored events to arrive. */
    void end() {
        close();
        var known = sightings;
        if (known != null && !isForbidden) known.ranToTheEnd();
    }

    void close() {
        isOver = true;
        leave();
    }

    private void leave() {
        var open = connection.getAndSet(null);
        if (open == null) return;
        try {
            open.close();
        } catch (IOException broken) {
            receivedNanos = System.nanoTime();
        }
    }
}
