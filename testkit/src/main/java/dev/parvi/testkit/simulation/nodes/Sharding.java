package dev.parvi.testkit.simulation.nodes;

import dev.parvi.testkit.simulation.memory.Pending;
import java.util.List;

/** Decides which nodes run an entity. */
interface Sharding {
    /** Adds processes that start at the same time. */
    void onStarted(List<SimulatedNode> started);

    /** Returns the node to which a request is sent. The cluster must have nodes. */
    SimulatedNode route(SimulatedNode sender, String entity);

    /** Passes a request that has arrived to the entity, or refuses it. */
    void deliver(SimulatedNode node, Pending pending);

    /** Moves the entities of a node that responds. */
    void handOff(SimulatedNode node);

    /** Moves the entities of a node without its help. It keeps its copies until it ends. */
    void onLost(SimulatedNode node);
}
