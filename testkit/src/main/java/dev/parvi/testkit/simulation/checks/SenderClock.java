package dev.parvi.testkit.simulation.checks;

/** The clock of the node that sends a timer. It may be wrong, and may jump. */
public interface SenderClock {
    long millis();

    /** Returns a time of the loop before which this clock had not reached the given time. */
    long earliestTimeOf(long millis);
}
