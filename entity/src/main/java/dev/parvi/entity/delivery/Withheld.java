package dev.parvi.entity.delivery;

/** Parvi holds an event on purpose, although no code has failed. An operator can force it. */
public final class Withheld extends RuntimeException {
    /** The start of the sentence for a delivery that differs. */
    public static final String DIFFERS = "the delivery differs from an earlier one: ";

    Withheld(String sentence) {
        super(sentence, null, false, false);
    }

    @Override
    public String toString() {
        return String.valueOf(getMessage());
    }
}
