package dev.parvi.testkit;

import com.google.protobuf.Message;
import dev.parvi.core.process.ReplyWait;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.ListQuery;
import dev.parvi.testkit.simulation.memory.MemoryNode;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Keeps entities of several types in memory for one test. Use it as the {@link EntityClient} of code that calls entities. Results are
 * complete when {@link #ask} returns, and consumers have handled all events by then.
 */
public final class InMemoryEntities implements EntityClient {
    private final MemoryNode node;

    /** Completes when the entities may have changed. */
    private CompletableFuture<Long> changed = new CompletableFuture<>();

    private InMemoryEntities(MemoryNode node) {
        this.node = node;
    }

    /**
     * Returns an empty store with these entity types, which may be none if {@link #with} adds a process. The entities' time is that of the clock,
     * plus what {@link #advance} has added. Use {@link Clock#fixed} if a test compares times, such as those of steps under a limit.
     */
    public static InMemoryEntities of(Clock clock, Entity<?, ?>... entities) {
        return new InMemoryEntities(new MemoryNode(clock, List.of(entities), event -> {}));
    }

    /**
     * Adds consumers and processes, which receive all later events. An exception of a consumer is thrown to the caller of the command.
     *
     * <p>A failed step of a consumer is retried at once. A failed step of a process is retried only by {@link #advance}. Limits on steps apply as on
     * a node.
     */
    public synchronized InMemoryEntities with(EventConsumer<?>... more) {
        for (var consumer : more) node.add(consumer);
        return this;
    }

    /**
     * Lets each later attempt of the steps with this name take this long in the time of {@link #advance}. Their code runs at its start. They keep their
     * permit until its end, and lose their result if their time limit or a cancellation comes first.
     *
     * <p>Steps take no time by default. A step that takes time counts as a long step, so signals with the option {@code only_if_awaited} are rejected
     * while it runs.
     */
    public synchronized InMemoryEntities stepTakes(String name, Duration time) {
        node.setStepLength(name, time);
        return this;
    }

    /**
     * Lets {@link #ask} and {@link #advance} throw an {@link AssertionError} if a run of a process leaves an effect that it has neither accepted nor
     * undone. By default, that is only logged.
     */
    public synchronized InMemoryEntities failingOnUnsettled() {
        node.failOnUnsettled();
        return this;
    }

    /** Returns the time that the entities have, which {@link #advance} moves. A fake provider can note it for each request. */
    public Instant now() {
        return node.now();
    }

    /**
     * Lets time pass, and does what becomes due: timeouts and sleeps of processes end, steps are retried or get their turn under a limit, scheduled commands are sent, alarms run, and idle entities and old keys expire. Throws an {@link AssertionError} if an alarm fails. */
    public synchronized void advance(Duration time) {
        node.advanceTo(node.now().plus(time));
        onChange();
    }

    /** Lets all entities lose what their notes have remembered, as they may at any time on a node. */
    public synchronized void loseMemory() {
        node.loseMemory();
    }

    /** Lets time pass while no node runs: the memory is lost, and what has become due waits for the next {@link #advance}. */
    public synchronized void outage(Duration time) {
        node.loseMemory();
        node.setTime(node.now().plus(time));
    }

    /** The deadline is from the system clock, not from that of this test. */
    @Override
    public synchronized CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        var isLate = !command.origin().hasFinalOutcomes() && command.deadline().isBefore(Instant.now());
        var outcome = node.ask(command.withDeadline(isLate ? Instant.MIN : Instant.MAX));
        if (!command.method().isQuery()) onChange();
        return outcome;
    }

    /** The future completes within the call of {@link #ask} or {@link #advance} that ends the wait. The deadline is from the system clock. */
    @Override
    public synchronized CompletableFuture<CommandOutcome> askAndWait(
            EntityCommand command, Predicate<Message> condition) {
        return new ReplyWait(this, this::awaitChange, () -> false).ask(command, condition);
    }

    private synchronized CompletableFuture<Long> awaitChange(EntityCommand about, long revision, Duration atMost) {
        var current = node.pipelineOf(about.entity()).version().shownRevision();
        return current > revision
                ? CompletableFuture.completedFuture(current)
                : changed.copy().completeOnTimeout(revision, atMost.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void onChange() {
        var before = changed;
        changed = new CompletableFuture<>();
        before.complete(Long.MAX_VALUE);
    }

    @Override
    public synchronized CompletableFuture<ListQuery.Page> list(ListQuery.Request request) {
        return node.list(request);
    }

    @Override
    public synchronized CompletableFuture<ListQuery.Sums> totals(
            ListQuery.Request request, String groupBy, List<String> sums) {
        return node.totals(request, groupBy, sums);
    }
}
