package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import dev.parvi.testkit.harness.FaultRun;
import dev.parvi.testkit.history.Journal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code {A, B, C}} with sensors, of which each hundredth breaks before each fault. Beside three nodes, two processors carry Cassandra with fewer sensors. */
@NullMarked
@Isolated("The sensors need the processors.")
@Tag("nightly")
final class SensorScenario {

    private static final Duration PERIOD = Duration.ofSeconds(30);

    @ParameterizedTest
    @CsvSource({"POSTGRES, 10000", "CASSANDRA, 1000"})
    void each_silent_sensor_raises_one_alarm_and_no_other_does(TestStore store, int count, @TempDir Path folder)
            throws Exception {
        try (var site = new Site(store, folder)) {
            var cluster = site.startNodes(3, SensorLoad.arguments(PERIOD));
            try (var run = FaultRun.on(cluster)) {
                var sensors = run.add(new SensorLoad(cluster, count, PERIOD, Duration.ofSeconds(10)));
                run.awaitProgress();

                sensors.breakDevices(0);
                run.apply(Fault.kill("A"));
                run.apply(Fault.restart("A"));

                sensors.breakDevices(1);
                cluster.set(Map.of("parvi.sharding.live-entities-max", String.valueOf(count / 4)));
                for (var node : TestCluster.names(3)) run.apply(Fault.terminate(node), Fault.restart(node));

                sensors.breakDevices(2);
                for (var crashes = 0; crashes < 3; crashes++) run.apply(Fault.kill("B"), Fault.restart("B"));
                assertThat(TestNode.send("GET", cluster.node("A").managementUrl() + "/metrics", "")
                                .body())
                        .containsPattern("parvi_entities_stopped_total\\{.*type=\"sensor\".*} \\d{2}");
                awaitSilent(cluster, sensors);

                cluster.set(Map.of("parvi.sharding.live-entities-max", "auto"));
                // After this outage, the alarms of all sensors are overdue.
                for (var node : TestCluster.names(3)) cluster.apply(Fault.kill(node));
                Thread.sleep(PERIOD.multipliedBy(3));
                run.apply(Fault.restart("A", "B", "C"));
                sensors.breakDevices(3);
                awaitSilent(cluster, sensors);
                run.finish(sensors);

                try (var events = site.open()) {
                    for (var node : TestCluster.names(3)) cluster.apply(Fault.kill(node));
                    var alarms = sensors.judge(Journal.of(events));
                    System.out.println(store + ": " + sensors.readings() + " readings, " + alarms);
                    assertThat(alarms.starved()).isZero();
                }
            }
        }
    }

    private static void awaitSilent(TestCluster cluster, SensorLoad sensors) {
        eventually()
                .pollInterval(Duration.ofSeconds(2))
                .until(
                        () -> NodeApi.of(cluster)
                                .get("/sensor?silent=true&limit=1000")
                                .path("entities")
                                .size(),
                        silent -> silent >= sensors.broken());
    }
}
