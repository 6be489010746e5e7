package dev.parvi.testkit;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.ListQuery;
import dev.parvi.testkit.simulation.MemoryNode;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps entities of several types in memory for one test. Use it as the {@link EntityClient} of code that calls entities. Results are
 * complete when {@link #ask} returns, and consumers have handled all events by then.
 */
public final class InMemoryEntities implements EntityClient {
    private final MemoryNode node;

    private InMemoryEntities(MemoryNode node) {
        this.node = node;
    }

    public static InMemoryEntities of(Clock clock, Entity<?, ?>... entities) {
        return new InMemoryEntities(new MemoryNode(clock, List.of(entities), event -> {}));
    }

    /** Adds consumers, which receive all later events. An exception of a consumer is thrown to the caller of the command. */
    public synchronized InMemoryEntities with(EventConsumer<?>... more) {
        for (var consumer : more) node.add(consumer);
        return this;
    }

    /** Lets time pass for the entities: sends the commands that consumers have scheduled for this time, and lets idle entities and old keys expire. */
    public synchronized void advance(Duration time) {
        node.advanceTo(node.now().plus(time));
    }

    /** The deadline is from the system clock, not from that of this test. */
    @Override
    public synchronized CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        var isLate = !command.origin().hasFinalOutcomes() && command.deadline().isBefore(Instant.now());
        return node.ask(command.withDeadline(isLate ? Instant.MIN : Instant.MAX));
    }

    @Override
    public synchronized CompletableFuture<ListQuery.Page> list(ListQuery.Request request) {
        return node.list(request);
    }
}
