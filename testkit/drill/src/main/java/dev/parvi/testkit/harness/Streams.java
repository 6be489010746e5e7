package dev.parvi.testkit.harness;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/** Subscribers of entities, which record what they receive in the history. They read on after the commands of a run have ended. */
public final class Streams implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final ClientGroup clients;
    private final List<StreamReader> readers = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("silent-streams").daemon().factory());

    public Streams(ClientGroup clients) {
        this.clients = clients;
        timer.scheduleWithFixedDelay(() -> readers.forEach(StreamReader::closeIfSilent), 1, 1, TimeUnit.SECONDS);
    }

    /** Subscribes to all events of the entity. */
    public StreamReader follow(String type, String id) {
        return start(type, id, false);
    }

    /** Subscribes to the current state of the entity, and to its later events. */
    public StreamReader followFromSnapshot(String type, String id) {
        return start(type, id, true);
    }

    private StreamReader start(String type, String id, boolean wantsSnapshot) {
        var name = "reader " + readers.size();
        var reader = new StreamReader(clients, name, type, id, wantsSnapshot);
        readers.add(reader);
        Thread.ofPlatform().name(name).daemon().start(reader::read);
        return reader;
    }

    public List<StreamReader> readers() {
        return List.copyOf(readers);
    }

    /**
     * Gives each stream time to deliver all stored events, and ends it. Events that are still missing then count as violations.
     *
     * @param heads returns the last revision of an entity, by its name in the store
     */
    public void awaitEnds(ToLongFunction<String> heads, Duration limitOfEach, FaultRun.Repair meanwhile)
            throws InterruptedException {
        for (var reader : readers) {
            var head = heads.applyAsLong(reader.entity());
            var begun = System.nanoTime();
            while (!reader.isForbidden()
                    && !reader.hasReached(head)
                    && System.nanoTime() - begun < limitOfEach.toNanos()) {
                meanwhile.run();
                Thread.sleep(POLL_INTERVAL);
            }
            reader.end();
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        readers.forEach(StreamReader::close);
    }
}
