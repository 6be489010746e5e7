package dev.parvi.persistence;

import static dev.parvi.persistence.StoreClient.failureOf;
import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.parvi.entity.NotServing;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventLog.Fenced;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * The part of the conformance suite for change feeds. A store may return events late or repeatedly, and mix entities. The tests therefore
 * read until all events have arrived and check the order of their first occurrences per entity.
 */
public abstract class FeedConformance extends ListConformance {
    /** The maximum delay of an event on a busy machine. */
    public static final Duration FEED_TIMEOUT = Duration.ofSeconds(120);

    private static final int WRITERS = 8;
    private static final int ENTITIES_EACH = 20;
    private static final int APPENDS_EACH = 5;

    /** Reads pages until the condition is met. No writes may happen in the meantime. */
    void readUntil(FeedReader reader, BooleanSupplier isDone) {
        reader.readUntil(FEED_TIMEOUT, isDone);
    }

    @Test
    void the_feed_of_an_empty_store_is_empty() {
        client.head("nobody");
        client.save("only a snapshot", 1, "s");
        var reader = FeedReader.from(store, "", 10);
        reader.readToEnd(FEED_TIMEOUT);
        assertThat(reader.delivered()).isEmpty();
    }

    @Test
    void all_events_are_in_the_order_of_their_entity_with_any_page_size() {
        appendInTurn(7, 4);
        for (var max : List.of(1, 2, 7, 1_000)) {
            var reader = FeedReader.from(store, "", max);
            readUntil(reader, () -> reader.events() == 7 * (4 + 2));
            assertDelivered(
                    reader, IntStream.range(0, 7).mapToObj(n -> "e/" + n).toList());
        }
    }

    @Test
    void the_events_of_one_append_can_be_on_several_pages() {
        client.append("a", 0, "w", "before");
        client.append(
                "b", 0, "w", IntStream.range(0, 950).mapToObj(n -> "b" + n).toArray(String[]::new));
        client.append("a", 1, "w", "behind");
        var reader = FeedReader.from(store, "", 100);
        readUntil(reader, () -> reader.events() == 952);
        assertDelivered(reader, List.of("a", "b"));
    }

    @Test
    void every_cursor_continues_with_the_remaining_events() {
        appendInTurn(4, 3);
        var cursors = new LinkedHashMap<String, List<StoredEvent>>();
        var first = FeedReader.from(store, "", 3);
        readUntil(first, () -> {
            if (!first.cursor().isEmpty()) cursors.put(first.cursor(), first.delivered());
            return first.events() == 4 * (3 + 2);
        });
        assertThat(cursors).hasSizeGreaterThanOrEqualTo(6);
        cursors.forEach((cursor, before) -> {
            var second = FeedReader.from(store, cursor, 2);
            readUntil(second, () -> union(before, second.delivered()).size() == first.events());
            for (var n = 0; n < 4; n++) {
                var entity = "e/" + n;
                assertThat(union(before, second.delivered(entity)))
                        .filteredOn(event -> event.entity().equals(entity))
                        .containsExactlyElementsOf(client.replay(entity));
            }
        });
    }

    @Test
    void a_reader_continues_with_later_events() {
        var reader = FeedReader.from(store, "", 10);
        for (var n = 0; n < 5; n++) {
            client.append("a", n, "w", "a" + n);
            client.append("new/" + n, 0, "w", "first");
            var expected = 2 * (n + 1);
            readUntil(reader, () -> reader.events() == expected);
        }
        assertDelivered(reader, List.of("a", "new/0", "new/1", "new/2", "new/3", "new/4"));
    }

    @Test
    void the_feed_contains_no_fenced_events() {
        client.append("a", 0, "w", "one");
        assertThat(client.append("a", 0, "rival", "lost")).isEqualTo(new Fenced(1));
        client.append("a", 1, "w", "two");
        assertThat(client.append("a", 1, "w", "two")).isEqualTo(new Appended(2));
        var reader = FeedReader.from(store, "", 10);
        readUntil(reader, () -> reader.events() == 2);
        reader.readToEnd(FEED_TIMEOUT);
        assertDelivered(reader, List.of("a"));
    }

