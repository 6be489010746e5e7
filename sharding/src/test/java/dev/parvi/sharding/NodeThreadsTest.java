package dev.parvi.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeThreadsTest {
    private static final int SIZE = 2;

    private final ActorSystem system = ActorSystem.create();
    private final NodeThreads node = new NodeThreads(SIZE, Thread::new, system.scheduler());
    private final EntityThreads entities = new EntityThreads(SIZE, 8, Thread::new, system.scheduler());
    private final CountDownLatch end = new CountDownLatch(1);
    private final Set<Thread> blocked = ConcurrentHashMap.newKeySet();

    @AfterEach
    void stop() {
        end.countDown();
        node.shutdown();
        entities.shutdown();
        system.terminate();
    }

    @Test
    void an_entity_runs_on_the_thread_that_calls_it_when_the_task_there_has_ended() {
        var caller = new CompletableFuture<Thread>();
        var entity = new CompletableFuture<Thread>();
        var isEnded = new CompletableFuture<Boolean>();
        node.execute(() -> {
            entities.execute(() -> {
                isEnded.complete(caller.isDone());
                entity.complete(Thread.currentThread());
            });
            caller.complete(Thread.currentThread());
        });
        assertThat(entity.join()).isSameAs(caller.join());
        assertThat(isEnded.join()).isTrue();
    }

    @Test
    void code_that_blocks_keeps_one_thread_of_the_node_at_most_which_is_replaced() throws InterruptedException {
        for (var n = 0; n < 6; n++) node.execute(() -> entities.execute(this::block));
        await().until(() -> blocked.size() == 6);

        assertThat(run(node)).isTrue();
        await().until(() -> node.getPoolSize() == SIZE + 1);
        end.countDown();
        await().until(() -> node.getPoolSize() == SIZE);
    }

    @Test
    void a_waiting_task_moves_to_another_thread_before_entity_code_runs() throws InterruptedException {
        var isRun = new CountDownLatch(1);
        node.execute(() -> entities.execute(() -> {
            node.execute(isRun::countDown);
            NodeThreads.beforeCode();
            block();
        }));
        assertThat(isRun.await(30, TimeUnit.SECONDS)).isTrue();
        assertThat(end.getCount()).isOne();
    }

    @Test
    void a_task_that_waits_for_its_successor_does_not_deadlock() {
        var isRun = new CompletableFuture<Boolean>();
        node.execute(() -> {
            var next = new CompletableFuture<Boolean>();
            node.execute(() -> next.complete(true));
            isRun.complete(next.join());
        });
        assertThat(isRun.orTimeout(30, TimeUnit.SECONDS).join()).isTrue();
    }

    private static boolean run(NodeThreads threads) throws InterruptedException {
        var isRun = new CountDownLatch(1);
        threads.execute(isRun::countDown);
        return isRun.await(30, TimeUnit.SECONDS);
    }

    private void block() {
        blocked.add(Thread.currentThread());
        try {
            end.await();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
