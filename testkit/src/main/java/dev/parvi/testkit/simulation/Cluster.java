package dev.parvi.testkit.simulation;

import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.ownership.Roster;
import dev.parvi.core.removal.Purger;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.OutcomeUnknown;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The nodes on one store. Each entity and each worker has a node that owns it, but others may believe the same. */
final class Cluster {
    private final Run run;
    private final EventLoop loop;
    private final Network network;
    private final Disk disk;
    private final SimulatedFeed feed;
    private final Checks checks;
    private final Operator operator;
    private final Sharding sharding;
    private final List<SimulatedNode> nodes = new ArrayList<>();

    /** All nodes that were started, also those that are replaced, by id. */
    private final Map<Long, SimulatedNode> processes = new LinkedHashMap<>();

    /** The copy of each worker that should run. */
    private final Map<String, WorkerCopy> assigned = new LinkedHashMap<>();

    private final List<WorkerCopy> workers = new ArrayList<>();

    Cluster(Run run, Disk disk, Checks checks, int number) {
        this.run = run;
        this.loop = run.loop();
        this.network = run.network();
        this.disk = disk;
        this.feed = new SimulatedFeed(loop, network, disk, number);
        this.checks = checks;
        this.operator = new Operator(run, this);
        this.sharding = deployment().hasRoster() ? new RosterSharding(this, run.size()) : new LooseSharding(this);
    }

    void start() {
        for (var n = 0; n < run.size(); n++) nodes.add(newNode());
        sharding.onStarted(nodes);
        assign();
        Removals.start(this);
    }

    private SimulatedNode newNode() {
        var node = run.newNode(this);
        processes.put(node.id(), node);
        return node;
    }

    /** Ends all processes at once. */
    void stop() {
        operator.stop();
        processes.values().forEach(this::crash);
        nodes.clear();
    }

    /** Replaces a node by one of the current release. Its workers move at once, even if it is still ending. */
    void restart(SimulatedNode node, boolean isGraceful) {
        if (!nodes.contains(node)) return;
        replace(node, isGraceful ? "leaves" : "crashes");
        if (isGraceful) leave(node);
        else end(node);
        takeOver(node, 0);
    }

    private void leave(SimulatedNode node) {
        loop.after(network.awaited(loop.below(3_000)), () -> end(node));
        var member = node.member();
        if (member != null) node.after(loop.below(2_000), member::leave);
    }

