package dev.parvi.persistence.pekkojournal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import dev.parvi.core.copy.RoleChanges;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.StoreSettings;
import dev.parvi.persistence.pekkojournal.JournalMapping.Target;
import dev.parvi.persistence.pekkojournal.PekkoJournalImport.Result;
import dev.parvi.protobuf.JournalRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Imports a journal that the stock plugin has written. */
@Tag("import")
class PekkoJournalImportIT {
    private final String keyspace = StockRing.freshKeyspace();
    private final StockApplication application = new StockApplication(StockRing.stockConfig(keyspace, 500_000));
    private final EventStore store = EventStore.open(StoreSettings.config("store = \"memory:\""));
    private final List<String> refusals = new ArrayList<>();

    @AfterEach
    void stop() {
        store.close();
        application.close();
    }

    @Test
    void an_entity_gets_exactly_the_replayed_events() throws Exception {
        var stale = application.own("cart|7");
        var fresh = application.own("cart|7");
        stale.store("stale-1", "stale-2");
        fresh.store("fresh-1", "fresh-2", "fresh-3");
        stale.store("stale-3", "stale-4", "stale-5");
        application.own("other|1").store("of another kind");
        application.own("cart|7").store("last");

        var result = importAll(new Carts());

        assertThat(refusals).isEmpty();
        assertThat(result.entities()).isEqualTo(1);
        assertThat(result.leftOut()).isEqualTo(1);
        assertThat(result.stored()).isEqualTo(4);
        var replayed = application.replay("cart|7").stream()
                .map(StockApplication.Replayed::event)
                .toList();
        assertThat(replayed).containsExactly("fresh-1", "fresh-2", "fresh-3", "last");
        assertThat(texts("cart/7")).isEqualTo(replayed);
        assertThat(events("cart/7")).extracting(StoredEvent::writer).containsOnly("import:cart|7");
        var record = JournalRecord.parseFrom(events("cart/7").get(0).record());
        assertThat(record.getEvent().getType()).isEqualTo("google.protobuf.StringValue");
        assertThat(record.getEvent().hasOutcome()).isFalse();
        assertThat(Instant.ofEpochMilli(record.getEvent().getTimeMillis()))
                .isBetween(Instant.now().minus(Duration.ofMinutes(5)), Instant.now());
        assertThat(record.getTimestamp()).isEqualTo(record.getEvent().getTimeMillis());
    }

    @Test
    void a_repeated_import_continues_where_it_stopped() {
        var owner = application.own("cart|1");
        owner.store(IntStream.rangeClosed(1, 50).mapToObj(n -> "event-" + n).toArray(String[]::new));
        IntStream.rangeClosed(51, 250).forEach(n -> owner.store("event-" + n));

        var interrupted = importAll(new Carts("event-180"));
        assertThat(interrupted.entities()).isZero();
        assertThat(refusals)
                .singleElement()
                .asString()
                .startsWith("the mapping failed at number 180 of the journal's cart|1: ");
        assertThat(texts("cart/1")).hasSize(100);
        assertThat(RoleChanges.read(store).isPrimary()).isFalse();

        refusals.clear();
        var resumed = importAll(new Carts());
        assertThat(refusals).isEmpty();
        assertThat(RoleChanges.read(store).isPrimary()).isTrue();
        assertThat(resumed.stored()).isEqualTo(150);
        assertThat(texts("cart/1")).hasSize(250).endsWith("event-250");

        owner.store("event-251");
        var again = importAll(new Carts());
        assertThat(again.stored()).isEqualTo(1);
        assertThat(store.head("cart/1").join()).isEqualTo(251);
        assertThat(importAll(new Carts()).stored()).isZero();
    }

    @Test
    void an_entity_of_another_writer_is_refused_and_the_others_are_imported() {
        application.own("cart|1").store("a");
        application.own("cart|2").store("b");
        var foreign = new Record(JournalRecord.getDefaultInstance().toByteString(), "");
        store.append(new Append("cart/1", 0, "an owner", List.of(foreign))).join();

        var result = importAll(new Carts());

        assertThat(result.entities()).isEqualTo(1);
        assertThat(result.refused()).isEqualTo(1);
        assertThat(refusals)
                .containsExactly(
                        "cart/1 is in the store up to revision 1, but not from an import of cart|1: it was not changed");
        assertThat(events("cart/1")).hasSize(1);
        assertThat(texts("cart/2")).containsExactly("b");
    }

    @Test
    void an_entity_with_a_new_owner_is_not_overwritten() {
        var owner = application.own("cart|1");
        owner.store("a");
        importAll(new Carts());
        var own = new Record(JournalRecord.getDefaultInstance().toByteString(), "");
        store.append(new Append("cart/1", 1, "an owner", List.of(own))).join();
        owner.store("b", "c");

        importAll(new Carts());

        assertThat(refusals).singleElement().asString().contains("cart/1");

        assertThat(events("cart/1")).hasSize(2);
    }

