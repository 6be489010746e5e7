package dev.parvi.testkit.simulation;

import dev.parvi.persistence.EventStore;

/** A {@link Disk} whose requests a real store answers. Each node opens that store, in place of using the simulated network. */
interface RealStore {
    /** Returns the store as a node reaches it. */
    EventStore connect(SimulatedNode node, StoreConnection connection);

    /** Called when a node ends gracefully. */
    void disconnect(SimulatedNode node);
}
