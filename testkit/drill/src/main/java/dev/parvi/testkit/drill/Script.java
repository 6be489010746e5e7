package dev.parvi.testkit.drill;

import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Builds one {@link Episode}. Each step advances the clock. */
final class Script {
    /** The approximate time that a start or a drain takes. Without it, each one would delay the schedule. */
    private static final Duration NODE_STARTS = Duration.ofSeconds(8);

    private static final Duration NODE_DRAINS = Duration.ofSeconds(3);
    private static final Duration STORE_STARTS = Duration.ofSeconds(8);

    private final Random random;
    private final List<String> names;
    private final List<Episode.Step> steps = new ArrayList<>();
    private String[] added = {};
    private Duration now;

    Script(Random random, int nodes, Duration begin) {
        this.random = random;
        this.names = new ArrayList<>(TestCluster.names(nodes));
        Collections.shuffle(names, random);
        this.now = begin;
    }

    /** Returns all nodes in random order. An episode that needs some of them takes the first ones. */
    List<String> names() {
        return names;
    }

    Random random() {
        return random;
    }

    void then(Fault fault) {
        steps.add(new Episode.FaultStep(now, fault));
    }

    void then(DrillOperator.Task task) {
        steps.add(new Episode.TaskStep(now, task, random.nextLong()));
    }

    /** Lets the fault of these nodes last until the others should serve, and checks that they do. */
    void checkService(List<String> sick) {
        now = now.plus(LastingFault.SERVED_WITHIN);
        steps.add(new Episode.ServiceCheck(now, List.copyOf(sick)));
        now = now.plus(LastingFault.OBSERVED);
    }

    void restart(List<String> nodes) {
        then(Fault.restart(nodes.toArray(String[]::new)));
        now = now.plus(NODE_STARTS);
    }

    void terminate(String name) {
        then(Fault.terminate(name));
        now = now.plus(NODE_DRAINS);
    }

    /** Adds new nodes, until {@link #removeAdded}. */
    void add(int count) {
        added = TestCluster.names(names.size() + count)
                .subList(names.size(), names.size() + count)
                .toArray(String[]::new);
        then(Fault.add(added));
        now = now.plus(NODE_STARTS);
    }

    void removeAdded() {
        then(Fault.remove(added));
        now = now.plus(NODE_DRAINS.multipliedBy(added.length));
    }

    void startStore() {
        then(Fault.startStore());
        now = now.plus(STORE_STARTS);
    }

    /** Waits between the minimum and the maximum number of seconds. */
    void pause(double min, double max) {
        now = now.plusMillis(Math.round(1000 * (min + (max - min) * random.nextDouble())));
    }

    Duration now() {
        return now;
    }

    Episode toEpisode(FaultKind kind) {
        return new Episode(kind, steps);
    }
}
