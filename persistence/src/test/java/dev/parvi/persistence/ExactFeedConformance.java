package dev.parvi.persistence;

import static dev.parvi.persistence.FeedConformance.FEED_TIMEOUT;
import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.Fenced;
import dev.parvi.persistence.EventStore.StoredEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The part of the conformance suite in which several processes use one store, and its feed must have each event exactly once. */
public abstract class ExactFeedConformance {
    private static final List<String> ENTITIES = List.of("a/first", "a/later", "a/removed");

    /** Opens the store for one more process. The store is empty at the start of a test. */
    protected abstract EventStore open();

    /**
     * Lets a process fail while its appends are under way. They land after the action, as late as the store allows. By default, they are
     * transactions, which have ended when their process has.
     */
    protected void failDuring(List<Append> appends, Runnable meanwhile) {
        try (var writer = open()) {
            appends.forEach(append -> get(writer.recover(append.entity())));
            meanwhile.run();
            appends.forEach(writer::append);
        }
    }

    @Test
    void the_feed_has_each_event_of_a_failed_writer_that_anyone_was_shown() {
        try (var store = open()) {
            var reader = FeedReader.from(store, get(store.feedEnd()), 100);
            var client = new StoreClient(store);
            var late = new ArrayList<Append>();
            for (var way : List.of("loaded", "read", "found")) {
                client.append(way + "/later", 0, "w", "1");
                client.append(way + "/emptied", 0, "w", "1");
                get(store.deleteTo(way + "/emptied", 1));
                for (var id : List.of("/first", "/later", "/emptied"))
                    late.add(new Append(
                            way + id,
                            client.head(way + id),
                            "failing",
                            List.of(new EventStore.Record(ByteString.EMPTY, "key"))));
            }
            failDuring(late, () -> drain(store, reader));

            try (var next = open()) {
                for (var append : late)
                    assertThat(show(next, append.entity())).as(append.entity()).isEqualTo(append.lastRevision());
            }

            drain(store, reader);
            for (var append : late)
                assertThat(reader.revisions(append.entity()))
                        .as(append.entity())
                        .contains(append.lastRevision());
        }
    }

    private static long show(EventStore store, String entity) {
        if (entity.startsWith("loaded")) return get(store.recover(entity));
        var events = entity.startsWith("read") ? new StoreClient(store).replay(entity) : get(store.find(entity, "key"));
        return events.stream().mapToLong(StoredEvent::revision).max().orElse(0);
    }

    @Test
    void the_end_of_a_feed_that_was_never_read_is_behind_all_acknowledged_events() {
        try (var earlier = open()) {
            fill(earlier);
        }
        try (var store = open()) {
            var reader = FeedReader.from(store, get(store.feedEnd()), 100);
            ENTITIES.forEach(entity -> get(store.recover(entity)));
            get(store.append(appendOf("a/later", 2, "new", "3")));

            drain(store, reader);
            assertThat(reader.delivered()).extracting(StoredEvent::writer).containsExactly("new");
        }
    }

    @Test
    void loads_and_moves_and_graceful_restarts_repeat_no_event() {
        try (var store = open()) {
            var reader = FeedReader.from(store, "", 100);
            try (var owner = open()) {
                fill(owner);
                get(owner.append(appendOf("a/moved", 0, "w", "1")));
                get(owner.append(appendOf("a/moved", 1, "w", "2")));
                reader.readToEnd(FEED_TIMEOUT);
                assertThat(reader.events())
                        .as("the events up to the first last page")
                        .isEqualTo(6);
                get(store.append(appendOf("a/moved", 2, "next", "3")));
            }
            try (var restarted = open()) {
                ENTITIES.forEach(entity -> get(restarted.recover(entity)));
            }
            for (var entity : ENTITIES) get(store.append(appendOf(entity, get(store.recover(entity)), "next", "new")));

            drain(store, reader);
            assertThat(reader.events()).isEqualTo(10);
            assertThat(reader.repeated()).isEmpty();
        }
    }

    @Test
    void a_fenced_append_repeats_no_event() {
        try (var outdated = open();
                var store = open()) {
            assertThat(get(outdated.recover("a/later"))).isZero();
            fill(store);
            var reader = FeedReader.from(store, get(store.feedEnd()), 100);

            assertThat(get(outdated.append(appendOf("a/later", 0, "outdated", "1"))))
                    .isEqualTo(new Fenced(2));
            get(outdated.append(appendOf("a/later", 2, "new", "3")));

            assertThat(get(store.nextInFeed("a/later", reader.cursor()))).isEqualTo(store.isFeedPrompt() ? 0 : 3);
            drain(store, reader);
            assertThat(reader.delivered()).extracting(StoredEvent::writer).containsExactly("new");
        }
    }

    @Test
    void entities_that_are_created_between_two_pages_repeat_no_event() {
        try (var store = open()) {
            create(store, 0, 150);
            get(store.awaitFeed());
            var reader = FeedReader.from(store, "", 100);
            reader.next();
            create(store, 150, 180);

            drain(store, reader);
            assertThat(reader.events()).isEqualTo(180);
            assertThat(reader.repeated()).isEmpty();
        }
    }

    private static void create(EventStore store, int from, int to) {
        IntStream.range(from, to)
                .mapToObj(n -> store.append(appendOf("a/" + n, 0, "w", "1")))
                .toList()
                .forEach(StoreClient::get);
    }

    private static void fill(EventStore store) {
        var client = new StoreClient(store);
        for (var entity : ENTITIES) client.append(entity, 0, "w", "1");
        client.append("a/later", 1, "w", "2");
        client.append("a/removed", 1, "w", "2");
        get(store.deleteTo("a/removed", 1));
    }

    private static void drain(EventStore store, FeedReader reader) {
        get(store.awaitFeed());
        reader.readToEnd(FEED_TIMEOUT);
    }
}
