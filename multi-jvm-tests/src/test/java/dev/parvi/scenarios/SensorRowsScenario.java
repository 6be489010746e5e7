package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.harness.FaultRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Counts the rows that a node inserts, updates and deletes in all tables. With sixty readings for each event, three rows are one for twenty readings. */
@NullMarked
@Isolated("On a busy machine, more background work falls on each event.")
@Tag("nightly")
final class SensorRowsScenario {
    private static final Duration PERIOD = Duration.ofSeconds(15);
    private static final Pattern WRITE = Pattern.compile("\\|operation:(INSERT|UPDATE|DELETE).*? parvi\\.(\\w+)");

    @TempDir
    Path folder = Path.of("");

    @Test
    void on_postgres_an_event_takes_fewer_than_three_rows() throws Exception {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
        try (var server = PostgresServer.startNew()) {
            var events =
                    report(server.url(), "--set=parvi.persistence.postgres.password-file=" + server.passwordFile());

            // A session reports its counts when it ends.
            NodeApi.eventually()
                    .until(() -> server.query(
                                    "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'")
                            .equals("1"));
            var rows = Long.parseLong(
                    server.query("SELECT sum(n_tup_ins + n_tup_upd + n_tup_del) FROM pg_stat_user_tables"));
            System.out.println(rows + " rows");
            assertThat(rows).isBetween(2 * events, 3 * events - 1);
        }
    }

    @Test
    void on_cassandra_an_event_takes_fewer_than_five_rows() throws Exception {
        try (var ring = CassandraCostScenario.startAudited(folder)) {
            var events = report(CassandraCostScenario.migrated(ring));

            var rows = new TreeMap<String, Long>();
            try (var lines = Files.lines(folder.resolve("cassandra/node-1/logs/cassandra.log"))) {
                lines.flatMap(line -> WRITE.matcher(line).results().limit(1))
                        .forEach(write -> rows.merge(write.group(1) + " " + write.group(2), 1L, Long::sum));
            }
            System.out.println(rows);
            assertThat(rows.values().stream().mapToLong(Long::longValue).sum())
                    .as("%s", rows)
                    .isBetween(events, 5 * events - 1);
        }
    }

    /** Lets new sensors report for ten periods, and returns the number of their events. */
    private long report(String store, String... more) throws Exception {
        var arguments = Stream.of(
                        Stream.of(more),
                        SensorLoad.arguments(PERIOD).stream(),
                        Stream.of("--set=parvi.persistence.store=" + store, "--set=parvi.persistence.auto-migrate=on"))
                .flatMap(each -> each);
        try (var cluster = TestCluster.start(folder, 1, arguments.toList());
                var run = FaultRun.on(cluster)) {
            var sensors = run.add(new SensorLoad(cluster, 1_000, PERIOD, PERIOD.dividedBy(60)));
            Thread.sleep(PERIOD.multipliedBy(10));
            run.finish(sensors);
            System.out.println(sensors.readings() + " readings, " + sensors.events() + " events");
            return sensors.events();
        }
    }
}
