package dev.parvi.process.journal;

import dev.parvi.protobuf.ProcessState;

/** What the entity of a process needs from its node. */
public interface ProcessOwner {
    /** A node that leaves all turns to the workers. */
    ProcessOwner IDLE = new ProcessOwner() {};

    /** Returns the engine for new turns. Only the simulation returns the earlier one, to get processes in the form that earlier releases have stored. */
    default ProcessEngine engine() {
        return ProcessEngine.JOURNAL;
    }

    /** Returns whether a node runs the current turn of the process, or has queued it. */
    default boolean isRunning(String process, ProcessState state) {
        return false;
    }
}
