package dev.parvi.testkit.simulation;

import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EventConsumer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One seed: the set-up, a time of clients, faults and operations, and then the time in which everything must come to rest. */
final class Run {
    /** Longer than the longest pause between two attempts, counted after the horizon. */
    private static final Duration REST_WITHIN = Duration.ofMinutes(30);

    private static final int ACTIONS_MAX = 8;
    private static final int FAULTS_MAX = 3;

    private final Application application;
    private final EventLoop loop;
    private final ConsumerThreads threads;
    private final Network network;
    private final CommandPipeline.Limits limits;
    private final Deployment deployment;
    private final int size;
    private final int workers;
    private final int aimedPercent;
    private final boolean skipsPolls;
    private final Clients clients;
    private Cluster cluster;
    private List<EventConsumer<?>> release;
    private List<EventConsumer<?>> declared;
    private long calmAt;
    private int nodes;
    private int restores;
    private boolean isUpdated;

    Run(Application application, EventLoop loop, ConsumerThreads threads) {
        this.application = application;
        this.loop = loop;
        this.threads = threads;
        network = new Network(loop);
        // With few outcomes in memory, retries need the store.
        limits = new CommandPipeline.Limits(loop.oneOf(2, 128), Duration.ofDays(1));
        size = loop.oneOf(2, 2, 3);
        workers = loop.oneOf(1, 1, 1, 2);
        aimedPercent = loop.oneOf(0, 2, 6);
        skipsPolls = !loop.chance(1);
        deployment = Deployment.of(application, loop);
        release = application.consumers();
        declared = release;
        var disk = new Disk();
        cluster = new Cluster(this, disk, new Checks(loop, disk, application), 0);
        clients = new Clients(this);
    }

    /** Returns the first violation, or null. */
    @Nullable
    AssertionError execute() {
        return execute(this::plan);
    }

    /** @param plan adds the actions and faults to the loop, after the set-up */
    @Nullable
    AssertionError execute(Runnable plan) {
        cluster.start();
        loop.after(100, () -> {
            application.setUp().accept(clients);
            awaitSetUp(plan);
        });
        var violation = loop.run();
        cluster.stop();
        threads.close();
        return violation;
    }

    private void awaitSetUp(Runnable plan) {
        if (clients.areWaiting()) {
            loop.after(50, () -> awaitSetUp(plan));
            return;
        }
        plan.run();
        loop.after(loop.below(8_000), () -> inspect(false));
    }

    /** Most faults follow an action of a client closely, because only then is something under way. */
    private void plan() {
        network.setFaulty(true);
        var length = loop.oneOf(300, 3_000, 20_000);
        var actions = new ArrayList<Integer>();
        for (var n = 2 + loop.below(ACTIONS_MAX - 1); n > 0; n--) actions.add(loop.below(length));
        var random = loop.random().split();
        for (var time : actions) loop.after(time, () -> application.clients().accept(clients, random));
        Supplier<Integer> moment = () -> loop.oneOf(actions) + loop.below(loop.oneOf(150, 150, 2_000, 15_000));
        for (var n = loop.below(FAULTS_MAX + 1); n > 0; n--)
            loop.after(moment.get(), () -> {
                if (!cluster.nodes().isEmpty()) fault(loop.oneOf(cluster.nodes()));
            });
        if (loop.chance(25)) loop.after(moment.get(), this::backUp);
        if (loop.chance(20)) loop.after(moment.get(), this::reset);
        if (!application.nextRelease().isEmpty() && loop.chance(30)) loop.after(moment.get(), this::update);
        calmAt = loop.now() + network.awaited(length + 15_000);
        loop.after(calmAt - loop.now(), this::calm);
    }

    /** Some faults hit the node that has just stored something. */
    void onStored(SimulatedNode node) {
        if (network.isFaulty() && loop.chance(aimedPercent)) loop.after(loop.below(10), () -> fault(node));
    }

    /** Others hit the node that has set a timer, around its time. */
    void onTimer(SimulatedNode node, long delay) {
        if (!network.isFaulty()) return;
        while (loop.chance(aimedPercent * 10)) loop.after(delay - loop.below(loop.oneOf(30, 3_000)), () -> fault(node));
    }

    private void fault(SimulatedNode node) {
        if (!network.isFaulty() || !cluster.nodes().contains(node)) return;
        switch (loop.below(7)) {
            case 0 -> cluster.restart(node, false);
            case 1 -> cluster.restart(node, true);
            case 2 -> node.pause(network.longDelay());
            case 3 -> {
                node.pause(network.longDelay());
                lose(node);
            }
            case 4 -> {
                if (deployment.hasRoster() && loop.chance(50)) cluster.takeOver(node, loop.below(20_000));
                else lose(node);
            }
            case 5 -> {
                node.setClockError(loop.oneOf(-1, 1) * (long) loop.below(loop.oneOf(1_000, 15_000, 120_000)));
                cluster.alertAll();
                if (loop.chance(50)) loop.after(network.longDelay(), () -> node.setClockError(0));
            }
            default -> {
                var millis = loop.below(30_000);
                loop.trace(() -> "the feed stalls for " + millis + " ms");
                cluster.feed().stall(millis);
            }
        }
    }

