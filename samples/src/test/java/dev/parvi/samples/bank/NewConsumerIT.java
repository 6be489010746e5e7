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
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests where a consumer begins that does not receive old events. Consumers are paused at first, so no worker can store a position. */
final class NewConsumerIT {
    private static final String PAUSED = "parvi.node.consumers=off";

    @TestDouble
    final Mails mails = new Mails();

    @Test
    @ClusterTest(nodes = 1, inOneJvm = true, settings = PAUSED)
    void it_begins_when_its_first_node_is_ready(TestCluster cluster) throws Exception {
        assertOnlyNewEvents(cluster);
    }

    @Tag("features")
    @Test
    @ClusterTest(nodes = 1, inOneJvm = true, settings = PAUSED, store = TestStore.POSTGRES)
    void it_begins_when_its_first_node_is_ready_on_postgres(TestCluster cluster) throws Exception {
        assertOnlyNewEvents(cluster);
    }

    @Tag("features")
    @Test
    @ClusterTest(nodes = 1, inOneJvm = true, settings = PAUSED, store = TestStore.CASSANDRA)
    void it_begins_when_its_first_node_is_ready_on_cassandra(TestCluster cluster) throws Exception {
        assertOnlyNewEvents(cluster);
    }

    private void assertOnlyNewEvents(TestCluster cluster) throws IOException {
        deposit(cluster);
        cluster.apply(Fault.terminate("A"));
        mails.receivesOldEvents = false;
        cluster.apply(Fault.restart("A"));
        deposit(cluster);

        cluster.apply(Fault.kill("A"));
        cluster.set(Map.of("parvi.node.consumers", "on"));
        cluster.apply(Fault.restart("A"));
        await().atMost(WAIT_MAX).until(() -> {
            deposit(cluster);
            return !mails.revisions.isEmpty();
        });

        assertThat(mails.revisions).startsWith(2L);
    }

    private static void deposit(TestCluster cluster) throws IOException {
        var answer = TestNode.send("POST", cluster.url() + "/account/alice/deposit", "{\"amount\": 1}");
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    static final class Mails extends AccountConsumer {
        private final List<Long> revisions = new CopyOnWriteArrayList<>();
        private volatile boolean receivesOldEvents = true;

        @Override
        public boolean receivesOldEvents() {
            return receivesOldEvents;
        }

        @Override
        protected void deposited(Deposited event, EventContext context) {
            revisions.add(context.revision());
        }
    }
}
