package dev.parvi.testkit.simulation.application;

import java.util.List;

/** What {@code parvi processes} offers an operator. Processes are named as TYPE/ID. */
public interface ProcessConsole {
    /** The flags that change a process. */
    enum Action {
        CANCEL,
        RETRY,
        FORCE,
        ABANDON
    }

    List<String> heldProcesses();

    /** Makes the requests of the command once, through the unreliable network. */
    void send(Action action, String process);
}
