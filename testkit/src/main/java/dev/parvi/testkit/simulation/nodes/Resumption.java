package dev.parvi.testkit.simulation.nodes;

/** What consumers can continue from in the copy of a store. */
public enum Resumption {
    /** Their positions. */
    POSITIONS,
    /** Only positions at the beginning, and held events. */
    LOST_CURSORS,
    /** Nothing until they are reset. */
    IMPORTED
}
