package dev.parvi.testkit.drill;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.PersistenceSettings;
import dev.parvi.runtime.ask.SignedInClient;
import dev.parvi.runtime.code.ListedClasses;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.consumers.ConsumerAdmin;
import dev.parvi.testkit.cluster.Needs;
import dev.parvi.testkit.cluster.StoreServer;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.harness.AnswerCounts;
import dev.parvi.testkit.harness.ClientGroup;
import dev.parvi.testkit.harness.FaultRun;
import dev.parvi.testkit.harness.NodeChoice;
import dev.parvi.testkit.harness.Sender;
import dev.parvi.testkit.harness.Streams;
import dev.parvi.testkit.history.Checker;
import dev.parvi.testkit.history.History;
import dev.parvi.testkit.history.Journal;
import dev.parvi.testkit.history.Judge;
import dev.parvi.testkit.history.StallCanary;
import dev.parvi.testkit.history.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One drill: a {@link FaultRun} of {@link RandomRequests} and streams, whose faults the {@link Director} takes from a random schedule. With the
 * samples, it also runs {@link Transfers} and checks their {@link Books}.
 */
final class Drill {
    private static final Duration DECIDE_MAX = Duration.ofSeconds(90);
    private static final Duration STREAMS_MAX = Duration.ofSeconds(60);
    private static final Duration EFFECTS_MAX = Duration.ofMinutes(2);
    /** A cancellation that is stored later may come too late. */
    private static final Duration NOTICE = Duration.ofSeconds(3);

    private static final Duration NOTICE_LATE_FEED = Duration.ofSeconds(10);
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final int READERS = 4;

    private final Plan plan;
    private final List<Entity<?, ?>> entities;
    private final ConsoleReporter console;
    private final SignedInClient client;
    private final Set<Needs> allowed = EnumSet.noneOf(Needs.class);
    private final Set<Needs> needed = EnumSet.noneOf(Needs.class);
    private final List<FaultKind> kinds;
    private final FaultSchedule schedule;
    private final List<DrillResult.Sample> samples = new ArrayList<>();
    private final List<String> unread = new ArrayList<>();
    private final List<Checker> ownCheckers;
    private final List<EventConsumer<?>> consumers;
    private List<String> unhandled = List.of();
    private List<String> unreadable = List.of();
    private Config config;
    private @Nullable StoreServer server;
    private volatile @Nullable Director director;
    private volatile boolean isStopped;
    private volatile boolean isOver;

    Drill(Plan plan, UserCode code, ConsoleReporter console, SignedInClient client) {
        this.client = client;
        this.plan = plan;
        this.entities = code.entities();
        this.consumers = code.consumers();
        this.console = console;
        this.config = plan.config();
        for (var needs : Needs.values()) if (missing(needs).isEmpty()) allowed.add(needs);
        this.ownCheckers = ownCheckers(entities);
        this.kinds = chosen(FaultSchedule.kinds(plan.nodes(), allowed)).stream()
                .filter(kind -> missing(kind).isEmpty())
                .toList();
        if (kinds.isEmpty())
            throw StartFailure.usage("None of the chosen faults is possible here: "
                    + impossible().stream()
                            .map(kind -> kind.option() + " needs " + missing(kind))
                            .collect(Collectors.joining(", ", "", ".")));
        this.schedule = FaultSchedule.of(plan.seed(), plan.duration(), plan.nodes(), kinds);
        schedule.episodes().forEach(episode -> needed.add(episode.kind().needs()));
    }

