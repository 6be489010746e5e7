package dev.parvi.runtime.management;

import dev.parvi.protobuf.Condition;
import java.util.List;

/** The list of conditions, as the routes need it. Thread-safe. */
public interface ConditionSource {
    /** Asks the store and the other nodes now. Blocks for some seconds at most. */
    void update();

    /**
     * Returns the conditions without any wait, the most severe first.
     *
     * @param nodes the number of nodes that the cluster should have, or 0 for the number in the settings
     */
    List<Condition> latest(int nodes);
}
