package dev.parvi.testkit.simulation.checks;

import dev.parvi.core.logs.Logs;
import dev.parvi.entity.Alarms;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.Entity;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.util.EntityName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Checks by the history of an entity that each alarm has run only while it was due, and that none is left. */
final class AlarmChecks {
    private AlarmChecks() {}

    /** Returns the first violation. Call it when no timer up to the horizon is left. */
    static Optional<String> violation(Entity<?, ?> code, String entity, List<Logs.Entry> history, long horizonMillis) {
        if (code.type().alarm().isEmpty()) return Optional.empty();
        var pipeline = CommandPipeline.of(code, EntityName.parse(entity).id(), CommandPipeline.Limits.NO_OUTCOMES);
        var beginsCommand = true;
        for (var entry : history) {
            var event = entry.event();
            var isDue = Alarms.timeIn(code.type(), pipeline.state())
                    .filter(time -> time.toEpochMilli() <= event.getTimeMillis())
                    .isPresent();
            if (beginsCommand && Alarms.hasStored(event) && !isDue)
                return Optional.of(
                        "an alarm that was not due has stored revision " + entry.revision() + " of " + entity);
            pipeline.replay(event, entry.revision());
            beginsCommand = OwnEvents.endsCommand(event);
        }
        return Alarms.timeIn(code.type(), pipeline.state())
                .filter(time -> time.isBefore(Instant.ofEpochMilli(horizonMillis)))
                .map(time -> "the alarm of " + entity + " for " + time + " has never run");
    }
}
