package dev.parvi.process.journal;

import dev.parvi.protobuf.ProcessState;

/** What the entity of a process needs from its node. */
public interface ProcessOwner {
    /** A node that leaves all turns to the workers. */
    ProcessOwner IDLE = () -> true;

    /** Returns false while a node of an earlier release runs, which could not read the journal. */
    boolean writesJournal();

    /** Returns whether a node runs the current turn of the process, or has queued it. */
    default boolean isRunning(String process, ProcessState state) {
        return false;
    }
}
