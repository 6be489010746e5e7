package dev.parvi.runtime.history;

import dev.parvi.entity.Rejection;

/** Adds the generation to the cursors that leave the node. A restored store could continue from an earlier cursor, but at another place. */
record Cursors(long generation) {
    String shown(String stored) {
        return stored.isEmpty() ? "" : prefix() + stored;
    }

    /** Throws a {@link Rejection} if the cursor is from another generation. */
    String stored(String shown) {
        if (shown.isEmpty()) return "";
        if (!shown.startsWith(prefix())) throw lost();
        return shown.substring(prefix().length());
    }

    private String prefix() {
        return generation == 0 ? "" : generation + "~";
    }

    static Rejection lost() {
        return Rejection.ofField(
                Rejection.Code.INVALID_ARGUMENT,
                "cursor",
                "the store cannot continue from this cursor: start again without a cursor");
    }
}
