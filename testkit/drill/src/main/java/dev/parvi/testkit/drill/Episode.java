package dev.parvi.testkit.drill;

import dev.parvi.testkit.cluster.Fault;
import java.time.Duration;
import java.util.List;

/** One kind of fault with its repair. All nodes are up before and after it. */
record Episode(FaultKind kind, List<Step> steps) {
    Episode {
        steps = List.copyOf(steps);
    }

    Duration begin() {
        return steps.get(0).at();
    }

    /** One thing that happens to the cluster. */
    sealed interface Step {
        /** Returns the time since the drill began. */
        Duration at();
    }

    /** A fault, or its repair. */
    record FaultStep(Duration at, Fault fault) implements Step {}

    /**
     * Checks, while a fault lasts, that all entities are served.
     *
     * @param sick the nodes that have the fault, of which one may end
     */
    record ServiceCheck(Duration at, List<String> sick) implements Step {}

    /**
     * A task of the operator.
     *
     * @param seed determines its choices, such as the entities to delete
     */
    record TaskStep(Duration at, DrillOperator.Task task, long seed) implements Step {}
}
