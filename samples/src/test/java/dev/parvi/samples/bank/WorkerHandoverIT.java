package dev.parvi.samples.bank;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.entity.EventContext;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestDouble;
import dev.parvi.testkit.cluster.TestStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that workers move between nodes under load without delivering an event twice. */
final class WorkerHandoverIT {
    private static final int DEPOSITS_MAX = 10_000;
    private static final int ACCOUNTS = 101;

    @TestDouble
    final Mails mails = new Mails();

    @Test
    @ClusterTest(nodes = 1, inOneJvm = true)
    void a_join_and_a_stop_repeat_no_event(TestCluster cluster) throws Exception {
        assertDeliveredOnce(cluster);
    }

    @Tag("features")
    @Test
    @ClusterTest(nodes = 1, inOneJvm = true, store = TestStore.POSTGRES)
    void a_join_and_a_stop_repeat_no_event_on_postgres(TestCluster cluster) throws Exception {
        assertDeliveredOnce(cluster);
    }

    @Tag("features")
    @Test
    @ClusterTest(nodes = 1, inOneJvm = true, store = TestStore.CASSANDRA)
    void a_join_and_a_stop_repeat_no_event_on_cassandra(TestCluster cluster) throws Exception {
        assertDeliveredOnce(cluster);
    }

    /** The workers are divided when the first node has left. */
    private void assertDeliveredOnce(TestCluster cluster) throws Exception {
        var isOver = new AtomicBoolean();
        var load = new FutureTask<>(() -> {
            var count = 0;
            while (!isOver.get() && count < DEPOSITS_MAX) deposit(cluster, count++);
            return count;
        });
        new Thread(load).start();
        try {
            cluster.set(Map.of("parvi.node.consumer-workers", "16"));
            for (var change : List.of(Fault.add("B"), Fault.terminate("A"), Fault.add("C"))) {
                awaitMoreMails();
                cluster.apply(change);
            }
            awaitMoreMails();
        } finally {
            isOver.set(true);
        }
        int deposits = load.get();

        await().atMost(WAIT_MAX).until(() -> mails.sent.size() == deposits);
        assertThat(mails.repeated).as("repeated among %d events", deposits).isEmpty();
    }

    private void awaitMoreMails() {
        var wanted = mails.sent.size() + ACCOUNTS;
        await().atMost(WAIT_MAX).until(() -> mails.sent.size() >= wanted);
    }

    private static void deposit(TestCluster cluster, int number) {
        var path = "/account/a" + number % ACCOUNTS + "/deposit";
        await().atMost(WAIT_MAX)
                .pollInterval(Duration.ofMillis(20))
                .pollInSameThread()
                .ignoreExceptions()
                .until(() ->
                        TestNode.send("POST", cluster.url() + path, "{\"amount\": 1}", "Idempotency-Key", "k" + number)
                                        .statusCode()
                                == 200);
    }

    /** Some mails are slow, so that each move meets running deliveries. */
    static final class Mails extends AccountConsumer {
        private final Set<String> sent = ConcurrentHashMap.newKeySet();
        private final List<String> repeated = new CopyOnWriteArrayList<>();

        @Override
        protected void deposited(Deposited event, EventContext context) throws InterruptedException {
            var name = context.id() + "/" + context.revision();
            if (!sent.add(name)) repeated.add(name);
            Thread.sleep(sent.size() % 50 == 0 ? 6_000 : 200);
        }
    }
}
