package dev.parvi.testkit.simulation.memory;

import dev.parvi.core.limits.LimitsHost;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;

/** Runs the alarms of limits and tasks in the time of a test. Thread-safe. */
final class MemoryAlarms implements LimitsHost {
    private final InstantSource clock;
    private final ConcurrentSkipListSet<Alarm> alarms =
            new ConcurrentSkipListSet<>(Comparator.comparingLong(Alarm::millis).thenComparingLong(Alarm::number));
    private final AtomicLong added = new AtomicLong();

    private record Alarm(long millis, long number, Runnable task) {}

    MemoryAlarms(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns the time of the next alarm, or {@link Instant#MAX}. */
    Instant next() {
        return alarms.isEmpty() ? Instant.MAX : Instant.ofEpochMilli(alarms.first().millis);
    }

    /** Returns false if no alarm is due. */
    boolean runNext() {
        if (next().isAfter(clock.instant())) return false;
        Objects.requireNonNull(alarms.pollFirst()).task.run();
        return true;
    }

    @Override
    public Runnable after(Duration pause, Runnable task) {
        var alarm = new Alarm(millis() + pause.toMillis(), added.incrementAndGet(), task);
        alarms.add(alarm);
        return () -> alarms.remove(alarm);
    }

    @Override
    public long nodeId() {
        return 0;
    }

    @Override
    public long millis() {
        return clock.millis();
    }

    @Override
    public long uptime() {
        return millis();
    }
}
