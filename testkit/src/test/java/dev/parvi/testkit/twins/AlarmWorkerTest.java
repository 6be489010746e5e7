package dev.parvi.testkit.twins;

import static dev.parvi.testkit.twins.Seat.terms;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.Timestamp;
import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Workers;
import dev.parvi.protobuf.AlarmProgress;
import dev.parvi.protobuf.EventCheckpoint;
import dev.parvi.protobuf.FailingAlarm;
import dev.parvi.protobuf.IdleEntity;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class AlarmWorkerTest {
    private final AlarmBench bench = new AlarmBench();

    @Test
    void moving_an_alarm_later_writes_no_timer_and_an_alarm_stores_only_its_events() {
        bench.startWorkers(new Seat());
        reserve("s", 30);
        bench.pass(ofSeconds(1));
        var first = bench.timers();

        for (var n = 0; n < 20; n++) {
            reserve("s", 30);
            bench.pass(ofSeconds(1));
        }

        assertThat(bench.timers()).hasSize(1).isEqualTo(first);
        bench.pass(ofSeconds(28));
        assertThat(bench.expiries("s")).isZero();
        bench.pass(ofSeconds(2));
        assertThat(bench.expiries("s")).isOne();
        assertThat(bench.timers()).isEmpty();
        assertThat(bench.store.list("", "", 100).join().logs())
                .extracting(log -> DataKind.of(log.log()))
                .containsOnly(DataKind.EVENTS, DataKind.POSITIONS);
    }

    @Test
    void events_that_change_no_timer_share_a_position() {
        bench.startWorkers(new Seat());
        reserve("s", 600);
        var log = new PositionLog(bench.store, AlarmBench.NAME, bench.store.workerOf("seat/s")).name();
        bench.pass(ofSeconds(1));
        var before = bench.store.head(log).join();

        for (var n = 0; n < 50; n++) {
            reserve("s", 600);
            bench.pass(ofSeconds(1));
        }

        assertThat(bench.store.head(log).join() - before).isBetween(1L, 11L);
    }

    @Test
    void a_cleared_alarm_leaves_no_timer() {
        bench.startWorkers(new Seat());
        reserve("s", 600);
        bench.seats.confirm("s", Empty.getDefaultInstance()).join();

        bench.pass(ofSeconds(1));

        assertThat(bench.timers()).isEmpty();
    }

    @Test
    void the_next_worker_runs_an_alarm_whose_event_or_answer_the_last_one_has_missed() {
        bench.startWorkers(new Seat());
        reserve("asked", 2);
        bench.pass(ofSeconds(2).plusMillis(50));
        bench.crashWorkers();
        reserve("unseen", 1);

        bench.startWorkers(new Seat());
        bench.pass(ofSeconds(2));

        assertThat(List.of(bench.expiries("asked"), bench.expiries("unseen"))).containsOnly(1);
    }

    @Test
    void a_release_that_adds_an_alarm_reaches_idle_entities() {
        bench.setOwners(new Seat(), false);
        IntStream.range(0, 1_200).forEach(n -> reserve("s" + n, n % 2 == 0 ? 5 : 3_600));

        bench.setOwners(new Seat(), true);
        bench.startWorkers(new Seat());
        bench.pass(ofSeconds(10));

        assertThat(IntStream.range(0, 1_200)).allMatch(n -> bench.expiries("s" + n) == 1 - n % 2);
        assertThat(bench.timers()).hasSize(600);
    }

    @Test
    void the_pass_asks_an_entity_whose_events_are_removed_while_it_reads_them() {
        reserve("s", 5);
        var state = SeatState.newBuilder().setHold(Hold.newBuilder().setUntil(Timestamp.getDefaultInstance()));
        var idle = Logs.event(IdleEntity.getDefaultInstance())
                .setAlarmCode(AlarmWorker.codeOf(new Seat()))
                .setCheckpoint(EventCheckpoint.newBuilder()
                        .setType("twins.v1.SeatState")
                        .setState(state.build().toByteString()));
        bench.beforeReplay = () -> {
            bench.beforeReplay = () -> {};
            bench.store.append("seat/s", 1, List.of(idle.build())).join();
            bench.store.erase("seat/s", 1).join();
        };

        bench.startWorkers(new Seat());
        bench.pass(ofSeconds(10));

        assertThat(bench.expiries("s")).isOne();
    }

    @Test
    void an_event_of_a_node_without_the_alarm_sets_it_after_the_pass() {
        bench.startWorkers(new Seat());
        bench.setOwners(new Seat(), false);
        reserve("s", 5);

        bench.setOwners(new Seat(), true);
        bench.pass(ofSeconds(7));

        assertThat(bench.expiries("s")).isOne();
    }

    @Test
    void changed_event_methods_move_the_alarms_of_idle_entities() {
        bench.startWorkers(new Seat());
        reserve("s", 1_010);
        bench.pass(ofSeconds(1));

        bench.setOwners(new Seat.Hasty(), true);
        bench.startWorkers(new Seat.Hasty());
        bench.pass(ofSeconds(10));

        assertThat(bench.expiries("s")).isOne();
    }

    @Test
    void the_answer_of_an_owner_with_other_code_is_asked_for_again() {
        reserve("s", 1_005);
        bench.startWorkers(new Seat.Hasty());
        bench.pass(ofSeconds(10));
        assertThat(bench.expiries("s")).isZero();

        bench.setOwners(new Seat.Hasty(), true);
        bench.pass(ofMinutes(1));

        assertThat(bench.expiries("s")).isOne();
    }

    @Test
    void timers_are_set_again_after_a_restore_that_has_lost_them() {
        bench.startWorkers(new Seat());
        reserve("s", 10);
        bench.pass(ofSeconds(1));
        bench.store
                .schedule()
                .remove(
                        new PositionLog(bench.store, AlarmBench.NAME, bench.store.workerOf("seat/s")).name(),
                        bench.timers())
                .join();
        bench.store
                .append(
                        DataKind.ROLE.prefix(),
                        0,
                        List.of(Logs.event(Empty.getDefaultInstance()).build()))
                .join();

        bench.startWorkers(new Seat());
        bench.pass(ofSeconds(10));

        assertThat(bench.expiries("s")).isOne();
    }

    @Test
    void overdue_alarms_do_not_keep_a_current_one_waiting() {
        IntStream.range(0, 12_000).forEach(n -> reserve("s" + n, -3_600));
        bench.startWorkers(new Seat());

        reserve("current", 1);
        bench.pass(ofSeconds(1).plusMillis(500));

        assertThat(bench.expiries("current")).isOne();
        assertThat(bench.timers()).as("the overdue ones that still wait").hasSizeGreaterThan(1_000);
        bench.pass(ofSeconds(10));
        assertThat(bench.timers()).isEmpty();
    }

    @Test
    void a_burst_of_alarms_does_not_keep_a_later_one_waiting() {
        IntStream.range(0, 20_000).forEach(n -> reserve("s" + n, 3));
        reserve("later", 4);
        bench.startWorkers(new Seat());

        bench.pass(ofSeconds(4).plusMillis(500));

        assertThat(bench.expiries("later")).isOne();
        assertThat(bench.timers()).as("the burst").hasSizeGreaterThan(1_000);
    }

    @Test
    void an_alarm_that_keeps_failing_is_reported_until_its_cause_is_gone() {
        bench.startWorkers(new Seat());
        bench.seats
                .reserve("s", terms(1).toBuilder().setFlaw(Flaw.REJECTS).build())
                .join();
        reserve("other", 2);
        bench.pass(ofSeconds(10));
        assertThat(bench.expiries("other")).isOne();
        assertThat(failing())
                .containsExactly(FailingAlarm.newBuilder()
                        .setEntity("seat/s")
                        .setReason("alarm has rejected it with FAILED_PRECONDITION")
                        .build());

        bench.startWorkers(new Seat());
        bench.pass(ofSeconds(30));
        assertThat(failing()).hasSize(1);
        reserve("s", 1);
        bench.pass(ofSeconds(20));

        assertThat(bench.expiries("s")).isOne();
        assertThat(failing()).isEmpty();
    }

    @Test
    void a_failing_alarm_stays_reported_through_a_restart_in_its_longest_pause() {
        bench.startWorkers(new Seat());
        bench.seats
                .reserve("s", terms(1).toBuilder().setFlaw(Flaw.REJECTS).build())
                .join();
        bench.pass(ofSeconds(70));

        bench.startWorkers(new Seat());
        for (var second = 0; second < 180; second++) {
            bench.pass(ofSeconds(1));
            assertThat(failing()).as("after %d s", second).hasSize(1);
        }
    }

    @Test
    void a_failing_alarm_is_not_reported_after_it_was_cleared() {
        for (var restarts : List.of(false, true)) {
            bench.startWorkers(new Seat());
            bench.seats
                    .reserve("s", terms(1).toBuilder().setFlaw(Flaw.REJECTS).build())
                    .join();
            bench.pass(ofSeconds(20));
            assertThat(failing()).hasSize(1);

            bench.seats.confirm("s", Empty.getDefaultInstance()).join();
            while (!bench.timers().isEmpty()) bench.pass(ofSeconds(1));
            if (restarts) bench.startWorkers(new Seat());
            bench.pass(ofSeconds(20));

            assertThat(failing()).isEmpty();
        }
    }

    @Test
    void a_new_time_does_not_wait_for_the_pause_of_a_failing_alarm() {
        bench.startWorkers(new Seat());
        bench.seats
                .reserve("s", terms(1).toBuilder().setFlaw(Flaw.REJECTS).build())
                .join();
        bench.pass(ofSeconds(70));

        reserve("s", 1);
        bench.pass(ofSeconds(10));

        assertThat(bench.expiries("s")).isOne();
    }

    @Test
    void the_pass_cancels_a_timer_whose_clearing_event_a_reset_has_skipped() {
        bench.startWorkers(new Seat());
        reserve("s", 1_000_000);
        bench.pass(ofSeconds(10));
        assertThat(bench.timers()).hasSize(1);
        bench.crashWorkers();
        bench.seats.confirm("s", Empty.getDefaultInstance()).join();

        bench.positions.reset(AlarmBench.NAME, "seat", true).join();
        bench.startWorkers(new Seat());
        bench.pass(ofSeconds(10));

        assertThat(bench.timers()).isEmpty();
    }

    @Test
    void a_worker_whose_cursor_is_lost_continues_without_an_operator() {
        bench.startWorkers(new Seat());
        bench.pass(ofSeconds(10));
        bench.crashWorkers();
        reserve("s", 1);
        for (var worker : Workers.quarters()) {
            var log = new PositionLog(bench.store, AlarmBench.NAME, worker);
            log.write(log.recover().join().orElseThrow().toBuilder()
                            .setCursor("of another server")
                            .build())
                    .join();
        }

        bench.startWorkers(new Seat());
        bench.pass(ofSeconds(10));

        assertThat(bench.expiries("s")).isOne();
    }

    @Test
    void imported_alarms_are_counted_and_wait_for_a_reset() {
        Positions.beforeImport(bench.store, "seat").join();
        bench.setOwners(new Seat(), false);
        IntStream.range(0, 30).forEach(n -> reserve("s" + n, n < 20 ? -60 : 3_600));
        bench.setOwners(new Seat(), true);

        bench.startWorkers(new Seat());
        bench.pass(ofMinutes(1));
        assertThat(bench.progress()).allMatch(AlarmProgress::hasOverdue);
        assertThat(bench.progress().stream()
                        .mapToLong(AlarmProgress::getOverdue)
                        .sum())
                .isEqualTo(20);
        assertThat(bench.expiries("s0")).isZero();

        bench.positions.reset(AlarmBench.NAME, true).join();
        bench.pass(ofSeconds(5));
        assertThat(IntStream.range(0, 30).map(n -> bench.expiries("s" + n)).sum())
                .isEqualTo(20);
    }

    private void reserve(String id, int seconds) {
        bench.seats.reserve(id, terms(seconds)).join();
    }

    private List<FailingAlarm> failing() {
        return bench.progress().stream()
                .flatMap(each -> each.getExamplesList().stream())
                .toList();
    }
}
