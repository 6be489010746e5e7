package dev.parvi.process;

import com.google.protobuf.ByteString;
import dev.parvi.entity.Retry;
import dev.parvi.entity.results.ResultValues;
import dev.parvi.process.ProcessContext.Action;
import dev.parvi.process.ProcessContext.Step;
import dev.parvi.process.ProcessContext.Undo;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A step of a process: its name and code, and any of an input, a retry policy and an undo. Pass it to {@link ProcessContext#step(StepSpec)} or {@link
 * ProcessContext#startStep(StepSpec)}. Immutable.
 *
 * <pre>{@code
 * process.step(StepSpec.of("sms", key -> sms.send(key, text)).retry(Retry.times(3)));
 * String receipt = process.step(StepSpec.of("charge", String.class, key -> provider.charge(key, order))
 *         .input(order)
 *         .undo(charge -> provider.revoke(charge.key())));
 * }</pre>
 *
 * <h2>Keys</h2>
 *
 * <p>The key of a step has 32 hexadecimal digits. It follows from the id, principal and request of {@code Run}, and from the name and input of the
 * step. Steps with the same name and input, in one run or in several, have keys that differ only by a counter.
 *
 * <p>After 10,000 steps with different names or inputs, over all runs, a process switches to a new series of keys. If a restore goes back past that
 * switch, a repeated step may get another key, and charge twice. {@code parvi lost} marks such steps.
 *
 * <h2>Repeated steps</h2>
 *
 * <p>After a restore, signals can arrive in another order, so two steps with the same name and input could get each other's key. A step that repeats
 * an earlier name and input therefore holds the process, if the process has waited twice for a signal or for the first of several tasks. Within one
 * run, the step may repeat if all its passes follow the same wait, or all follow waits for signals that have timed out, as reminders do.
 *
 * <p>Otherwise, give each pass an {@link #input} that names its subject, such as the invoice. The counter of a loop would only hide the fault. A new
 * input is a change of the code. So if running processes have already passed the step in their current run, use a marker for each pass:
 *
 * <pre>{@code
 * if (process.isAfter("input-" + invoice)) process.step("charge", invoice, charge);
 * else process.step("charge", charge);
 * }</pre>
 *
 * <p>A new input also changes the key. So if the held step may have run before a restore, use {@code parvi processes TYPE/ID --force} instead, which
 * runs it with the counter.
 *
 * <h2>Interrupts</h2>
 *
 * <p>An attempt is interrupted in these cases:
 *
 * <ul>
 *   <li>Its time limit is over. The attempt counts as failed. If the code does not notice the interrupt, as in a blocking socket, Parvi uses its late
 *       result, unless the step already has a result or has given up. The attempt may still be running when the compensations start.
 *   <li>Its process is cancelled. If the code ignores the interrupt, the compensations start anyway after about ten seconds. A cancellation does not
 *       interrupt a call of {@code process.step} that may take at most 50 seconds and has no {@link dev.parvi.entity.Limit}.
 *   <li>Its node stops, as in a rolling update. A long step is then interrupted after five seconds, or after up to 19 seconds if the node waits for
 *       a slow consumer. That does not use up an attempt. Another node repeats the step with the same key. It starts over unless it has
 *       {@linkplain ProcessContext#recordProgress recorded its progress}.
 * </ul>
 *
 * <p>Parvi discards a value that the code returns after it has caught an {@link InterruptedException}, or within 250 ms of the interrupt, because
 * that value may mean "failed". If the code checks {@code Thread.isInterrupted()} or catches a {@code ClosedByInterruptException}, end it with an
 * exception.
 *
 * @param <T> the type of its result
 */
public final class StepSpec<T> {
    private static final Object NO_INPUT = new Object();

    private final String name;
    private final Class<T> type;
    private final Step<T> code;
    private final @Nullable Object input;
    private final Retry retry;
    private final @Nullable Undo<T> undo;

    private StepSpec(
            String name, Class<T> type, Step<T> code, @Nullable Object input, Retry retry, @Nullable Undo<T> undo) {
        this.name = name;
        this.type = type;
        this.code = code;
        this.input = input;
        this.retry = retry;
        this.undo = undo;
    }

    /** Returns a step without a result. */
    public static StepSpec<Void> of(String name, Action code) {
        return of(name, void.class, withoutResult(code));
    }

    /**
     * Returns a step whose result is recorded.
     *
     * @param type as for {@link dev.parvi.entity.EventContext#once}
     */
    public static <T> StepSpec<T> of(String name, Class<T> type, Step<T> code) {
        return new StepSpec<>(name, type, code, NO_INPUT, Retry.forever(), null);
    }

    /**
     * Returns this step for an input, which is part of its identity and its key. A step in a loop needs an input, or a replay in another order would take one
     * pass for another.
     *
     * @param input what the step is for: any value that could be a result, or a list of such values
     */
    public StepSpec<T> input(Object input) {
        return new StepSpec<>(name, type, code, input, retry, undo);
    }

    /** Returns this step with a policy, such as a number of attempts, a limit or a longer time limit. The default is {@link Retry#forever}. */
    public StepSpec<T> retry(Retry retry) {
        return new StepSpec<>(name, type, code, input, Objects.requireNonNull(retry, "retry"), undo);
    }

    /**
     * Returns this step with an undo, which becomes a {@linkplain ProcessContext#onFailure compensation}. The undo runs if the step has begun, even if it has no
     * result, and is repeated until it succeeds. A step with an undo holds the process if a compensation calls it.
     */
    public StepSpec<T> undo(Undo<T> undo) {
        return new StepSpec<>(name, type, code, input, retry, undo);
    }

    /** The second argument of a short form has the type {@code Object}, so it also accepts what the neighbouring forms have in that place. */
    StepSpec<T> withSecond(Object argument) {
        if (argument instanceof Retry policy) return retry(policy);
        return argument instanceof Class<?> ? this : input(argument);
    }

    @SuppressWarnings("NullAway")
    static Step<Void> withoutResult(Action code) {
        return key -> {
            code.run(key);
            return null;
        };
    }

    /**
     * The parts of a step.
     *
     * @param input its digest; empty if there is none
     * @param type {@code void.class} for a step without a result
     * @hidden
     */
    public record Parts<T>(
            String name,
            ByteString input,
            Class<T> type,
            Retry retry,
            Step<T> code,
            @Nullable Undo<T> undo) {}

    /**
     * Returns what Parvi needs to run the step.
     *
     * @hidden
     */
    public Parts<T> parts() {
        return new Parts<>(
                name,
                NO_INPUT.equals(input) ? ByteString.EMPTY : ResultValues.digestOf(input),
                type,
                retry,
                code,
                undo);
    }
}
