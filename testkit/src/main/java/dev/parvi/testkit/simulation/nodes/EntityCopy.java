package dev.parvi.testkit.simulation.nodes;

import dev.parvi.core.logs.LogAppend;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.removal.Purger;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.testkit.simulation.checks.Lines;
import dev.parvi.testkit.simulation.memory.MemoryEntity;
import dev.parvi.testkit.simulation.memory.Pending;
import dev.parvi.testkit.simulation.store.Disk;
import java.time.Instant;

/** An entity on a simulated node. It reports to the checks, and answers only while the node is known to own it. */
final class EntityCopy extends MemoryEntity {
    private static final int MEMORY_LOSS_PERCENT = 15;

    private final SimulatedNode node;
    private final Cluster cluster;

    private EntityCopy(SimulatedNode node, Cluster cluster, EntityCommand first) {
        super(
                cluster.application()
                        .surroundings()
                        .ownedEntities()
                        .apply(cluster.application().entity(first.type().name()), node),
                first.id(),
                cluster.limits(),
                node.entityStore());
        this.node = node;
        this.cluster = cluster;
        pipeline.useGeneration(cluster.generation());
        pipeline.nameEventsWhile(() -> cluster.application().surroundings().namesEvents());
    }

    static EntityCopy recover(SimulatedNode node, Cluster cluster, EntityCommand first) {
        var copy = new EntityCopy(node, cluster, first);
        if (node.newProcesses().presumes(first, cluster.loop().now())) copy.presumeNew(node.ownership());
        else copy.recover(node.ownership());
        return copy;
    }

    @Override
    public void execute(Runnable task) {
        node.after(0, task);
    }

    @Override
    public void onRecovered() {
        cluster.checks().requireLikeTwin(entity(), pipeline);
    }

    @Override
    public void onAcknowledged(LogAppend append) {
        cluster.onAcknowledged(append);
    }

    @Override
    public void purgeHistory() {
        var revision = pipeline.revision();
        when(Purger.isUnused(node.entityStore(), entity(), revision), (isUnused, failure) -> {
            if (Boolean.TRUE.equals(isUnused)) when(logs().erase(entity(), revision - 1), (done, unremoved) -> {});
        });
    }

    @Override
    public void onProcessEvent(Logs.Entry event, ProcessState state, boolean isAhead) {
        node.onStored(event, state, isAhead);
    }

    @Override
    public void onStopped(Throwable cause) {
        cluster.loop().trace(() -> node + " stops " + entity() + ": " + cause);
        if (isUnconfirmed())
            node.newProcesses().onWrong(Disk.typeOf(entity()), cluster.loop().now());
        node.onStopped(this);
    }

    @Override
    public void answer(Pending pending, CommandOutcome outcome, int events) {
        mayLoseMemory();
        if (outcome instanceof NotServing || node.ownership().isCertain()) {
            send(pending, outcome, events);
            return;
        }
        var unused = node.ownership().confirm().whenComplete((confirmed, failure) -> {
            if (failure == null) node.after(0, () -> send(pending, outcome, events));
            else withhold(pending);
        });
    }

    private void withhold(Pending pending) {
        cluster.loop().trace(() -> node + " withholds its answer to " + Lines.of(pending.command()));
        var reason = "the node may have lost the entity";
        refuse(pending, pending.command().method().isQuery() ? new NotServing(reason) : new OutcomeUnknown(reason));
    }

    /** Only the entities with notes draw a number, so that the seeds of others keep their meaning. */
    private void mayLoseMemory() {
        if (pipeline.version().memory() == null
                || !cluster.network().isFaulty()
                || !cluster.loop().chance(MEMORY_LOSS_PERCENT)) return;
        cluster.loop().trace(() -> node + " loses the memory of " + entity());
        pipeline.setMemory(null);
    }

    private void send(Pending pending, CommandOutcome outcome, int events) {
        cluster.loop().trace(() -> node + " answers " + Lines.of(pending.command()) + " with " + Lines.of(outcome));
        cluster.checks().onAnswered(pending, outcome, events);
        pending.sender().accept(outcome);
    }

    @Override
    public Instant now() {
        return Instant.ofEpochMilli(node.millis());
    }
}
