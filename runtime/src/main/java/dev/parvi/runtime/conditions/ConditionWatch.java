package dev.parvi.runtime.conditions;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import dev.parvi.core.conditions.ConditionKind;
import dev.parvi.core.conditions.Conditions;
import dev.parvi.entity.util.Failures;
import dev.parvi.metrics.ConditionMetrics;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.Top;
import dev.parvi.runtime.cluster.ClusterConditions;
import dev.parvi.runtime.config.ClusterSizeSettings;
import dev.parvi.runtime.consumers.ConsumerLag;
import dev.parvi.runtime.consumers.WorkConditions;
import dev.parvi.runtime.health.Readiness;
import dev.parvi.runtime.management.ConditionSource;
import dev.parvi.runtime.management.NodeComponents;
import dev.parvi.runtime.risks.RiskWatch;
import dev.parvi.sharding.explain.Explainer;
import dev.parvi.tasks.PeriodicTask;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.pekko.cluster.Cluster;

/** Asks the store and the other nodes regularly, and combines their last answers with what this node sees now. Thread-safe. */
public final class ConditionWatch implements ConditionSource {
    private static final Duration INTERVAL = Duration.ofSeconds(15);
    private static final Duration STORE_MAX = Duration.ofSeconds(10);
    private static final Duration LIMIT_FULL_AFTER = Duration.ofMinutes(10);

    /** The cases of one node must fit into a message between nodes. */
    private static final int SENT_MAX = 100;

    private final NodeComponents node;
    private final Cluster cluster;
    private final String address;
    private final RiskWatch risks;
    private final ConsumerLag lag;
    private final LocalConditions local;
    private final SharedRun storeRead;
    private final SharedRun nodesAsked;
    private final ConditionMetrics metrics = new ConditionMetrics();

    private volatile List<Condition> ofStore = List.of();
    private volatile List<Condition> ofSteps = List.of();

    /** Why the last read of the store has failed; empty if it has not. */
    private volatile String storeFailure = "";

    /** The last answer of each other member, by its address. */
    private volatile Map<String, Answer> answers = Map.of();

    /** By name and subject. */
    private Map<List<String>, Timestamp> firstSeen = Map.of();

    /** @param misses how often the member has not answered since */
    private record Answer(List<Condition> conditions, int misses) {
        /** A busy node may answer late once. */
        static final int MISSES_MAX = 1;

        static final Answer NONE = new Answer(List.of(), MISSES_MAX);
    }

    public ConditionWatch(
            NodeComponents node, Readiness readiness, RiskWatch risks, WorkConditions work, ConsumerLag lag) {
        this.node = node;
        this.cluster = Cluster.get(node.system());
        this.address = cluster.selfMember().address().toString();
        this.risks = risks;
        this.lag = lag;
        this.local = new LocalConditions(node, readiness, address);
        this.storeRead = new SharedRun(() -> {
            ofSteps = work.ofFailingSteps();
            ofStore = work.ofStore();
        });
        this.nodesAsked =
                new SharedRun(() -> onAnswers(risks.explainer().conditions().join()));
    }

    /** Keeps the list and its metric current until the result is closed. */
    public PeriodicTask start() {
        return PeriodicTask.every(INTERVAL, "conditions", () -> {
            update();
            metrics.show(latest(0).stream()
                    .map(each -> new ConditionMetrics.Labels(
                            each.getName(), each.getSeverity().name().toLowerCase(Locale.ROOT), each.getSubject()))
                    .toList());
        });
    }

