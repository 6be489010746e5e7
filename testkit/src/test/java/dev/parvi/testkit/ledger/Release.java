package dev.parvi.testkit.ledger;

import java.util.Set;
import java.util.SplittableRandom;

/** A version of the generated code. It is no record, because a replay compares the records that the code of a step has captured. */
final class Release {
    static final Release ONLY = new Release(Set.of(), 0);
    static final Release FIRST = new Release(Set.of(), 0);

    private final Set<Edit> edits;
    private final long salt;

    enum Edit {
        OTHER_INPUT,
        ADDED_STATEMENT,
        REMOVED_STATEMENT,
        /** A step comes between an effect and the registration of its compensation. */
        LATER_COMPENSATION,
        REMOVED_COMPENSATION,
        BUG,
        BUG_IN_COMPENSATION
    }

    /** @param salt chooses the places of the edits */
    Release(Set<Edit> edits, long salt) {
        this.edits = edits;
        this.salt = salt;
    }

    /** Returns whether the seed has other releases too. */
    boolean mayChange() {
        return !equals(ONLY);
    }

    /** Returns whether the release has this edit at an item or a statement. */
    boolean has(Edit edit, String place) {
        return edits.contains(edit) && new SplittableRandom(salt + (edit + place).hashCode()).nextBoolean();
    }

    void failIf(Edit bug, String place) {
        if (has(bug, place)) throw new IllegalStateException("a bug at " + place);
    }

    @Override
    public String toString() {
        return "the release " + salt + " with " + edits;
    }
}
