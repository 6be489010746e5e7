package dev.parvi.http.admission;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The requests that wait. Callers take turns, and each gets its newest request served first. Not thread-safe. */
final class FairQueue<T> {
    /** The caller whose turn is next is first. No line is empty. */
    private final LinkedHashMap<Object, ArrayDeque<T>> lines = new LinkedHashMap<>();
    /** The caller with the longest line, as far as the additions have shown. */
    private @Nullable Object greediest;

    private int size;

    int size() {
        return size;
    }

    void add(Object caller, T request) {
        lines.computeIfAbsent(caller, first -> new ArrayDeque<>()).addLast(request);
        size++;
        if (lengthOf(caller) > lengthOf(greediest)) greediest = caller;
    }

    T takeNext() {
        var turn = lines.pollFirstEntry();
        var newest = turn.getValue().removeLast();
        if (!turn.getValue().isEmpty()) lines.put(turn.getKey(), turn.getValue());
        size--;
        return newest;
    }

    /** Returns whether another caller would still have as many places if it gave one to this caller. */
    boolean canMakeRoomFor(Object caller) {
        return lengthOf(greediest) > lengthOf(caller) + 1;
    }

    /** Removes the oldest request of the longest line. Call it only after {@link #canMakeRoomFor}. */
    T makeRoom() {
        size--;
        return lines.getOrDefault(greediest, new ArrayDeque<>(0)).removeFirst();
    }

    List<T> removeIf(Predicate<T> condition) {
        var removed = new ArrayList<T>();
        lines.values()
                .removeIf(line -> line.removeIf(each -> condition.test(each) && removed.add(each)) && line.isEmpty());
        size -= removed.size();
        return removed;
    }

    private int lengthOf(@Nullable Object caller) {
        var line = lines.get(caller);
        return line == null ? 0 : line.size();
    }
}
