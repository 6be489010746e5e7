package dev.parvi.core.positions;

/** Parvi holds an event on purpose, although no code has failed. An operator can force it. */
public final class Withheld extends RuntimeException {
    private static final String DIFFERS = "the delivery differs";

    public Withheld(String sentence) {
        super(sentence, null, false, false);
    }

    public static Withheld differing(String how) {
        return new Withheld(DIFFERS + " from an earlier one: " + how);
    }

    /** Returns whether the failure of a held event is a difference. A position may have only the start of a failure. */
    public static boolean isDifference(String failure) {
        return failure.startsWith(DIFFERS);
    }

    @Override
    public String toString() {
        return String.valueOf(getMessage());
    }
}
