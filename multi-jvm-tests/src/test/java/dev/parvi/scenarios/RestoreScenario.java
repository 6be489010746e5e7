package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import dev.parvi.core.backup.BackupPlace;
import dev.parvi.core.backup.Restore;
import dev.parvi.core.copy.CopyHost;
import dev.parvi.core.copy.Progress;
import dev.parvi.core.copy.RoleChanges;
import dev.parvi.scenarios.Customers.Receipt;
import dev.parvi.testkit.cluster.TestStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests that transfers, auctions and timers run to their end exactly once in every moment of a backup whose process was killed at random. */
@NullMarked
class RestoreScenario {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder = Path.of("");

    private final Random random = new Random();

    @Tag("cluster")
    @Test
    void four_moments_of_postgres_conserve_money() throws Exception {
        restoreMomentsOfPostgres(4, 2);
    }

    @Tag("nightly")
    @Test
    void twenty_moments_of_postgres_conserve_money() throws Exception {
        restoreMomentsOfPostgres(20, 4);
    }

    private void restoreMomentsOfPostgres(int count, int kills) throws Exception {
        List<Instant> moments;
        List<Receipt> receipts;
        try (var source = new Site(TestStore.POSTGRES, folder.resolve("source"));
                var customers = new Customers()) {
            customers.start(source.startNodesInThisJvm(2).nodes());
            moments = backUpWithKills(source, kills, Duration.ofSeconds(8));
            customers.stop();
            receipts = customers.receipts();
        }

        restoreInPostgres(moments.get(0), receipts);
        for (var moment : moments.subList(1, count)) restoreInSqlite(moment, receipts);
    }

    @Tag("features")
    @Test
    void three_moments_and_an_export_of_cassandra_conserve_money() throws Exception {
        var export = folder.resolve("export.parvi").toString();
        List<Instant> moments;
        List<Receipt> receipts;
        Instant begun;
        Instant ended;
        try (var source = new Site(TestStore.CASSANDRA, folder.resolve("source"));
                var customers = new Customers()) {
            customers.start(source.startNodesInThisJvm(2).nodes());
            moments = backUpWithKills(source, 2, Duration.ofSeconds(15));
            begun = Instant.now();
            source.execute("export", export);
            ended = Instant.now();
            customers.stop();
            receipts = customers.receipts();
        }

        for (var moment : moments.subList(0, 3)) restoreInSqlite(moment, receipts);
        try (var target = new Site(TestStore.SQLITE, folder.resolve("imported"))) {
            target.execute("import", export);
            System.out.println("Export: " + finish(target, begun, ended, receipts));
        }
    }

    /**
     * Runs the backup several times, and kills it each time. Returns a moment of each second in which it ran, in random order.
     *
     * @param each the shortest time from the first cut of a run to its kill
     */
    private List<Instant> backUpWithKills(Site source, int kills, Duration each) throws Exception {
        var moments = new ArrayList<Instant>();
        for (var kill = 0; kill < kills; kill++) {
            var backup = source.parvi("backup", "--to", backup()).awaitCut();
            var first = Instant.now();
            Thread.sleep(each.toMillis() + random.nextInt(3_000));
            backup.requireRunning();
            backup.kill();
            for (var moment = first; moment.isBefore(Instant.now()); moment = moment.plusSeconds(1))
                moments.add(moment);
        }
        Collections.shuffle(moments, random);
        return moments;
    }

    /** Restores in this JVM, which is much quicker than a process for each moment. */
    private void restoreInSqlite(Instant moment, List<Receipt> receipts) throws Exception {
        try (var target = new Site(TestStore.SQLITE, folder.resolve("at-" + moment.toEpochMilli()));
                var place = BackupPlace.open(backup(), ConfigFactory.empty())) {
            Restore.Result cut;
            try (var store = target.open()) {
                cut = new Restore(store, place, Progress.silent(), CopyHost.SYSTEM).run(moment);
            }
            assertThat(cut.latest()).isBeforeOrEqualTo(moment);
            System.out.printf(
                    "%s: the cut is %d to %d ms older; %s%n",
                    moment,
                    Duration.between(cut.latest(), moment).toMillis(),
                    Duration.between(cut.earliest(), moment).toMillis(),
                    finish(target, cut.earliest(), cut.latest().plusMillis(1), receipts));
        }
    }

    private void restoreInPostgres(Instant moment, List<Receipt> receipts) throws Exception {
        try (var target = new Site(TestStore.POSTGRES, folder.resolve("restored"))) {
            var output = target.parvi("restore", "--from", backup(), "--at", moment.toString(), "--json")
                    .awaitExit(0);
            var result = JSON.readTree(output.substring(output.lastIndexOf('{')));
            var earliest = Instant.ofEpochMilli(result.path("earliestMillis").asLong());
            System.out.println(moment + " in PostgreSQL: " + finish(target, earliest, moment, receipts));
        }
    }

    /** Requires a copy of one moment between two times, lets its consumers finish, and returns figures. */
    private static String finish(Site target, Instant earliest, Instant latest, List<Receipt> receipts)
            throws Exception {
        try (var store = target.open()) {
            assertThat(RoleChanges.resume(store)).isTrue();
            var copied = Audit.of(store);
            copied.requireAll(receipts.stream()
                    .filter(each -> each.answered().isBefore(earliest))
                    .toList());
            assertThat(receipts)
                    .filteredOn(copied::has)
                    .noneMatch(each -> each.sent().isAfter(latest));
            assertThat(copied.unfinished()).as("processes under way").isNotEmpty();

            var finished =
                    Audit.afterConsumers(store, target.startNodesInThisJvm(1).node("A"));

            return "%d events, and %d more for %d processes under way"
                    .formatted(
                            copied.events(),
                            finished.events() - copied.events(),
                            copied.unfinished().size());
        }
    }

    private String backup() {
        return folder.resolve("backup").toString();
    }
}
