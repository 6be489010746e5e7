package dev.parvi.persistence.cassandra.simulation;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.cassandra.simulation.PausingNode.CONDITIONAL_WRITE;
import static dev.parvi.persistence.cassandra.simulation.PausingNode.PLAIN_APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventLog.Fenced;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.RemovedMember;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.cassandra.connection.Requests;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripts the races between an old owner, its successor and readers. */
@Tag("unit")
final class RingTakeoverTest {
    private static final String CHECK_OF_FENCES = "SELECT taker";

    private final BlockingRing simulated = new BlockingRing(1_000);
    private final PausingNode old = new PausingNode(simulated);
    private final PausingNode next = new PausingNode(simulated);

    @Test
    void an_append_right_after_a_takeover_is_fenced_and_replaces_nothing() {
        // The first append of a store is slower.
        append(next, "other/1", 0, "one");
        append(old, "a/1", 0, "one");
        append(old, "a/1", 1, "two");
        append(next, "a/1", 2, "new");

        assertThat(old.store.append(appendOf("a/1", 2, "w", "stale"))).isCompletedWithValue(new Fenced(3));
        assertThat(simulated.load("a/1")).containsExactly("one", "two", "new");
    }

    @Test
    void an_owner_that_has_missed_names_of_a_full_fence_gives_up_all_entities() {
        var entities = IntStream.range(0, 520).mapToObj(n -> "a/" + n).toList();
        entities.forEach(entity -> append(old, entity, 0, "one"));
        var load = old.until(CHECK_OF_FENCES, store -> store.recover("a/0"));

        var taker = simulated.stores.open(simulated.ring, new RingClient(simulated.loop));
        simulated.loop.await(taker.append(appendOf("a/0", 1, "w", "two"))).join();
        simulated.loop.await(Requests.forEach(entities, taker::recover)).join();

        assertThat(load.resume()).isCompletedWithValue(2L);
    }

    @Test
    void an_owner_gives_up_its_entities_after_a_pause_in_which_a_fence_can_be_lost() {
        append(old, "a/1", 0, "one");
        var load = old.until(CHECK_OF_FENCES, store -> store.recover("a/1"));

        Flaw.NO_FENCES.applyTo(simulated.ring);
        append(next, "a/1", 1, "two");
        simulated.loop.sleep(RingOperator.RING_DELAY_MILLIS);

        assertThat(load.resume()).isCompletedWithValue(2L);
    }

    @Test
    void a_takeover_under_way_discards_no_event_that_a_reader_was_shown() {
        append(old, "a/1", 0, "one");
        old.until(PLAIN_APPEND, store -> store.append(appendOf("a/1", 1, "w", "two")))
                .landOn(2);
        var withHead = simulated.without(0, () -> next.until("SET taken", store -> store.recover("a/1")));
        var withoutEvent = simulated.without(2, () -> withHead.resumeUntil(CONDITIONAL_WRITE));

        assertThat(simulated.without(0, () -> simulated.open().head("a/1"))).isCompletedWithValue(2L);

        assertThat(withoutEvent.resume()).isCompletedWithValue(2L);
        assertThat(simulated.load("a/1")).containsExactly("one", "two");
    }

    @Test
    void the_key_of_an_unfinished_conditional_write_is_found_once_its_head_was_shown() {
        var keyed = new Append("a/1", 0, "w", List.of(new Record(ByteString.EMPTY, "key")));
        old.until(CONDITIONAL_WRITE, store -> store.append(keyed)).landOn(2);
        var reader = new StoreClient(next.store);

        assertThat(simulated.without(0, () -> reader.head("a/1"))).isOne();
        assertThat(simulated.without(2, () -> reader.find("a/1", "key"))).containsExactly(1L);
    }

    @Test
    void a_node_that_the_roster_has_removed_cannot_write() {
        RemovedMember.cannotWrite(old.store, next.store);
    }

    private static void append(PausingNode node, String entity, long head, String event) {
        assertThat(node.store.append(appendOf(entity, head, "w", event))).isCompletedWithValue(new Appended(head + 1));
    }
}
