package dev.parvi.testkit.simulation;

import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EventConsumer;
import dev.parvi.testkit.simulation.application.Application;
import dev.parvi.testkit.simulation.application.KeyedCalls;
import dev.parvi.testkit.simulation.checks.Checks;
import dev.parvi.testkit.simulation.loop.ConsumerThreads;
import dev.parvi.testkit.simulation.loop.EventLoop;
import dev.parvi.testkit.simulation.loop.Network;
import dev.parvi.testkit.simulation.nodes.Cluster;
import dev.parvi.testkit.simulation.nodes.ClusterHost;
import dev.parvi.testkit.simulation.nodes.Deployment;
import dev.parvi.testkit.simulation.nodes.Removals;
import dev.parvi.testkit.simulation.nodes.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One seed: the set-up, a time of clients, faults and operations, and then the time in which everything must come to rest. */
final class Run implements ClusterHost {
    /** Longer than the longest pause between two attempts, counted after the horizon. */
    private static final Duration REST_WITHIN = Duration.ofMinutes(30);

    private static final Duration ABANDONED_FOR = Duration.ofMinutes(3);
    private static final int ACTIONS_MAX = 8;
    private static final int FAULTS_MAX = 3;

    private final Application application;
    private final EventLoop loop;
    private final ConsumerThreads threads;
    private final Network network;
    private final CommandPipeline.Limits limits;
    private final Deployment deployment;
    private final int size;

    private final int aimedPercent;
    private final boolean skipsPolls;
    private final Clients clients;
    private final Releases releases;
    private final FeedFollower follower = new FeedFollower();
    private Cluster cluster;
    private long calmAt;
    private int nodes;
    private boolean isRecovering;

    Run(Application application, EventLoop loop, ConsumerThreads threads) {
        this.application = application;
        this.loop = loop;
        this.threads = threads;
        network = new Network(loop);
        // With few outcomes in memory, retries need the store.
        limits = new CommandPipeline.Limits(loop.oneOf(2, 128), Duration.ofDays(1));
        size = loop.oneOf(2, 2, 3);

        aimedPercent = loop.oneOf(0, 2, 6);
        skipsPolls = !loop.chance(1);
        deployment = Deployment.of(application, loop);
        releases = new Releases(this);
        var disk = application.surroundings().firstStore().apply(loop, network);
        cluster = new Cluster(this, disk, new Checks(loop, disk, application));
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
        application.surroundings().onSeed().accept(loop);
        application.surroundings().providers().forEach(provider -> provider.begin(loop, network, () -> nodes - size));
        application.surroundings().readModels().values().forEach(Runnable::run);
        moveTo(cluster);
        cluster.resume();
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
        if (loop.chance(application.surroundings().recoveryPercent()))
            loop.after(loop.chance(30) ? loop.below(length) / 4 : moment.get(), this::recover);
        if (loop.chance(20)) loop.after(moment.get(), this::reset);
        if (!application.nextRelease().isEmpty() && loop.chance(30)) loop.after(moment.get(), releases::update);
        if (application.surroundings().forcesPurges() && loop.chance(30))
            loop.after(moment.get(), () -> cluster.operator().forcePurges());
        loop.after(moment.get(), () -> follower.read(cluster));
        calmAt = loop.now() + network.awaited(length + 15_000);
        loop.after(calmAt - loop.now(), this::calm);
    }

    /** Lets a client act now. */
    void act() {
        application.clients().accept(clients, loop.random().split());
    }

    /** Some faults hit the node that has just stored something. */
    @Override
    public void onStored(SimulatedNode node) {
        if (network.isFaulty() && loop.chance(aimedPercent)) loop.after(loop.below(10), () -> fault(node));
    }

