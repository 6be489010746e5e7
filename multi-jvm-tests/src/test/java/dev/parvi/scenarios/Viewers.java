package dev.parvi.scenarios;

import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A bounded load on viewers of the playback sample. Clients watch titles, each with its own key, delete viewers, and
 * sometimes repeat an acknowledged command. An unanswered request is retried with its key until its outcome is known.
 */
final class Viewers implements AutoCloseable {
    /** In some scenarios, the cluster is unavailable until a node has restarted. */
    private static final Duration DECIDE_MAX = TestNode.START_MAX.plusSeconds(60);

    private static final int COMMANDS_MAX = 20_000;
    private static final int OK = 200;
    private static final int DELETED = 204;
    private static final int GONE = 410;

    private final List<? extends TestNode> nodes;
    private final int viewers;
    private final Deletions deletions;
    private final AtomicBoolean isRunning = new AtomicBoolean(true);
    private final List<Thread> threads = new ArrayList<>();

    private Viewers(List<? extends TestNode> nodes, int viewers, Deletions deletions) {
        this.nodes = nodes;
        this.viewers = viewers;
        this.deletions = deletions;
    }

    /** Half of the viewers may be deleted. */
    static Viewers start(List<? extends TestNode> nodes, int clients, int viewers, Deletions deletions) {
        var load = new Viewers(nodes, viewers, deletions);
        for (var client = 0; client < clients; client++) load.run("watcher-" + client, load::watch);
        load.run("deleter-0", load::delete);
        load.run("deleter-1", load::delete);
        return load;
    }

    private void run(String name, Runnable work) {
        var thread = new Thread(work, name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    /** Stops the load and waits until the outcome of every request is known. */
    @Override
    public void close() {
        isRunning.set(false);
        try {
            for (var thread : threads) thread.join(DECIDE_MAX.plusSeconds(20).toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void watch() {
        for (var n = 0; n < COMMANDS_MAX && isRunning.get(); n++) {
            var random = ThreadLocalRandom.current();
            var viewer = "v" + random.nextInt(viewers);
            var key = Thread.currentThread().getName() + "-" + n;
            watch(viewer, key);
            if (random.nextInt(4) == 0)
                deletions.acknowledgedAmong(viewer).ifPresent(earlier -> watch(viewer, earlier));
            pause(Duration.ofMillis(10));
        }
    }

    private void watch(String viewer, String key) {
        var began = System.nanoTime();
        var answer = decide(
                node -> TestNode.send(
                        "POST",
                        node.url() + "/playback/" + viewer + "/watch",
                        "{\"titleId\":\"" + key + "\",\"positionSeconds\":100,\"lengthSeconds\":1000}",
                        "Idempotency-Key",
                        key,
                        "Request-Timeout",
                        "8"),
                OK,
                GONE);
        if (answer == null) deletions.undecided("watch " + viewer + " " + key);
        else if (answer.statusCode() == OK) deletions.watched(viewer, key, Driver.revision(answer), began);
        else deletions.gone(viewer);
    }

    private void delete() {
        while (isRunning.get()) {
            pause(Duration.ofMillis(150));
            var viewer = "v" + 2 * ThreadLocalRandom.current().nextInt(viewers / 2);
            var key = Thread.currentThread().getName() + "-" + System.nanoTime();
            var answer = decide(node -> deletion(node, viewer, key), DELETED, GONE, 404);
            if (answer == null) deletions.undecided("delete " + viewer + " " + key);
            else if (answer.statusCode() == DELETED) deletions.deleted(viewer, key, Driver.revision(answer));
        }
    }

    static HttpResponse<String> deletion(TestNode node, String viewer, String key) throws IOException {
        return TestNode.send(
                "DELETE", node.url() + "/playback/" + viewer, "", "Idempotency-Key", key, "Request-Timeout", "8");
    }

    /** Returns null if no node gave one of these answers in time. */
    private HttpResponse<String> decide(Call call, int... decisive) {
        var until = System.nanoTime() + DECIDE_MAX.toNanos();
        while (System.nanoTime() < until) {
            try {
                var node = nodes.get(ThreadLocalRandom.current().nextInt(nodes.size()));
                var answer = call.send(node);
                for (var status : decisive) if (answer.statusCode() == status) return answer;
            } catch (IOException noAnswer) {
                // Retry through another node.
            }
            pause(Duration.ofMillis(20));
        }
        return null;
    }

    private static void pause(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private interface Call {
        HttpResponse<String> send(TestNode node) throws IOException;
    }
}
