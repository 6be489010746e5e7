package dev.parvi.entity.application;

import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import java.util.List;

/**
 * The code of an application that creates its own instances, for commands that read a store. The starter in the application's jar implements it,
 * and may be of an earlier release than the command. So this interface must not change.
 */
public interface ApplicationBeans extends AutoCloseable {
    /** Returns the entities, also those of processes. It creates no consumer and no process. */
    List<Entity<?, ?>> entities();

    /** Returns the consumers and processes. */
    List<EventConsumer<?>> consumers();

    @Override
    void close();
}
