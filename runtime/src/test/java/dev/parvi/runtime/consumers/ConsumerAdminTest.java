package dev.parvi.runtime.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.memory.InMemoryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.EventRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ConsumerAdminTest {
    /** The server whose feed is read. */
    private InMemoryStore server = new InMemoryStore();

    @Test
    void an_idle_consumer_is_not_shown_as_stopped_after_a_failover_has_lost_events_of_other_types() throws Exception {
        var store = new InMemoryStore() {
            @Override
            public CompletableFuture<FeedPage> feed(Slices slices, String prefix, String cursor, int max) {
                return server.feed(slices, prefix, cursor, max);
            }
        };
        var admin = new ConsumerAdmin(List.of(new IdleSteps()), List.of(), store, name -> false);
        var event = new Record(EventRecord.getDefaultInstance().toByteString(), "");
        server.append(new Append("account/lost", 0, "test", List.of(event))).join();
        var before = admin.view();

        server = new InMemoryStore();

        assertThat(before.getConsumers(0).getStopped()).isEmpty();
        assertThat(admin.view()).isEqualTo(before);
    }

    @Test
    void an_event_behind_the_cursor_counts_as_waiting_unless_it_has_failed() throws Exception {
        var consumer = new IdleSteps();
        var entity = consumer.type().name() + "/slow";
        var event = StoredEvents.toRecord(
                EventRecord.newBuilder().setTimeMillis(7_000).build());
        server.append(new Append(entity, 0, "test", List.of(event))).join();
        var store = new StoreAdapter(server);
        var log = new PositionLog(store, consumer.name(), store.workerOf(entity));
        var position = ConsumerPosition.newBuilder().setCursor(store.feedEnd().join());
        var held = position.addHeldBuilder().setEntity(entity).setRevision(1);
        var admin = new ConsumerAdmin(List.of(consumer), List.of(), server, _ -> false);

        log.recover().join();
        log.write(position.build()).join();
        assertThat(admin.view().getConsumers(0).getWaitingSince().getSeconds()).isEqualTo(7);

        held.setAttempts(1);
        log.write(position.build()).join();
        assertThat(admin.view().getConsumers(0).hasWaitingSince()).isFalse();
    }
}
