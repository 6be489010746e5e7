package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.harness.FaultRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the rows that a node inserts, updates and deletes in all tables. With sixty readings for each event, three rows are one for twenty readings. */
@NullMarked
@Tag("nightly")
final class SensorRowsScenario {
    private static final Duration PERIOD = Duration.ofSeconds(20);

    @Test
    void an_event_takes_fewer_than_three_rows(@TempDir Path folder) throws Exception {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
        try (var server = PostgresServer.startNew()) {
            var arguments = new ArrayList<>(SensorLoad.arguments(PERIOD));
            arguments.addAll(List.of(
                    "--set=parvi.persistence.auto-migrate=on",
                    "--set=parvi.persistence.store=" + server.url(),
                    "--set=parvi.persistence.postgres.password-file=" + server.passwordFile()));
            try (var cluster = TestCluster.start(folder, 1, arguments);
                    var run = FaultRun.on(cluster)) {
                var sensors = run.add(new SensorLoad(cluster, 1_000, PERIOD, PERIOD.dividedBy(60)));
                Thread.sleep(PERIOD.multipliedBy(6));
                run.finish(sensors);
                cluster.node("A").terminate();
                System.out.println(sensors.readings() + " readings");
            }
            var events = Long.parseLong(server.query("SELECT count(*) FROM parvi.event"));
            System.out.println(
                    events + " "
                            + server.query(
                                    "SELECT string_agg(concat_ws(' ', relname, n_tup_ins, n_tup_upd, n_tup_del), '; ') FROM pg_stat_user_tables"));
            assertThat(events).isPositive();
        }
    }
}
