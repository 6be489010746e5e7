package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredRole;
import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A continuous backup, a standby of Parvi and a stream run through three failovers of PostgreSQL to an asynchronous standby. They are held up
 * until the new primary has used the lost transaction ids again. Each deposit opens an account, so the accounts show which events a copy has.
 */
@NullMarked
@Tag("cluster")
class LostTransactionsScenario {
    private static final int CLIENTS = 3;
    private static final int DEPOSITS = 30;
    private static final int FOREIGN_TRANSACTIONS = 2_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder = Path.of("");

    private final Deque<Runnable> closings = new ArrayDeque<>();
    private final AtomicInteger numbers = new AtomicInteger();
    private String url = "";

    @AfterEach
    void close() {
        closings.forEach(Runnable::run);
    }

    @Test
    void copies_and_streams_have_the_events_of_the_new_primary_or_stop() throws Exception {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
        var servers = new ArrayDeque<>(List.of(PostgresServer.startNew()));
        closings.push(() -> servers.forEach(PostgresServer::close));
        servers.add(servers.getFirst().startStandby());
        url = "postgres://%s:%s@127.0.0.1:%d,127.0.0.1:%d/postgres"
                .formatted(
                        PostgresServer.USER,
                        PostgresServer.PASSWORD,
                        servers.getFirst().port(),
                        servers.getLast().port());
        Release.execute("store", "migrate", "--store", url);
        var cluster = TestCluster.startInOneJvm(folder, 1, List.of("--store", url));
        closings.push(cluster::close);
        var bank = NodeApi.of(cluster.node("A"));
        var stream = new AccountStream(cluster.node("A"));
        closings.push(stream::close);
        var backup = site("backup").parvi("backup", "--to", backup(), "--store", url);
        var follower = follower();
        backup.awaitCut();
        deposit(bank, DEPOSITS).join();

        for (var losesCommands : List.of(false, true, true)) {
            var primary = servers.getFirst();
            var standby = servers.getLast();
            stopWhenCurrent(standby, primary);
            useIds(primary, FOREIGN_TRANSACTIONS);
            // Its claim is an event that no copy contains.
            Release.execute("backup", "--to", freshFolder().toString(), "--once", "--store", url);
            if (losesCommands) deposit(bank, DEPOSITS).join();
            var stored = accounts(url);
            eventually().untilAsserted(() -> assertThat(stream.accounts()).containsAll(stored));
            follower.awaitCutAfter(System.currentTimeMillis());

            var held = List.of(backup, follower.run);
            for (var run : held) run.signal("STOP");
            stream.pause();
            var load = deposit(bank, DEPOSITS);
            primary.kill();
            standby.start();
            standby.promote();
            load.join();
            deposit(bank, DEPOSITS).join();
            useIds(standby, 2 * FOREIGN_TRANSACTIONS);
            load = deposit(bank, DEPOSITS);
            for (var run : held) run.signal("CONT");
            stream.resume();
            load.join();

            var expected = accounts(url);
            assertThat(expected.containsAll(stored)).isEqualTo(!losesCommands);
            eventually().untilAsserted(() -> assertThat(stream.accounts()).isEqualTo(expected));
            if (!follower.hasOrHasStopped(expected)) follower = follower();
            eventually()
                    .pollInterval(Duration.ofSeconds(2))
                    .untilAsserted(() -> assertThat(restored()).isEqualTo(expected));
            backup.requireRunning();
            primary.follow(standby);
            servers.add(servers.remove());
        }
        assertThat(backup.output()).contains("copies the whole store again");
    }

    private CompletableFuture<Void> deposit(NodeApi bank, int count) {
        Runnable client = () -> {
            for (var n = 0; n < count / CLIENTS; n++) bank.deposit("a" + numbers.incrementAndGet(), 1);
        };
        return CompletableFuture.allOf(Stream.generate(
                        () -> CompletableFuture.runAsync(client, task -> new Thread(task).start()))
                .limit(CLIENTS)
                .toArray(CompletableFuture[]::new));
    }

    private static void stopWhenCurrent(PostgresServer standby, PostgresServer primary) throws SQLException {
        var end = primary.query("SELECT pg_current_wal_flush_lsn()");
        eventually()
                .until(() -> standby.query("SELECT pg_last_wal_replay_lsn() >= '" + end + "'")
                        .equals("t"));
        standby.kill();
    }

    /** Acts as another application. */
    private static void useIds(PostgresServer server, int count) throws SQLException {
        server.execute(
                "DO 'BEGIN FOR n IN 1.." + count + " LOOP PERFORM pg_current_xact_id(); ROLLBACK; END LOOP; END'");
    }

    private String backup() {
        return folder.resolve("files").toString();
    }

    private Path freshFolder() {
        return folder.resolve("folder-" + numbers.incrementAndGet());
    }

    private Set<String> restored() {
        var target = "sqlite:" + freshFolder().resolve("parvi.db");
        Release.execute("restore", "--from", backup(), "--store", target);
        return accounts(target);
    }

    private static Set<String> accounts(String url) {
        var config = ConfigFactory.parseMap(Map.of("parvi.persistence.store", url));
        try (var store = EventStore.open(config.withFallback(ConfigFactory.load()))) {
            var ids = new TreeSet<String>();
            for (var extent : store.entities("account/", "", 1_000).join().entities())
                ids.add(extent.entity().substring("account/".length()));
            return ids;
        }
    }

    private Site site(String name) throws IOException {
        var site = new Site(TestStore.SQLITE, folder.resolve(name + "-" + numbers.incrementAndGet()));
        closings.push(site::close);
        return site;
    }

    private Follower follower() throws IOException {
        var site = site("standby");
        return new Follower(site, site.parvi("follow", "--from", url).awaitCut());
    }

    private record Follower(Site site, Site.Run run) {
        /** Also returns if the follower has ended. */
        void awaitCutAfter(long millis) {
            try (var store = site.open()) {
                eventually()
                        .until(() -> !run.process().isAlive()
                                || StoredRole.read(store).join().role().getCut().getEarliestMillis() > millis);
            }
        }

        /** Returns false if the follower has stopped, and said why. */
        boolean hasOrHasStopped(Set<String> expected) throws IOException {
            // A cut is recorded before it is applied.
            for (var n = 0; n < 2; n++) awaitCutAfter(System.currentTimeMillis());
            var isAlive = run.process().isAlive();
            if (isAlive) assertThat(accounts(site.url())).as("the standby").isEqualTo(expected);
            else assertThat(run.output()).contains("begin again with an empty store");
            return isAlive;
        }
    }
}
