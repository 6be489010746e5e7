package dev.parvi.process.journal;

import dev.parvi.protobuf.ProcessStateOrBuilder;

/**
 * Says how the turns of a process are run and recorded. A stored process may have no journal. It then finishes its current turn with the engine
 * {@link #EARLIER}, and uses {@link #JOURNAL} from its next turn on. Other systems already have keys of its current run, so it keeps the formulas for
 * its keys until its next run.
 */
public enum ProcessEngine {
    /** A turn runs as the delivery of an event to a consumer, and the process stores its calls only at the end of the turn. */
    EARLIER,

    /** The node that owns the entity runs the turns, and records their calls in the history of the process as they are made. */
    JOURNAL;

    /** Returns the engine of the current turn, or of the last turn if the process waits or has ended. */
    public static ProcessEngine of(ProcessStateOrBuilder state) {
        return state.getJournaled() ? JOURNAL : EARLIER;
    }

    /**
     * Returns the engine that began the current run, and so determines its keys and random numbers. A run that began without a journal is recognized
     * by its empty {@code name} field.
     */
    public static ProcessEngine ofKeys(ProcessStateOrBuilder state) {
        return state.getName().isEmpty() ? EARLIER : JOURNAL;
    }

    public boolean hasJournal() {
        return this == JOURNAL;
    }

    public boolean isEarlier() {
        return this == EARLIER;
    }
}
