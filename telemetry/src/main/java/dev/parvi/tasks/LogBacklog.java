package dev.parvi.tasks;

import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/**
 * The lines that wait in the queue of this process's log. An application that embeds a node has its own log, and so never has a backlog here.
 *
 * @param kept the waiting lines with the marker {@link #KEPT}
 * @param dropped the other lines for which the queue had no room, since the start
 * @param stalled how long lines have been waiting without any being written
 */
public record LogBacklog(int kept, long dropped, Duration stalled) {
    /** Marks a line that is never dropped. The work that causes such lines must begin only while the log {@link #hasRoom}. */
    public static final Marker KEPT = MarkerFactory.getMarker("KEPT");

    /** The queue has further places for the lines of work that has begun. */
    public static final int KEPT_MAX = 8_192;

    private static final LogBacklog NONE = new LogBacklog(0, 0, Duration.ZERO);
    private static volatile Supplier<LogBacklog> source = () -> NONE;

    public static LogBacklog now() {
        return source.get();
    }

    /** Connects the queue of this process. */
    public static void readFrom(Supplier<LogBacklog> queue) {
        source = queue;
    }

    public boolean hasRoom() {
        return kept < KEPT_MAX;
    }
}
