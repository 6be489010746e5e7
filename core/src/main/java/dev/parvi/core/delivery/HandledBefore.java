package dev.parvi.core.delivery;

import dev.parvi.core.timers.Schedule;
import java.util.List;

/**
 * Ends a delivery that needs a reply which was removed. A removal waits until the event is handled, so an earlier delivery has had all effects. Only
 * the changes of timers of that delivery must be applied again.
 */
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