    /** Returns the checkers that the jars of the entities name. */
    private static List<Checker> ownCheckers(List<Entity<?, ?>> entities) {
        var byClass = new TreeMap<String, Checker>();
        try {
            for (var loader : entities.stream()
                    .map(entity -> entity.getClass().getClassLoader())
                    .distinct()
                    .toList()) {
                ListedClasses.requireComplete(Checker.class, loader);
                for (var checker : ServiceLoader.load(Checker.class, loader))
                    byClass.putIfAbsent(checker.getClass().getName(), checker);
            }
        } catch (ServiceConfigurationError | LinkageError failure) {
            throw StartFailure.usage(
                    "A checker cannot be loaded: " + NodeSettings.sentence(String.valueOf(failure.getMessage())));
        }
        return List.copyOf(byClass.values());
    }

    /** Returns the chosen kinds of faults that this machine or plan does not allow. */
    private List<FaultKind> impossible() {
        return plan.only().stream()
                .filter(kind -> kind.fits(plan.nodes()) && !missing(kind).isEmpty())
                .toList();
    }

    /** Returns what this machine or plan lacks for this kind of fault, or an empty string. */
    private String missing(FaultKind kind) {
        if (kind == FaultKind.DELETE && plan.requests().deletableTypeNames().isEmpty())
            return "a deletable entity type";
        if (kind.needsRing() && plan.servers() == 1) return "--store cassandra --servers 3";
        if (kind == FaultKind.RESET && consumers().isEmpty()) return "a consumer";
        if (kind == FaultKind.RESTORE && !plan.idPrefix().isEmpty()) return "a store that the drill creates, not a URL";
        if (kind == FaultKind.RESET && !plan.hasOpenManagement()) return "a management port without sign-in";
        return missing(kind.needs());
    }

    private List<EventConsumer<?>> consumers() {
        return NodeSettings.from(plan.config()).runsConsumers() ? consumers : List.of();
    }

    /** Returns what this machine or plan lacks for such faults, or an empty string. */
    private String missing(Needs needs) {
        if ((needs == Needs.STORE || needs == Needs.STORE_LINKS) && plan.server() == null)
            return "a server that the drill starts, with --store postgres or --store cassandra";
        if (needs == Needs.DISK && !plan.hasFileOfItsOwn()) return "the embedded store, without --store";
        return needs.missing();
    }

    private List<FaultKind> chosen(List<FaultKind> kinds) {
        return kinds.stream().filter(plan.only()::contains).toList();
    }

    /** Ends the drill early: all faults are repaired and the history is checked. Thread-safe. Returns false if it was called before. */
    synchronized boolean stop() {
        if (isStopped) return false;
        isStopped = true;
        var running = director;
        if (running != null) running.stop();
        return true;
    }

    /** Returns whether a node has ended for a reason that only its log tells. */
    boolean hasCrashes() {
        var running = director;
        return running != null && !running.crashes().isEmpty();
    }

    Plan plan() {
        return plan;
    }

    /** Returns a sentence for each fault and method that this drill leaves out. */
    List<String> skipped() {
        var skipped = new ArrayList<String>();
        for (var kind : impossible())
            skipped.add("Skipped, not passed: " + kind.description() + "; it needs " + missing(kind) + ".");
        if (schedule.episodes().isEmpty()) skipped.add("The duration is too short for any fault.");
        for (var method : plan.requests().omitted())
            skipped.add("Not called: " + method + ", which has a path of its own.");
        return skipped;
    }

    DrillResult run() throws InterruptedException {
        var begun = Instant.now();
        try (var canary = StallCanary.start();
                var cluster = started();
                var run = runOn(cluster);
                var streams = new Streams(run.clients())) {
            console.print("All failures from here on are intended, unless the verdict says otherwise.");
            console.print("");
            var log = new DrillLog(console::onEntry);
            var workload = run.add(new RandomRequests(plan, run.clients()));
            var operator = new DrillOperator(cluster, server, config, workload, log);
            var running = new Director(cluster, plan.nodes(), log, operator, workload);
            director = running;
            if (isStopped) running.stop();
            var ticker = ticker(log, cluster, run.clients().counts(), running);
            workload.startClients();
            follow(streams);
            var transfers = plan.hasTransfers() ? run.add(new Transfers(workload)) : null;
            ticker.start();
            var played = running.play(schedule, plan.duration());
            if (isStopped) run.stop();
            running.repair();
            config = operator.config();
            console.print("all faults are repaired; open commands are retried until their outcome is known");
            run.awaitOutcomes(DECIDE_MAX, running::restartExited);
            running.repair();
            var verdict = judge(run, workload, transfers, streams, running, ClockFaults.of(log));
            isOver = true;
            ticker.join();
            return result(begun, played, verdict, run.clients().counts(), running, log, stalls(canary, log));
        }
    }

