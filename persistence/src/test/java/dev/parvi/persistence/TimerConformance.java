package dev.parvi.persistence;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.parvi.core.copy.TimerBlocks;
import dev.parvi.core.timers.Schedule.Change;
import dev.parvi.core.timers.Schedule.Postponement;
import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventLog.Fenced;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The part of the conformance suite for timers. */
abstract class TimerConformance extends EntityWalkConformance {
    private static final String OWNER = ".consumer/ends/0-3";
    private static final long SOON = System.currentTimeMillis() + 3_600_000;

    private long head;

    @Test
    void timers_are_due_in_the_order_of_their_times() {
        var late = timer("auction/a", "end", 1, 2_000);
        var early = timer("auction/ä%_'", "end", 7, 1_000);
        var between = timer("auction/a", "remind", 1, 1_500);
        change(Change.set(late), Change.set(early), Change.set(between));
        assertThat(due(999)).isEmpty();
        assertThat(due(1_500)).containsExactly(early, between);
        assertThat(get(store.timers().due(OWNER, Long.MAX_VALUE, 1))).containsExactly(early);
        assertThat(due(2_000)).containsExactly(early, between, late);
        assertThat(get(store.timers().of(OWNER, "auction/a"))).containsExactlyInAnyOrder(between, late);
        assertThat(get(store.timers().due(".consumer/ends/4-7", Long.MAX_VALUE, 10)))
                .isEmpty();
    }

    @Test
    void current_alarms_are_found_behind_overdue_ones() {
        var overdue = new Timer("a", Timer.ALARM, 1, SOON - 2 * 3_600_000, ByteString.EMPTY);
        var current = new Timer("b", Timer.ALARM, 1, SOON + 1_000, ByteString.EMPTY);
        change(Change.set(overdue), Change.set(current), Change.set(timer("c", "end", 1, 2_000)));

        assertThat(get(store.timers().between(OWNER, SOON + 1_000, SOON + 1_999, 10)))
                .containsExactly(current);
        assertThat(get(store.timers().between(OWNER, SOON, SOON + 2_000, 1))).containsExactly(current);
        assertThat(due(1_000)).containsExactly(overdue, current);
    }

    @Test
    void a_timer_with_a_time_in_the_past_is_due_at_once() {
        change(Change.set(timer("a", "end", 1, -2 * 3_600_000)));
        assertThat(due(-3_500_000)).extracting(Timer::name).containsExactly("end");
    }

    @Test
    void a_later_event_replaces_a_timer() {
        change(Change.set(timer("a", "end", 1, 1_000)));
        var longer = timer("a", "end", 2, 3_000);
        change(Change.set(longer));
        change(Change.set(timer("a", "end", 1, 1_000)));
        assertThat(due(1_000)).isEmpty();
        assertThat(due(3_000)).containsExactly(longer);
        var shorter = timer("a", "end", 3, 500);
        change(Change.set(shorter));
        assertThat(due(3_000)).containsExactly(shorter);
    }

    @Test
    void a_timer_can_be_cancelled_by_its_name() {
        var other = timer("a", "other", 1, 1_000);
        change(Change.set(timer("a", "end", 1, 1_000)), Change.set(other));
        change(Change.cancel("a", "end", 2), Change.cancel("a", "unknown", 2));
        assertThat(due(1_000)).containsExactly(other);
        var again = timer("a", "end", 3, 2_000);
        change(Change.set(again));
        assertThat(due(2_000)).containsExactly(other, again);
    }

    @Test
    void all_earlier_timers_of_an_entity_can_be_cancelled() {
        var latest = timer("a", "late", 2, 1_000);
        var foreign = timer("b", "end", 1, 1_001);
        change(Change.set(timer("a", "end", 1, 1_000)), Change.set(timer("a", "other", 1, 1_000)), Change.set(foreign));
        change(Change.cancel("a", Change.ALL, 2), Change.set(latest));
        assertThat(due(2_000)).containsExactly(latest, foreign);
    }

    @Test
    void a_worker_that_was_replaced_changes_no_timers() {
        var kept = timer("a", "end", 5, 1_000);
        change(Change.set(kept));
        var changes = List.of(Change.set(timer("b", "end", 1, 1_000)), Change.cancel("a", "end", 6));
        assertThat(get(store.timers().change(appendOf(OWNER, 0, "replaced", "changed"), changes)))
                .isEqualTo(new Fenced(1));
        assertThat(due(1_000)).containsExactly(kept);
    }

    @Test
    void a_timer_is_removed_unless_it_was_set_again() {
        var done = timer("a", "end", 1, 1_000);
        var replaced = timer("b", "end", 1, 1_000);
        change(Change.set(done), Change.set(replaced));
        var replacing = timer("b", "end", 2, 2_000);
        change(Change.set(replacing));
        get(store.timers().remove(OWNER, List.of(done, replaced)));
        assertThat(due(2_000)).containsExactly(replacing);
        assertThat(get(store.timers().of(OWNER, "a"))).isEmpty();
    }

