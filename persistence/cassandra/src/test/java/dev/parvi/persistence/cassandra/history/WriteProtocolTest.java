package dev.parvi.persistence.cassandra.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.persistence.cassandra.history.WriteProtocolModel.State;
import dev.parvi.persistence.cassandra.history.WriteProtocolModel.Step;
import dev.parvi.persistence.cassandra.history.WriteProtocolModel.Variant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two stores that both append: no order of events may lose what was acknowledged, or acknowledge a revision twice. */
@Tag("unit")
final class WriteProtocolTest {
    private static final long SEED = 20_261_222;
    private static final int SCHEDULES = 20_000;
    private static final int STEPS_MAX = 100;

    @Test
    void no_schedule_with_a_takeover_each_loses_an_acknowledged_event() {
        var search = new Search(new WriteProtocolModel(Set.of()));
        assertThat(search.everything(1)).isEmpty();
        assertThat(search.acknowledgedByBoth).isPositive();
    }

    @Test
    void random_schedules_with_more_takeovers_lose_nothing() {
        assertThat(new Search(new WriteProtocolModel(Set.of())).atRandom(3)).isEmpty();
    }

    @Test
    void a_fence_that_is_lost_with_a_server_loses_nothing() {
        assertThat(new Search(new WriteProtocolModel(Set.of(Variant.SERVER_REPLACED))).atRandom(2))
                .isEmpty();
    }

    @Test
    void an_owner_that_was_frozen_while_its_fence_was_lost_loses_nothing() {
        var variants = Set.of(Variant.SERVER_REPLACED, Variant.OWNER_FROZEN);
        assertThat(new Search(new WriteProtocolModel(variants)).atRandom(2)).isEmpty();
    }

    /** Negative controls: the model detects a missing fence, fence check or time limit. */
    @Test
    void without_a_time_limit_between_fence_checks_an_event_is_lost() {
        var variants = Set.of(Variant.SERVER_REPLACED, Variant.OWNER_FROZEN, Variant.WITHOUT_TIME_LIMIT);
        assertThat(new Search(new WriteProtocolModel(variants)).everything(1)).contains("revision");
    }

    @Test
    void without_a_fence_check_an_event_is_lost() {
        assertThat(new Search(new WriteProtocolModel(Set.of(Variant.WITHOUT_FENCE_CHECK))).atRandom(1))
                .contains("revision");
    }

    @Test
    void without_a_fence_an_event_is_lost() {
        assertThat(new Search(new WriteProtocolModel(Set.of(Variant.WITHOUT_FENCE))).atRandom(1))
                .contains("revision");
    }

    /** The result is a violation with the steps that lead to it, or an empty string. */
    private static final class Search {
        private final WriteProtocolModel model;
        private int states;
        private int acknowledgedByBoth;

        Search(WriteProtocolModel model) {
            this.model = model;
        }

        /** Depth first; the path is the schedule. */
        String everything(int takeovers) {
            var seen = new Hashes();
            var path = new ArrayList<Step>();
            var open = new ArrayList<List<Step>>();
            open.add(new ArrayList<>(List.of(new Step("start", model.start(takeovers)))));
            while (!open.isEmpty()) {
                var next = open.get(open.size() - 1);
                if (next.isEmpty()) {
                    open.remove(open.size() - 1);
                    if (!path.isEmpty()) path.remove(path.size() - 1);
                    continue;
                }
                var step = next.remove(next.size() - 1);
                if (!seen.add(step.state().hash())) continue;
                path.add(step);
                var flaw = flaw(step.state(), path);
                if (!flaw.isEmpty()) return flaw;
                open.add(model.next(step.state()));
            }
            return "";
        }

        /** The owner is frozen for a while in each schedule. */
        String atRandom(int takeovers) {
            var random = new Random(SEED);
            for (var n = 0; n < SCHEDULES; n++) {
                var path = new ArrayList<Step>();
                var next = List.of(new Step("start", model.start(takeovers)));
                // Schedules end at any moment, so each intermediate state is checked in some of them.
                var steps = 1 + random.nextInt(STEPS_MAX);
                var thaw = random.nextInt(steps);
                while (!next.isEmpty() && path.size() < steps) {
                    var step = next.get(random.nextInt(next.size()));
                    if (step.isByOwner() && path.size() < thaw && !next.stream().allMatch(Step::isByOwner)) continue;
                    path.add(step);
                    next = model.next(step.state());
                }
                var flaw = flaw(path.get(path.size() - 1).state(), path);
                if (!flaw.isEmpty()) return flaw;
            }
            return "";
        }

        private String flaw(State state, List<Step> path) {
            states++;
            if (state.isAcknowledgedByBoth()) acknowledgedByBoth++;
            var flaw = WriteProtocolModel.flaw(state);
            if (flaw.isEmpty()) return "";
            var steps = path.stream().map(Step::what).toList();
            return flaw + ":\n" + String.join("\n", steps);
        }
    }

    /** A set of numbers without boxing. */
    private static final class Hashes {
        private long[] table = new long[1 << 16];
        private int size;

        /** Returns false if the set already contains the number. */
        boolean add(long hash) {
            if (size * 2 > table.length) grow();
            var place = place(hash);
            if (table[place] == hash) return false;
            table[place] = hash;
            size++;
            return true;
        }

        private int place(long hash) {
            var place = (int) hash & table.length - 1;
            while (table[place] != 0 && table[place] != hash) place = place + 1 & table.length - 1;
            return place;
        }

        private void grow() {
            var old = table;
            table = new long[old.length * 2];
            for (var hash : old) if (hash != 0) table[place(hash)] = hash;
        }
    }
}
