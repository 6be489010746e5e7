package dev.parvi.sharding.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Scheduler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TicklessSchedulerTest {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final ActorSystem system = ActorSystem.create(
            "test",
            ConfigFactory.parseMap(Map.of("pekko.scheduler.implementation", TicklessScheduler.class.getName()))
                    .withFallback(ConfigFactory.defaultReference()));
    private final Scheduler scheduler = system.scheduler();

    @AfterEach
    void stop() {
        system.terminate();
        system.getWhenTerminated()
                .toCompletableFuture()
                .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    @Test
    void tasks_of_many_threads_run_once_and_never_early_although_a_later_one_is_waiting() {
        scheduler.scheduleOnce(Duration.ofDays(1), () -> {}, system.dispatcher());
        var lateness = new ConcurrentLinkedQueue<Long>();

        IntStream.range(0, 5_000).parallel().forEach(n -> {
            var delay = Duration.ofMillis(n % 50);
            var due = System.nanoTime() + delay.toNanos();
            scheduler.scheduleOnce(delay, () -> lateness.add(System.nanoTime() - due), system.dispatcher());
        });

        await().atMost(LIMIT).until(() -> lateness.size() >= 5_000);
        assertThat(lateness).hasSize(5_000).allMatch(nanos -> nanos >= 0);
    }

    @Test
    void a_cancelled_task_does_not_run_again() {
        var runs = new AtomicInteger();
        var repeated = scheduler.scheduleWithFixedDelay(
                Duration.ZERO, Duration.ofMillis(10), runs::incrementAndGet, system.dispatcher());
        await().atMost(LIMIT).until(() -> runs.get() >= 3);

        assertThat(repeated.cancel()).isTrue();
        var cancelledAt = runs.get();
        var later = new CompletableFuture<Boolean>();
        var once = scheduler.scheduleOnce(Duration.ofMillis(100), () -> later.complete(true), system.dispatcher());
        later.join();

        assertThat(runs.get()).isBetween(cancelledAt, cancelledAt + 1);
        assertThat(List.of(repeated.isCancelled(), repeated.cancel(), once.cancel()))
                .containsExactly(true, false, false);
    }

    @Test
    void it_refuses_tasks_after_its_end() {
        stop();

        assertThatIllegalStateException()
                .isThrownBy(() -> scheduler.scheduleOnce(Duration.ofMillis(1), () -> {}, system.dispatcher()));
    }
}
