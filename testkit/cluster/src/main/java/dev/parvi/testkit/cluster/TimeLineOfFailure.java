package dev.parvi.testkit.cluster;

import org.jspecify.annotations.NullMarked;

/** Carries the time line as a suppressed exception. */
@NullMarked
final class TimeLineOfFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    TimeLineOfFailure(String text) {
        super(text, null, false, false);
    }

    @Override
    public String toString() {
        return String.valueOf(getMessage());
    }
}
