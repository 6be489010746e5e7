package dev.parvi.process;

import static dev.parvi.process.StepSpec.withoutResult;

import com.google.protobuf.Message;
import dev.parvi.entity.Retry;
import dev.parvi.process.ProcessContext.Action;
import dev.parvi.process.ProcessContext.Step;
import dev.parvi.process.ProcessContext.Undo;

/**
 * Short forms of the usual steps of a {@link ProcessContext}. Each passes its arguments to a {@link StepSpec}, which describes them and allows all other
 * combinations. A {@link Retry} in the place of the input is the policy of a step without an input.
 */
public interface ShortSteps {
    /** See {@link ProcessContext#step(StepSpec)}. */
    <T> T step(StepSpec<T> step);

    /** See {@link ProcessContext#startStep(StepSpec)}. */
    <T> Task<T> startStep(StepSpec<T> step);

    /** Runs a step. */
    default void step(String name, Action code) {
        step(StepSpec.of(name, code));
    }

    /** Runs a step for an input, such as a text, a number or a date. */
    default void step(String name, Comparable<?> input, Action code) {
        step(name, input, void.class, withoutResult(code));
    }

    /** Runs a step for a message. */
    default void step(String name, Message input, Action code) {
        step(name, input, void.class, withoutResult(code));
    }

    /** Runs a step with an undo. */
    default void step(String name, Object input, Action code, Undo<Void> undo) {
        step(name, input, void.class, withoutResult(code), undo);
    }

    /** Runs a step for an input, with a policy. */
    default void step(String name, Comparable<?> input, Retry retry, Action code) {
        step(name, input, void.class, retry, withoutResult(code));
    }

    /** Runs a step for a message, with a policy. */
    default void step(String name, Message input, Retry retry, Action code) {
        step(name, input, void.class, retry, withoutResult(code));
    }

    /** Runs a step with a policy and an undo. */
    default void step(String name, Object input, Retry retry, Action code, Undo<Void> undo) {
        step(name, input, void.class, retry, withoutResult(code), undo);
    }

    /** Runs a step, and returns its result. */
    default <T> T step(String name, Class<T> type, Step<T> code) {
        return step(StepSpec.of(name, type, code));
    }

    /** Runs a step with a policy, and returns its result. */
    default <T> T step(String name, Class<T> type, Retry retry, Step<T> code) {
        return step(StepSpec.of(name, type, code).retry(retry));
    }

    /** Runs a step for an input, and returns its result. */
    default <T> T step(String name, Object input, Class<T> type, Step<T> code) {
        return step(name, input, type, Retry.forever(), code);
    }

    /** Runs a step with an undo, and returns its result. */
    default <T> T step(String name, Object input, Class<T> type, Step<T> code, Undo<T> undo) {
        return step(name, input, type, Retry.forever(), code, undo);
    }

    /** Runs a step for an input with a policy, and returns its result. */
    default <T> T step(String name, Object input, Class<T> type, Retry retry, Step<T> code) {
        return step(StepSpec.of(name, type, code).retry(retry).withSecond(input));
    }

    /** Runs a step with a policy and an undo, and returns its result. */
    default <T> T step(String name, Object input, Class<T> type, Retry retry, Step<T> code, Undo<T> undo) {
        return step(StepSpec.of(name, type, code).retry(retry).withSecond(input).undo(undo));
    }

    /** Starts a step. */
    default Task<Void> startStep(String name, Object input, Retry retry, Action code) {
        return startStep(name, input, void.class, retry, withoutResult(code));
    }

    /** Starts a step with an undo. */
    default Task<Void> startStep(String name, Object input, Retry retry, Action code, Undo<Void> undo) {
        return startStep(name, input, void.class, retry, withoutResult(code), undo);
    }

    /** Starts a step with a result. */
    default <T> Task<T> startStep(String name, Object input, Class<T> type, Retry retry, Step<T> code) {
        return startStep(StepSpec.of(name, type, code).retry(retry).withSecond(input));
    }

    /** Starts a step with a result and an undo. */
    default <T> Task<T> startStep(String name, Object input, Class<T> type, Retry retry, Step<T> code, Undo<T> undo) {
        return startStep(
                StepSpec.of(name, type, code).retry(retry).withSecond(input).undo(undo));
    }
}