    @Test
    void the_feed_contains_empty_records_and_keys() {
        client.append("a", 0, "w", "", "two");
        client.appendKeyed("ä/%_'\uD83D\uDE80", 0, "k1", "k2");
        var reader = FeedReader.from(store, "", 10);
        readUntil(reader, () -> reader.events() == 4);
        assertDelivered(reader, List.of("a", "ä/%_'\uD83D\uDE80"));
    }

    @Test
    void the_feed_can_be_limited_to_a_prefix() {
        for (var id : List.of("a/1", "b/1", "a", "a/2", "ab/1", "b/a/", "a/\uD83D\uDE80", "a/%_", "A/1", "z"))
            client.append(id, 0, "w", "one", "two");
        for (var max : List.of(1, 3, 100)) {
            var reader = new FeedReader(store, Slices.ALL, "a/", "", max);
            readUntil(reader, () -> reader.events() == 8);
            reader.readToEnd(FEED_TIMEOUT);
            assertDelivered(reader, List.of("a/1", "a/2", "a/\uD83D\uDE80", "a/%_"));
        }
        var wild = new FeedReader(store, Slices.ALL, "a/%", "", 10);
        readUntil(wild, () -> wild.events() == 2);
        wild.readToEnd(FEED_TIMEOUT);
        assertDelivered(wild, List.of("a/%_"));
    }

    @Test
    void slices_divide_the_entities() {
        appendInTurn(60, 1);
        client.append("other", 0, "w", "of no reader");
        for (var slices : List.of(new Slices(0, 3), new Slices(4, 4), new Slices(5, 14), new Slices(15, 15))) {
            var mine = IntStream.range(0, 60)
                    .mapToObj(n -> "e/" + n)
                    .filter(slices::contains)
                    .toList();
            assertThat(mine).isNotEmpty();
            var reader = new FeedReader(store, slices, "e/", "", 9);
            readUntil(reader, () -> reader.events() == mine.size() * 3);
            reader.readToEnd(FEED_TIMEOUT);
            assertDelivered(reader, mine);
        }
    }

