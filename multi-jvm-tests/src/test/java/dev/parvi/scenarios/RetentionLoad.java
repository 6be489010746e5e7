package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.KeyTimes;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventStore;
import dev.parvi.scenarios.pockets.Pockets;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.harness.Workload;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Commands and those of their consumer take effect once while events are removed within seconds, also if the node that removes them fails. */
@NullMarked
final class RetentionLoad extends Workload {
    private static final int POCKETS = 4;

    /** Removals wait for the consumer. On a slow machine, it falls ever further behind a load that does not wait for it. */
    private static final int BACKLOG_MAX = 100;

    private final NodeApi api;
    private final EventStore store;
    private final AtomicIntegerArray added = new AtomicIntegerArray(POCKETS);

    /** Commands whose keys expired before they had an answer. */
    private final AtomicInteger unknown = new AtomicInteger();

    private final String oldKey;

    RetentionLoad(TestCluster cluster, EventStore store) {
        this.api = NodeApi.of(cluster);
        this.store = store;
        // A key expires sooner than a cold node starts a shard.
        total("p0");
        oldKey = KeyTimes.newKey(Instant.now());
        assertThat(add(0, oldKey).statusCode()).isEqualTo(200);
        added.incrementAndGet(0);
        IntStream.range(0, POCKETS).forEach(pocket -> repeat(Duration.ofMillis(400), () -> addTwice(pocket)));
    }

    private void addTwice(int pocket) {
        var key = KeyTimes.newKey(Instant.now());
        var answer = add(pocket, key);
        if (answer.statusCode() == 200) added.incrementAndGet(pocket);
        else {
            assertThat(answer.body()).contains("key-expired");
            unknown.incrementAndGet();
        }
        // A retry may be recognised or refused, but the totals show if it is executed.
        add(pocket, key);
        eventually().until(() -> total(Pockets.SUM) + BACKLOG_MAX >= acknowledged());
    }

    private int acknowledged() {
        return IntStream.range(0, POCKETS).map(added::get).sum();
    }

    /** Every pocket must lose events that it stores after this call. */
    @Override
    protected Callable<Boolean> nextGoal() {
        var heads = eventually().until(this::extents, all -> all.size() == POCKETS + 1).stream()
                .collect(Collectors.toMap(EntityExtent::entity, EntityExtent::head));
        return () -> extents().stream().allMatch(each -> each.deleted() > heads.getOrDefault(each.entity(), 0L));
    }

    @Override
    protected void check() {
        var totals =
                IntStream.range(0, POCKETS).map(pocket -> total("p" + pocket)).toArray();
        for (var pocket = 0; pocket < POCKETS; pocket++)
            assertThat(totals[pocket]).isBetween(added.get(pocket), added.get(pocket) + unknown.get());
        var all = IntStream.of(totals).sum();
        eventually().alias("each amount is passed on").until(() -> total(Pockets.SUM) >= all);
        var retried = add(0, oldKey);
        assertThat(retried.statusCode() + retried.body()).startsWith("422").contains("key-expired");
        eventually()
                .alias("one event of each pocket remains")
                .until(() -> extents().stream().allMatch(each -> each.head() - each.deleted() == 1));
        assertThat(total(Pockets.SUM)).isEqualTo(all);
    }

    private List<EntityExtent> extents() {
        return store.entities("pocket/", "", 1_000).join().entities();
    }

    private HttpResponse<String> add(int pocket, String key) {
        return api.command("/pocket/p" + pocket + "/add", "{\"amount\":1}", key);
    }

    private int total(String pocket) {
        return api.get("/pocket/" + pocket).required("total").asInt();
    }
}
