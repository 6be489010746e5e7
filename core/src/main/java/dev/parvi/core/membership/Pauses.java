package dev.parvi.core.membership;

import dev.parvi.protobuf.Suspect;
import java.time.Duration;

/** The lengths of successive quarantines of the same code: 4, 16, 64, 256 and then always 1,024 times the unit. */
public record Pauses(Duration unit) {
    public static final Pauses DEFAULT = new Pauses(Duration.ofSeconds(30));

    private static final int GROWTHS_MAX = 4;

    /** Returns the length of the current or next quarantine of the suspect. */
    public Duration of(Suspect suspect) {
        return unit.multipliedBy(4L << (2 * Math.min(suspect.getQuarantines(), GROWTHS_MAX)));
    }
}
