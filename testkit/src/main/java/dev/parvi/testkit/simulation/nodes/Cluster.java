package dev.parvi.testkit.simulation.nodes;

import dev.parvi.core.logs.LogAppend;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.membership.Roster;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.removal.Purger;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredRole;
import dev.parvi.testkit.simulation.application.Application;
import dev.parvi.testkit.simulation.checks.Checks;
import dev.parvi.testkit.simulation.loop.ConsumerThreads;
import dev.parvi.testkit.simulation.loop.EventLoop;
import dev.parvi.testkit.simulation.loop.Network;
import dev.parvi.testkit.simulation.memory.Pending;
import dev.parvi.testkit.simulation.store.Disk;
import dev.parvi.testkit.simulation.store.SimulatedFeed;
import dev.parvi.testkit.simulation.store.StoreRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The nodes on one store. Each entity and each worker has a node that owns it, but others may believe the same. */
public final class Cluster {
    private final ClusterHost run;
    private final EventLoop loop;
    private final Network network;
    private final Disk disk;
    private final SimulatedFeed feed;
    private final long generation;
    private final Checks checks;
    private final Operator operator;
    private final Sharding sharding;
    private final SimulatedLimits stepLimits;
    private final List<SimulatedNode> nodes = new ArrayList<>();

    /** All nodes that were started, also those that are replaced, by id. */
    private final Map<Long, SimulatedNode> processes = new LinkedHashMap<>();

    /** The copy of each worker that should run. */
    private final Map<String, WorkerCopy> assigned = new LinkedHashMap<>();

    private final List<WorkerCopy> workers = new ArrayList<>();

    private boolean runsConsumers;
    private boolean isEnding;

    public Cluster(ClusterHost run, Disk disk, Checks checks) {
        this.run = run;
        this.loop = run.loop();
        this.network = run.network();
        this.disk = disk;
        this.feed = disk.feed();
        this.generation = StoredRole.read(disk).join().role().getGeneration();
        this.checks = checks;
        this.stepLimits = new SimulatedLimits(this);
        this.operator = new Operator(run, this);
        this.sharding = deployment().hasRoster() ? new RosterSharding(this, run.size()) : new LooseSharding(this);
    }

    /** Starts the nodes without their consumers. */
    public void start() {
        direct().claim("simulated", "", false).join();
        for (var n = 0; n < run.size(); n++) nodes.add(newNode());
        sharding.onStarted(nodes);
    }

    public void resume() {
        runsConsumers = true;
        assign();
        Removals.start(this);
    }

    /** Returns the store without delays and faults. */
    public EventStore direct() {
        return StoreRequest.storeOf(disk, true, disk::execute);
    }

    /** Nodes that end are not replaced any more. */
    public void beginToEnd() {
        isEnding = true;
    }

    private SimulatedNode newNode() {
        var node = run.newNode(this);
        processes.put(node.id(), node);
        return node;
    }

    /** Ends all processes at once. */
    public void stop() {
        operator.stop();
        processes.values().forEach(this::crash);
        nodes.clear();
    }

    /** Replaces a node by one of the current release. Its workers move at once, even if it is still ending. */
    public void restart(SimulatedNode node, boolean isGraceful) {
        if (!nodes.contains(node) || isEnding) return;
        replace(node, isGraceful ? "leaves" : "crashes");
        if (isGraceful) leave(node);
        else end(node);
        takeOver(node, 0);
    }

    private void leave(SimulatedNode node) {
        loop.after(network.awaited(loop.below(3_000)), () -> {
            if (disk instanceof RealStore real) real.disconnect(node);
            end(node);
        });
        var member = node.member();
        if (member != null) node.after(loop.below(2_000), member::leave);
    }

    /** Replaces a node that still runs, and continues with its entities and workers until the delay is over. */
    public void remove(SimulatedNode node, long delay) {
        if (!nodes.contains(node) || isEnding) return;
        replace(node, "is lost to the cluster");
        sharding.onLost(node);
        loop.after(network.awaited(delay), () -> {
            loop.trace(() -> node + " ends");
            crash(node);
        });
        moveWorkers(node, delay);
    }

