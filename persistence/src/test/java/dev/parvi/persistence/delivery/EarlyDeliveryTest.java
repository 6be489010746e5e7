package dev.parvi.persistence.delivery;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.delivery.DeliveryStore;
import dev.parvi.entity.delivery.Positions;
import dev.parvi.entity.delivery.Positions.Resolution;
import dev.parvi.entity.delivery.TransactionalConsumer;
import dev.parvi.entity.outcomes.Logs;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.HeldEntity;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the delivery of hinted events while the feed holds all events back. */
class EarlyDeliveryTest {
    private final VirtualNode node = new VirtualNode();
    private boolean isFeedOpen;

    EarlyDeliveryTest() {
        node.faults.put("isFeedPrompt", arguments -> false);
        node.faults.put(
                "feed",
                arguments -> isFeedOpen
                        ? null
                        : completedFuture(
                                new DeliveryStore.Page(List.of(), List.of(), (String) arguments[2], true, 60_000)));
        node.faults.put("nextInFeed", arguments -> nextInFeed((String) arguments[0], (String) arguments[1]));
    }

    private CompletableFuture<Long> nextInFeed(String entity, String cursor) {
        return node.store
                .feed(node.store.workerOf(entity), "ledger", cursor, 10_000)
                .thenApply(page -> page.events().stream()
                        .filter(event -> event.log().equals(entity))
                        .mapToLong(Logs.Entry::revision)
                        .findFirst()
                        .orElse(0));
    }

    private void passFeed() {
        isFeedOpen = true;
        node.pass(2);
        isFeedOpen = false;
    }

    @Test
    void a_hinted_event_is_delivered_at_once_and_not_again() {
        node.start().add("s1", 1).hint("s1").pass(0);
        assertThat(node.received).containsExactly("s1/1");

        node.hint("s1").add("s1", 1).pass(1);
        passFeed();

        assertThat(node.received).containsExactly("s1/1", "s1/2");
        assertThat(node.handledEarly).isEqualTo(1);
        assertThat(node.stored(VirtualNode.CONSUMER)).allMatch(position -> position.getAheadCount() == 0);
    }

    @Test
    void events_whose_hints_were_lost_come_first_and_later_ones_wait() {
        node.start().add("s1", 1).add("s1", 1).add("s1", 1).add("s1", 1);

        node.hint("s1", 3).pass(0).hint("s1", 2).pass(1);

        assertThat(node.received).containsExactly("s1/1", "s1/2", "s1/3");
    }

    @Test
    void one_hint_delivers_more_events_than_one_read_has() {
        node.start();
        for (var n = 0; n < 250; n++) node.add("s1", 1);

        node.hint("s1").pass(0);

        assertThat(node.received).hasSize(250).doesNotHaveDuplicates();
    }

    @Test
    void a_new_worker_continues_after_the_events_of_the_feed() {
        node.start().add("s1", 1);
        passFeed();

        node.kill().start().hint("s1").pass(0).add("s1", 1).hint("s1").pass(0);

        assertThat(node.received).containsExactly("s1/1", "s1/2");
    }

    @Test
    void a_new_worker_does_not_repeat_early_events() {
        node.start().add("s1", 1).add("s2", 1).hint("s1").hint("s2").pass(0).stop();

        node.start().add("s1", 1).hint("s1").pass(0.2).kill().start();
        passFeed();

        assertThat(node.received).containsExactlyInAnyOrder("s1/1", "s2/1", "s1/2");
    }

    @Test
    void an_early_event_that_is_running_is_not_shown_as_held_and_survives_a_crash() {
        node.reactions.put("s1", context -> context.await(new CompletableFuture<>()));
        node.start().add("s1", 1).hint("s1").pass(0);
        for (var n = 2; n < 20; n++) node.add("s" + n, 1).hint("s" + n);
        assertThat(node.pass(1).held()).isEmpty();

        node.reactions.clear();
        node.received.clear();
        node.kill().start();
        passFeed();

        assertThat(node.received).containsExactly("s1/1");
    }

    @Test
    void an_early_event_that_fails_holds_the_next_and_stays_skipped() {
        node.reactions.put("s1/1", VirtualNode::fail);
        node.start().add("s1", 1).hint("s1").pass(0).add("s1", 1).hint("s1").pass(0.3);
        assertThat(node.received).containsExactly("s1/1");
        assertThat(node.held()).extracting(HeldEntity::getRevision).containsExactly(1L);

        node.kill().resolve("s1", Resolution.SKIP).start().pass(1).kill().start();
        passFeed();

        assertThat(node.received).containsExactly("s1/1", "s1/2");
    }

    @Test
    void a_reset_to_the_first_event_repeats_early_events() {
        node.start().add("s1", 1).hint("s1").pass(1).reset(false);
        passFeed();

        assertThat(node.received).containsExactly("s1/1", "s1/1");
    }

    @Test
    void a_reset_to_the_end_leaves_out_the_events_of_late_hints() {
        node.start().add("s1", 1).reset(true);

        node.hint("s1").pass(0).add("s1", 1).hint("s1").pass(0);

        assertThat(node.received).containsExactly("s1/2");
    }

    @Test
    void imported_events_are_not_delivered_with_a_later_one() {
        node.start();
        Positions.beforeImport(node.store, "ledger").join();

        node.add("s1", 1).add("s1", 1).hint("s1").pass(1);

        assertThat(node.received).isEmpty();
    }

    @Test
    void a_read_that_fails_or_finds_nothing_leaves_the_event_to_the_feed() {
        node.start().add("s1", 1).hint("s1").pass(0).hint("s1", 5).pass(0).add("s2", 1);
        node.faults.put("nextInFeed", arguments -> failedFuture(new IllegalStateException("no quorum")));
        node.hint("s2").add("s1", 1).pass(1);
        assertThat(node.received).containsExactly("s1/1");
        assertThat(node.held()).isEmpty();

        passFeed();

        assertThat(node.received).containsExactlyInAnyOrder("s1/1", "s1/2", "s2/1");
    }

    @Test
    void a_feed_that_stands_still_ends_early_deliveries_before_the_position_is_large() {
        node.start();
        var count = 2_000;
        for (var n = 0; n < count; n++) {
            var id = "s" + n + "x".repeat(400);
            node.add(id, 1).hint(id).pass(0.001);
        }
        node.pass(2);
        assertThat(node.received).hasSizeBetween(count / 2, count * 3 / 4);
        assertThat(node.stored(VirtualNode.CONSUMER))
                .extracting(ConsumerPosition::getSerializedSize)
                .allMatch(size -> size < 140 << 10);

        passFeed();

        assertThat(node.received).hasSize(count).doesNotHaveDuplicates();
    }

    @Test
    void a_transactional_consumer_waits_for_the_feed() {
        node.start(new Transactional(node)).add("s1", 1).hint("s1").pass(1);
        assertThat(node.received).isEmpty();

        passFeed();

        assertThat(node.received).containsExactly("s1/1");
    }

    private static final class Transactional extends VirtualNode.Steps implements TransactionalConsumer {
        Transactional(VirtualNode node) {
            node.super();
        }

        @Override
        public Session begin(String worker) {
            return new Unmarked(this);
        }
    }
}
