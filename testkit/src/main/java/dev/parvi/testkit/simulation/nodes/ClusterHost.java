package dev.parvi.testkit.simulation.nodes;

import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EventConsumer;
import dev.parvi.testkit.simulation.application.Application;
import dev.parvi.testkit.simulation.loop.ConsumerThreads;
import dev.parvi.testkit.simulation.loop.EventLoop;
import dev.parvi.testkit.simulation.loop.Network;
import java.util.List;

/** What a cluster needs from the run of a seed. The run outlasts the cluster if it recovers the store. */
public interface ClusterHost {
    EventLoop loop();

    Network network();

    ConsumerThreads threads();

    Application application();

    Deployment deployment();

    CommandPipeline.Limits limits();

    /** Returns the number of nodes. */
    int size();

    boolean skipsPolls();

    /** Returns the time up to which timers must be sent. */
    long horizonMillis();

    /** Returns the consumers that every release so far has had. */
    List<EventConsumer<?>> lastingConsumers();

    boolean hasChangedRelease();

    /** Creates a node of the current release. */
    SimulatedNode newNode(Cluster of);

    void onStored(SimulatedNode node);

    void onTimer(SimulatedNode node, long delay);
}
