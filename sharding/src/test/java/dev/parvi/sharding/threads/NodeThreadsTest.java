package dev.parvi.sharding.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Ticks happen only where a test asks for them: they move waiting tasks, and would hide the loss of the other rules. */
class NodeThreadsTest {
    private static final int SIZE = 2;
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String NODE = "node";
    private static final String ENTITY = "entity";
    private static final Scheduler NO_TICKS = (Scheduler) Proxy.newProxyInstance(
            Scheduler.class.getClassLoader(),
            new Class<?>[] {Scheduler.class},
            (proxy, method, arguments) -> Cancellable.alreadyCancelled());

    private final NodeThreads node = new NodeThreads(SIZE, named(NODE), NO_TICKS);
    private final EntityThreads entities = new EntityThreads(SIZE, SIZE, named(ENTITY), NO_TICKS);
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();

    @AfterEach
    void stop() {
        end.complete(true);
        node.shutdown();
        entities.shutdown();
    }

    @Test
    void a_task_runs_after_the_one_that_submits_it_on_the_same_thread() {
        requireChained(node);
    }

    @Test
    void an_entity_runs_after_the_task_that_calls_it_on_the_same_thread() {
        requireChained(entities);
    }

    @Test
    void only_the_first_submitted_task_waits_for_the_thread() {
        var second = new CompletableFuture<String>();
        node.execute(() -> {
            node.execute(() -> {});
            node.execute(() -> report(second));
            end.join();
        });
        assertThat(get(second)).isEqualTo(NODE);
    }

    @Test
    void a_task_for_another_pool_runs_in_that_pool() {
        var other = new NodeThreads(SIZE, named("other"), NO_TICKS);
        try {
            assertThat(threadOf(other, () -> {})).isEqualTo("other");
        } finally {
            other.shutdown();
        }
    }

    @Test
    void an_endless_chain_lets_queued_tasks_run_and_continues() {
        node.execute(end::join);
        var links = new AtomicInteger();
        node.execute(() -> chain(links));
        var queued = new CompletableFuture<Integer>();
        node.execute(() -> queued.complete(links.get()));

        var before = get(queued);
        eventually(() -> links.get() > before + 100);
    }

    @Test
    void one_thread_stays_free_of_entity_code() {
        assertThat(threadOf(entities, end::join)).isEqualTo(NODE);
        assertThat(threadOf(entities, end::join)).isEqualTo(ENTITY);

        end.complete(true);
        eventually(() -> threadOf(entities, () -> {}).equals(NODE));
    }

    @Test
    void a_thread_that_entity_code_blocks_is_replaced_until_the_code_ends() {
        assertThat(threadOf(entities, end::join)).isEqualTo(NODE);
        tick();
        assertThat(node.getCorePoolSize()).isEqualTo(SIZE + 1);

        end.complete(true);
        eventually(() -> {
            tick();
            return node.getCorePoolSize() == SIZE;
        });
    }

    @Test
    void a_waiting_task_moves_to_another_thread_before_entity_code_runs() {
        var waiting = new CompletableFuture<String>();
        var entity = threadOf(entities, () -> {
            node.execute(() -> report(waiting));
            NodeThreads.beforeCode();
            end.join();
        });
        assertThat(entity).isEqualTo(NODE);
        assertThat(get(waiting)).isEqualTo(NODE);
    }

    @Test
    void after_a_long_call_entities_use_their_own_threads_for_ten_times_as_long() throws InterruptedException {
        var call = Duration.ofMillis(100);
        assertThat(threadOf(entities, end::join)).isEqualTo(NODE);
        Thread.sleep(call.toMillis());
        var endedNanos = System.nanoTime();
        end.complete(true);

        eventually(() -> threadOf(entities, () -> {}).equals(NODE));
        assertThat(Duration.ofNanos(System.nanoTime() - endedNanos)).isGreaterThanOrEqualTo(call.multipliedBy(10));
    }

    @Test
    void the_scheduler_frees_a_task_that_waits_for_its_successor() {
        var system = ActorSystem.create();
        var watched = new NodeThreads(SIZE, named(NODE), system.scheduler());
        try {
            var successor = new CompletableFuture<String>();
            watched.execute(() -> {
                watched.execute(() -> report(successor));
                CompletableFuture.anyOf(successor, end).join();
            });
            assertThat(get(successor)).isEqualTo(NODE);
        } finally {
            watched.shutdown();
            system.terminate();
        }
    }

    private void requireChained(Executor target) {
        var caller = new CompletableFuture<Thread>();
        var isChained = new CompletableFuture<Boolean>();
        node.execute(() -> {
            target.execute(() -> isChained.complete(caller.isDone() && caller.join() == Thread.currentThread()));
            caller.complete(Thread.currentThread());
        });
        assertThat(get(isChained)).isTrue();
    }

    /** Submits the task from a thread of the node, and returns the name of the thread that starts it. */
    private String threadOf(Executor target, Runnable task) {
        var thread = new CompletableFuture<String>();
        node.execute(() -> target.execute(() -> {
            report(thread);
            task.run();
        }));
        return get(thread);
    }

    private void chain(AtomicInteger links) {
        links.incrementAndGet();
        if (!end.isDone()) node.execute(() -> chain(links));
    }

    private void tick() {
        for (var n = 0; n < 10; n++) node.tick();
    }

    private static void report(CompletableFuture<String> thread) {
        thread.complete(Thread.currentThread().getName());
    }

    private static ThreadFactory named(String name) {
        return task -> new Thread(task, name);
    }

    private static void eventually(BooleanSupplier condition) {
        await().atMost(LIMIT).until(condition::getAsBoolean);
    }

    private static <T> T get(CompletableFuture<T> result) {
        return result.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
    }
}
