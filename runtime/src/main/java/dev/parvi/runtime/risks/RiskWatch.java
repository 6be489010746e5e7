package dev.parvi.runtime.risks;

import dev.parvi.core.removal.Copies;
import dev.parvi.core.removal.RetentionPass;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.EntityType;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.metrics.NodeMetrics;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.RiskKind;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.NodeName;
import dev.parvi.protobuf.NodeRisks;
import dev.parvi.protobuf.Risk;
import dev.parvi.protobuf.RiskReport;
import dev.parvi.runtime.consumers.ConsumerAdmin;
import dev.parvi.runtime.management.NodeComponents;
import dev.parvi.runtime.management.RecentResult;
import dev.parvi.runtime.restore.RestoreWatch;
import dev.parvi.sharding.explain.Explainer;
import dev.parvi.tasks.Daemons;
import dev.parvi.tasks.PeriodicTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs the tests, for the management port and regularly for the metric. A test that hangs keeps one thread, and is not started again. Thread-safe. */
public final class RiskWatch {
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    /** Shorter than the time for which another node waits. */
    private static final Duration LOCAL_MAX = Duration.ofMillis(1_500);

    private static final Duration STORE_MAX = Duration.ofSeconds(10);
    private static final Risk NO_ANSWER =
            RiskKind.UNCHECKED.found("the store did not answer", "Ask again when it does.");
    private static final Executor THREADS =
            work -> Daemons.of("parvi-risks", work).start();

    private final RiskSettings settings;
    private final LocalRisks local;
    private final RestoreWatch restores;
    private final RecentResult<NodeRisks> ofNode;
    private final RecentResult<List<Risk>> ofStore;
    private final Explainer explainer;
    private volatile RiskReport latest = RiskReport.getDefaultInstance();
    private List<Risk> lastOfStore = List.of();

    /** Starts to answer the questions of other nodes. */
    public RiskWatch(
            NodeComponents node,
            NodeName self,
            HttpSettings http,
            RiskSettings settings,
            List<EntityType<?, ?>> types,
            ConsumerAdmin consumers,
            Function<EventStore, List<Risk>> ofConnectors,
            Supplier<List<Condition>> conditions) {
        this.settings = settings;
        this.restores = node.restores();
        this.local = new LocalRisks(node, http, settings, types);
        this.ofNode = new RecentResult<>(() -> CompletableFuture.supplyAsync(local::all, THREADS));
        this.ofStore = new RecentResult<>(
                () -> CompletableFuture.supplyAsync(() -> test(node.store(), types, consumers, ofConnectors), THREADS));
        this.explainer = node.entities().explainer(self, this::ofThisNode, conditions);
    }

    public Explainer explainer() {
        return explainer;
    }

    private static List<Risk> test(
            EventStore store,
            List<EntityType<?, ?>> types,
            ConsumerAdmin consumers,
            Function<EventStore, List<Risk>> ofConnectors) {
        var risks = new ArrayList<>(store.risks());
        try {
            risks.addAll(ofStoredData(store, consumers));
            for (var type : types) {
                var window = type.retention().window();
                if (window != null)
                    risks.addAll(ClusterRisks.ofRetention(
                            type.name(),
                            window,
                            RetentionPass.statusOf(new StoreAdapter(store), type.name())
                                    .join(),
                            System.currentTimeMillis()));
            }
            risks.addAll(ofConnectors.apply(store));
        } catch (RuntimeException failure) {
            // The store's own risks may have the reason.
            risks.add(NO_ANSWER);
        }
        return risks;
    }

    private static List<Risk> ofStoredData(EventStore store, ConsumerAdmin consumers) {
        var risks = new ArrayList<Risk>();
        risks.addAll(ClusterRisks.ofCopies(Copies.read(new StoreAdapter(store)).join(), System.currentTimeMillis()));
        for (var absent : consumers.absent())
            risks.add(RiskKind.ABSENT_CONSUMERS.found(
                    "no node runs " + absent.getName()
                            + ", which the store knows: its work waits, and its unhandled events of "
                            + absent.getEntityType() + " cannot be purged",
                    ConsumerAdmin.REMEDY_FOR_ABSENT));
        return risks;
    }

    private CompletableFuture<NodeRisks> ofThisNode() {
        return ofNode.current()
                .copy()
                .orTimeout(LOCAL_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .handle((all, failure) -> failure == null ? all.toBuilder() : local.withoutWaiting())
                .thenApply(
                        risks -> risks.setTimeMillis(System.currentTimeMillis()).build());
    }

    /** Tests everything now. Blocks for some seconds at most. */
    public RiskReport test() {
        var store = ofStore.current()
                .copy()
                .orTimeout(STORE_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .handle((found, failure) -> withEarlier(failure == null ? found : List.of(NO_ANSWER)));
        var asked = System.currentTimeMillis();
        var answers = explainer.risks().join();
        var risks = new ArrayList<>(ClusterRisks.of(answers, asked, System.currentTimeMillis(), settings.nodes()));
        risks.addAll(store.join());
        var report = ClusterRisks.report(risks, settings.accepted());
        latest = report;
        var open = open().stream().map(Risk::getName).toList();
        for (var kind : RiskKind.values()) NodeMetrics.showRisk(kind.text(), open.contains(kind.text()));
        return report;
    }

    /** Operators wait until a risk is gone, so it stays while the store cannot be tested. */
    private synchronized List<Risk> withEarlier(List<Risk> found) {
        var names = found.stream().map(Risk::getName).toList();
        var all = new ArrayList<>(found);
        if (found.contains(NO_ANSWER))
            for (var earlier : lastOfStore)
                if (!earlier.getRemedy().isEmpty() && !names.contains(earlier.getName())) all.add(earlier);
        lastOfStore = all;
        return all;
    }

    /** Returns the risks of the last test that are not accepted. */
    public List<Risk> open() {
        return found().filter(risk -> !risk.getAccepted()).toList();
    }

    /** Returns why no consumer runs, also if that risk is accepted. */
    public List<Risk> pauses() {
        return found().filter(risk -> risk.getName().equals(RiskKind.PAUSED.text()))
                .toList();
    }

    private Stream<Risk> found() {
        return latest.getChecksList().stream()
                .filter(risk -> !risk.getRemedy().isEmpty())
                // The last test may be older than the end of the pause.
                .filter(risk -> restores.isPaused() || !risk.getRemedy().equals(RestoreWatch.PAUSE.getRemedy()));
    }

    /** Repeats the tests until the result is closed. */
    public PeriodicTask start() {
        return PeriodicTask.every(INTERVAL, "risks", () -> {
            var unused = test();
        });
    }
}
