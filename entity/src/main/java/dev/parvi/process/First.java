package dev.parvi.process;

/**
 * What has ended the wait of {@link ProcessContext#first}.
 *
 * @param value the request of a signal, the {@link java.time.Instant} of {@link ProcessContext#until}, or the {@link Task}, whose {@code join} now has its outcome
 */
public record First(Awaitable winner, Object value) {
    /** Returns whether this one has come first. It tells apart signals that have the same message. */
    public boolean is(Awaitable one) {
        return winner.equals(one);
    }

    /** Returns the same as {@link #is}, which is a keyword in Kotlin. */
    public boolean wonBy(Awaitable one) {
        return is(one);
    }
}
