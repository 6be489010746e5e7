package dev.parvi.core.delivery;

import dev.parvi.core.timers.Schedule;
import java.util.List;

/** Ends a delivery that lacks a removed reply. The removal has waited until the event was handled, so it only remains to repeat its changes of timers. */
final class HandledBefore extends RuntimeException {
    private final transient List<Schedule.Change> timers;

    HandledBefore(List<Schedule.Change> timers) {
        super("an earlier delivery has handled the event", null, false, false);
        this.timers = timers;
    }

    List<Schedule.Change> timers() {
        return timers;
    }
}
