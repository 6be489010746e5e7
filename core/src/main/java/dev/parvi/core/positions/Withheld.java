package dev.parvi.core.positions;

/** Parvi holds an event on purpose, although no code has failed. An operator can force it. */
public final class Withheld extends RuntimeException {
    private static final String DIFFERS = "the delivery differs";
    private static final String UNSTORABLE = "a result cannot be stored";
    private static final String LACKS = "earlier events were removed";

    public Withheld(String sentence) {
        super(sentence, null, false, false);
    }

    public static Withheld differing(String how) {
        return new Withheld(DIFFERS + " from an earlier one: " + how);
    }

    /** Another attempt would repeat the effect of the step, and fail again. */
    public static Withheld unstorable(String step, String why) {
        return new Withheld(UNSTORABLE + ": " + step + " has run, but " + why);
    }

    /** Returns whether only an operator may start the next attempt. */
    public static boolean isUnstorable(String failure) {
        return failure.startsWith(UNSTORABLE);
    }

    public static Withheld lackingEvents() {
        return new Withheld(
                LACKS + ": override startedFromState, with an empty body if the consumer does not need them");
    }

    /** Returns whether an event is held because its consumer cannot take the state in place of earlier ones. */
    public static boolean isLackingEvents(String failure) {
        return failure.startsWith(LACKS);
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
