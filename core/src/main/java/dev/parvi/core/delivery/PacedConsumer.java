package dev.parvi.core.delivery;

/** A consumer whose receiver takes only so much. Events that wait for it do not count as failed. Thread-safe. */
public interface PacedConsumer {
    /** Returns the number of deliveries that all workers together may run. Each may run at least one. */
    int deliveriesMax();

    /** Returns why no delivery may start at the moment, as the rest of a sentence, or an empty string. */
    String pause();
}
