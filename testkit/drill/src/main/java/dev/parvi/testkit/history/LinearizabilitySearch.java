package dev.parvi.testkit.history;

import dev.parvi.testkit.history.Linearizability.Action;
import dev.parvi.testkit.history.Linearizability.Answer;
import dev.parvi.testkit.history.Linearizability.Observation;
import dev.parvi.testkit.history.Linearizability.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One search. A linked list holds the start and end of each operation, ordered by time. Each step removes the entries of an operation that
 * may come next and continues from the front. If the search reaches the end of an operation that is still in the list, it backtracks. An
 * operation with an unknown outcome has no end entry, so it may stay in the list.
 */
final class LinearizabilitySearch {
    private static final int SHOWN_MAX = 8;

    private final List<Observation> operations;
    private final long stepsMax;
    private final Entry front = new Entry(-1, false, Long.MIN_VALUE);
    private final Deque<Taken> taken = new ArrayDeque<>();
    private final BitSet done = new BitSet();
    private final Set<Visited> visited = new HashSet<>();
    private long held;
    private long steps;
    private int endsLeft;
    private int deepest = -1;
    private String deepestText = "";

    LinearizabilitySearch(List<Observation> operations, long initial, long stepsMax) {
        this.operations = List.copyOf(operations);
        this.held = initial;
        this.stepsMax = stepsMax;
        link();
    }

    Result run() {
        var entry = firstToTry();
        while (endsLeft > 0) {
            if (entry != null && !entry.isEnd) {
                if (++steps > stepsMax) return undecided();
                entry = takes(entry) ? firstToTry() : nextToTry(entry);
                continue;
            }
            if (entry != null) noteStuck(entry);
            if (taken.isEmpty()) return new Result(Answer.NOT_LINEARIZABLE, steps, deepestText);
            entry = nextToTry(putBack());
        }
        return new Result(Answer.LINEARIZABLE, steps, "an order of " + taken.size() + " operations explains all");
    }

    /**
     * Prefers an operation that only reads and matches the current value, since taking it now is never worse than later. Otherwise returns
     * the one that began first.
     */
    private @Nullable Entry firstToTry() {
        for (var entry = front.next; entry != null && !entry.isEnd; entry = entry.next)
            if (isMatchingRead(entry)) return entry;
        return front.next;
    }

    /** Returns the next candidate. After a matching read, no other start needs to be tried. */
    private @Nullable Entry nextToTry(Entry entry) {
        if (!isMatchingRead(entry)) return entry.next;
        var end = entry.next;
        while (end != null && !end.isEnd) end = end.next;
        return end;
    }

    private boolean isMatchingRead(Entry entry) {
        var operation = operations.get(entry.operation);
        return operation.fits(held) && (operation.action() == Action.READ || operation.action() == Action.KEEP);
    }

    private Result undecided() {
        return new Result(
                Answer.UNDECIDED,
                stepsMax,
                "no order was found in " + stepsMax + " steps, and not all were tried; at the farthest, "
                        + deepestText);
    }

    /** Removes the operation if it matches the value and leads to a state that was not visited before. */
    private boolean takes(Entry begin) {
        var operation = operations.get(begin.operation);
        if (!operation.fits(held) || isRedundant(operation)) return false;
        done.set(begin.operation);
        var after = operation.after(held);
        if (!visited.add(new Visited((BitSet) done.clone(), after))) {
            done.clear(begin.operation);
            return false;
        }
        taken.push(new Taken(begin, held));
        held = after;
        begin.unlink();
        if (begin.end != null) {
            begin.end.unlink();
            endsLeft--;
        }
        return true;
    }

    /**
     * Skips a write after an operation with an unknown outcome: nothing read that operation's value, so it may as well not have taken
     * effect.
     */
    private boolean isRedundant(Observation operation) {
        return operation.action() == Action.WRITE
                && !taken.isEmpty()
                && operations.get(taken.peek().begin.operation).isUnknown();
    }

    private Entry putBack() {
        var last = taken.pop();
        held = last.throttledBefore;
        done.clear(last.begin.operation);
        if (last.begin.end != null) {
            last.begin.end.relink();
            endsLeft++;
        }
        last.begin.relink();
        return last.begin;
    }

    /** Keeps the explanation of the longest prefix found so far. */
    private void noteStuck(Entry end) {
        if (taken.size() <= deepest) return;
        deepest = taken.size();
        var waiting = new ArrayList<String>();
        for (var entry = front.next; entry != end && entry != null; entry = entry.next)
            if (entry.operation != end.operation)
                waiting.add(operations.get(entry.operation).toString());
        deepestText = "after " + deepest + " of " + operations.size() + " operations the register holds " + held
                + ", and no valid position remains for: " + operations.get(end.operation)
                + (waiting.isEmpty() ? "" : "; also open at that point: " + shown(waiting));
    }

    private static String shown(List<String> waiting) {
        var first = waiting.stream().limit(SHOWN_MAX).collect(Collectors.joining(", "));
        return waiting.size() > SHOWN_MAX ? first + " and " + (waiting.size() - SHOWN_MAX) + " more" : first;
    }

    /** Sorts a start before an end of the same time, so that the two operations overlap. */
    private void link() {
        var entries = new ArrayList<Entry>();
        for (var index = 0; index < operations.size(); index++) {
            var operation = operations.get(index);
            var begin = new Entry(index, false, operation.begunNanos());
            entries.add(begin);
            if (operation.isUnknown()) continue;
            begin.end = new Entry(index, true, operation.endedNanos());
            entries.add(begin.end);
            endsLeft++;
        }
        entries.sort(Comparator.<Entry>comparingLong(entry -> entry.nanos).thenComparing(entry -> entry.isEnd));
        var last = front;
        for (var entry : entries) {
            last.next = entry;
            entry.previous = last;
            last = entry;
        }
    }

    /** The start or end of an operation. A removed entry keeps its neighbours, so that it can be put back. */
    private static final class Entry {
        private final int operation;
        private final boolean isEnd;
        private final long nanos;
        private @Nullable Entry end;
        private @Nullable Entry previous;
        private @Nullable Entry next;

        Entry(int operation, boolean isEnd, long nanos) {
            this.operation = operation;
            this.isEnd = isEnd;
            this.nanos = nanos;
        }

        void unlink() {
            if (previous != null) previous.next = next;
            if (next != null) next.previous = previous;
        }

        void relink() {
            if (previous != null) previous.next = this;
            if (next != null) next.previous = this;
        }
    }

    private record Taken(Entry begin, long throttledBefore) {}

    /** A visited state: the operations that have taken effect, and the register's value. */
    private record Visited(BitSet done, long held) {}
}
