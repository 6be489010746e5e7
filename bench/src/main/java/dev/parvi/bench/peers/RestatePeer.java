package dev.parvi.bench.peers;

import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.stream.Collectors;

/** Restate servers, which call one service that they have been given. */
final class RestatePeer {
    private RestatePeer() {}

    /** All requests go to the first node. Several nodes keep two copies of each record. */
    static Peer start(Processes processes, int count) throws IOException, InterruptedException {
        var ports = new ArrayList<Integer>();
        for (var n = 0; n < count; n++) ports.add(TestNode.freePort());
        var addresses = ports.stream()
                .map(port -> "\"http://127.0.0.1:" + port + "\"")
                .collect(Collectors.joining(",", "[", "]"));
        var ingress = TestNode.freePort();
        var admin = TestNode.freePort();
        for (var n = 0; n < count; n++)
            processes.start(
                    "env",
                    "RESTATE_BASE_DIR=" + processes.folder("restate-" + count + "-" + n),
                    "RESTATE_CLUSTER_NAME=bench" + count,
                    "RESTATE_NODE_NAME=node" + n,
                    "RESTATE_LISTEN_MODE=tcp",
                    "RESTATE_BIND_IP=127.0.0.1",
                    "RESTATE_BIND_PORT=" + ports.get(n),
                    "RESTATE_ADVERTISED_ADDRESS=http://127.0.0.1:" + ports.get(n),
                    "RESTATE_METADATA_CLIENT__ADDRESSES=" + addresses,
                    "RESTATE_AUTO_PROVISION=" + (n == 0),
                    "RESTATE_DEFAULT_REPLICATION=" + Math.min(count, 2),
                    "RESTATE_INGRESS__BIND_PORT=" + (n == 0 ? ingress : TestNode.freePort()),
                    "RESTATE_ADMIN__BIND_PORT=" + (n == 0 ? admin : TestNode.freePort()),
                    "RESTATE_DISABLE_TELEMETRY=true",
                    // Faster on few processors than the default of 24.
                    "RESTATE_DEFAULT_NUM_PARTITIONS=4",
                    "restate-server");
        var service = TestNode.freePort();
        processes.startJava(RestateAccounts.class, "" + service);
        processes.awaitAnswer(
                "POST",
                "http://127.0.0.1:" + admin + "/deployments",
                "{\"uri\": \"http://127.0.0.1:" + service + "\"}");
        return new Peer(
                "http://127.0.0.1:" + ingress,
                PeerRequest.DEPOSIT,
                new PeerRequest("GET", "/account/{key}/balance", ""));
    }
}
