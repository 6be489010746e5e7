package dev.parvi.runtime.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RecentAppendsTest {
    private long millis;
    private final RecentAppends appends = new RecentAppends(Duration.ofMillis(500), () -> 0, () -> millis * 1_000_000);

    @Test
    void only_the_last_append_and_those_before_a_silence_are_read_again() {
        add("a/1", 0);
        add("a/2", 500);
        add("a/3", 1_001);
        add("a/4", 1_100);

        assertThat(appends.due()).map(Acknowledged::entity).containsExactly("a/2", "a/4");
    }

    @Test
    void an_append_from_before_a_restore_is_read_again_although_appends_continue_without_a_silence() {
        add("a/1", 0);
        assertThat(check()).containsExactly("a/1");
        add("a/2", 100);
        // The store is restored here.
        add("a/3", 200);

        assertThat(check()).containsExactly("a/1", "a/3");
        assertThat(check()).containsExactly("a/3");
    }

    @Test
    void a_loss_that_has_begun_a_generation_is_not_found_again() {
        add("a/1", 0);
        check();
        appends.clear();

        assertThat(check()).isEmpty();
    }

    private List<String> check() {
        var due = appends.due();
        due.forEach(append -> appends.onFound(append, 0));
        return due.stream().map(Acknowledged::entity).toList();
    }

    private void add(String entity, long at) {
        millis = at;
        appends.add(new Acknowledged(entity, 1, at));
    }
}
