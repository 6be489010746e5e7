package dev.parvi.process;

import static dev.parvi.process.StepSpec.withoutResult;

import com.google.protobuf.Message;
import dev.parvi.entity.Retry;
import dev.parvi.process.ProcessContext.Action;
import dev.parvi.process.ProcessContext.Step;
import dev.parvi.process.ProcessContext.Undo;

/**
 * The steps of a {@link ProcessContext}. A {@link StepSpec} describes any step. The other methods are short forms of the usual ones, and pass their
 * arguments to a {@code StepSpec}. A {@link Retry} in the place of the input is the policy of a step without an input.
 */
public interface Steps {
    /**
     * Runs code that calls another system, and records its result. An exception of the code fails only its attempt. By default, the step is repeated until it
     * succeeds, with pauses that start at one second and double up to five minutes.
     *
     * <p>The code may send queries through its process. Their replies are not recorded, so personal data need not enter the journal:
     *
     * <pre>{@code
     * process.step("sms", key -> sms.send(key, people.get(id).getPhone()));  // right: reads the number when it is needed
     * var phone = people.get(id).getPhone();                                // wrong: replays use it even after an erasure
     * }</pre>
     *
     * <p>The process is held if the input or the result cannot be stored, or if the result has more than 256 KiB.
     *
     * <p>The code throws a {@code StepFailed} or a {@code Rejection} to declare that this attempt has had no effect. The step then gives up, and
     * counts as {@linkplain StepOutcome#isRefused refused} if that was its only attempt. Two rejections are treated differently:
     *
     * <ul>
     *   <li>If the code does not catch the rejection of its own query, this method throws a {@code StepFailed}, and the step does not count as
     *       refused.
     *   <li>If the rejection has a code that only Parvi may use, such as {@code DELETED}, the step is retried.
     * </ul>
     *
     * @throws dev.parvi.entity.StepFailed if the last attempt has failed, or the code has thrown this exception
     * @throws dev.parvi.entity.Rejection if the code has thrown one that is not reserved for Parvi
     */
    default <T> T step(StepSpec<T> step) {
        throw new UnsupportedOperationException("this context has no steps");
    }

    /**
     * Starts a {@linkplain #step(StepSpec) step}, and does not wait for it. Its code sees the variables of the function as
     * they are here.
     *
     * <pre>{@code
     * var export = process.startStep(StepSpec.of("export", URI.class, key -> ...).retry(Retry.forever().within(Duration.ofHours(2))));
     * if (process.first(export, ON_STOP).is(export)) publish(export.join());
     * }</pre>
     *
     * <p>It does not throw the failure of its step; {@link Task#join} does. More than 1,000 tasks at once hold the process.
     *
     * <p>To find the code of a task, Parvi may replay the function. If the function then throws, the process is held, and Parvi retries the task at
     * least once a minute.
     */
    default <T> Task<T> startStep(StepSpec<T> step) {
        throw new UnsupportedOperationException("this context has no tasks");
    }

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
