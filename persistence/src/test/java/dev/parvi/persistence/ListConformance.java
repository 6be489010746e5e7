package dev.parvi.persistence;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.get;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Type;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.lists.ListPlan;
import dev.parvi.core.lists.ListRange;
import dev.parvi.core.lists.TotalsPlan;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventLog.Fenced;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.protobuf.schema.ListIndex;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The part of the conformance suite for indexes. */
abstract class ListConformance extends TimerConformance {
    private static final long INDEX = 7;

    @Test
    void an_append_replaces_the_entries_of_its_entity() {
        var lists = lists();
        append("auction/a", 0, "x1");
        append("auction/b", 0, "x0", "y5");
        assertThat(list("x", "")).containsExactly("auction/b", "auction/a");
        append("auction/a", 1, "y1");
        assertThat(list("x", "")).containsExactly("auction/b");
        assertThat(list("y", "")).containsExactly("auction/a", "auction/b");
        append("auction/b", 1);
        assertThat(list("x", "")).isEmpty();
        assertThat(get(lists.of("auction/b"))).isEmpty();
        assertThat(get(lists.of("auction/a"))).isEqualTo(entries("y1"));
    }

    @Test
    void events_without_entries_leave_them_as_they_are() {
        var lists = lists();
        append("auction/a", 0, "x1");
        get(store.append(appendOf("auction/a", 1, "w", "event")));
        assertThat(get(lists.read(INDEX, List.of(range("x", "")), false, "", 10))
                        .entities())
                .containsExactly(new EntityExtent("auction/a", 2, 0));
    }

    @Test
    void the_last_event_of_an_append_determines_the_entries() {
        var lists = lists();
        var records = List.of(indexed("x1"), indexed("x2"), new Record(ByteString.copyFromUtf8("none"), ""));
        get(store.append(new Append("auction/a", 0, "w", records)));
        assertThat(get(lists.of("auction/a"))).isEqualTo(entries("x2"));
    }

    /** The head later passes the revision at which the stale writer wanted to end. */
    @Test
    void a_fenced_append_of_several_events_changes_no_entries() {
        var lists = lists();
        append("auction/a", 0, "x1");
        var stale = List.of(indexed("x1"), indexed("x1"), indexed("x2"));
        assertThat(get(store.append(new Append("auction/a", 0, "stale", stale))))
                .isEqualTo(new Fenced(1));
        for (var revision = 1; revision < 5; revision++)
            get(store.append(appendOf("auction/a", revision, "w", "event " + revision)));
        assertThat(get(lists.of("auction/a"))).isEqualTo(entries("x1"));
        assertThat(get(lists.read(INDEX, List.of(range("x", "2")), false, "", 10))
                        .entities())
                .isEmpty();
    }

    @Test
    void a_fenced_append_changes_no_entries() {
        var lists = lists();
        append("auction/a", 0, "x1");
        assertThat(get(store.append(new Append("auction/a", 0, "stale", List.of(indexed("x2"))))))
                .isEqualTo(new Fenced(1));
        assertThat(get(lists.of("auction/a"))).isEqualTo(entries("x1"));
    }

    @Test
    void entries_are_replaced_only_at_the_expected_revision() {
        var lists = lists();
        append("auction/a", 0, "x1");
        assertThat(get(lists.replace("auction/a", 2, entries("x2")))).isFalse();
        assertThat(get(lists.replace("auction/unknown", 0, entries("x2")))).isFalse();
        assertThat(get(lists.of("auction/a"))).isEqualTo(entries("x1"));
        assertThat(get(lists.replace("auction/a", 1, entries("x2", "x3")))).isTrue();
        assertThat(get(lists.replace("auction/a", 1, entries("x2", "x3")))).isTrue();
        assertThat(get(lists.of("auction/a"))).isEqualTo(entries("x2", "x3"));
    }

    @Test
    void an_invalid_cursor_is_refused() {
        var lists = lists();
        for (var cursor : List.of("?", "AA"))
            assertThatThrownBy(() -> get(lists.read(INDEX, List.of(range("", "")), false, cursor, 10)))
                    .rootCause()
                    .isInstanceOf(EventStore.LostCursor.class);
    }