    /** Without a roster, a lost node remains one of the nodes, because nothing distinguishes it from them. */
    private void lose(SimulatedNode node) {
        if (deployment.hasRoster()) cluster.remove(node, loop.below(20_000));
        else cluster.takeOver(node, loop.below(20_000));
    }

    private void reset() {
        if (!declared.isEmpty() && !cluster.nodes().isEmpty())
            cluster.operator().reset(loop.oneOf(declared).name());
    }

    private void backUp() {
        loop.trace(() -> "the operator takes a backup");
        var backup = cluster.disk().copy();
        var checks = cluster.checks().copyFor(backup);
        loop.after(network.longDelay(), () -> restore(backup, checks));
    }

    private void restore(Disk backup, Checks checks) {
        var isImport = loop.chance(50);
        loop.trace(() -> "all nodes crash, and the operator "
                + (isImport ? "imports the backup" : "restores the database on another server"));
        cluster.stop();
        if (isImport) backup.keepExported(application.hasRetention());
        cluster = new Cluster(this, backup, checks, ++restores);
        network.awaited(5_000);
        if (isImport) {
            cluster.operator().afterImport(cluster::start);
        } else {
            cluster.operator().afterRestore();
            cluster.start();
        }
    }

    /** Replaces one node after the other. Consumers that the release does not have are declared as removed. */
    private void update() {
        loop.trace(() -> "the operator begins a rolling update");
        isUpdated = true;
        release = application.nextRelease();
        var names = release.stream().map(EventConsumer::name).toList();
        declared = Stream.concat(release.stream(), declared.stream().filter(old -> !names.contains(old.name())))
                .toList();
        var delay = 0L;
        for (var n = 0; n < size; n++, delay += loop.below(2_000))
            loop.after(
                    network.awaited(delay),
                    () -> cluster.nodes().stream()
                            .filter(node -> node.consumers() != release)
                            .findFirst()
                            .ifPresent(node -> cluster.restart(node, loop.chance(50))));
        loop.after(network.awaited(delay + 3_000), () -> declared = release);
    }

    private void calm() {
        loop.trace(() -> "the faults end");
        network.setFaulty(false);
        network.awaited(Removals.awaitedMillis(application));
        cluster.nodes().forEach(node -> node.setClockError(0));
    }

    /** The run ends when two inspections in a row find nothing to do. */
    private void inspect(boolean wasAtRest) {
        var unfinished = cluster.operator().inspect();
        if (unfinished == null && loop.now() <= network.busyUntil()) unfinished = "messages are under way";
        if (unfinished == null && clients.areWaiting()) unfinished = "a command of a client has no outcome";
        if (unfinished == null) unfinished = cluster.checks().unfinished(declared);
        if (unfinished == null) unfinished = cluster.behind();
        if (unfinished == null) unfinished = Removals.unfinished(cluster);
        var isAtRest = unfinished == null;
        var calm = loop.now() - calmAt;
        if (isAtRest && wasAtRest) end();
        else if (!isAtRest && calm > application.horizon().plus(REST_WITHIN).toMillis())
            loop.fail("long after the last fault, " + unfinished);
        else
            loop.after(isAtRest ? 15_000 : 2_000 + loop.below(10_000) + Math.max(0, calm / 4), () -> inspect(isAtRest));
    }

    private void end() {
        loop.trace(() -> "everything is at rest");
        cluster.checks().timers().atEnd(declared, horizonMillis());
        application.invariant().accept(cluster.checks().histories());
        loop.end();
    }

    SimulatedNode newNode(Cluster of) {
        return new SimulatedNode(++nodes, of, release);
    }

    int size() {
        return size;
    }

    Deployment deployment() {
        return deployment;
    }

    boolean isUpdated() {
        return isUpdated;
    }

    boolean isRestored() {
        return restores > 0;
    }

    long horizonMillis() {
        return EventLoop.START_MILLIS + calmAt + application.horizon().toMillis();
    }

    /** Returns how many of the workers of a consumer get events. */
    int workers() {
        return workers;
    }

    boolean skipsPolls() {
        return skipsPolls;
    }

    List<EventConsumer<?>> declared() {
        return declared;
    }

    EntityClient clients() {
        return clients;
    }

    Cluster cluster() {
        return cluster;
    }

    Application application() {
        return application;
    }

    CommandPipeline.Limits limits() {
        return limits;
    }

    ConsumerThreads threads() {
        return threads;
    }

    EventLoop loop() {
        return loop;
    }

    Network network() {
        return network;
    }
}