    /** Readers of all stores use slices to divide their work, and keep cursors for them. */
    @Test
    void the_slice_of_an_entity_never_changes() {
        assertThat(Slices.of("abc")).isEqualTo(0xa);
        assertThat(Slices.of("")).isEqualTo(4);
        assertThatThrownBy(() -> new Slices(3, 2)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Slices(0, Slices.COUNT)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void only_deleted_events_are_missing_in_the_feed() {
        client.append("part", 0, "w", "1", "2", "3", "4", "5");
        client.append("gone", 0, "w", "1", "2", "3");
        client.append("kept", 0, "w", "1", "2");
        get(store.deleteTo("part", 2));
        get(store.deleteTo("gone", 3));
        for (var max : List.of(1, 100)) {
            var reader = FeedReader.from(store, "", max);
            readUntil(reader, () -> reader.events() == 5);
            reader.readToEnd(FEED_TIMEOUT);
            assertDelivered(reader, List.of("kept", "part"));
            assertThat(reader.revisions("part")).containsExactly(3L, 4L, 5L);
        }
        client.append("gone", 3, "w", "4");
        var reader = FeedReader.from(store, "", 100);
        readUntil(reader, () -> reader.events() == 6);
        assertThat(reader.revisions("gone")).containsExactly(4L);
    }

    @Test
    void the_feed_continues_after_skipped_and_repeatedly_deleted_events() {
        var running = FeedReader.from(store, get(store.feedEnd()), 100);
        get(store.skipTo("copied", 500));
        client.append("copied", 500, "w", "501");
        for (var head = 0; head < 12; head++) client.append("bounded", head, "w", "e");
        for (var last : List.of(3, 6, 10)) get(store.deleteTo("bounded", last));

        for (var reader : List.of(running, FeedReader.from(store, "", 100))) {
            readUntil(reader, () -> reader.events() == 3);
            assertThat(reader.revisions("copied")).containsExactly(501L);
            assertThat(reader.revisions("bounded")).containsExactly(11L, 12L);
        }
    }

    @Test
    void deletions_of_earlier_events_do_not_affect_the_reader() {
        client.append("a", 0, "w", "1", "2", "3");
        var reader = FeedReader.from(store, "", 2);
        readUntil(reader, () -> reader.events() == 3);
        get(store.deleteTo("a", 3));
        client.append("b", 0, "w", "1");
        client.append("a", 3, "w", "4", "5");
        readUntil(reader, () -> reader.events() == 6);
        assertThat(reader.revisions("a")).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(reader.revisions("b")).containsExactly(1L);
    }

    @Test
    void events_that_are_stored_later_come_after_the_end_cursor() {
        var endOfNothing = get(store.feedEnd());
        appendInTurn(3, 2);
        var all = FeedReader.from(store, endOfNothing, 4);
        readUntil(all, () -> all.events() == 3 * (2 + 2));
        assertDelivered(all, List.of("e/0", "e/1", "e/2"));
        var end = get(store.feedEnd());
        client.append("e/1", 4, "w", "5", "6");
        client.append("later", 0, "w", "1");
        var later = FeedReader.from(store, end, 4);
        readUntil(
                later,
                () -> later.revisions("e/1").contains(6L)
                        && later.revisions("later").contains(1L));
        assertThat(later.revisions("e/1")).containsExactly(5L, 6L);
        assertThat(later.entities()).containsExactly("e/1", "later");
    }

    @Test
    void an_awaited_feed_has_all_stored_events_before_its_last_page() {
        var reader = FeedReader.from(store, get(store.feedEnd()), 4);
        appendInTurn(3, 2);

        get(store.awaitFeed());

        reader.readToEnd(FEED_TIMEOUT);
        assertDelivered(reader, List.of("e/0", "e/1", "e/2"));
    }

    @Test
    void the_end_of_an_awaited_feed_is_after_all_stored_events() {
        appendInTurn(3, 2);

        get(store.awaitFeed());

        var reader = FeedReader.from(store, get(store.feedEnd()), 4);
        client.append("later", 0, "w", "1");
        get(store.awaitFeed());
        reader.readToEnd(FEED_TIMEOUT);
        assertDelivered(reader, List.of("later"));
    }

    @Test
    void a_change_mark_does_not_return_after_an_append() {
        var marks = new ArrayList<String>();
        for (var revision = 0; revision < 2; revision++) {
            client.append("a", revision, "w", "event");
            marks.add(get(store.changeMark()));
            get(store.awaitFeed());
            var quiet = get(store.changeMark());
            if (!quiet.equals(marks.get(marks.size() - 1))) marks.add(quiet);
        }

        assertThat(marks.stream().filter(mark -> !mark.isEmpty())).doesNotHaveDuplicates();
    }

    @Test
    void pages_with_large_events_are_shorter() {
        var sizes =
                IntStream.range(0, 11).map(n -> n % 3 == 2 ? 300_000 : 1 << 20).toArray();
        for (var n = 0; n < sizes.length; n++) {
            var bytes = new byte[sizes[n]];
            for (var at = 0; at < bytes.length; at++) bytes[at] = (byte) (at * 31 / 8 + n);
            var record = new Record(ByteString.copyFrom(bytes), "");
            get(store.append(new Append("large/" + n % 2, n / 2, "w", List.of(record))));
        }
        var reader = FeedReader.from(store, "", 1_000);
        readUntil(reader, () -> {
            if (reader.events() == sizes.length) return true;
            assertBounded(reader.next());
            return false;
        });
        assertDelivered(reader, List.of("large/0", "large/1"));
    }

    private static void assertBounded(FeedPage page) {
        var sizes = page.events().stream().mapToLong(event -> event.record().size());
        var withoutLast = sizes.limit(Math.max(0, page.events().size() - 1)).sum();
        assertThat(withoutLast).isLessThanOrEqualTo(FeedPage.BYTES_MAX);
    }

    @Test
    void a_foreign_cursor_is_refused() {
        client.append("a", 0, "w", "one");
        for (var cursor : List.of("garbage", "-1", "\u2603", "no/such-cursor", "99999999999999999999999", " "))
            assertThat(failureOf(store.feed(Slices.ALL, "", cursor, 10)))
                    .as(cursor)
                    .isInstanceOf(LostCursor.class)
                    .hasMessageContaining("\"" + cursor + "\"");
    }

    @Test
    void a_reader_that_follows_many_writers_misses_nothing() throws InterruptedException {
        var threads = new ArrayList<Thread>();
        var appends = new AtomicInteger();
        for (var writer = 0; writer < WRITERS; writer++) {
            var name = "w" + writer;
            threads.add(new Thread(() -> write(name, appends)));
        }
        threads.forEach(Thread::start);
        var reader = FeedReader.from(store, "", 64);
        var ofOneType = new FeedReader(store, Slices.ALL, "w1/", "", 64);
        for (var thread : threads)
            while (thread.isAlive())
                if (reader.next().isLast() & ofOneType.next().isLast()) thread.join(1);
        readUntil(reader, () -> reader.events() == WRITERS * ENTITIES_EACH * APPENDS_EACH * 2);
        readUntil(ofOneType, () -> ofOneType.events() == ENTITIES_EACH * APPENDS_EACH * 2);
        assertThat(appends).hasValue(WRITERS * ENTITIES_EACH * APPENDS_EACH);
        var revisions = LongStream.rangeClosed(1, APPENDS_EACH * 2L).boxed().toList();
        assertThat(reader.entities()).hasSize(WRITERS * ENTITIES_EACH);
        for (var entity : reader.entities())
            assertThat(reader.revisions(entity)).as(entity).isEqualTo(revisions);
        for (var entity : ofOneType.entities())
            assertThat(ofOneType.revisions(entity)).as(entity).isEqualTo(revisions);
        assertDelivered(reader, List.copyOf(reader.entities()));
    }

    private void write(String writer, AtomicInteger appends) {
        for (var n = 0; n < APPENDS_EACH; n++)
            for (var entity = 0; entity < ENTITIES_EACH; entity++)
                if (client.append(writer + "/" + entity, n * 2L, writer, "one " + n, "two " + n)
                        .equals(new Appended(n * 2L + 2))) appends.incrementAndGet();
    }

    @Test
    void a_reader_of_one_slice_continues_from_any_cursor_of_a_reader_of_several() {
        var several = new Slices(4, 7);
        var entities = IntStream.range(0, 60)
                .mapToObj(n -> "e/" + n)
                .filter(several::contains)
                .toList();
        var reader = new FeedReader(store, several, "e/", "", 3);
        var passed = new LinkedHashMap<String, List<StoredEvent>>();
        // The second events are stored after the reader has reached the end.
        for (var head = 0; head <= 2; head += 2) {
            for (var entity : entities) client.append(entity, head, "w" + head, "one", "two");
            var events = entities.size() * (head + 2);
            readUntil(reader, () -> {
                passed.put(reader.cursor(), reader.delivered());
                return reader.events() == events;
            });
            reader.readToEnd(FEED_TIMEOUT);
        }

        passed.forEach((cursor, before) -> {
            for (var slice = several.first(); slice <= several.last(); slice++) {
                var one = new Slices(slice, slice);
                var left = reader.delivered().stream()
                        .filter(event -> one.contains(event.entity()) && !before.contains(event))
                        .toList();
                var part = new FeedReader(store, one, "e/", cursor, 100);
                part.readToEnd(FEED_TIMEOUT);
                assertThat(part.delivered())
                        .as(cursor)
                        .containsAll(left)
                        .allMatch(event -> one.contains(event.entity()));
            }
        });
    }

    @Test
    void a_closed_store_has_no_feed() {
        client.append("a", 0, "w", "one");
        store.close();
        assertThat(failureOf(store.feed(Slices.ALL, "", "", 10))).isInstanceOf(NotServing.class);
        assertThat(failureOf(store.feedEnd())).isInstanceOf(NotServing.class);
    }

    /** Appends to all entities in turn. The last append of each one has three events. */
    private void appendInTurn(int entities, int appends) {
        for (var n = 0; n < appends; n++)
            for (var entity = 0; entity < entities; entity++) {
                var texts = IntStream.range(0, n == appends - 1 ? 3 : 1)
                        .mapToObj(index -> "event " + index)
                        .toArray(String[]::new);
                client.append("e/" + entity, n, "w" + n, texts);
            }
    }

    /** Verifies that the feed returns exactly these entities, with the same events as a replay. */
    private void assertDelivered(FeedReader reader, List<String> entities) {
        assertThat(reader.entities()).containsExactlyInAnyOrderElementsOf(entities);
        for (var entity : entities)
            assertThat(reader.delivered(entity)).as(entity).containsExactlyElementsOf(client.replay(entity));
    }

    /** Returns the first list and the additional events of the second one. */
    private static List<StoredEvent> union(List<StoredEvent> first, List<StoredEvent> second) {
        var all = new ArrayList<>(first);
        for (var event : second) if (!first.contains(event)) all.add(event);
        return all;
    }
}
