package dev.parvi.runtime.watch;

import com.typesafe.config.Config;
import java.time.Duration;

/** The times of {@code parvi.node.failure} that Parvi's own detectors use. */
record FailureSettings(Duration acceptablePause, Duration stableAfter, Duration unstableAfter) {
    private static final String AT = "parvi.node.failure.";

    static FailureSettings from(Config config) {
        return new FailureSettings(
                config.getDuration(AT + "acceptable-pause"),
                config.getDuration(AT + "stable-after"),
                config.getDuration(AT + "unstable-after"));
    }

    /** Returns how long starts may excuse unreachable nodes without a break. Their removal must follow before the resolver ends all nodes. */
    Duration excuseMax() {
        return unstableAfter.minus(stableAfter).dividedBy(2);
    }
}
