package dev.parvi.entity.util;

import java.time.Duration;
import java.time.Instant;

/**
 * Separates the events after a restore from the lost ones that had their places. Stores number the events of an entity without gaps. Everything
 * outside of the store sees that number plus a multiple of the event's generation, so a revision is never used twice and always grows. Events of a
 * store that was never restored have generation 0.
 *
 * <p>A generation is a count of minutes, so that two restores of one backup get different ones. Revisions are exact in JavaScript until 2043.
 */
public final class Generations {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final long REVISIONS_EACH = 1_000_000_000;

    /** Smaller revisions belong to generation 0, whose entities therefore have no practical limit. */
    private static final long FIRST = 100_000;

    private Generations() {}

    /** Returns the generation that begins now, after the given one. */
    public static long next(long last, Instant now) {
        return Math.max(Math.max(FIRST, last + 1), Duration.between(START, now).toMinutes());
    }

    /** Returns the revision that clients, consumers and other systems see. */
    public static long shown(long stored, long generation) {
        return generation * REVISIONS_EACH + stored;
    }

    /** Returns whether an event at this place can be shown in this generation. */
    public static boolean fits(long stored, long generation) {
        return generation == 0 || stored < REVISIONS_EACH;
    }

    /** Returns the generation of a revision that was shown. */
    public static long of(long shown) {
        return shown < FIRST * REVISIONS_EACH ? 0 : shown / REVISIONS_EACH;
    }

    /** Returns the place in the store of a revision that was shown. The event there may be of another generation. */
    public static long stored(long shown) {
        return shown - of(shown) * REVISIONS_EACH;
    }
}
