package dev.parvi.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.servers.TestLimits;
import dev.parvi.testkit.SeedSearch.Subject;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
final class SeedSearchTest {
    private final Queue<Long> seeds = new ConcurrentLinkedQueue<>();

    @Test
    void without_time_each_simulation_runs_only_the_first_seed() {
        var subjects = List.of(new Subject("a", 1, () -> seeds::add), new Subject("b", 9, () -> seeds::add));

        assertThat(new SeedSearch(subjects, 7).run(Duration.ZERO)).isEmpty();
        assertThat(seeds).containsExactly(7L, 7L);
    }

    @Test
    void a_violation_ends_its_simulation_and_has_the_command_that_repeats_it() {
        var broken = new Subject("broken", 1, () -> seed -> {
            seeds.add(seed);
            assertThat(seed).isLessThan(10);
        });

        var failures = new SeedSearch(List.of(broken), 7).run(TestLimits.WAIT_MAX);

        assertThat(seeds).contains(7L, 8L, 9L, 10L).doesNotHaveDuplicates();
        assertThat(failures)
                .anySatisfy(failure ->
                        assertThat(failure).hasMessageContaining("-Dparvi.seeds.only=broken -Dparvi.seeds.first=10 "));
    }
}
