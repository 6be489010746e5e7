package dev.parvi.testkit.simulation.nodes;

import dev.parvi.persistence.EventStore;
import dev.parvi.testkit.simulation.store.Disk;

/** A {@link Disk} whose requests a real store answers. Each node opens that store, in place of using the simulated network. */
public interface RealStore {
    /** Returns the store as a node reaches it. */
    EventStore connect(SimulatedNode node, StoreConnection connection);

    /** Called when a node ends gracefully. */
    void disconnect(SimulatedNode node);
}
