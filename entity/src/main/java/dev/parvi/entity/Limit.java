package dev.parvi.entity;

import java.time.Duration;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * How many attempts of steps the whole cluster may make, at once and in a time. All steps of processes and consumers that have a limit of the same
 * name share it. Immutable.
 *
 * <pre>{@code
 * static final Limit PROVIDER = Limit.named("provider").atOnce(5).perSecond(20);
 *
 * process.step("charge", invoice, Retry.forever().limitedBy(PROVIDER.forKey(tenant)), key -> ...);        // right
 * process.step("charge", invoice, Retry.forever().limitedBy(Limit.named(tenant).atOnce(5)), key -> ...);  // wrong
 * }</pre>
 *
 * <p>The wrong line creates a separate limit for each tenant, so nothing limits their calls together.
 *
 * <p>A release can add, change or remove a limit while processes are running. The setting {@code parvi.limits} and the environment variable
 * {@code PARVI_LIMITS} override the numbers in the code. If nodes have different numbers in their settings or code, the lower numbers apply. A pause
 * by {@code parvi limits NAME --pause} survives a rolling update, but ends when all nodes have stopped, or when {@code parvi dev} reloads.
 *
 * <p>A cluster can have 100 limit names. Each node runs up to 256 attempts for each name at once, besides the attempts that have timed out.
 * {@code parvi limits} also lists parallel and long steps that have no limit. For a process type {@code wire}, they appear as {@code wire-process}
 * and {@code wire-process-long}.
 *
 * <p>When the step of a consumer waits for a permit, Parvi ends the consumer's method by throwing an {@link Error}. With the permit, the method
 * starts again, so the code before the step runs again too. Meanwhile, later events of the same entity wait.
 *
 * <h2>When a node fails</h2>
 *
 * <p>Waiting steps survive a failure, but the limit may be exceeded for a short time:
 *
 * <ul>
 *   <li>If a node crashes, the other system may still be working on that node's requests, and so see up to twice {@link #atOnce}.
 *   <li>The oldest node grants the permits. If it stops or crashes, no attempt begins for some seconds. One period may then exceed the rate by one
 *       attempt, plus the attempts that the rate allows in 0.1 s.
 *   <li>If a node is frozen or cut off, and is removed, its attempts run beside the new attempts until it exits: up to twice {@code atOnce}. If the
 *       oldest node is among the removed nodes, each of them may also begin up to 32 waiting steps, at the rate of the limit.
 * </ul>
 */
public final class Limit {
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,62}");
    private static final int COUNT_MAX = 1_000_000;

    private final String name;
    private final int atOnce;
    private final int starts;
    private final Duration period;
    private final String key;
    private final boolean isUrgent;

    private Limit(String name, int atOnce, int starts, Duration period, String key, boolean isUrgent) {
        this.name = name;
        this.atOnce = atOnce;
        this.starts = starts;
        this.period = period;
        this.key = key;
        this.isUrgent = isUrgent;
    }

    /**
     * Returns a limit without numbers. Operators see, set and pause it by this name.
     *
     * @throws IllegalArgumentException unless the name has up to 63 lower-case letters, digits and hyphens, and begins with a letter
     */
    public static Limit named(String name) {
        if (!NAME.matcher(name).matches())
            throw new IllegalArgumentException(
                    "name: must have up to 63 lower-case letters, digits and hyphens, and begin with a letter, not \""
                            + name + "\"");
        return new Limit(name, 0, 0, Duration.ZERO, "", false);
    }

    /**
     * Returns a limit under which this many attempts run at once. An attempt counts until its code returns, also after its time limit.
     *
     * @throws IllegalArgumentException if the number is not from 1 to 1,000,000
     */
    public Limit atOnce(int attempts) {
        return new Limit(name, inRange(attempts), starts, period, key, isUrgent);
    }

    /**
     * Returns a limit under which this many attempts begin in a second.
     *
     * @throws IllegalArgumentException if the number is not from 1 to 1,000,000, or this limit already has a rate
     */
    public Limit perSecond(int attempts) {
        return per(attempts, Duration.ofSeconds(1));
    }

    /**
     * Returns a limit under which this many attempts begin in a minute.
     *
     * @throws IllegalArgumentException if the number is not from 1 to 1,000,000, or this limit already has a rate
     */
    public Limit perMinute(int attempts) {
        return per(attempts, Duration.ofMinutes(1));
    }

    /**
     * Returns a limit under which this many attempts begin in any such period, evenly spread. A limit has only one rate.
     *
     * <p>Slow attempts lower the rate, because Parvi assumes that they have reached the other system late. If attempts take on average 200 ms longer
     * than the quickest recent attempt, {@code perSecond(20)} allows about 16 a second. The other system can still see more than the rate, because a
     * delayed request may arrive in a later period.
     *
     * @throws IllegalArgumentException if the number is not from 1 to 1,000,000, the period is not from 1 ms to a day, or this limit already has a
     *     rate
     */
    public Limit per(int attempts, Duration period) {
        if (period.compareTo(Duration.ofMillis(1)) < 0 || period.compareTo(Duration.ofDays(1)) > 0)
            throw new IllegalArgumentException("period: must be from 1 ms to a day, not " + period);
        if (starts > 0)
            throw new IllegalArgumentException(
                    "the limit " + name + " has two rates; keep the lower one, because attempts are evenly spread");
        return new Limit(name, atOnce, inRange(attempts), period, key, isUrgent);
    }

    /** Returns the same limit for a key, such as a tenant. The keys share its numbers and are served in turn, so the backlog of one delays no other. */
    public Limit forKey(String key) {
        return new Limit(name, atOnce, starts, period, Objects.requireNonNull(key, "key"), isUrgent);
    }

    /** Returns the same limit for a step that goes before all that are not urgent. */
    public Limit urgent() {
        return new Limit(name, atOnce, starts, period, key, true);
    }

    private static int inRange(int attempts) {
        if (attempts < 1 || attempts > COUNT_MAX)
            throw new IllegalArgumentException("attempts: must be from 1 to " + COUNT_MAX + ", not " + attempts);
        return attempts;
    }

    public String name() {
        return name;
    }

    /** Returns how many attempts may run at once, or 0 for any number. */
    public int runningMax() {
        return atOnce;
    }

    /** Returns how many attempts may begin in the {@link #period}, or 0 for any number. */
    public int startsMax() {
        return starts;
    }

    public Duration period() {
        return period;
    }

    public String key() {
        return key;
    }

    public boolean isUrgent() {
        return isUrgent;
    }
}
