package dev.parvi.core.membership;

import dev.parvi.protobuf.Suspect;
import java.time.Duration;

/** The texts that describe a {@link Suspect}: code that fills the heap or does not return. The sentences have no full stop. */
public final class SuspectText {
    private SuspectText() {}

    /** Returns the text for operators while the code is still running. */
    public static String running(Suspect suspect) {
        return "The code of " + CodeSubject.of(suspect)
                + (fillsHeap(suspect.getCause()) ? " fills the heap of " : " does not return on ")
                + suspect.getAddress();
    }

    /** Returns the text for operators when the code is quarantined. */
    public static String quarantined(Suspect suspect, Duration pause) {
        return "The code of " + CodeSubject.of(suspect) + " is quarantined for "
                + (pause.toMinutes() < 2 ? pause.toSeconds() + " seconds" : pause.toMinutes() + " minutes")
                + (fillsHeap(suspect.getCause())
                        ? ", because it has filled the heap of "
                        : ", because it has not returned on ")
                + suspect.getAddress();
    }

    /** Returns the text for clients whose requests are refused. Unlike the texts for operators, it contains no address of a node. */
    static String refusal(CodeSubject subject, Suspect.Cause cause) {
        return "the code of " + subject + " is quarantined, because it "
                + (fillsHeap(cause) ? "has filled the heap of a node" : "has not returned") + "; see parvi quarantine";
    }

    private static boolean fillsHeap(Suspect.Cause cause) {
        return cause == Suspect.Cause.FILLS_HEAP;
    }
}
