package dev.parvi.entity;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How often and how patiently a step of a process or consumer is tried. Immutable.
 *
 * <pre>{@code
 * Retry.times(4).pausing(Duration.ofSeconds(2), Duration.ofMinutes(1)).within(Duration.ofSeconds(5))
 * }</pre>
 */
public final class Retry {
    /** The longest pause between two attempts. Later events of the entity wait meanwhile. */
    public static final Duration PAUSE_MAX = Duration.ofMinutes(5);

    /** The longest time limit of an attempt in a consumer. It must end within the time limit of its delivery. */
    public static final Duration TIMEOUT_MAX = Duration.ofSeconds(50);

    private static final Duration TIMEOUT_OF_PROCESSES_MAX = Duration.ofDays(7);
    private static final int ATTEMPTS_MAX = 1_000;

    private final int attempts;
    private final Duration firstPause;
    private final Duration longestPause;
    private final Duration timeout;
    private final @Nullable Limit limit;

    private Retry(int attempts, Duration firstPause, Duration longestPause, Duration timeout, @Nullable Limit limit) {
        this.limit = limit;
        this.attempts = attempts;
        this.firstPause = firstPause;
        this.longestPause = longestPause;
        this.timeout = timeout;
    }

    /**
     * Returns a policy with this number of attempts in all. Each may take 30 seconds. The pause starts at one second, and doubles.
     *
     * @throws IllegalArgumentException if the number is not from 1 to 1,000
     */
    public static Retry times(int attempts) {
        if (attempts < 1 || attempts > ATTEMPTS_MAX)
            throw new IllegalArgumentException("attempts: must be from 1 to " + ATTEMPTS_MAX + ", not " + attempts);
        return new Retry(attempts, Duration.ofSeconds(1), PAUSE_MAX, Duration.ofSeconds(30), null);
    }

    /** Returns a policy that never gives up, with the pauses and the time limit of {@link #times}. */
    public static Retry forever() {
        return new Retry(Integer.MAX_VALUE, Duration.ofSeconds(1), PAUSE_MAX, Duration.ofSeconds(30), null);
    }

    /**
     * Returns a policy whose pause starts at {@code first}, and doubles with each attempt up to {@code longest}.
     *
     * @throws IllegalArgumentException if {@code first} is negative or longer than {@code longest}, or {@code longest} exceeds {@link #PAUSE_MAX}
     */
    public Retry pausing(Duration first, Duration longest) {
        if (first.isNegative() || first.compareTo(longest) > 0)
            throw new IllegalArgumentException("first: must be from zero to the longest pause, not " + first);
        if (longest.compareTo(PAUSE_MAX) > 0)
            throw new IllegalArgumentException("longest: must be at most " + PAUSE_MAX.toMinutes() + " minutes, not "
                    + longest + "; to wait longer, schedule a command");
        return new Retry(attempts, first, longest, timeout, limit);
    }

    /**
     * Returns a policy under which an attempt that takes longer is interrupted, and counts as failed. A process allows up to 7 days, and a consumer
     * 50 seconds.
     *
     * <p>An interrupt does not end a read from a plain socket, so give each connection a time limit for reads. Otherwise the attempt hangs, and still
     * counts for {@link Limit#atOnce}. Without {@code atOnce}, further attempts begin until the step has half of the node's places for hanging
     * attempts. Steps of that name then wait until connections close or the node restarts. A node has 256 to 8,192 places, as its heap, its memory
     * and its limits of files and threads allow.
     *
     * @throws IllegalArgumentException if the time is not from 1 ms to 7 days
     */
    public Retry within(Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(TIMEOUT_OF_PROCESSES_MAX) > 0)
            throw new IllegalArgumentException("timeout: must be from 1 ms to 7 days, not " + timeout);
        return new Retry(attempts, firstPause, longestPause, timeout, limit);
    }

    /**
     * Returns a policy under which each attempt waits for its turn in a limit. The wait takes no thread, and is not part of the attempt's time.
     *
     * @throws IllegalArgumentException if this policy already has a limit of another name
     */
    public Retry limitedBy(Limit limit) {
        if (this.limit != null && !this.limit.name().equals(limit.name()))
            throw new IllegalArgumentException(
                    "limit: a step has only one, and this policy already has " + this.limit.name());
        return new Retry(attempts, firstPause, longestPause, timeout, Objects.requireNonNull(limit, "limit"));
    }

    public Optional<Limit> limit() {
        return Optional.ofNullable(limit);
    }

    public int attempts() {
        return attempts;
    }

    public Duration firstPause() {
        return firstPause;
    }

    public Duration longestPause() {
        return longestPause;
    }

    public Duration timeout() {
        return timeout;
    }
}
