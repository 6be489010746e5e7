package dev.parvi.http.streams;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;

/** The open streams of a node. One caller may have them all, but then loses its oldest to a caller with at least two fewer. Thread-safe. */
final class StreamPlaces {
    private final int max;
    /** For each stream, the action that ends it. */
    private final Map<Object, SequencedSet<Runnable>> byCaller = new HashMap<>();

    private int size;

    StreamPlaces(int max) {
        this.max = max;
    }

    synchronized int size() {
        return size;
    }

    synchronized boolean hasRoom(Object caller) {
        return size < max || greedierThan(caller).isPresent();
    }

    /** Adds a stream that was accepted after {@link #hasRoom}. Its action must be quick. */
    synchronized void enter(Object caller, Runnable end) {
        if (size >= max)
            greedierThan(caller).ifPresent(streams -> {
                size--;
                streams.removeFirst().run();
            });
        byCaller.computeIfAbsent(caller, first -> new LinkedHashSet<>()).add(end);
        size++;
    }

    synchronized void leave(Object caller, Runnable end) {
        var streams = byCaller.get(caller);
        if (streams == null || !streams.remove(end)) return;
        size--;
        if (streams.isEmpty()) byCaller.remove(caller);
    }

    /** Returns the streams of the caller with the most, if it would still have as many as this caller after giving one up. */
    private Optional<SequencedSet<Runnable>> greedierThan(Object caller) {
        var own = byCaller.get(caller);
        var wanted = own == null ? 1 : own.size() + 1;
        return byCaller.values().stream()
                .max(Comparator.comparingInt(SequencedSet::size))
                .filter(streams -> streams.size() > wanted);
    }
}
