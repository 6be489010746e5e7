package dev.parvi.runtime.consumers;

import dev.parvi.core.logs.Logs;
import dev.parvi.core.process.OwnedTurns;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.entity.util.EntityName;
import dev.parvi.process.DurableProcess;
import dev.parvi.process.journal.Tasks;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.sharding.ShardedEntities;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Runs the turns of the processes that this node owns, and sends hints only for the events that a worker must see soon. */
final class NodeTurns implements ShardedEntities.Turns {
    private final NodeHost.Shared shared;
    private final Hints hints;
    private final Map<String, OwnedTurns> byType = new HashMap<>();
    private final Set<String> withOtherConsumers = new HashSet<>();

    NodeTurns(NodeHost.Shared shared, Hints hints) {
        this.shared = shared;
        this.hints = hints;
        for (var consumer : shared.consumers()) {
            var type = consumer.type().name();
            if (consumer instanceof DurableProcess<?, ?> process) {
                var lines = new DeliveryLines(process.name(), shared);
                lines.metrics.expectUnsettled();
                byType.put(
                        type,
                        new OwnedTurns(new NodeHost(shared, type, lines), process, left -> hints.onStored(type, left)));
            } else withOtherConsumers.add(type);
        }
    }

    boolean sendsHintsFor(String type) {
        return byType.containsKey(type) && !withOtherConsumers.contains(type);
    }

    @Override
    public void onStored(Logs.Entry event, ProcessState state, boolean isAhead) {
        var type = EntityName.parse(event.log()).type();
        var turns = byType.get(type);
        if (turns != null
                && state.getCallsList().stream().anyMatch(Tasks::isPendingStep)
                && concernsTasks(StoredCalls.eventIn(event)))
            hints.onTasksChanged(type, event.log(), event.shownRevision());
        if (turns != null && turns.onStored(event, state, isAhead) && sendsHintsFor(type)) hints.onStored(type, event);
    }

    private static boolean concernsTasks(ProcessEvent event) {
        return Tasks.mayBeQueuedBy(event) || event.hasCancelRequested();
    }

    /** A step goes on when its shard moves. The worker waits for it while its node is a member, so that the provider gets no repetition. */
    @Override
    public boolean isRunning(String process, ProcessState state) {
        var turns = byType.get(EntityName.parse(process).type());
        var attempt = state.getAttempt();
        var cluster = shared.cluster();
        return turns != null && turns.isRunning(process, state)
                || attempt.getUntilMillis() > System.currentTimeMillis()
                        && attempt.getNode() != cluster.selfUniqueAddress().longUid()
                        && cluster.state()
                                .members()
                                .exists(member -> member.uniqueAddress().longUid() == attempt.getNode());
    }

    /** Completes when the turns that run have ended. */
    CompletableFuture<Void> stop() {
        return CompletableFuture.allOf(
                byType.values().stream().map(OwnedTurns::stop).toArray(CompletableFuture<?>[]::new));
    }
}