    @Test
    void an_entity_without_remaining_events_is_refused() {
        application.own("cart|1").store("a");
        var other = new Record(JournalRecord.getDefaultInstance().toByteString(), "");
        store.append(new Append("cart/1", 0, "an owner", List.of(other))).join();
        store.deleteTo("cart/1", 1).join();
        importAll(new Carts());
        assertThat(refusals).singleElement().asString().contains("cart/1", "it was not changed");
    }

    @Test
    void a_journal_whose_replay_changed_is_refused() {
        var stale = application.own("cart|1");
        var fresh = application.own("cart|1");
        stale.store("stale");
        fresh.store("fresh");
        importAll(new Carts());
        assertThat(texts("cart/1")).containsExactly("stale");
        fresh.store("more");

        importAll(new Carts());

        assertThat(refusals)
                .singleElement()
                .asString()
                .startsWith("cart/1 has another event at revision 1 than number 1 of the journal's cart|1");
        assertThat(texts("cart/1")).containsExactly("stale");
    }

    @Test
    void an_unreplayable_history_is_refused_before_anything_is_stored() {
        application.own("cart|1").store("a", "b", "c");
        try (var session = StockRing.administrator()) {
            session.execute("DELETE FROM " + keyspace
                    + ".messages WHERE persistence_id = 'cart|1' AND partition_nr = 0 AND sequence_nr = 2");
        }
        importAll(new Carts());
        assertThat(refusals)
                .containsExactly(
                        "the journal's cart|1 cannot be replayed: number 2 is missing; skip it in the mapping, or repair the journal");
        assertThat(store.head("cart/1").join()).isZero();
    }

    @Test
    void two_persistence_ids_do_not_become_one_entity() {
        application.own("cart|1").store("a");
        application.own("cart|01").store("b");
        importAll(new Carts());
        assertThat(refusals).singleElement().asString().contains("cart/1");

        assertThat(events("cart/1")).hasSize(1);
    }

    @Test
    void ranges_that_were_divided_still_cover_each_history_once() {
        var owners = IntStream.range(0, 150)
                .mapToObj(n -> application.own("cart|c" + n))
                .toList();
        for (var round = 1; round <= 3; round++) {
            owners.forEach(owner -> owner.store("a"));
            var result = importAll(new Carts(), "page-size = 1");
            assertThat(List.of(result.entities(), result.events())).containsExactly(150L, 150L * round);
        }
        assertThat(refusals).isEmpty();
    }

    @Test
    void a_second_writer_in_an_earlier_partition_is_noticed() {
        try (var small = new StockApplication(StockRing.stockConfig(keyspace, 5))) {
            var owner = small.own("cart|1");
            owner.store("a");
            var other = small.own("cart|1");
            IntStream.range(0, 6).forEach(n -> owner.store("b"));
            importAll(new Carts(), "target-partition-size = 5");
            other.store("c");
            importAll(new Carts(), "target-partition-size = 5");
            assertThat(refusals).singleElement().asString().contains("has another event at revision 2");
        }
    }

    private Result importAll(JournalMapping mapping, String... settings) {
        try (var journal = StockRing.journal(keyspace, settings)) {
            return new PekkoJournalImport(
                            journal, store, new CheckedMapping(mapping, Map.of(), "", 512, 1), refusals::add)
                    .run(PekkoJournalImport.Pass.LAST, progress -> {});
        }
    }

    private List<StoredEvent> events(String entity) {
        var events = new ArrayList<StoredEvent>();
        store.replay(entity, 1, Long.MAX_VALUE, Long.MAX_VALUE, events::add).join();
        return events;
    }

    private List<String> texts(String entity) {
        return events(entity).stream().map(PekkoJournalImportIT::text).toList();
    }

    private static String text(StoredEvent event) {
        try {
            var payload = JournalRecord.parseFrom(event.record()).getEvent().getPayload();
            return StringValue.parseFrom(payload).getValue();
        } catch (com.google.protobuf.InvalidProtocolBufferException damaged) {
            throw new IllegalStateException(damaged);
        }
    }

    /** A mapping that can fail at a given event. */
    private record Carts(String failsAt) implements JournalMapping {
        Carts() {
            this("");
        }

        @Override
        public Optional<Target> entity(String persistenceId) {
            if (!persistenceId.startsWith("cart|")) return Optional.empty();
            return Optional.of(new Target("cart", persistenceId.substring(5).replaceFirst("^0", "")));
        }

        @Override
        public Message event(Target entity, JournalEvent stored) {
            var text = stored.payload().toStringUtf8();
            if (text.equals(failsAt)) throw new IllegalArgumentException("an event of a kind that I do not know");
            return StringValue.of(text);
        }
    }
}
