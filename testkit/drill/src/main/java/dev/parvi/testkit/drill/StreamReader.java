package dev.parvi.testkit.drill;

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
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Subscribes to one entity as a browser does: when the stream breaks or is silent, it reconnects to another node with the last revision
 * received.
 */
final class StreamReader implements Runnable {
    /** Nodes send a heartbeat every 15 seconds. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(20);

    private static final Duration PAUSE = Duration.ofMillis(200);

    private final NodeChoice nodes;
    private final Sender sender;
    private final String type;
    private final String id;
    private final Sightings sightings;
    private final Random random = new Random();
    private final AtomicReference<@Nullable InputStream> connection = new AtomicReference<>();
    private volatile long last;
    private volatile long receivedNanos = System.nanoTime();
    private volatile boolean isOver;
    private volatile boolean isForbidden;

    StreamReader(NodeChoice nodes, Sender sender, String type, String id, Sightings sightings) {
        this.nodes = nodes;
        this.sender = sender;
        this.type = type;
        this.id = id;
        this.sightings = sightings;
    }

    /** Returns the entity's type and id, joined by a slash, as in the store. */
    String entity() {
        return new EntityName(type, id).text();
    }

    /** Returns whether the rules of the entity type forbid the stream to this principal. */
    boolean isForbidden() {
        return isForbidden;
    }

    /** Returns the place in the journal of the last event received. */
    long last() {
        return new ShownRevision(last).place();
    }

    @Override
    public void run() {
        while (!isOver && !isForbidden) {
            try {
                Thread.sleep(PAUSE.toMillis());
                follow(nodes.choose(random));
            } catch (IOException | UncheckedIOException broken) {
                receivedNanos = System.nanoTime();
            } catch (InterruptedException over) {
                return;
            }
        }
    }

    private void follow(String node) throws IOException, InterruptedException {
        receivedNanos = System.nanoTime();
        var answer = sender.events(nodes.url(node), type, id, last);
        try (var body = answer.body();
                var lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
            connection.set(body);
            isForbidden = answer.statusCode() == 403;
            if (answer.statusCode() != 200) return;
            for (var line = lines.readLine(); line != null && !isOver; line = lines.readLine()) read(line);
        } finally {
            connection.set(null);
        }
    }

    private void read(String line) {
        receivedNanos = System.nanoTime();
        if (!line.startsWith("id: ")) return;
        last = Long.parseLong(line.substring(4));
        sightings.saw(last);
    }

    /** Closes a connection that was silent for too long. Call it regularly. */
    void closeIfSilent() {
        if (System.nanoTime() - receivedNanos > SILENCE_MAX.toNanos()) leave();
    }

    /** Stops reading, after there was time for all stored events to arrive. */
    void close() {
        isOver = true;
        if (!isForbidden) sightings.ranToTheEnd();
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
