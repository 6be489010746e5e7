package dev.parvi.runtime.watch;

import com.typesafe.config.Config;
import java.time.Duration;

/** The times of {@code parvi.node.failure} that Parvi's own detectors use. */
record FailureSettings(Duration acceptablePause, Duration stableAfter) {
    private static final String AT = "parvi.node.failure.";

    static FailureSettings from(Config config) {
        return new FailureSettings(
                config.getDuration(AT + "acceptable-pause"), config.getDuration(AT + "stable-after"));
    }
}