    /** Others hit the node that has set a timer, around its time. */
    @Override
    public void onTimer(SimulatedNode node, long delay) {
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
            default -> cluster.disk().disturb();
        }
    }

    /** Without a roster, a lost node remains one of the nodes, because nothing distinguishes it from them. */
    private void lose(SimulatedNode node) {
        if (deployment.hasRoster()) cluster.remove(node, loop.below(20_000));
        else cluster.takeOver(node, loop.below(20_000));
    }

    private void reset() {
        if (releases.current().isEmpty() || cluster.nodes().isEmpty()) return;
        var unused = cluster.operator().reset(loop.oneOf(releases.current()).name());
    }

    private void recover() {
        isRecovering = true;
        new Recovery(this).run();
    }

    /** Starts the nodes of a cluster, without their consumers. */
    void moveTo(Cluster next) {
        if (next != cluster) follower.read(cluster);
        cluster = next;
        releases.declare(cluster.direct(), false);
        cluster.start();
        application.surroundings().processOperator().ifPresent(test -> test.accept(cluster.operator()));
    }

    void onRecovered() {
        cluster.resume();
        isRecovering = false;
        calmAt = Math.max(calmAt, loop.now());
        network.awaited(Math.max(5_000, Removals.awaitedMillis(application)));
    }

    private void calm() {
        loop.trace(() -> "the faults end");
        network.setFaulty(false);
        network.awaited(Removals.awaitedMillis(application));
        cluster.nodes().forEach(node -> node.setClockError(0));
    }

    /** The run ends when two inspections in a row find nothing to do. */
    private void inspect(boolean wasAtRest) {
        var unfinished = isRecovering || releases.isUpdating()
                ? "an operation has not ended"
                : cluster.operator().inspect();
        if (unfinished == null && loop.now() <= network.busyUntil()) unfinished = "messages are under way";
        if (unfinished == null && clients.areWaiting()) unfinished = "a command of a client has no outcome";
        if (unfinished == null) unfinished = cluster.checks().unfinished(releases.current());
        if (unfinished == null) unfinished = cluster.behind();
        if (unfinished == null && cluster.hasTasks() && loop.millis() < horizonMillis() + ABANDONED_FOR.toMillis())
            unfinished = "a step has not ended";
        if (unfinished == null) unfinished = Removals.unfinished(cluster);
        var isAtRest = unfinished == null;
        var calm = loop.now() - calmAt;
        // Removals wait for a consumer that was rolled back, until the operator gives it up.
        if (!isAtRest && !isRecovering && releases.hasChanged() && calm > ABANDONED_FOR.toMillis())
            releases.declare(cluster.direct(), true);
        if (isAtRest && wasAtRest) end();
        else if (!isAtRest && calm > application.horizon().plus(REST_WITHIN).toMillis())
            loop.fail("long after the last fault, " + unfinished);
        else
            loop.after(isAtRest ? 15_000 : 2_000 + loop.below(10_000) + Math.max(0, calm / 4), () -> inspect(isAtRest));
    }

    private void end() {
        loop.trace(() -> "everything is at rest");
        var result = cluster.checks().atEnd(releases.lasting(), releases.gone(), horizonMillis());

        application.surroundings().providers().forEach(KeyedCalls::requireOnce);
        application.invariant().accept(result);
        follower.requireAll(cluster);
        loop.end();
    }

    @Override
    public SimulatedNode newNode(Cluster of) {
        return new SimulatedNode(++nodes, of, releases.current());
    }

    @Override
    public List<EventConsumer<?>> lastingConsumers() {
        return releases.lasting();
    }

    @Override
    public boolean hasChangedRelease() {
        return releases.hasChanged();
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Deployment deployment() {
        return deployment;
    }

    Releases releases() {
        return releases;
    }

    @Override
    public long horizonMillis() {
        return EventLoop.START_MILLIS + calmAt + application.horizon().toMillis();
    }

    @Override
    public boolean skipsPolls() {
        return skipsPolls;
    }

    Clients clients() {
        return clients;
    }

    Cluster cluster() {
        return cluster;
    }

    @Override
    public Application application() {
        return application;
    }

    @Override
    public CommandPipeline.Limits limits() {
        return limits;
    }

    @Override
    public ConsumerThreads threads() {
        return threads;
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public Network network() {
        return network;
    }
}
