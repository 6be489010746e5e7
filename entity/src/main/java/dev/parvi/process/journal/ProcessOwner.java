package dev.parvi.process.journal;

import dev.parvi.protobuf.ProcessState;

/** What the entity of a process needs from its node. */
public interface ProcessOwner {
    /** The implementation for a node that runs no turns itself, and leaves them all to the consumer of the process type. */
    ProcessOwner IDLE = new ProcessOwner() {};

    /** Returns whether a node runs the current turn of the process, or has queued it. */
    default boolean isRunning(String process, ProcessState state) {
        return false;
    }
}
