package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.samples.bank.Account;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.harness.DepositLoad;
import dev.parvi.testkit.harness.FaultRun;
import dev.parvi.testkit.harness.Workload;
import dev.parvi.testkit.history.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code freeze A; A | {B, C}; thaw A}: the owner of a third of the entities is paused, is cut off, and resumes during
 * the partition. It acts as the owner until its failure detector reacts, it can reach the store, and clients can reach
 * it. Other nodes own its entities by then.
 */
@Order(1) // The longest scenario starts first, so that it overlaps with the others.
class FreezeAndCutScenario {
    private static final int CLIENTS = Integer.getInteger("parvi.scenario.clients", 6);
    private static final int ENTITIES = Integer.getInteger("parvi.scenario.entities", 60);
    /** How long the resumed node waits for the others. The time is long, because the node must answer a few requests within it. */
    private static final int STABLE_SECONDS = 10;

    private static final String STABLE_AFTER = "parvi.node.failure.stable-after=" + STABLE_SECONDS + "s";

    private static final Duration LEAVES_WITHIN = Duration.ofSeconds(180);
    /** How long clients write before the fault and after the thaw. Increase it for more commands. */
    private static final Duration CALM = Duration.ofSeconds(Long.getLong("parvi.scenario.calm-seconds", 1));

    private static final int ENOUGH = 200;

    private static final String CONTROL = "unfenced:";
    /** The thawed node must be quicker than its failure detector. */
    private static final int TRIES_MAX = 3;

    @TempDir
    static Path ringFolder;

    private static CassandraServers ring;

    @TempDir
    Path data;

    private TestCluster cluster;
    private FaultRun run;

    @AfterEach
    void stop() {
        if (run != null) run.close();
        if (cluster != null) cluster.close();
    }

    @AfterAll
    static void stop_cassandra() {
        if (ring != null) ring.close();
    }

    @Tag("cluster")
    @Test
    void on_sqlite_nothing_is_lost() throws Exception {
        var evidence = untilShown(
                tries -> freezeAndCut("SQLite", file(), List.of()),
                shown -> shown.refused() > 0 || !shown.violations().isEmpty() || shown.gone() > 0);

        assertThat(evidence.violations()).isEmpty();
        assertThat(evidence.gone()).isZero();
        assertThat(evidence.refused()).as("the store stopped the stale owner").isPositive();
    }

    @Tag("cluster")
    @Test
    void on_three_cassandra_servers_nothing_is_lost() throws Exception {
        var contact = ring().contactPoint();
        var url = "cassandra://" + contact.getHostString() + ":" + contact.getPort() + "/scenario";
        var evidence = freezeAndCut("Cassandra, three nodes", url, List.of());

        assertThat(evidence.violations()).isEmpty();
        assertThat(evidence.gone()).isZero();
        assertThat(evidence.refused()).as("the store stopped the stale owner").isPositive();
    }

    /** The control: without fencing, the scenario must produce revisions that were acknowledged twice, or unreadable entities. */
    @Tag("cluster")
    @Test
    void without_fencing_acknowledged_commands_are_lost() throws Exception {
        var evidence = untilShown(
                tries -> freezeAndCut("SQLite without fencing", CONTROL + file(), List.of()),
                shown -> shown.twice() + shown.gone() > 0);

        assertThat(evidence.twice() + evidence.gone()).isPositive();
    }

    /** The second control shows why fencing is needed: it uses Pekko's journal on the same Cassandra cluster. */
    @Tag("nightly")
    @Test
    void with_the_stock_journal_on_three_cassandra_servers_acknowledged_commands_are_lost() throws Exception {
        var evidence = untilShown(
                tries -> {
                    var stock = new StockJournal(ring(), "stock" + tries);
                    stock.createTables();
                    return freezeAndCut(
                            "the stock journal on Cassandra, three nodes", CONTROL + file(), stock.settings());
                },
                shown -> shown.twice() > 0 && shown.gone() > 0);

        assertThat(evidence.twice()).isPositive();
        assertThat(evidence.gone()).isPositive();
    }

    /** Each attempt begins with empty stores. */
    private Evidence untilShown(Trial trial, Predicate<Evidence> isShown) throws Exception {
        var evidence = trial.run(1);
        for (var tries = 2; tries <= TRIES_MAX && !isShown.test(evidence); tries++) {
            data = Files.createDirectory(data.resolve("again"));
            evidence = trial.run(tries);
        }
        return evidence;
    }

    private String file() {
        return "sqlite:" + data.resolve("parvi.db");
    }

    /** Returns the Cassandra cluster. All tests share it, because its start takes longer than a scenario. */
    private static CassandraServers ring() {
        if (ring == null) ring = CassandraServers.start(3, ringFolder, progress -> {});
        return ring;
    }

