package dev.parvi.core.delivery;

/** A consumer whose receiver accepts only a limited load. Events that wait for the receiver do not count as failed. Thread-safe. */
public interface PacedConsumer {
    /** Returns the number of deliveries that all workers together may run. Each worker may still run at least one delivery. */
    int deliveriesMax();

    /**
     * Returns why no delivery may start at the moment, or an empty string. The text is logged after the name of the worker, so it begins with a verb.
     */
    String pause();
}
