package dev.parvi.process;

import java.util.Optional;

/** What the undo of a step gets. */
public interface StepOutcome<T> {
    /** Returns the key of the step. */
    String key();

    /** Returns the key for the request of the undo itself. */
    String undoKey();

    /**
     * Returns whether the step has not returned. Its request may have taken effect, or may still arrive, so the undo must make the other system refuse
     * {@link #key} from now on.
     */
    boolean isUnknown();

    /**
     * Returns whether the step was clearly refused, so that there is nothing to undo. Its only attempt has thrown a {@link dev.parvi.entity.Rejection}
     * or a {@link dev.parvi.entity.StepFailed}. {@link #isUnknown} is true then too, so ask this first.
     */
    default boolean isRefused() {
        return false;
    }

    /** Returns what the step has returned, if anything. */
    Optional<T> result();
}
