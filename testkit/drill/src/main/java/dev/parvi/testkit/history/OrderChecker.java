package dev.parvi.testkit.history;

import dev.parvi.testkit.history.Operation.End;
import dev.parvi.testkit.history.Operation.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.function.Consumer;

/**
 * Revisions follow real time. A command gets a higher revision than every answer that was received before the command was sent. A confirmed
 * query, and a command that stores nothing, return at least the highest revision received before they were sent. Other queries may return a
 * stale revision, but later commands must still exceed it.
 *
 * <p>Operations with the same key count as one command, from the first request to the first answer.
 */
final class OrderChecker implements Checker {
    @Override
    public String name() {
        return "order";
    }

    @Override
    public void check(Evidence evidence, Consumer<String> onViolation) {
        var byBegin = spans(evidence.operations());
        var byEnd = new ArrayList<>(byBegin);
        byBegin.sort(Comparator.comparingLong(span -> span.begunNanos));
        byEnd.sort(Comparator.comparingLong(span -> span.endedNanos));
        Span newest = null;
        var ended = 0;
        for (var span : byBegin) {
            while (byEnd.get(ended).endedNanos < span.begunNanos) {
                var before = byEnd.get(ended++);
                if (newest == null || before.revision() > newest.revision()) newest = before;
            }
            if (newest != null && !span.mayFollow(newest.revision()))
                onViolation.accept(span.answered + " got revision " + span.revision() + ", after revision "
                        + newest.revision() + " had been returned to " + newest.answered);
        }
    }

    private static List<Span> spans(List<Operation> operations) {
        var byKey = new HashMap<String, Span>();
        var spans = new ArrayList<Span>();
        for (var operation : operations) {
            var isKeyed = !operation.key().isEmpty() && operation.end() != End.ANSWERED;
            var span =
                    isKeyed ? byKey.computeIfAbsent(operation.key(), key -> new Span(operation)) : new Span(operation);
            if (span.ends(operation)) spans.add(span);
        }
        return spans;
    }

    /** One command or query: the time of the first request, and the first answer with its revision. */
    private static final class Span {
        private final long begunNanos;
        private long endedNanos = Long.MAX_VALUE;
        private Operation answered;

        Span(Operation first) {
            begunNanos = first.begunNanos();
            answered = first;
        }

        /** Adds an operation of the command. Returns true if it is the first one that was answered with a revision. */
        boolean ends(Operation operation) {
            if (operation.end() != End.ACKNOWLEDGED && operation.end() != End.ANSWERED) return false;
            var isFirst = endedNanos == Long.MAX_VALUE;
            if (operation.endedNanos() < endedNanos) {
                endedNanos = operation.endedNanos();
                answered = operation;
            }
            return isFirst;
        }

        long revision() {
            return answered.revision();
        }

        boolean mayFollow(long earlier) {
            if (answered.end() == End.ACKNOWLEDGED) return revision() > earlier;
            return answered.kind() == Kind.QUERY || revision() >= earlier;
        }
    }
}