    private FaultRun runOn(TestCluster cluster) {
        var withScheme = plan.withScheme();
        var nodes = NodeChoice.balanced(() ->
                NodeChoice.running(cluster.nodes()).stream().map(withScheme).toList());
        return new FaultRun(cluster, new ClientGroup(nodes, new Sender(client), Set.copyOf(plan.alwaysStoring())));
    }

    private void follow(Streams streams) {
        var types = plan.requests().typeNames();
        for (var number = 0; number < READERS; number++)
            streams.follow(types.get(number % types.size()), plan.idPrefix() + number % plan.ids());
    }

    private TestCluster started() {
        var kind = plan.server();
        if (kind != null) {
            var own = plan.servers() > 1
                    ? StoreServer.startRing(plan.folder(), console::print)
                    : StoreServer.start(kind, plan.folder(), console::print);
            server = own;
            config = ConfigFactory.parseMap(own.settings()).withFallback(config);
            return TestCluster.start(plan.folder(), plan.nodes(), own, plan.arguments(), needed);
        }
        // If the store's disk is not mounted yet, the first node migrates the store.
        if (needed.contains(Needs.DISK)) config = plan.configOn(TestCluster.dataIn(plan.folder()));
        else EventStore.migrate(config);
        return TestCluster.start(plan.folder(), plan.nodes(), plan.arguments(), needed);
    }

    private DrillResult result(
            Instant begun,
            int played,
            Verdict verdict,
            AnswerCounts tally,
            Director running,
            DrillLog log,
            List<DrillResult.Stall> stalls) {
        return new DrillResult(
                plan,
                Machine.here(),
                begun,
                log.elapsed(),
                played,
                schedule.episodes().size(),
                isStopped,
                verdict,
                byType(tally),
                tally.refusals(),
                Stream.of(running.failures(), unhandled, unreadable)
                        .flatMap(List::stream)
                        .toList(),
                Stream.of(skipped(), unreached(played), running.crashes(), unread)
                        .flatMap(List::stream)
                        .toList(),
                tally.oddities(),
                tally.oddCount(),
                log.entries(),
                List.copyOf(samples),
                stalls,
                tally.longestWait(),
                running.broken(),
                List.of());
    }

    /** Returns a sentence with the kinds of faults of which no episode was played, if there are any. */
    private List<String> unreached(int played) {
        var left = new LinkedHashSet<String>();
        kinds.forEach(kind -> left.add(kind.option()));
        schedule.episodes().stream()
                .limit(played)
                .forEach(episode -> left.remove(episode.kind().option()));
        return left.isEmpty() ? List.of() : List.of("Not reached in time: " + String.join(", ", left) + ".");
    }

