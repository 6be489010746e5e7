package dev.parvi.core.inspection;

import dev.parvi.core.inspection.LostCommands.Status;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.protobuf.PlannedSteps;
import dev.parvi.protobuf.ProcessIntervention;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Optional;

/**
 * An action of an operator that the old store has recorded after the cut. No worker repeats it, so the work that it has ended would go on.
 *
 * @param consumer the consumer that has skipped an event; empty for a process
 * @param millis when the action was stored
 */
public record LostAction(Kind kind, String entity, String consumer, long millis, Status status) {
    public enum Kind {
        SKIP,
        ABANDON,
        SETTLE
    }

    /**
     * Returns the actions in one log. Actions have no key, so the first action of a kind in the current store counts as the repetition of the first
     * in the old store, and so on.
     *
     * @param old the entries that only the old store has
     * @param current the entries that only the current store has
     */
    static List<LostAction> in(String entity, String consumer, List<Logs.Entry> old, List<Logs.Entry> current) {
        var repeated = new EnumMap<Kind, Integer>(Kind.class);
        for (var entry : current) kindOf(entry).ifPresent(kind -> repeated.merge(kind, 1, Integer::sum));
        var actions = new ArrayList<LostAction>();
        for (var entry : old)
            kindOf(entry).ifPresent(kind -> {
                var status = repeated.merge(kind, -1, Integer::sum) >= 0 ? Status.REPEATED : Status.LOST;
                actions.add(new LostAction(kind, entity, consumer, entry.event().getTimeMillis(), status));
            });
        return actions;
    }

    static Optional<Kind> kindOf(Logs.Entry entry) {
        if (entry.has(PlannedSteps.getDefaultInstance()))
            return Optional.of(Kind.SKIP)
                    .filter(_ ->
                            entry.payload(PlannedSteps.getDefaultInstance()).hasSkippedAfter());
        var event = StoredCalls.eventIn(entry);
        if (event.getRecorded().getIntervention().getKind() == ProcessIntervention.Kind.ABANDONED)
            return Optional.of(Kind.ABANDON);
        return event.getReported().hasSettledAt() ? Optional.of(Kind.SETTLE) : Optional.empty();
    }
}