    private void replace(SimulatedNode node, String what) {
        var successor = newNode();
        loop.trace(() -> node + " " + what + ", and " + successor + " starts");
        nodes.set(nodes.indexOf(node), successor);
        sharding.onStarted(List.of(successor));
    }

    private void end(SimulatedNode node) {
        crash(node);
        sharding.onLost(node);
    }

    private void crash(SimulatedNode node) {
        if (node.hasCrashed()) return;
        node.crash();
        if (threads().mayBlock())
            workers.stream().filter(worker -> worker.node() == node).forEach(WorkerCopy::releaseThreads);
    }

    /** Assigns everything of a node anew. The node stops its workers only after the delay. */
    public void takeOver(SimulatedNode node, long delay) {
        sharding.handOff(node);
        moveWorkers(node, delay);
    }

    private void moveWorkers(SimulatedNode node, long delay) {
        for (var worker : assigned.values())
            if (worker.node() == node) node.after(network.awaited(delay), worker::stop);
        assigned.values().removeIf(worker -> worker.node() == node);
        assign();
    }

    /** Idle workers only cost time, so most start when they first have something to do. */
    private void assign() {
        if (!runsConsumers || nodes.isEmpty()) return;
        workers.removeIf(WorkerCopy::hasEnded);
        var first = loop.below(nodes.size());
        for (var n = 0; n < nodes.size(); n++) {
            var node = nodes.get((first + n) % nodes.size());
            for (var consumer : node.consumers())
                if (!consumer.receivesOldEvents())
                    for (var quarter : Workers.quarters())
                        assign(consumer.type().name(), consumer, quarter, node);
        }
        disk.entities().forEach(this::assignFor);
    }

    private void assignFor(String entity) {
        if (!runsConsumers || nodes.isEmpty()) return;
        var type = Disk.typeOf(entity);
        var first = loop.below(nodes.size());
        for (var n = 0; n < nodes.size(); n++) {
            var node = nodes.get((first + n) % nodes.size());
            for (var consumer : node.consumers())
                if (consumer.type().name().equals(type)) assign(type, consumer, workerOf(entity), node);
        }
        if (disk.forgotten(entity) > 0) assign(type, null, workerOf(entity), nodes.get(first));
    }

    private void assign(String type, @Nullable EventConsumer<?> consumer, int number, SimulatedNode node) {
        assigned.computeIfAbsent((consumer == null ? Purger.nameOf(type) : consumer.name()) + "/" + number, first -> {
            var worker = new WorkerCopy(node, this, type, consumer, number);
            workers.add(worker);
            return worker;
        });
    }

    /** Sends one attempt. It ends with an answer or at its time limit. */
    public CompletableFuture<CommandOutcome> send(SimulatedNode sender, EntityCommand command) {
        var answer = new CompletableFuture<CommandOutcome>();
        if (sender.hasCrashed()) return answer;
        Consumer<CommandOutcome> back = outcome -> {
            if (!network.loses()) sender.after(network.delay(), () -> answer.complete(outcome));
        };
        sender.after(
                RetryPolicy.ATTEMPT_MAX.toMillis(), () -> answer.complete(new OutcomeUnknown("no answer in time")));
        if (!network.loses()) route(sender, command, back, network.delay());
        // A first attempt with a generated key says so, and only the network could repeat that.
        if (network.repeats()) route(sender, command.again(), back, network.longDelay());
        return answer;
    }

    private void route(SimulatedNode sender, EntityCommand command, Consumer<CommandOutcome> back, long delay) {
        if (nodes.isEmpty()) return;
        var node = sharding.route(sender, command.entity());
        var pending = new Pending(command, back, checks.acknowledged(command.entity()));
        node.after(delay, () -> sharding.deliver(node, pending));
    }

    /** Wakes the workers of an entity for its new events, and perhaps adds some of its events to the feed once more. */
    void onStored(SimulatedNode node, String entity) {
        run.onStored(node);
        if (entity.equals(Roster.LOG)) alertMembers();
        if (!Disk.isEntity(entity)) return;
        assignFor(entity);
        alertAfter(feed.delay(), entity);
        if (network.repeats())
            loop.after(
                    network.longDelay(),
                    () -> repeat(entity, 1 + loop.below(disk.history(entity).size())));
    }

