package dev.parvi.testkit.drill;

import com.google.protobuf.Message;
import dev.parvi.testkit.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** All clients and stream readers of a drill. The total number of commands is limited, so clients of a longer drill send less often. */
final class Workload {
    private static final long COMMANDS_MAX = 200_000;
    private static final int READERS = 4;
    private static final int BURST_SIZE = 30;

    private final Plan plan;
    private final History history;
    private final Nodes nodes;
    private final Tally tally;
    private final Sender sender;
    private final List<Thread> clients = new CopyOnWriteArrayList<>();
    private final List<StreamReader> readers = new ArrayList<>();
    private final Duration interval;
    private int numbers;
    private volatile boolean isRunning = true;
    private volatile boolean hasGivenUp;

    Workload(Plan plan, History history, Nodes nodes, Tally tally, Sender sender) {
        this.sender = sender;
        this.plan = plan;
        this.history = history;
        this.nodes = nodes;
        this.tally = tally;
        var spread = plan.duration().multipliedBy(plan.clients()).dividedBy(COMMANDS_MAX);
        this.interval = spread.compareTo(plan.interval()) > 0 ? spread : plan.interval();
    }

    void start() {
        for (; numbers < plan.clients(); numbers++)
            clients.add(started(new Client(this, numbers), "client-" + numbers));
        var types = plan.requests().typeNames();
        for (var number = 0; number < READERS; number++) {
            var type = types.get(number % types.size());
            var id = plan.idPrefix() + number % plan.ids();
            var reader = new StreamReader(nodes, sender, type, id, history.stream("reader " + number, type, id, 1));
            readers.add(reader);
            started(reader, "reader-" + number);
        }
    }

    private static Thread started(Runnable work, String name) {
        var thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /**
     * Sends one request from each of several additional clients to this node. If the node is frozen, they wait in its sockets and are the
     * first requests that it handles afterwards. Also lets clients use all nodes again. For use by one thread.
     */
    void sendBurst(String node) {
        nodes.clearFailures();
        for (var end = numbers + BURST_SIZE; numbers < end && isRunning; numbers++) {
            var client = new Client(this, numbers);
            clients.add(started(() -> client.sendOnce(node), "client-" + numbers));
        }
    }

    /** Stops new requests. Open commands are retried until their outcome is known. */
    void end() {
        isRunning = false;
        nodes.clearFailures();
    }

    /** Returns whether a client still waits for the outcome of a command. */
    boolean hasOpen() {
        return clients.stream().anyMatch(Thread::isAlive);
    }

    /** Ends all retries. Commands without an outcome remain undecided. */
    void giveUp() {
        hasGivenUp = true;
    }

    List<StreamReader> readers() {
        return readers;
    }

    /** Rebuilds the request of the command with this key from the seed. */
    Message requestOf(String key) {
        var choice = Client.Choice.of(plan, Client.randomOf(plan.seed(), Client.Key.of(key)));
        return plan.requests().toMessage(choice.request());
    }

    /** Returns the maximum number of requests of one client. */
    long countMax() {
        return COMMANDS_MAX / plan.clients();
    }

    Duration interval() {
        return interval;
    }

    boolean isRunning() {
        return isRunning;
    }

    boolean hasGivenUp() {
        return hasGivenUp;
    }

    Plan plan() {
        return plan;
    }

    History history() {
        return history;
    }

    Nodes nodes() {
        return nodes;
    }

    Tally tally() {
        return tally;
    }

    Sender sender() {
        return sender;
    }
}