    /** Replaces a node that still runs, and continues with its entities and workers until the delay is over. */
    void remove(SimulatedNode node, long delay) {
        if (!nodes.contains(node)) return;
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
    void takeOver(SimulatedNode node, long delay) {
        sharding.handOff(node);
        moveWorkers(node, delay);
    }

    private void moveWorkers(SimulatedNode node, long delay) {
        for (var worker : assigned.values())
            if (worker.node() == node) node.after(network.awaited(delay), worker::stop);
        assigned.values().removeIf(worker -> worker.node() == node);
        assign();
    }

    private void assign() {
        workers.removeIf(WorkerCopy::hasEnded);
        var first = loop.below(nodes.size());
        for (var n = 0; n < nodes.size(); n++) {
            var node = nodes.get((first + n) % nodes.size());
            for (var consumer : node.consumers()) assign(consumer.name(), consumer, node);
        }
        var node = loop.oneOf(nodes);
        for (var entity : application().entities().values())
            if (Purger.isNeededFor(entity.type()))
                assign(Purger.nameOf(entity.type()), new Purger<>(entity.type(), node.store()), node);
    }

    private void assign(String name, EventConsumer<?> consumer, SimulatedNode node) {
        for (var number = 0; number < run.workers(); number++) {
            if (assigned.containsKey(name + "/" + number)) continue;
            var worker = new WorkerCopy(node, this, consumer, number);
            assigned.put(name + "/" + number, worker);
            workers.add(worker);
        }
    }

    /** Sends one attempt. It ends with an answer or at its time limit. */
    CompletableFuture<CommandOutcome> send(SimulatedNode sender, EntityCommand command) {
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

    /** Adds the new events of an entity to the feed, and perhaps some of its events once more. */
    void onStored(SimulatedNode node, String entity, long revision) {
        run.onStored(node);
        if (entity.equals(Roster.LOG)) alertMembers();
        if (!Disk.isEntity(entity)) return;
        alertAfter(feed.add(entity, revision), entity);
        if (network.repeats())
            loop.after(
                    network.longDelay(),
                    () -> alertAfter(feed.add(entity, 1 + loop.below((int) disk.head(entity))), entity));
    }

    void onTimer(SimulatedNode node, Schedule.Timer timer) {
        var delay = timer.timeMillis() - node.millis();
        alertAfter(delay, timer.entity());
        run.onTimer(node, delay);
    }

    /** An idle worker would sleep through the next time of a timer that recurs. */
    void onPostponed(SimulatedNode node, Schedule.Postponement later) {
        if (checks.timers().recurs(later.timer()))
            alertAfter(later.untilMillis() - node.millis(), later.timer().entity());
    }

    private void alertAfter(long delay, String entity) {
        loop.after(delay, () -> workersOf(entity).forEach(worker -> worker.hint(Map.of())));
    }

    /** Sends the hint of an owner. Each message has its own delay, so they overtake each other. */
    void onAcknowledged(String entity, long revision) {
        if (feed.isPrompt()) return;
        Runnable arrival = () -> workersOf(entity).forEach(worker -> worker.hint(Map.of(entity, revision)));
        loop.after(network.delay(), arrival);
        if (network.repeats()) loop.after(network.longDelay(), arrival);
    }

    private List<WorkerCopy> workersOf(String entity) {
        var type = Disk.typeOf(entity);
        return workers.stream()
                .filter(worker -> worker.number() == workerOf(entity)
                        && worker.consumer().type().name().equals(type)
                        && (!(worker.consumer() instanceof Purger) || checks.mayLackReplies(entity)))
                .toList();
    }

    private void alertMembers() {
        for (var node : processes.values()) {
            var member = node.member();
            if (member != null) member.alert();
        }
    }

    void alertAll() {
        workers.forEach(WorkerCopy::alert);
    }

    /** Returns the names of all consumers that should run, also of the built-in ones. */
    List<String> running() {
        return assigned.values().stream()
                .map(worker -> worker.consumer().name())
                .distinct()
                .toList();
    }

    /** Returns a consumer whose stored position has not passed all its events, as after a reset, or null. */
    @Nullable
    String behind() {
        for (var consumer : consumers())
            for (var worker = 0; worker < run.workers(); worker++) {
                var cursor = disk.position(consumer.name(), worker).getCursor();
                if (!feed.isAtEnd(entitiesOf(worker, consumer.type().name()), cursor))
                    return consumer.name() + " has not read the feed to its end";
            }
        return null;
    }

    Predicate<String> entitiesOf(int worker, String type) {
        return entity -> workerOf(entity) == worker && Disk.typeOf(entity).equals(type);
    }

    /** Entities belong to few workers, because idle ones only cost time. */
    int workerOf(String entity) {
        return Math.floorMod(entity.hashCode(), run.workers());
    }

    static List<String> namesOf(String entityType, Collection<EventConsumer<?>> consumers) {
        return consumers.stream()
                .filter(consumer -> consumer.type().name().equals(entityType))
                .map(EventConsumer::name)
                .toList();
    }

    /** Returns the consumers that the store knows: those of all releases that run. */
    List<EventConsumer<?>> consumers() {
        return run.declared();
    }

    boolean isUpdated() {
        return run.isUpdated();
    }

    boolean skipsPolls() {
        return run.skipsPolls() || !network.isFaulty();
    }

    List<SimulatedNode> nodes() {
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

    EventLoop loop() {
        return loop;
    }

    Network network() {
        return network;
    }

    Disk disk() {
        return disk;
    }

    SimulatedFeed feed() {
        return feed;
    }

    Checks checks() {
        return checks;
    }

    Operator operator() {
        return operator;
    }
}
