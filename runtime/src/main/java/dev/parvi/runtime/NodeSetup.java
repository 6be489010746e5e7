package dev.parvi.runtime;

import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.setup.Setup;

/** Passes the parsed settings of a node to the classes that Pekko instantiates by name. */
final class NodeSetup extends Setup {
    private final NodeSettings settings;

    NodeSetup(NodeSettings settings) {
        this.settings = settings;
    }

    /** Returns the settings of the node that created the actor system. */
    static NodeSettings settingsOf(ActorSystem system) {
        return system.settings().setup().get(NodeSetup.class).orElseThrow().settings;
    }
}
