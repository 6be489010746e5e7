package dev.parvi.bench;

import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Clients that write the next event of a random entity, wait until it is stored, and repeat. Only the hot entity gets concurrent writes.
 */
final class Appends implements AutoCloseable {

    private final MeasuredWriter writer;
    private final List<ProcessHandle> servers;
    private final int hot;
    private final long[] revisions;
    private final BitSet taken = new BitSet();

    /** {@code servers} are the processes whose CPU time is measured. */
    Appends(MeasuredWriter writer, int entities, List<Long> servers) {
        this.writer = writer;
        this.servers =
                servers.stream().map(pid -> ProcessHandle.of(pid).orElseThrow()).toList();
        this.hot = entities;
        this.revisions = new long[entities + 1];
    }

    /** Returns this number of clients on all entities. */
    ClosedLoad load(int clients) {
        return new ClosedLoad(clients, client -> writeToAny(), servers);
    }

    Measurement run(String name, int clients, Duration time) {
        return measure(name, load(clients), time);
    }

    /** Runs all clients on one entity. */
    Measurement runHot(String name, int clients, Duration time) {
        return measure(
                name, new ClosedLoad(clients, client -> writeNextInOrder().join(), servers), time);
    }

    private static Measurement measure(String name, ClosedLoad load, Duration time) {
        var clientTime = clientTime();
        var turn = load.run(time);
        return Measurement.of(name)
                .with("per s", turn.figure("per s"))
                .with("p50 ms", turn.figure("p50 ms"))
                .with("p99 ms", turn.figure("p99 ms"))
                .with("server CPU us", turn.figure("CPU us"))
                .with(
                        "client CPU us",
                        clientTime().minus(clientTime).toNanos()
                                / 1e3
                                / turn.result().requests())
                .with("failed", (double) turn.result().failures());
    }

    /** After a failure, the revision in the store is unknown, so the entity is not used again. */
    private void writeToAny() {
        var entity = take();
        writer.write("account/" + entity, ++revisions[entity]).join();
        give(entity);
    }

    private synchronized CompletableFuture<?> writeNextInOrder() {
        return writer.write("account/hot", ++revisions[hot]);
    }

    private synchronized int take() {
        while (true) {
            var entity = ThreadLocalRandom.current().nextInt(hot);
            if (taken.get(entity)) continue;
            taken.set(entity);
            return entity;
        }
    }

    private synchronized void give(int entity) {
        taken.clear(entity);
    }

    private static Duration clientTime() {
        return ProcessorTime.of(ProcessHandle.current().pid());
    }

    @Override
    public void close() {
        writer.close();
    }
}