    @Test
    void of_several_deliveries_of_an_event_the_last_one_decides_about_a_timer() {
        change(Change.cancel("a", "end", 1), Change.set(timer("b", "end", 1, 1_000)));
        var kept = timer("a", "end", 1, 3_000);
        change(Change.set(kept), Change.cancel("b", "end", 1));
        assertThat(due(3_000)).containsExactly(kept);
        var earlier = new Timer("a", "end", 1, SOON + 2_000, ByteString.copyFromUtf8("another command"));
        change(Change.set(earlier));
        assertThat(due(2_000)).containsExactly(earlier);
        var later = timer("a", "end", 1, 4_000);
        change(Change.set(later));
        assertThat(due(3_000)).isEmpty();
        assertThat(due(4_000)).containsExactly(later);
    }

    @Test
    void a_postponed_timer_is_due_at_its_new_time_only() {
        var tried = timer("a", "end", 1, 1_000);
        change(Change.set(tried), Change.set(timer("b", "end", 1, 1_000)));
        change(Change.cancel("b", "end", 2));
        get(store.timers()
                .postpone(
                        OWNER,
                        List.of(
                                new Postponement(tried, SOON + 5_000),
                                new Postponement(timer("b", "end", 1, 1_000), SOON + 5_000))));
        assertThat(due(4_999)).isEmpty();
        assertThat(due(5_000)).containsExactly(tried.at(SOON + 5_000));
    }

    @Test
    void many_timers_are_returned_until_they_are_removed() {
        var random = new Random(23);
        var all = IntStream.range(0, 2_000)
                .mapToObj(n -> timer("a/" + n % 300, "t" + n, 1, random.nextInt(600_000)))
                .toList();
        change(all.stream().map(Change::set).toArray(Change[]::new));
        var found = new ArrayList<Timer>();
        for (var page = due(600_000); !page.isEmpty(); page = due(600_000)) {
            found.addAll(page);
            get(store.timers().remove(OWNER, page));
        }
        assertThat(found).containsExactlyInAnyOrderElementsOf(all);
        assertThat(found).extracting(Timer::timeMillis).isSorted();
    }

    @Test
    void pages_have_each_timer_of_the_owner_once_even_if_times_are_equal() {
        assertThat(paged(OWNER, 3)).isEmpty();
        var all = IntStream.range(0, 24)
                .mapToObj(n -> timer("a/ä" + n % 6, "t" + n / 6, 1, n < 20 ? 1_000 : (n - 22) * 86_400_000L))
                .toList();
        change(all.stream().map(Change::set).toArray(Change[]::new));

        for (var max : List.of(1, 5, 24, 100)) assertThat(paged(OWNER, max)).containsExactlyInAnyOrderElementsOf(all);
        assertThat(paged(".consumer/ends/4-7", 3)).isEmpty();
    }

    @Test
    void pages_have_only_the_current_state_of_changed_timers() {
        var postponed = timer("a", "end", 1, 1_000);
        var sent = timer("b", "end", 1, 1_000);
        var replacement = timer("d", "end", 2, 3_000);
        var kept = timer("f", "end", 1, 1_000);
        for (var entity : List.of("a", "b", "c", "d", "e", "f")) change(Change.set(timer(entity, "end", 1, 1_000)));

        get(store.timers().postpone(OWNER, List.of(new Postponement(postponed, SOON + 5_000))));
        get(store.timers().remove(OWNER, List.of(sent)));
        change(Change.cancel("c", "end", 2), Change.set(replacement), Change.cancel("e", Change.ALL, 2));

        for (var max : List.of(1, 2, 100))
            assertThat(paged(OWNER, max)).containsExactlyInAnyOrder(postponed.at(SOON + 5_000), replacement, kept);
    }

    @Test
    void timers_are_due_after_a_copy_that_was_interrupted_between_their_blocks() {
        var first = timer("a", "end", 1, 1_000);
        var second = timer("b", "end", 1, 2_000);
        var blocks = new TimerBlocks(store, "ends");
        for (var attempt = 0; attempt < 3; attempt++) {
            blocks.store(true, first);
            blocks.store(true, first);
            blocks.store(false, second);

            var due = due(2_100);
            assertThat(due).extracting(Timer::command).containsExactly(first.command(), second.command());
            assertThat(due.get(1).timeMillis()).isGreaterThanOrEqualTo(second.timeMillis());
        }
        get(store.timers().remove(OWNER, due(2_100)));
        assertThat(paged(OWNER, 10)).isEmpty();
    }

    private List<Timer> paged(String owner, int max) {
        var found = new ArrayList<Timer>();
        List<Timer> page;
        do {
            page = get(store.timers().page(owner, found.isEmpty() ? null : found.get(found.size() - 1), max));
            assertThat(page).hasSizeLessThanOrEqualTo(max).noneMatch(found::contains);
            found.addAll(page);
        } while (page.size() == max);
        return found;
    }

    private void change(Change... changes) {
        var result = get(store.timers().change(appendOf(OWNER, head, "worker", "changed"), List.of(changes)));
        assertThat(result).isEqualTo(new Appended(++head));
    }

    private List<Timer> due(long afterMillis) {
        return get(store.timers().due(OWNER, SOON + afterMillis, 100));
    }

    private static Timer timer(String entity, String name, long revision, long afterMillis) {
        var command = ByteString.copyFromUtf8(name + " of " + entity + " since " + revision);
        return new Timer(entity, name, revision, SOON + afterMillis, command);
    }
}
