package dev.parvi.entity.delivery;

/** Parvi holds an event on purpose, although no code has failed. An operator can force it. */
public final class Withheld extends RuntimeException {
    Withheld(String sentence) {
        super(sentence, null, false, false);
    }

    @Override
    public String toString() {
        return String.valueOf(getMessage());
    }
}
