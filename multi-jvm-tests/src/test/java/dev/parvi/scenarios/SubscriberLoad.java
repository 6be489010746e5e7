package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.eventually;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.persistence.EventStore;
import dev.parvi.testkit.harness.ClientGroup;
import dev.parvi.testkit.harness.DepositLoad;
import dev.parvi.testkit.harness.StreamReader;
import dev.parvi.testkit.harness.Streams;
import dev.parvi.testkit.harness.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The change feed has each of the {@link DepositLoad}, and each subscriber receives each event once and in order. */
@NullMarked
final class SubscriberLoad extends Workload {
    /** Subscribers that join after each fault, when the entity's owner may be down, and begin with a snapshot. */
    private static final int LATE = 5;

    private final EventStore store;
    private final FeedFollower feed;
    private final Streams streams;
    private final List<StreamReader> early;
    private final List<StreamReader> late = new ArrayList<>();
    private boolean hasBegun;

    SubscriberLoad(ClientGroup clients, EventStore store, int accounts) {
        this.store = store;
        feed = FeedFollower.start(store, "account/");
        streams = new Streams(clients);
        early = IntStream.range(0, accounts)
                .mapToObj(n -> streams.follow("account", "e" + n))
                .toList();
    }

    @Override
    protected Callable<Boolean> nextGoal() {
        if (hasBegun)
            for (var n = 0; n < LATE; n++)
                late.add(streams.followFromSnapshot("account", "e" + late.size() % early.size()));
        hasBegun = true;
        return () -> true;
    }

    /** The judge checks the order of the streams, and that they are complete. */
    @Override
    protected void check() throws InterruptedException {
        for (var reader : early) {
            var head = head(reader.entity());
            eventually().untilAsserted(() -> assertThat(feed.reached()).containsEntry(reader.entity(), head));
        }
        assertThat(feed.faults()).isEmpty();
        eventually()
                .until(() ->
                        late.stream().noneMatch(reader -> reader.snapshots().isEmpty()));
        streams.awaitEnds(this::head, WAIT_MAX, () -> {});
        // Each event deposits 1, so the balance shows that a snapshot is complete.
        for (var reader : late)
            assertThat(reader.snapshots())
                    .as(reader.entity())
                    .containsExactly(
                            "{\"revision\":\"%1$s\",\"snapshot\":{\"balance\":\"%1$s\"}}".formatted(reader.firstId()));
        assertThat(early.stream().mapToInt(StreamReader::connections).sum())
                .as("streams were opened again")
                .isGreaterThan(early.size());
    }

    private long head(String entity) {
        return store.head(entity).join();
    }

    @Override
    public void close() {
        super.close();
        feed.close();
        streams.close();
    }
}
