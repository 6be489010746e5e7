package dev.parvi.testkit.ledger;

import static dev.parvi.testkit.errands.Jar.note;

import dev.parvi.core.inspection.LostCommands;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.util.RecordedClient;
import dev.parvi.process.ProcessContext;
import dev.parvi.process.journal.SignalSource;
import dev.parvi.testkit.Simulation;
import dev.parvi.testkit.errands.Errand;
import dev.parvi.testkit.errands.ErrandClient;
import dev.parvi.testkit.errands.Jar;
import dev.parvi.testkit.errands.JarClient;
import dev.parvi.testkit.errands.Note;
import dev.parvi.testkit.ledger.Books.Belief;
import dev.parvi.testkit.simulation.application.Surroundings;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Connects generated processes, their clients and the provider to a simulation, and records what its seeds have covered. */
public final class Market {
    /** The cases that enough seeds must have. */
    public static final List<String> CASES = Stream.concat(
                    Stream.of(Belief.values()).map(belief -> belief + " charge"),
                    Stream.of(
                            "OPEN child",
                            "TAKEN child",
                            "JOINED_AT_END child",
                            "CANCELLED child",
                            "DROPPED child",
                            "unused signal",
                            "discarded signal",
                            "lost step"))
            .toList();

    /** The cases that enough seeds with operators must have. */
    public static final List<String> OPERATED_CASES = List.of(
            "RETRIED run",
            "FORCED run",
            "ABANDONED run",
            "cancelled while held",
            "left charge",
            "left deposit",
            "left compensation");

    /** The share of the seeds that run {@link Sales} instead of a generated function. */
    private final int salesPercent;

    private final boolean hasOperators;
    private final Set<Method> called = ConcurrentHashMap.newKeySet();
    private final Set<String> cases = new TreeSet<>();
    private @Nullable Seed seed;

    private Market(int salesPercent, boolean hasOperators) {
        this.hasOperators = hasOperators;
        this.salesPercent = salesPercent;
    }

    public static Market mixed() {
        return new Market(15, false);
    }

    public static Market ofSales() {
        return new Market(100, false);
    }

    /** Returns a market whose code changes, and whose operators act on held processes. */
    public static Market operated() {
        return new Market(0, true);
    }

    /** Returns a simulation whose surroundings must still be passed to {@link #observe}. */
    public Simulation simulation() {
        return Simulation.of(new Jar())
                .with(new Errand((request, process) -> seed().run(request, process)), new Sales.Forwarder())
                .stepTakes(Charges.SLOW, Duration.ofSeconds(3))
                .setUp(client -> seed().setUp(client))
                .clients((client, random) -> seed().act(client, random))
                .invariant(world -> seed().check(world));
    }

    public void observe(Surroundings surroundings) {
        surroundings.observe(loop -> seed = new Seed(loop), stores -> seed().onRestore(stores));
        if (hasOperators)
            surroundings.operateProcesses(
                    console -> Objects.requireNonNull(seed().operations).use(console));
    }

    /** Returns the methods that generated functions have called on their context. */
    public Set<Method> called() {
        return called;
    }

    /** Returns the cases that the audits have judged. */
    public Set<String> cases() {
        return cases;
    }

    private Seed seed() {
        return Objects.requireNonNull(seed);
    }

    private ProcessContext recording(ProcessContext real) {
        var types = new Class<?>[] {ProcessContext.class, SignalSource.class, RecordedClient.class};
        return (ProcessContext) Proxy.newProxyInstance(
                Market.class.getClassLoader(), types, (self, method, arguments) -> {
                    called.add(method);
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                });
    }

    private final class Seed {
        private final EventLoop loop;
        private final Provider provider;
        private final @Nullable Sales sales;
        private final @Nullable Operations operations;
        private final int cancelPercent;
        private Supplier<Set<String>> lostKeys = Set::of;

        /** Null until the generated process is started. */
        private @Nullable ErrandClient errands;

        private int signals;

        Seed(EventLoop loop) {
            this.loop = loop;
            this.cancelPercent = loop.oneOf(0, 5, 20);
            this.provider = new Provider(loop, this::maybeCancel);
            this.sales = loop.chance(salesPercent) ? new Sales(provider, loop.random()) : null;
            this.operations = hasOperators ? new Operations(loop, provider) : null;
        }

        Note run(Note request, ProcessContext process) {
            return sales != null
                    ? sales.run(request, process)
                    : new GeneratedRun(
                                    request,
                                    recording(process),
                                    provider,
                                    operations == null ? Release.ONLY : operations.releaseOfReplay())
                            .run();
        }

        void setUp(EntityClient client) {
            if (sales != null) sales.setUp(client);
            else JarClient.of(client).add("b", note("", 1));
        }

        void act(EntityClient client, RandomGenerator random) {
            if (sales != null) sales.sell(client, random);
            else if (errands == null) {
                errands = ErrandClient.of(client);
                errands.start(GeneratedRun.ROOT, GeneratedRun.request(random, random.nextInt(3)));
            } else if (random.nextBoolean()) {
                signals++;
                errands.nudge(GeneratedRun.ROOT, note("signal " + signals, random.nextLong()));
            } else maybeCancel();
        }

        /** Requests to the provider call it too, because a cancellation at a random time seldom arrives within a turn. */
        private void maybeCancel() {
            var client = errands;
            if (client != null && loop.chance(cancelPercent))
                loop.after(loop.below(loop.oneOf(5, 100)), () -> client.cancel(GeneratedRun.ROOT));
        }

        void onRestore(LostCommands.Pair stores) {
            provider.onRestore();
            lostKeys = () -> LostHistory.keysOfSteps(stores);
        }

        void check(Simulation.World world) {
            if (sales != null) sales.check(world);
            else cases.addAll(new Audit(world, provider, lostKeys).check());
        }
    }
}