    private Evidence freezeAndCut(String what, String store, List<String> settings) throws Exception {
        EventStore.migrate(ConfigFactory.parseString("parvi.persistence.store = \"" + store + "\"")
                .withFallback(ConfigFactory.load()));
        var arguments = new ArrayList<>(List.of("--store", store, "--set", STABLE_AFTER));
        arguments.addAll(QuietNodes.ARGUMENTS);
        for (var setting : DelayedCommands.SETTINGS) arguments.addAll(List.of("--set", setting));
        for (var setting : settings) arguments.addAll(List.of("--set", setting));
        cluster = TestCluster.start(data, 3, arguments);
        var stale = cluster.node("A");
        run = FaultRun.on(cluster);
        var deposits = run.add(new DepositLoad(run.clients(), ENTITIES)).startClients(CLIENTS);
        var loads = store.startsWith(CONTROL)
                ? List.<Workload>of(deposits)
                : List.of(deposits, run.add(new CombinedLoad(cluster::nodes)).startClient());
        pause(CALM);
        run.awaitProgress();
        var payers = new OutdatedAnswers();
        payers.deposit(cluster.node("B"), 1);

        // Frozen inside a transaction, the node would block all writers and be killed before the thaw.
        WriteLock.freeze(
                false,
                data.resolve("parvi.db"),
                () -> cluster.apply(Fault.freeze("A")),
                () -> cluster.apply(Fault.thaw("A")));
        var delayed = DelayedCommands.send(cluster.node("B"));
        pause(CALM);
        cluster.apply(Fault.partition("A | B C"));
        // Fills the sockets of the frozen node, so that it handles these commands first when it resumes.
        var early = deposits.burst(stale.url(), 2 * ENTITIES);
        // These entities are new to it: it must load what others have written, and become the newer writer.
        deposits.widen(2 * ENTITIES);
        // Returns when the others own all entities and have written to each.
        deposits.burst(cluster.node("B").url(), 2 * ENTITIES).join();
        delayed.follow(cluster.node("B"));
        payers.deposit(cluster.node("B"), 9);
        pause(CALM);
        payers.read(stale, 10);
        payers.withdraw(stale, 5);
        payers.withdraw(stale, 5);
        var late = deposits.burst(stale.url(), 4 * ENTITIES);
        cluster.apply(Fault.thaw("A"));
        if (store.startsWith(CONTROL)) {
            // Without the roster, it never learns of its removal, and would remove the others after its wait.
            CompletableFuture.allOf(early, late)
                    .completeOnTimeout(null, STABLE_SECONDS, TimeUnit.SECONDS)
                    .join();
            cluster.apply(Fault.kill("A"));
        }
        await().atMost(LEAVES_WITHIN).until(() -> !stale.isAlive());
        pause(CALM);
        early.join();
        late.join();
        cluster.apply(Fault.heal());
        pause(CALM);
        run.finish(loads.toArray(Workload[]::new));
        assertThat(cluster.node("B").isAlive()).isTrue();

        cluster.close();
        try (var fresh = TestNode.start(data, arguments.toArray(String[]::new)).awaitReady()) {
            var gone = deposits.missingAt(fresh.url());
            var others = new ArrayList<>(delayed.violations(fresh));
            others.addAll(payers.violations());
            return evidence(what, run.judge(new Account()), gone, others);
        }
    }

    private Evidence evidence(String what, Verdict verdict, long gone, List<String> others) throws IOException {
        var violations =
                Stream.concat(verdict.sentences().stream(), others.stream()).toList();
        var acknowledged = verdict.counts().acknowledged();
        var twice = verdict.violationsOf("twice");
        var refused = refusedAtTheStaleOwner();
        System.out.printf(
                "freeze and cut on %s: %d acknowledged, %d revisions acknowledged twice, %d acknowledged commands gone after a restart,"
                        + " %d refusals of the stale owner, %d violations%s%n",
                what,
                acknowledged,
                twice,
                gone,
                refused,
                verdict.violationCount() + others.size(),
                violations.isEmpty() ? "" : ", such as " + violations.get(0));
        assertThat(acknowledged).as("the load was sufficient").isGreaterThan(ENOUGH);
        return new Evidence(twice, gone, refused, violations);
    }

    /** Reads the number from the node's log, because the node has left by now. */
    private long refusedAtTheStaleOwner() throws IOException {
        try (var lines = Files.lines(cluster.node("A").log())) {
            return lines.filter(line -> line.contains("another writer has appended events")
                            || line.contains("not a member of the")
                            || line.contains("the store has removed it"))
                    .count();
        }
    }

    private static void pause(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** The result of a run. {@code gone} counts the commands that a new node finds missing; the rest comes from clients and logs. */
    private record Evidence(long twice, long gone, long refused, List<String> violations) {}

    private interface Trial {
        Evidence run(int tries) throws Exception;
    }
}