    /** Waits until consumers and streams have caught up, and checks the history. */
    private Verdict judge(
            FaultRun run,
            RandomRequests workload,
            @Nullable Transfers transfers,
            Streams streams,
            Director running,
            ClockFaults clocks)
            throws InterruptedException {
        try (var store = EventStore.open(config)) {
            var effects = effects(store, run.clients().history(), running, clocks);
            if (transfers != null) read(transfers, running);
            // Scheduled commands have stored their events by now.
            streams.awaitEnds(
                    entity -> store.head(entity).orTimeout(30, TimeUnit.SECONDS).join(),
                    STREAMS_MAX,
                    running::restartExited);
            for (var reader : streams.readers())
                if (reader.isForbidden())
                    unread.add("Not checked: the stream of " + reader.entity() + ", which the rules forbid.");
            Judge.Requests requests = (entity, method, key) -> {
                // The decisions of other types may depend on the time.
                if (!plan.alwaysStoring().contains(EntityName.parse(entity).type())) return Optional.empty();
                return DrillClient.Key.isValid(key) ? Optional.of(workload.requestOf(key)) : effects.requestOf(key);
            };
            console.print("comparing the journal with the clients' answers");
            var judge =
                    Judge.of(requests, entities.toArray(Entity<?, ?>[]::new)).with(effects);
            for (var checker : ownCheckers) judge = judge.with(checker);
            return run.judge(judge, Journal.of(store));
        }
    }

    /** Reads transfers and accounts as a client does. */
    private void read(Transfers transfers, Director running) throws InterruptedException {
        try {
            console.print(transfers.read(running::restartExited).toString());
        } catch (IllegalStateException failure) {
            unreadable = List.of("the transfers cannot be read: " + failure.getMessage());
        }
    }

    /** Waits until consumers have handled all events, and compares their commands with the journal. */
    private Effects effects(EventStore store, History history, Director running, ClockFaults clocks)
            throws InterruptedException {
        var consumers = consumers();
        if (!consumers.isEmpty()) {
            console.print("waiting until consumers have handled all events");
            unhandled = UnhandledEvents.await(
                    new ConsumerAdmin(consumers, List.of(), store, name -> false), running::restartExited);
        }
        var until = System.nanoTime() + EFFECTS_MAX.toNanos();
        var effects = effects(store, history, clocks);
        // A scheduled command that found its entity unavailable is repeated after a pause.
        while (effects.hasViolations() && System.nanoTime() < until) {
            running.restartExited();
            Thread.sleep(TICK.toMillis());
            effects = effects(store, history, clocks);
        }
        if (effects.events() > 0) console.print(effects.toString());
        if (effects.endedProcesses() > 0) console.print("processes that have ended: " + effects.endedProcesses());
        return effects;
    }

    private Effects effects(EventStore store, History history, ClockFaults clocks) {
        var isLateFeed = PersistenceSettings.from(config).store().contains("cassandra:");
        var scheduled =
                new ScheduledEffects(KnownRevisions.of(history), isLateFeed ? NOTICE_LATE_FEED : NOTICE, clocks);
        return Effects.of(entities, consumers(), Journal.of(store), scheduled, plan.alwaysStoring()::contains);
    }

    private Map<String, Long> byType(AnswerCounts tally) {
        var counts = new TreeMap<String, Long>();
        for (var type : plan.requests().typeNames()) counts.put(type, tally.acknowledgedOf(type));
        return counts;
    }

    private static List<DrillResult.Stall> stalls(StallCanary canary, DrillLog log) {
        return canary.stalls().stream()
                .map(stall -> new DrillResult.Stall(log.at(stall.fromNanos()), log.at(stall.toNanos())))
                .filter(stall -> !stall.to().isNegative())
                .toList();
    }

    /** Takes a sample every second, for the status line and the report. */
    private Thread ticker(DrillLog log, TestCluster cluster, AnswerCounts tally, Director running) {
        return new Thread(
                () -> {
                    var before = 0L;
                    for (var next = System.nanoTime() + TICK.toNanos(); !isOver; next += TICK.toNanos()) {
                        while (!isOver && System.nanoTime() < next) LockSupport.parkNanos(next - System.nanoTime());
                        running.detectExits();
                        var now = tally.acknowledged();
                        var sample = new DrillResult.Sample(log.elapsed(), now - before, tally.currentWait());
                        samples.add(sample);
                        before = now;
                        console.status(sample, cluster.nodes());
                    }
                },
                "ticker");
    }
}
