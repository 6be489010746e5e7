package dev.parvi.http.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.http.admission.Admission.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AdmissionTest {
    private static final Duration LONG_WAIT = Duration.ofSeconds(10);

    static final Proxies NO_PROXIES = Proxies.of(List.of(), "X-Forwarded-For");

    private final List<String> begun = new ArrayList<>();
    private final List<String> refused = new ArrayList<>();
    private final Set<Integer> retryAfter = new HashSet<>();
    private final List<Permit> permits = new ArrayList<>();

    private static Admission admission(int requestsMax, int queueMax) {
        return new Admission(
                new AdmissionSettings(
                        requestsMax,
                        1,
                        queueMax,
                        Duration.ofMillis(500),
                        Duration.ofSeconds(1),
                        100_000,
                        0,
                        0,
                        0,
                        160,
                        NO_PROXIES),
                Runnable::run,
                sweep -> {});
    }

    private void enter(Admission admission, String name, Duration maxWait) {
        admission.enter(
                Work.TIMED,
                () -> "one caller",
                maxWait,
                permit -> {
                    begun.add(name);
                    permits.add(permit);
                },
                why -> {
                    refused.add(name);
                    retryAfter.add(why.retryAfterSeconds());
                });
    }

    private static long after(Duration time) {
        return System.nanoTime() + time.toNanos();
    }

    @Test
    void callers_take_turns_and_a_full_queue_makes_room_for_another_caller() {
        var admission = admission(1, 4);
        for (var name : List.of("a1", "a2", "a3", "a4", "a5", "a6", "b1", "b2", "b3"))
            admission.enter(
                    Work.TIMED,
                    () -> name.charAt(0),
                    LONG_WAIT,
                    permit -> {
                        begun.add(name);
                        permits.add(permit);
                    },
                    why -> refused.add(name));
        for (var n = 0; n < 5; n++) permits.get(n).end();

        assertThat(refused).containsExactly("a6", "a2", "a3", "b3");
        assertThat(begun).containsExactly("a1", "a5", "b2", "a4", "b1");
        assertThat(admission.load().requests()).isZero();
    }

    @Test
    void lists_pay_for_their_queries_and_take_no_place_of_a_command() {
        var admission = admission(16, 100);
        for (var n = 0; n < 200; n++)
            admission.enter(Work.PAGE_WITH_QUERIES, () -> "one caller", LONG_WAIT, permits::add, why -> {});
        assertThat(permits).hasSize(4);

        enter(admission, "command", LONG_WAIT);
        assertThat(begun).containsExactly("command");
    }

    @Test
    void the_settings_limit_the_number_of_requests() {
        var admission = admission(2, 0);
        for (var name : List.of("a", "b", "c")) enter(admission, name, LONG_WAIT);

        assertThat(begun).containsExactly("a", "b");
        assertThat(refused).containsExactly("c");
        assertThatThrownBy(() -> admission.requireCapacity(() -> "one caller")).isInstanceOf(NotAdmitted.class);

        permits.get(0).end();
        permits.get(0).end();
        admission.requireCapacity(() -> "one caller");
        enter(admission, "d", LONG_WAIT);
        enter(admission, "e", LONG_WAIT);
        assertThat(begun).containsExactly("a", "b", "d");
        assertThat(refused).containsExactly("c", "e");
        assertThat(admission.refused()).containsEntry("overloaded", 3L);
        assertThat(admission.load().requests()).isEqualTo(2);
    }

    @Test
    void the_latest_request_is_admitted_first() {
        var admission = admission(1, 2);
        for (var name : List.of("a", "b", "c", "d")) enter(admission, name, LONG_WAIT);
        assertThat(refused).containsExactly("d");

        permits.get(0).end();
        assertThat(begun).containsExactly("a", "c");
        permits.get(1).end();
        assertThat(begun).containsExactly("a", "c", "b");
        assertThat(admission.load().requests()).isOne();
    }

    @Test
    void no_request_waits_longer_than_the_queue_or_its_own_timeout_allows() {
        var admission = admission(1, 5);
        enter(admission, "a", LONG_WAIT);
        enter(admission, "patient", LONG_WAIT);
        enter(admission, "hasty", Duration.ofMillis(100));

        admission.sweep(after(Duration.ofMillis(50)));
        assertThat(refused).isEmpty();
        admission.sweep(after(Duration.ofMillis(200)));
        assertThat(refused).containsExactly("hasty");
        admission.sweep(after(Duration.ofMillis(501)));
        assertThat(refused).containsExactly("hasty", "patient");
        assertThat(admission.load().requests()).isOne();
        assertThat(admission.load().queued()).isZero();
    }

    @Test
    void a_request_for_a_moving_entity_releases_its_permit_but_still_counts() {
        var admission = admission(1, 1);
        enter(admission, "a", LONG_WAIT);
        permits.get(0).waits();
        permits.get(0).waits();
        enter(admission, "b", LONG_WAIT);
        enter(admission, "c", LONG_WAIT);

        assertThat(begun).containsExactly("a", "b");
        assertThat(refused).containsExactly("c");
        permits.get(0).end();
        enter(admission, "d", LONG_WAIT);
        assertThat(admission.load().queued()).isOne();
    }

    @Test
    void refused_clients_get_different_retry_times() {
        var admission = admission(1, 0);
        for (var n = 0; n < 200; n++) enter(admission, "a", LONG_WAIT);

        assertThat(retryAfter).containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void only_long_bodies_have_a_common_limit() {
        var admission = admission(1, 0);
        for (var n = 0; n < 1_000; n++) admission.growBody(0, Admission.SHORT_BODY_BYTES);
        admission.growBody(0, 60_000);
        admission.growBody(60_000, 110_000);

        assertThatThrownBy(() -> admission.growBody(10_000, 30_000)).isInstanceOf(NotAdmitted.class);
        admission.growBody(0, 1_000);

        admission.shrinkBody(110_000);
        admission.growBody(10_000, 30_000);
        assertThat(admission.refused()).containsEntry("bodies", 1L);
    }

    @Test
    void concurrent_requests_never_exceed_the_limit_and_none_is_lost() throws InterruptedException {
        var threads = Executors.newFixedThreadPool(4);
        var admission = new Admission(
                new AdmissionSettings(
                        8, 8, 1_000, Duration.ofMillis(500), Duration.ofSeconds(1), 100_000, 0, 0, 0, 160, NO_PROXIES),
                threads,
                sweep -> {});
        var inside = new AtomicInteger();
        var most = new AtomicInteger();
        var settled = new CountDownLatch(8 * 5_000);
        for (var n = 0; n < 8; n++)
            threads.execute(() -> {
                for (var i = 0; i < 5_000; i++)
                    admission.enter(
                            Work.UNTIMED,
                            () -> "one caller",
                            LONG_WAIT,
                            permit -> pass(permit, inside, most, settled),
                            why -> settled.countDown());
            });
        for (var n = 0; n < 1_000 && settled.getCount() > 0; n++) {
            admission.sweep(System.nanoTime());
            Thread.sleep(10);
        }
        threads.shutdown();

        assertThat(settled.getCount()).isZero();
        assertThat(most.get()).isBetween(1, 8);
        assertThat(admission.load().requests()).isZero();
        assertThat(admission.load().running()).isZero();
    }

    private static void pass(Permit permit, AtomicInteger inside, AtomicInteger most, CountDownLatch settled) {
        most.accumulateAndGet(inside.incrementAndGet(), Math::max);
        inside.decrementAndGet();
        if (settled.getCount() % 3 == 0) permit.waits();
        permit.end();
        settled.countDown();
    }
}