    /** Compares random lists, page by page, with sorted sets. */
    @Test
    void pages_contain_each_entity_once_in_the_right_order() {
        var lists = lists();
        var random = new Random(42);
        var keys = new HashMap<String, List<String>>();
        for (var n = 0; n < 60; n++) {
            var entity = "auction/" + n;
            // Few different values, so that many entities have the same ones.
            var suffix = Integer.toString(random.nextInt(6));
            var own = Arrays.stream(new String[] {"x", "y", "z"})
                    .filter(prefix -> random.nextBoolean())
                    .map(prefix -> prefix + suffix)
                    .toList();
            keys.put(entity, own);
            append(entity, 0, own.toArray(String[]::new));
        }
        for (var round = 0; round < 20; round++) {
            var prefixes = List.of("x", "y", "z").subList(0, 1 + random.nextInt(3));
            var from = Integer.toString(random.nextInt(6));
            var isDescending = random.nextBoolean();
            var expected = keys.entrySet().stream()
                    .flatMap(entry -> entry.getValue().stream()
                            .filter(key -> prefixes.contains(key.substring(0, 1))
                                    && key.substring(1).compareTo(from) >= 0)
                            .map(key -> key.substring(1) + " " + entry.getKey()))
                    .collect(Collectors.toCollection(TreeSet::new));
            var ranges = prefixes.stream().map(prefix -> range(prefix, from)).toList();
            var found = new ArrayList<String>();
            var cursor = "";
            do {
                var page = get(lists.read(INDEX, ranges, isDescending, cursor, 1 + random.nextInt(8)));
                for (var extent : page.entities())
                    found.add(requireNonNull(keys.get(extent.entity())).get(0).substring(1) + " " + extent.entity());
                cursor = page.next();
            } while (!cursor.isEmpty());
            assertThat(found).doesNotHaveDuplicates().containsExactlyInAnyOrderElementsOf(expected);
            Comparator<String> byValue = Comparator.comparing(line -> line.substring(0, 1));
            assertThat(found).isSortedAccordingTo(isDescending ? byValue.reversed() : byValue);
        }
    }

    @Test
    void totals_count_an_entity_with_several_elements_once() {
        append("auction/a", 0, "x1", "x2", "y1");
        append("auction/b", 0, "y1");
        append("auction/c", 0, "z1");
        assertThat(count("oneofs")).isEqualTo(2);
    }

    @Test
    void totals_count_entities_that_move_to_a_range_that_was_already_read() {
        var entities = 100;
        get(move(0, entities, 0, "y1"));
        var moving = CompletableFuture.runAsync(() -> {
            for (var n = 0; n < entities; n++) get(move(n, 1, 1, "x1"));
        });
        try {
            do assertThat(count("name")).isEqualTo(entities);
            while (!moving.isDone());
        } finally {
            moving.join();
        }
    }

    final CompletableFuture<Void> move(int from, int entities, long revision, String key) {
        return CompletableFuture.allOf(IntStream.range(from, from + entities)
                .mapToObj(n -> store.append(new Append("auction/" + n, revision, "w", List.of(indexed(key)))))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** A count reads no values, so the fields of any message serve as an index. */
    final int count(String index) {
        var list = new ListPlan(
                ListIndex.parse(Type.getDescriptor(), index), List.of(range("x", ""), range("y", "")), false);
        return get(lists().totals(INDEX, new TotalsPlan(list, List.of(), null)))
                .all()
                .count();
    }

    private ListStore lists() {
        return store.lists().orElseThrow();
    }

    private void append(String entity, long expectedRevision, String... keys) {
        assertThat(get(store.append(new Append(entity, expectedRevision, "w", List.of(indexed(keys))))))
                .isEqualTo(new Appended(expectedRevision + 1));
    }

    private static Record indexed(String... keys) {
        return new Record(ByteString.copyFromUtf8("event"), "", entries(keys));
    }

    private static Set<ListEntry> entries(String... keys) {
        return Arrays.stream(keys)
                .map(key -> new ListEntry(INDEX, ByteString.copyFromUtf8(key)))
                .collect(Collectors.toSet());
    }

    private List<String> list(String prefix, String from) {
        return get(lists().read(INDEX, List.of(range(prefix, from)), false, "", 10)).entities().stream()
                .map(EntityExtent::entity)
                .toList();
    }

    private static ListRange range(String prefix, String from) {
        return new ListRange(
                ByteString.copyFromUtf8(prefix),
                ByteString.copyFromUtf8(prefix + from),
                ByteString.copyFromUtf8(prefix + "~"));
    }
}