    public void repeat(String entity, long revision) {
        alertAfter(disk.write(store -> store.feed().repeat(entity, revision)), entity);
    }

    void onTimer(SimulatedNode node, Schedule.Timer timer) {
        var delay = timer.timeMillis() - node.millis();
        alertAfter(delay, timer.entity());
        run.onTimer(node, delay);
    }

    /** An idle worker would sleep through the next time of an alarm, or of a timer that recurs. */
    public void onPostponed(SimulatedNode node, Schedule.Postponement later) {
        if (later.timer().name().equals(Schedule.Timer.ALARM) || checks.timers().recurs(later.timer()))
            alertAfter(later.untilMillis() - node.millis(), later.timer().entity());
    }

    private void alertAfter(long delay, String entity) {
        loop.after(delay, () -> workersOf(entity).forEach(worker -> worker.hint(List.of())));
    }

    /** Sends the hint of an owner. Each message has its own delay, so they overtake each other. */
    void onAcknowledged(LogAppend append) {
        if (disk.isFeedPrompt()) return;
        var events = new ArrayList<Logs.Entry>();
        for (var event : append.events())
            events.add(new Logs.Entry(append.log(), append.expectedHead() + events.size() + 1, event));
        Runnable arrival = () -> workersOf(append.log()).forEach(worker -> worker.hint(events));
        loop.after(network.delay(), arrival);
        if (network.repeats()) loop.after(network.longDelay(), arrival);
    }

    /** Real hints leave out large events, so both kinds need seeds. With even seeds, each worker reads all hinted events itself. */
    boolean hintsCarryEvents() {
        return loop.seed() % 2 != 0;
    }

    private List<WorkerCopy> workersOf(String entity) {
        var type = Disk.typeOf(entity);
        return workers.stream()
                .filter(worker ->
                        worker.number() == workerOf(entity) && worker.type().equals(type))
                .toList();
    }

    private void alertMembers() {
        for (var node : processes.values()) {
            var member = node.member();
            if (member != null) member.alert();
        }
    }

    public void alertAll() {
        workers.forEach(WorkerCopy::alert);
    }

    /** Returns the workers that should run. */
    List<WorkerCopy> running() {
        return List.copyOf(assigned.values());
    }

    /** Returns a consumer whose stored position has not passed all its events, as after a reset, or null. */
    public @Nullable String behind() {
        for (var worker : assigned.values())
            if (!Purger.isName(worker.name())
                    && !disk.isAtEnd(
                            worker.number(),
                            worker.type(),
                            disk.position(worker.name(), worker.number()).getCursor()))
                return worker.name() + " has not read the feed to its end";
        return null;
    }

    public boolean hasTasks() {
        return assigned.values().stream().anyMatch(WorkerCopy::hasTasks);
    }

    SimulatedLimits stepLimits() {
        return stepLimits;
    }

    int workerOf(String entity) {
        return Workers.quarterOf(feed.sliceOf(entity));
    }

    boolean runsConsumers() {
        return runsConsumers;
    }

    public long generation() {
        return generation;
    }

    List<EventConsumer<?>> lastingConsumers() {
        return run.lastingConsumers();
    }

    /** Returns whether a delivery may differ from an earlier one, after a new release or a forced purge. */
    boolean mayDiffer() {
        return run.hasChangedRelease() || checks.hasForcedPurges();
    }

    boolean skipsPolls() {
        return run.skipsPolls() || !network.isFaulty();
    }

    public List<SimulatedNode> nodes() {
        return nodes;
    }

    /** Returns null for a node that ran on an earlier store. */
    @Nullable
    SimulatedNode process(long id) {
        return processes.get(id);
    }

    Deployment deployment() {
        return run.deployment();
    }

    Application application() {
        return run.application();
    }

    CommandPipeline.Limits limits() {
        return run.limits();
    }

    ConsumerThreads threads() {
        return run.threads();
    }

    public EventLoop loop() {
        return loop;
    }

    Network network() {
        return network;
    }

    public Disk disk() {
        return disk;
    }

    public SimulatedFeed feed() {
        return feed;
    }

    public Checks checks() {
        return checks;
    }

    public Operator operator() {
        return operator;
    }
}
