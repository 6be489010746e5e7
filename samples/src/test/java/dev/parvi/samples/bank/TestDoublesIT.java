package dev.parvi.samples.bank;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.entity.EventContext;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestDouble;
import dev.parvi.testkit.cluster.TestSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a cluster gets instances and settings from its test. */
@Tag("testkits")
final class TestDoublesIT {
    private final List<String> mailed = new CopyOnWriteArrayList<>();

    @TestDouble
    final Mails mails = new Mails(mailed::add);

    @TestSettings
    Map<String, ?> settings() {
        return Map.of("parvi.http.id-bytes-max", "alice".length());
    }

    @Test
    @ClusterTest(nodes = 1, inOneJvm = true, settings = "parvi.http.id-bytes-max=100")
    void a_deposit_is_mailed(TestCluster cluster) throws IOException {
        assertThat(deposit(cluster, "alice")).isEqualTo(200);
        assertThat(deposit(cluster, "alice2")).isEqualTo(414);

        await().atMost(WAIT_MAX).until(() -> mailed.contains("alice"));
    }

    private static int deposit(TestCluster cluster, String id) throws IOException {
        return TestNode.send("POST", cluster.url() + "/account/" + id + "/deposit", "{\"amount\": 1}")
                .statusCode();
    }

    interface MailServer {
        void send(String to);
    }

    static final class Mails extends AccountConsumer {
        private final MailServer server;

        Mails(MailServer server) {
            this.server = server;
        }

        @Override
        protected void deposited(Deposited event, EventContext context) {
            server.send(context.id());
        }
    }
}
