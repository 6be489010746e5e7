package dev.parvi.samples.sensors;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import dev.parvi.entity.Times;
import dev.parvi.testkit.EntityScenario;
import dev.parvi.testkit.Simulation;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class SensorTest {
    private final Sensor code = new Sensor();
    private final EntityScenario<SensorState, SensorEvent> sensor = EntityScenario.of(code);

    @Test
    void readings_are_stored_once_in_a_period() {
        sensor.when("Report", reading(20, 1)).thenRevision(1);
        sensor.when("Report", reading(25, 3)).when("Report", reading(-4, 2)).thenNoEvents();

        var readings = Readings.newBuilder()
                .setCurrent(reading(25, 3))
                .setLowest(-4)
                .setHighest(25)
                .build();
        sensor.thenMemory(readings);
        assertThat(sensor.after(ofMinutes(5))
                        .when("Report", reading(25, 3))
                        .state()
                        .getReadings())
                .isEqualTo(readings);
    }

    @Test
    void without_memory_a_sensor_shows_its_stored_readings() {
        var stored = sensor.when("Report", reading(20, 1)).state().getReadings();

        sensor.when("Report", reading(25, 2))
                .losingMemory()
                .when("Get", Empty.getDefaultInstance())
                .thenReply(SensorView.newBuilder().setReadings(stored).build());
    }

    @Test
    void a_sensor_falls_silent_once_until_it_reports_again() {
        sensor.when("Report", reading(20, 1));

        assertThat(sensor.after(ofMinutes(13).minus(ofSeconds(1))).state().getSilent())
                .isFalse();
        assertThat(sensor.after(ofSeconds(1)).state().getSilent()).isTrue();
        sensor.after(ofHours(1)).thenNoEvents();
        assertThat(sensor.when("Report", reading(20, 2)).state().getSilent()).isFalse();
    }

    @Test
    void an_outage_during_the_last_chance_begins_the_silence_again() {
        sensor.when("Report", reading(20, 1)).after(ofMinutes(12)).afterOutage(ofHours(1));

        assertThat(sensor.after(ofMinutes(11)).state().getSilent()).isFalse();
        assertThat(sensor.when("Report", reading(20, 2))
                        .after(ofMinutes(5))
                        .state()
                        .getSilent())
                .isFalse();
    }

    @Test
    void under_faults_each_sensor_ends_silent() {
        Simulation.of(code)
                .horizon(ofHours(1))
                .clients((client, random) -> SensorClient.of(client)
                        .report("s" + random.nextInt(3), reading(random.nextInt(30), random.nextInt(100))))
                .invariant(world -> assertThat(world.states(Sensor.TYPE).values())
                        .allMatch(state -> state.getSilent() || !state.hasHeardAt()))
                .run(20);
    }

    static Reading reading(double celsius, long second) {
        return Reading.newBuilder()
                .setCelsius(celsius)
                .setTime(Times.timestamp(Instant.ofEpochSecond(second)))
                .build();
    }
}
