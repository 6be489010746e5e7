package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.Collection;

/** A process that uses the ring. By default, it never pauses or crashes, and its clock is right. */
public class RingClient {
    protected final EventLoop loop;

    public RingClient(EventLoop loop) {
        this.loop = loop;
    }

    /** Runs a task in the process: after its pause, and never after its crash. */
    public void after(long delay, Runnable task) {
        loop.after(delay, task);
    }

    /** Returns the time of day on the clock of the process. */
    public long millis() {
        return loop.millis();
    }

    /** Returns whether the process can reach no server. */
    public boolean isCutOff() {
        return false;
    }

    /** Called when an append will arrive many seconds late, so that the process can fail meanwhile. */
    public void onStalled() {}

    /** Called for each statement, with the sectors of the ring that it needs. */
    void onStatement(Collection<Integer> sectors, boolean reads) {}

    /** Called when the feed reads a history, so that another process can change it meanwhile. */
    public void onFeedRead(String entity) {}
}
