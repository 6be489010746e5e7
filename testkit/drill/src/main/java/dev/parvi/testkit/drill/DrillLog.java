package dev.parvi.testkit.drill;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** The clock of a drill and its log of events. */
final class DrillLog {
    private final long beginNanos = System.nanoTime();
    private final List<LogEntry> entries = new ArrayList<>();
    private final Consumer<LogEntry> listener;

    /**
     * @param listener receives each entry when it is added
     */
    DrillLog(Consumer<LogEntry> listener) {
        this.listener = listener;
    }

    /** Returns the time since the drill began. */
    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - beginNanos);
    }

    /** Converts a value of {@link System#nanoTime} to the time since the drill began. Earlier values are negative. */
    Duration at(long nanoTime) {
        return Duration.ofNanos(nanoTime - beginNanos);
    }

    /** Logs a fault that begins now. */
    void fault(String notation) {
        add(new LogEntry(elapsed(), notation, Type.FAULT, ""));
    }

    /**
     * Logs an event that is not part of the schedule.
     *
     * @param node the node concerned, {@code store}, or an empty string for the whole cluster
     */
    void note(String node, String text) {
        note(Type.NOTE, node, text);
    }

    void note(Type type, String node, String text) {
        add(new LogEntry(elapsed(), text, type, node));
    }

    private void add(LogEntry entry) {
        synchronized (entries) {
            entries.add(entry);
        }
        listener.accept(entry);
    }

    List<LogEntry> entries() {
        synchronized (entries) {
            return List.copyOf(entries);
        }
    }

    /** Formats a time as minutes, seconds and tenths. */
    static String clock(Duration at) {
        var tenths = at.toMillis() / 100;
        return String.format(Locale.ROOT, "%d:%02d.%d", tenths / 600, tenths / 10 % 60, tenths % 10);
    }

    /**
     * One entry of the log.
     *
     * @param text the notation of a fault, or a sentence
     * @param node the node concerned, {@code store}, or an empty string for the whole cluster
     */
    record LogEntry(Duration at, String text, Type type, String node) {
        boolean isFault() {
            return type == Type.FAULT;
        }
    }

    /** What an entry reports. The drill causes faults, and observes the rest. */
    enum Type {
        FAULT,
        EXITED,
        READY,
        NOTE
    }
}
