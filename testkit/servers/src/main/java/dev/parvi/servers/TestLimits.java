package dev.parvi.servers;

import java.time.Duration;

/**
 * The limits of tests that wait for other processes. A wait ends when its condition holds. These limits only turn a hang into a failure, so
 * they are far above what the slowest machine needs. A limit that a test asserts has a name of its own in that test.
 */
public final class TestLimits {
    /** For one condition. */
    public static final Duration WAIT_MAX = Duration.ofMinutes(5);

    /** For a whole test. */
    public static final long TEST_SECONDS_MAX = 1_800;

    private TestLimits() {}
}
