package dev.parvi.testkit.history;

import java.util.List;

/**
 * Checks whether the observations of a register are linearizable: each operation must take effect at one moment between its start and its
 * end. The check uses only the clients' observations, so it also finds errors that a wrong journal would hide.
 *
 * <p>The algorithm is Wing and Gong's (1993) with Lowe's cache of visited states. Its time is exponential in the number of overlapping
 * operations, so the number of steps is limited. A few hundred operations of a few clients take little time.
 */
public final class Linearizability {
    private Linearizability() {}

    /**
     * Searches for a valid order of all operations.
     *
     * @param operations of one register, in any order
     * @param initial the value before the first operation
     * @param stepsMax the maximum number of steps, each of which may take some hundred bytes. If the limit is reached, the result is {@link
     *     Answer#UNDECIDED}
     */
    public static Result search(List<Observation> operations, long initial, long stepsMax) {
        return new LinearizabilitySearch(operations, initial, stepsMax).run();
    }

    /**
     * The result of a search.
     *
     * @param steps the number of steps taken
     * @param explanation a sentence that says where the search got stuck
     */
    public record Result(Answer answer, long steps, String explanation) {
        /** Returns true only if a valid order was found. */
        public boolean holds() {
            return answer == Answer.LINEARIZABLE;
        }
    }

    /** The possible results of a search with a limit. */
    public enum Answer {
        LINEARIZABLE,
        NOT_LINEARIZABLE,
        UNDECIDED
    }

    /** The effect of an operation on the register. */
    public enum Action {
        READ,
        WRITE,
        /** A compare-and-set that found the expected value. */
        SWAP,
        /** A compare-and-set that found another value. */
        KEEP
    }

    /**
     * One operation as its client observed it. Leave out rejected or refused operations and reads without an answer: they carry no information.
     *
     * @param expected the expected value of a compare-and-set
     * @param value the value that was read, or that was to be written
     * @param begunNanos the start, by the same clock as {@code endedNanos}
     * @param endedNanos the end, or {@link Long#MAX_VALUE} if the outcome is unknown: the operation may then take effect at any later time,
     *     or never
     */
    public record Observation(
            String client, Action action, long expected, long value, long begunNanos, long endedNanos) {
        public static Observation read(String client, long value, long begunNanos, long endedNanos) {
            return new Observation(client, Action.READ, 0, value, begunNanos, endedNanos);
        }

        public static Observation write(String client, long value, long begunNanos, long endedNanos) {
            return new Observation(client, Action.WRITE, 0, value, begunNanos, endedNanos);
        }

        public static Observation compareAndSet(
                String client, long expected, long value, boolean succeeded, long begunNanos, long endedNanos) {
            return new Observation(
                    client, succeeded ? Action.SWAP : Action.KEEP, expected, value, begunNanos, endedNanos);
        }

        /** A write with an unknown outcome. */
        public static Observation unknownWrite(String client, long value, long begunNanos) {
            return write(client, value, begunNanos, Long.MAX_VALUE);
        }

        /** A compare-and-set with an unknown outcome. */
        public static Observation unknownCompareAndSet(String client, long expected, long value, long begunNanos) {
            return compareAndSet(client, expected, value, true, begunNanos, Long.MAX_VALUE);
        }

        boolean isUnknown() {
            return endedNanos == Long.MAX_VALUE;
        }

        /** Whether the operation is possible while the register holds this value. */
        boolean fits(long held) {
            return switch (action) {
                case READ -> held == value;
                case WRITE -> true;
                case SWAP -> held == expected;
                case KEEP -> held != expected;
            };
        }

        /** Returns the register's value after the operation. */
        long after(long held) {
            return action == Action.WRITE || action == Action.SWAP ? value : held;
        }

        @Override
        public String toString() {
            var what = switch (action) {
                case READ -> "read " + value;
                case WRITE -> "wrote " + value;
                case SWAP -> "changed " + expected + " to " + value;
                case KEEP -> "did not find " + expected;
            };
            var span = isUnknown()
                    ? "begun at " + HistoryTimes.text(begunNanos) + ", outcome unknown"
                    : HistoryTimes.text(begunNanos) + " to " + HistoryTimes.text(endedNanos);
            return client + " " + what + " (" + span + ")";
        }
    }
}
