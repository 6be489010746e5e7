package dev.parvi.entity;

import java.util.Optional;

/**
 * A reply that was removed with the data of its entity, and is empty now. Its outcome has a mark in place of a revision.
 *
 * @hidden Not for applications.
 */
public enum ErasedReply {
    /** The sender may not have had the reply. */
    UNSEEN(-1),
    /** The event that caused the command had been handled by then. */
    HANDLED(-2);

    private final long mark;

    ErasedReply(long mark) {
        this.mark = mark;
    }

    long mark() {
        return mark;
    }

    /** Returns nothing for an outcome that has its reply, or never had one. */
    public static Optional<ErasedReply> in(CommandOutcome outcome) {
        if (!(outcome instanceof CommandOutcome.Completed completed) || completed.revision() >= 0)
            return Optional.empty();
        return Optional.of(completed.revision() == HANDLED.mark ? HANDLED : UNSEEN);
    }
}
