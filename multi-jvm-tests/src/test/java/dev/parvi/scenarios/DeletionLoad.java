package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.persistence.EventStore;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.harness.Workload;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * An acknowledged deletion is permanent and leaves no data of the entity. Clients watch titles as viewers of the playback sample, each with
 * its own key, sometimes repeat an acknowledged command, and delete viewers with even numbers.
 */
@NullMarked
final class DeletionLoad extends Workload {
    private static final int WATCHERS = 4;
    private static final int DELETERS = 2;

    /** Clients choose among this many viewers. The range moves on with the deletions, so that each fault meets some. */
    private static final int VIEWERS = 24;

    private static final int WATCHED_BETWEEN_FAULTS = 30;
    private static final int DELETED_BETWEEN_FAULTS = 3;

    /** The latest deletions are checked after each fault, and all at the end. */
    private static final int CHECKED_AFTER_FAULT = 4;

    private static final int OK = 200;
    private static final int DELETED = 204;
    private static final int UNKNOWN = 404;
    private static final int GONE = 410;

    private final TestCluster cluster;
    private final EventStore store;
    private final NodeApi api;
    private final Deletions deletions = new Deletions();
    private final AtomicInteger attempts = new AtomicInteger();

    DeletionLoad(TestCluster cluster, EventStore store) {
        this.cluster = cluster;
        this.store = store;
        this.api = NodeApi.of(cluster);
        for (var n = 0; n < WATCHERS; n++) repeat(Duration.ofMillis(250), this::watch);
        for (var n = 0; n < DELETERS; n++) repeat(Duration.ofMillis(700), this::delete);
    }

    private int anyViewer() {
        return attempts.get() / 2 + ThreadLocalRandom.current().nextInt(VIEWERS);
    }

    private void watch() {
        var viewer = "v" + anyViewer();
        record(viewer, UUID.randomUUID().toString());
        if (ThreadLocalRandom.current().nextInt(4) == 0)
            deletions.acknowledgedAmong(viewer).ifPresent(earlier -> record(viewer, earlier));
    }

    private void record(String viewer, String key) {
        var began = System.nanoTime();
        var answer = watch(api, viewer, key);
        assertThat(answer.statusCode()).as(answer.body()).isIn(OK, GONE);
        if (answer.statusCode() == OK) deletions.watched(viewer, key, NodeApi.revision(answer), began);
    }

    private void delete() {
        attempts.incrementAndGet();
        var viewer = "v" + anyViewer() / 2 * 2;
        var key = UUID.randomUUID().toString();
        var answer = delete(api, viewer, key);
        assertThat(answer.statusCode()).as(answer.body()).isIn(DELETED, GONE, UNKNOWN);
        if (answer.statusCode() == DELETED) deletions.deleted(viewer, key, NodeApi.revision(answer));
    }

    static HttpResponse<String> watch(NodeApi api, String viewer, String key) {
        return api.command(
                "/playback/" + viewer + "/watch",
                "{\"titleId\":\"" + key + "\",\"positionSeconds\":100,\"lengthSeconds\":1000}",
                key);
    }

    static HttpResponse<String> delete(NodeApi api, String viewer, String key) {
        return api.answer("DELETE", "/playback/" + viewer, "", "Idempotency-Key", key);
    }

    @Override
    protected Callable<Boolean> nextGoal() {
        var watched = deletions.size() + WATCHED_BETWEEN_FAULTS;
        var deleted = deletions.deleted().size() + DELETED_BETWEEN_FAULTS;
        requireDeleted(deletions.deleted().entrySet().stream()
                .sorted(Comparator.comparingLong(each -> -each.getValue().acknowledgedNanos()))
                .limit(CHECKED_AFTER_FAULT)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
        return () -> deletions.size() >= watched && deletions.deleted().size() >= deleted;
    }

    @Override
    protected void check() {
        requireDeleted(deletions.deleted());
    }

    /** Writes to the store must have stopped. */
    void checkStore() {
        assertThat(deletions.violations(store)).isEmpty();
    }

    private void requireDeleted(Map<String, Deletions.Deleted> viewers) {
        for (var witness : cluster.nodes().stream().filter(TestNode::isAlive).toList())
            viewers.forEach((viewer, end) -> requireDeleted(NodeApi.of(witness), viewer, end));
    }

    private void requireDeleted(NodeApi witness, String viewer, Deletions.Deleted end) {
        requireStatus(witness.answer("/playback/" + viewer), GONE);
        var again = delete(witness, viewer, end.key());
        requireStatus(again, DELETED);
        assertThat(NodeApi.revision(again)).isEqualTo(end.revision());
        deletions.acknowledgedAmong(viewer).ifPresent(earlier -> requireStatus(watch(witness, viewer, earlier), GONE));
    }

    private static void requireStatus(HttpResponse<String> answer, int status) {
        assertThat(answer.statusCode())
                .as("%s: %s", answer.request(), answer.body())
                .isEqualTo(status);
    }
}
