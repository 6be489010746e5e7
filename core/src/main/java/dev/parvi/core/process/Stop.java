package dev.parvi.core.process;

import org.jspecify.annotations.Nullable;

/** Unwinds the function of a process. It is thrown again at each later call, so code that catches it can do nothing. */
final class Stop extends Error {
    final Kind kind;

    enum Kind {
        /** The turn is over, at a wait or because it is full. */
        TURN,
        /** The function or compensation is cancelled or abandoned. The next compensation follows. */
        PART,
        /** The process is held, and the cause says why. */
        HELD,
        /** Another runner has the turn, or the journal cannot be written. In the second case, the cause says why. */
        LOST
    }

    Stop(Kind kind, @Nullable Throwable cause) {
        super("Parvi stops the function of a process with this error; do not catch it", cause, false, false);
        this.kind = kind;
    }
}
