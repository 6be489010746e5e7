package dev.parvi.samples.bank;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.client.ClientOptions;
import dev.parvi.client.ParviClient;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that each deposit counts once if a node is killed in the meantime. Runs in one JVM within seconds. */
@Tag("testkits")
final class DepositsInOneJvmIT {
    private static final int DEPOSITS = 200;

    @Test
    @ClusterTest(nodes = 3, inOneJvm = true)
    void each_deposit_counts_once_though_a_node_is_killed(TestCluster cluster) {
        try (var client = client(cluster)) {
            var alice = AccountHttpClient.of(client, "alice");
            var one = DepositRequest.newBuilder().setAmount(1).build();
            var sent = IntStream.range(0, DEPOSITS)
                    .mapToObj(n -> alice.deposit(one).sendAsync())
                    .toList();
            cluster.apply(Fault.kill("A"));
            sent.forEach(CompletableFuture::join);
            var reply = alice.get(GetRequest.getDefaultInstance()).send();
            assertThat(reply.value().getBalance()).isEqualTo(DEPOSITS);
        }
    }

    /** Returns a client that uses the nodes in turn and retries commands with their keys. */
    private static ParviClient client(TestCluster cluster) {
        var urls = cluster.nodes().stream().map(TestNode::url).map(URI::create);
        return ParviClient.connect(ClientOptions.of(urls.toArray(URI[]::new)).withTimeout(Duration.ofSeconds(180)));
    }
}
