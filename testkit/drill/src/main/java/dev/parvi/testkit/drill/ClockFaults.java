package dev.parvi.testkit.drill;

import dev.parvi.testkit.drill.DrillLog.LogEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The periods in which the clock of a node was wrong. Such a node cannot send commands at the right time. */
record ClockFaults(List<Period> periods) {
    static final ClockFaults NONE = new ClockFaults(List.of());

    /** A node notices within two seconds that its clock was changed. */
    private static final Duration MARGIN = Duration.ofSeconds(5);

    static ClockFaults of(DrillLog log) {
        return of(log.entries(), Instant.now().minus(log.elapsed()));
    }

    static ClockFaults of(List<LogEntry> entries, Instant begun) {
        var periods = new ArrayList<Period>();
        var from = begun;
        for (var entry : entries) {
            var time = begun.plus(entry.at());
            if (entry.text().startsWith("jump ")) from = time;
            if (entry.text().startsWith("right ")) periods.add(new Period(from, time.plus(MARGIN)));
        }
        return new ClockFaults(periods);
    }

    /** Returns whether a clock was wrong at any time between these two. */
    boolean overlap(Instant from, Instant to) {
        return periods.stream().anyMatch(period -> !from.isAfter(period.to()) && !to.isBefore(period.from()));
    }

    record Period(Instant from, Instant to) {}
}
