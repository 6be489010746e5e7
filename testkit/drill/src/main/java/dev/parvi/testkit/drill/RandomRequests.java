package dev.parvi.testkit.drill;

import com.google.protobuf.Message;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.harness.ClientGroup;
import dev.parvi.testkit.harness.EntityRequest;
import dev.parvi.testkit.harness.RetryingClient;
import dev.parvi.testkit.harness.Workload;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/** The generated commands and queries of a drill. Their total number is limited, so clients of a longer drill send less often. */
final class RandomRequests extends Workload {
    private static final long COMMANDS_MAX = 200_000;
    private static final int BURST_SIZE = 30;

    private final Plan plan;
    private final ClientGroup clients;
    private final UnaryOperator<String> withScheme;
    private final Map<DrillClient.Key, EntityRequest> chosen = new ConcurrentHashMap<>();

    RandomRequests(Plan plan, ClientGroup clients) {
        this.plan = plan;
        this.clients = clients;
        this.withScheme = plan.withScheme();
    }

    void startClients() {
        var spread = plan.duration().multipliedBy(plan.clients()).dividedBy(COMMANDS_MAX);
        var interval = spread.compareTo(plan.interval()) > 0 ? spread : plan.interval();
        for (var n = 0; n < plan.clients(); n++)
            pace(Duration.ZERO, interval, COMMANDS_MAX / plan.clients(), newClient()::sendRandom);
    }

    /** Returns a further client, whose requests {@link #requestOf} can rebuild. */
    DrillClient newClient() {
        return clientOf(clients.next());
    }

    private DrillClient clientOf(RetryingClient client) {
        return new DrillClient(plan, client, chosen);
    }

    /** Starts a further client, which deletes this entity. */
    void delete(String type, String id) {
        start(() -> newClient().send(id, EntityRequest.deletion(type)));
    }

    /**
     * Sends one request from each of several additional clients to this node. If the node is frozen, they wait in its sockets and are the
     * first requests that it handles afterwards. Also lets clients use all nodes again.
     */
    void sendBurst(TestNode node) {
        clients.nodes().clearFailures();
        for (var n = 0; n < BURST_SIZE && isRunning(); n++)
            start(clientOf(clients.next().through(withScheme.apply(node.url())))::sendRandom);
    }

    /** Rebuilds the request of the command with this key. */
    Message requestOf(String text) {
        var key = DrillClient.Key.of(text);
        var known = chosen.get(key);
        return plan.requests()
                .toMessage(
                        known != null ? known : DrillClient.Choice.of(plan, key).request());
    }

    Plan plan() {
        return plan;
    }

    ClientGroup clients() {
        return clients;
    }
}
