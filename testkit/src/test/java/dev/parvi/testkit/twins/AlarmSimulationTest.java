package dev.parvi.testkit.twins;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
final class AlarmSimulationTest {
    @Test
    void generated_alarms_run_once_through_faults_and_restores() {
        Twins.seats().run(600);
    }

    @Test
    void players_leave_although_they_lose_their_memory() {
        Twins.players().run(300);
    }

    @Test
    void some_seeds_lose_memory() {
        var players = Twins.players();

        assertThat(LongStream.rangeClosed(1, 40))
                .anyMatch(seed -> players.repeat(seed).stream().anyMatch(line -> line.contains("loses the memory")));
    }
}
