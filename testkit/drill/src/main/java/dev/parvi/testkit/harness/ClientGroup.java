package dev.parvi.testkit.harness;

import dev.parvi.testkit.history.History;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** What all clients of a run share: their way to the nodes, and the records of their requests. Thread-safe. */
public final class ClientGroup {
    private final NodeChoice nodes;
    private final Sender sender;
    private final Set<String> alwaysStoring;
    private final History history = new History();
    private final AnswerCounts counts = new AnswerCounts();
    private final WaitMeter meter = new WaitMeter(System.nanoTime());
    private final AtomicInteger numbers = new AtomicInteger();
    private volatile boolean hasGivenUp;

    public ClientGroup(NodeChoice nodes, Sender sender) {
        this(nodes, sender, Set.of(DepositLoad.TYPE));
    }

    /** @param alwaysStoring the entity types whose accepted commands always store an event */
    public ClientGroup(NodeChoice nodes, Sender sender, Set<String> alwaysStoring) {
        this.nodes = nodes;
        this.sender = sender;
        this.alwaysStoring = Set.copyOf(alwaysStoring);
    }

    /** Returns a new client. Clients are numbered from 0. */
    public RetryingClient next() {
        return new RetryingClient(this, numbers.getAndIncrement());
    }

    public NodeChoice nodes() {
        return nodes;
    }

    public Sender sender() {
        return sender;
    }

    public History history() {
        return history;
    }

    public AnswerCounts counts() {
        return counts;
    }

    /** Begins the measurement of {@link #waits} anew, as before a fault. */
    public void resetWaits() {
        meter.begin(System.nanoTime());
    }

    public Waits waits() {
        return meter.waits();
    }

    WaitMeter meter() {
        return meter;
    }

    boolean alwaysStores(String type) {
        return alwaysStoring.contains(type);
    }

    /** Ends all retries. Commands without an outcome remain undecided. */
    void giveUp() {
        hasGivenUp = true;
    }

    boolean mayRetry() {
        return !hasGivenUp && !Thread.currentThread().isInterrupted();
    }
}
