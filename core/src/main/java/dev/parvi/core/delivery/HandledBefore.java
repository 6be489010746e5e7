package dev.parvi.core.delivery;

import dev.parvi.core.timers.Schedule;
import java.util.List;

/**
 * Ends a delivery that needs a reply which was removed. A reply is removed only after the event that caused its command is handled. An earlier
 * delivery has therefore had all its effects. Only the changes of timers of that delivery must be applied again.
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
