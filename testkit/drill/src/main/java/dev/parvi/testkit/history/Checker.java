package dev.parvi.testkit.history;

import java.util.function.Consumer;

/**
 * Checks one guarantee, for one entity at a time or for all together. Implementations are stateless.
 *
 * <p>{@code parvi drill} also runs the checkers that the jars of the entities name in {@code
 * META-INF/services/dev.parvi.testkit.history.Checker}.
 */
public interface Checker {
    /** Returns a short label under which violations are counted, such as {@code lost}. */
    String name();

    /** Reports one sentence for each violation, with the entity, revisions, keys and times. */
    default void check(Evidence evidence, Consumer<String> onViolation) {}

    /** Reports one sentence for each violation of a rule about several entities, such as a constant sum. Called once. */
    default void checkAll(Journal journal, Consumer<String> onViolation) {}
}
