package dev.parvi.entity.util;

/**
 * A revision as clients, consumers and other systems see it. Stores number the events of an entity without gaps; this <i>place</i> is a plain {@code
 * long} everywhere. What is shown adds a multiple of the event's {@linkplain Generations generation}, so a revision is never used twice and always grows.
 */
public record ShownRevision(long value) {
    public static ShownRevision of(long place, long generation) {
        return new ShownRevision(generation * Generations.REVISIONS_EACH + place);
    }

    public long generation() {
        return value < Generations.FIRST * Generations.REVISIONS_EACH ? 0 : value / Generations.REVISIONS_EACH;
    }

    /** Returns the place in the store. The event there may be of another generation. */
    public long place() {
        return value - generation() * Generations.REVISIONS_EACH;
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
