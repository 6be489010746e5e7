package dev.parvi.testkit.edits;

import java.util.List;

/**
 * One statement of a generated function.
 *
 * @param number is unique in its program. It names the effects of the statement, and is the duration of a wait in seconds
 * @param isUndone whether the statement registers a compensation for its effects
 * @param result the type of a step's result, or {@code Void}
 * @param items the passes of the loop around the statement, in their order
 */
record Statement(Kind kind, int number, boolean isUndone, Class<?> result, List<String> items) {
    enum Kind {
        COMMAND,
        QUERY,
        STEP,
        /** A step and then a sleep, so that a release often arrives between two passes of its loop. */
        SLOW_STEP,
        /** It sets the status, records progress, and follows the provider's requests for a pause. */
        LIMITED_STEP,
        /** A step that may lose against a time, and is joined afterwards. */
        RACED_STEP,
        PARALLEL_STEPS,
        RACED_CHILD,
        SLEEP,
        SIGNAL,
        ALL,
        FOR_EACH,
        COLLECT,
        CHILD,
        /** A compensation that belongs to no effect. */
        CLEANUP,
        REJECTED_COMMAND,
        DECLINED_STEP,
        /** The rest are mistakes, which must hold the process. */
        BUG,
        REJECTED_COMPENSATION,
        NESTED_COMPENSATION;

        boolean rejects() {
            return this == REJECTED_COMMAND || this == DECLINED_STEP;
        }

        boolean isMistake() {
            return compareTo(BUG) >= 0;
        }

        boolean isStep() {
            return this == STEP
                    || this == SLOW_STEP
                    || this == LIMITED_STEP
                    || this == RACED_STEP
                    || this == PARALLEL_STEPS;
        }

        boolean isChild() {
            return this == CHILD || this == RACED_CHILD;
        }

        boolean canBeUndone() {
            return isStep() || this == COMMAND || this == ALL;
        }
    }

    /** Returns what the jars and the provider must get from this statement. Effects in no certain order differ only after a {@code #}. */
    List<String> effects() {
        return switch (kind) {
            case COMMAND, STEP, SLOW_STEP, LIMITED_STEP, RACED_STEP ->
                items.stream().map(item -> number + item).toList();
            case ALL, PARALLEL_STEPS ->
                items.stream().map(item -> number + "#" + item).toList();
            case FOR_EACH, COLLECT ->
                items.stream()
                        .flatMap(item -> Interpreter.SHELF.stream().map(jar -> number + item + "#" + jar))
                        .toList();
            default -> List.of();
        };
    }

    @Override
    public String toString() {
        return kind + " " + number + items + (kind.isStep() ? " " + result.getSimpleName() : "")
                + (isUndone ? " undone" : "");
    }
}
