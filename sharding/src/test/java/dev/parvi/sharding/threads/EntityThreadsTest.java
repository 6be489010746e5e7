package dev.parvi.sharding.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EntityThreadsTest {
    private static final int USUAL = 2;
    private static final int MOST = 6;

    private final ActorSystem system = ActorSystem.create();
    private final EntityThreads threads = new EntityThreads(USUAL, MOST, Thread::new, system.scheduler());
    private final CountDownLatch end = new CountDownLatch(1);
    private final AtomicInteger blocked = new AtomicInteger();

    @AfterEach
    void stop() {
        end.countDown();
        threads.shutdown();
        system.terminate();
    }

    @Test
    void a_task_runs_although_more_than_the_usual_threads_are_blocked() throws InterruptedException {
        block(MOST - 1);

        var isRun = new CountDownLatch(1);
        threads.execute(isRun::countDown);

        assertThat(isRun.await(30, TimeUnit.SECONDS)).isTrue();
        // It may run before the last of the blocked ones begins.
        await().atMost(Duration.ofMinutes(1)).until(() -> blocked.get() == MOST - 1);
    }

    @Test
    void the_pool_never_exceeds_its_maximum_and_later_shrinks_to_its_usual_size() {
        block(3 * MOST);
        await().atMost(Duration.ofMinutes(1)).until(() -> blocked.get() == MOST);
        assertThat(threads.getPoolSize()).isEqualTo(MOST);

        end.countDown();

        await().atMost(Duration.ofMinutes(1)).until(() -> threads.getPoolSize() == USUAL && blocked.get() == 3 * MOST);
    }

    @Test
    void a_task_that_waits_for_the_common_pool_runs_no_tasks_of_this_pool() {
        threads.execute(() -> {
            assertThat(ForkJoinTask.inForkJoinPool()).isFalse();
            blocked.incrementAndGet();
        });
        await().atMost(Duration.ofMinutes(1)).until(() -> blocked.get() == 1);
    }

    private void block(int tasks) {
        for (var task = 0; task < tasks; task++)
            threads.execute(() -> {
                blocked.incrementAndGet();
                try {
                    end.await();
                } catch (InterruptedException stopped) {
                    Thread.currentThread().interrupt();
                }
            });
    }
}
