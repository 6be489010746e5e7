package dev.parvi.persistence.postgres;

import dev.parvi.persistence.sql.ConnectionPool;
import dev.parvi.persistence.sql.WriteQueue;
import java.time.Duration;

/** The thread of one lane: passes its groups, one after the other, to any writer that has a connection. */
final class WriterLane implements Runnable {
    private final WriteQueue.Lane lane;
    private final ConnectionPool<PostgresWriter> writers;
    private volatile long busySince;

    WriterLane(WriteQueue.Lane lane, ConnectionPool<PostgresWriter> writers) {
        this.lane = lane;
        this.writers = writers;
    }

    /** Runs until the queue is closed and this lane is empty. */
    @Override
    public void run() {
        for (var group = lane.take(); !group.isEmpty(); group = lane.take()) {
            busySince = System.nanoTime();
            var writer = writers.take();
            try {
                writer.store(group, lane);
            } finally {
                writers.give(writer);
                busySince = 0;
            }
        }
    }

    Duration stalled() {
        var since = busySince;
        return since == 0 ? Duration.ZERO : Duration.ofNanos(Math.max(0, System.nanoTime() - since));
    }
}