    /** If the store does not answer, its earlier conditions stay, because they may still hold. */
    @Override
    public void update() {
        var asked = nodesAsked.next();
        storeFailure = storeRead
                .next()
                .orTimeout(STORE_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .handle((_, failure) -> failure == null ? "" : describe(Failures.cause(failure)))
                .join();
        asked.join();
    }

    private static String describe(Throwable failure) {
        return failure instanceof TimeoutException
                ? "no answer within " + STORE_MAX.toSeconds() + " s"
                : Explainer.shortened(failure.toString());
    }

    private void onAnswers(Top all) {
        var next = new TreeMap<String, Answer>();
        for (var each : all.getNodesList())
            next.put(each.getNode().getAddress(), new Answer(each.getConditionsList(), 0));
        for (var silent : all.getSilentList()) {
            var last = answers.getOrDefault(silent, Answer.NONE);
            next.put(silent, new Answer(last.conditions, last.misses + 1));
        }
        answers = next;
    }

    /** Returns the cases that other nodes need from this one. */
    public List<Condition> ofThisNode() {
        var cases = new ArrayList<>(local.all());
        cases.addAll(ofSteps);
        // During a pause, events wait on purpose.
        if (risks.pauses().isEmpty()) cases.addAll(lag.conditions());
        var failure = storeFailure;
        if (!failure.isEmpty())
            cases.add(ConditionKind.STORE_SILENT
                    .ofNode(address, node.settings().name() + " cannot read the store: " + failure + ".")
                    .build());
        return cases.stream().sorted(Conditions.SEVERE_FIRST).limit(SENT_MAX).toList();
    }

    @Override
    public List<Condition> latest(int nodes) {
        var cases = new ArrayList<>(ofRoster(nodes));
        cases.addAll(ofThisNode());
        cases.addAll(ofOtherNodes());
        cases.addAll(ofStore);
        cases.addAll(ofLimits());
        for (var pause : risks.pauses())
            cases.add(ConditionKind.PAUSED_CONSUMERS
                    .of("", "Consumers wait, because " + pause.getWhat() + ".")
                    .setRemedy(pause.getRemedy())
                    .build());
        var all = Stream.concat(
                Conditions.merged(cases).stream(), risks.open().stream().map(Conditions::of));
        return withStarts(all.sorted(Conditions.SEVERE_FIRST).toList());
    }

    private List<Condition> ofRoster(int nodes) {
        var inStore = node.inStore();
        var roster = inStore.membership().roster();
        var expected = nodes > 0
                ? nodes
                : ClusterSizeSettings.from(node.system().settings().config()).nodes();
        var cases = new ArrayList<>(
                new ClusterConditions(inStore.id(), expected).of(inStore.view(), roster, Instant.now()));
        cases.addAll(ClusterConditions.ofCode(roster, inStore.quarantineLengths()));
        return cases;
    }

    private List<Condition> ofOtherNodes() {
        var cases = new ArrayList<Condition>();
        var state = cluster.state();
        for (var member : state.getMembers()) {
            var other = member.address().toString();
            if (other.equals(address)) continue;
            var answer = answers.getOrDefault(other, Answer.NONE);
            if (answer.misses > Answer.MISSES_MAX || state.getUnreachable().contains(member))
                cases.add(ConditionKind.SILENT_NODE
                        .ofNode(other, "The node " + Conditions.hostAndPort(other) + " does not respond.")
                        .build());
            cases.addAll(answer.conditions);
        }
        return cases;
    }

    private List<Condition> ofLimits() {
        return node.limits().view().getLimitsList().stream()
                .filter(limit -> limit.getOldestWaitMillis() >= LIMIT_FULL_AFTER.toMillis())
                .map(limit -> ConditionKind.FULL_LIMIT
                        .of(
                                limit.getName(),
                                "A step has waited for the limit " + limit.getName() + " for "
                                        + Duration.ofMillis(limit.getOldestWaitMillis())
                                                .toMinutes() + " minutes. " + limit.getWaiting() + " wait, and "
                                        + limit.getRunning() + " run.")
                        .build())
                .toList();
    }

    /** The examples of a condition change while it holds, so its start is the earliest one that was seen without a gap. */
    private synchronized List<Condition> withStarts(List<Condition> conditions) {
        var now = Timestamps.now();
        var starts = new HashMap<List<String>, Timestamp>();
        var dated = new ArrayList<Condition>();
        for (var each : conditions) {
            var key = List.of(each.getName(), each.getSubject());
            var start = Collections.min(
                    List.of(firstSeen.getOrDefault(key, now), each.hasSince() ? each.getSince() : now),
                    Timestamps.comparator());
            starts.put(key, start);
            dated.add(each.toBuilder().setSince(start).build());
        }
        firstSeen = starts;
        return dated;
    }
}
