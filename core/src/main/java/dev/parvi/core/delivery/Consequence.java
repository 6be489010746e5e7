package dev.parvi.core.delivery;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.Origin;
import dev.parvi.protobuf.PlannedStep;
import dev.parvi.protobuf.PlannedSteps;
import dev.parvi.protobuf.StepResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Something that a consumer has recorded in its {@link ActionLog} because of an event. */
public sealed interface Consequence {
    /** A command that was sent at once. */
    record Sent(String receiver, String key) implements Consequence {}

    /** The event with which a process has ended its turn. */
    record Stored(long revision) implements Consequence {}

    /** @param key the idempotency key, unless the consumer has chosen one */
    record Scheduled(String receiver, String key, String method, String timer) implements Consequence {}

    /**
     * @param results the results of the step's attempts so far
     * @param millis when the last result was stored; 0 if that is not known
     */
    record Step(String name, List<StepResult> results, long millis) implements Consequence {}

    /** An operator has skipped the event after this failure. */
    record Skipped(String failure, long millis) implements Consequence {}

    /** Reads the consequences of an event, in the order in which they were recorded. */
    static CompletableFuture<List<Consequence>> of(Logs logs, String consumer, Logs.Entry event) {
        var log = DataKind.STEPS.logOf(consumer, event.log());
        return logs.head(log)
                .thenCompose(head -> head == 0
                        ? CompletableFuture.completedFuture(List.<Logs.Entry>of())
                        : logs.find(log, Long.toString(event.shownRevision()), head))
                .thenApply(found -> {
                    var all = PlannedSteps.newBuilder();
                    var times = new HashMap<String, Long>();
                    var skips = new ArrayList<Consequence>();
                    for (var entry : found) {
                        var planned = entry.payload(PlannedSteps.getDefaultInstance());
                        planned.getResultsList()
                                .forEach(result -> times.put(
                                        result.getName(), entry.event().getTimeMillis()));
                        all.mergeFrom(planned);
                        if (planned.hasSkippedAfter())
                            skips.add(new Skipped(
                                    planned.getSkippedAfter(), entry.event().getTimeMillis()));
                    }
                    var actions = all.getStepsList().stream()
                            .map(step -> of(
                                    step,
                                    all.getResultsList(),
                                    times.getOrDefault(step.getName(), 0L),
                                    consumer,
                                    event))
                            .distinct();
                    return Stream.concat(actions, skips.stream()).toList();
                });
    }

    private static Consequence of(
            PlannedStep step, List<StepResult> results, long millis, String consumer, Logs.Entry event) {
        var name = step.getName();
        var receiver = step.getReceiver();
        if (receiver.equals(StepRun.RECEIVER))
            return new Step(
                    name.substring(1),
                    results.stream()
                            .filter(result -> result.getName().equals(name))
                            .toList(),
                    millis);
        if (!step.getDigest().isEmpty())
            return new Scheduled(
                    receiver,
                    ScheduledCommands.keyOf(consumer, event.shownRevision(), event.log(), name),
                    step.getMethod(),
                    name);
        var origin = Origin.ofEvent(consumer, event.shownRevision(), event.log());
        return new Sent(receiver, name.matches("/\\d+/") ? origin.name() + name + receiver : name);
    }
}
