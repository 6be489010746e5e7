package dev.parvi.process.journal;

import dev.parvi.protobuf.ProcessState;

/** What the entity of a process needs from its node. */
public interface ProcessOwner {
    /** A node that leaves all turns to the workers. */
    ProcessOwner IDLE = new ProcessOwner() {};

    /** Only the simulation returns false, to get processes in the form that earlier releases have stored. */
    default boolean writesJournal() {
        return true;
    }

    /** Returns whether the cluster has a node of the last release, which does not count the inputs of steps. */
    default boolean hasEarlierNodes() {
        return false;
    }

    /** Returns whether a node runs the current turn of the process, or has queued it. */
    default boolean isRunning(String process, ProcessState state) {
        return false;
    }
}
