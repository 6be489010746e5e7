package dev.parvi.core.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import dev.parvi.core.memory.InMemoryStore;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.AppendResult;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.SnapshotLog.Snapshot;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.JournalRecord;
import dev.parvi.protobuf.OutcomeRecord;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Provides stores with test data and compares their contents. */
public final class Stores {
    private Stores() {}

    public static EventStore memory() {
        return new InMemoryStore();
    }

    public static EventStore file(Path file) {
        return EventStore.open(ConfigFactory.parseMap(Map.of("parvi.persistence.store", "sqlite:" + file))
                .withFallback(ConfigFactory.load()));
    }

    /** Stores all kinds of data: several writers, keys, large events, partial and complete deletions, and snapshots. */
    public static void fill(EventStore store) {
        var counters = new ArrayList<CompletableFuture<AppendResult>>();
        for (var n = 0; n < 700; n++) counters.addAll(begin(store, "counter/" + n, 0, "w" + n, n % 5 + 1, 20));
        requireAppended(counters);
        append(store, "long/1", "first", 1_500, 50);
        append(store, "long/1", "second", 1_700, 50);
        append(store, "large/1", "w", 3, 900_000);
        append(store, "deleted/some", "w", 30, 20);
        get(store.deleteTo("deleted/some", 12));
        append(store, "deleted/all", "w", 450, 20);
        get(store.deleteTo("deleted/all", 450));
        append(store, "ä/\uD83D\uDE80", "w", 2, 10);
        save(store, "long/1", 3_000, "second");
        save(store, "deleted/some", 12, "w");
        get(store.claim("the cluster", "here", false));
    }

    /** Appends events with keys in several writes, starting at the head of the entity. */
    public static void append(EventStore store, String entity, String writer, int events, int bytes) {
        requireAppended(begin(store, entity, get(store.head(entity)), writer, events, bytes));
    }

    /** Appends concurrently, so that the store needs few commits. */
    private static List<CompletableFuture<AppendResult>> begin(
            EventStore store, String entity, long head, String writer, int events, int bytes) {
        var results = new ArrayList<CompletableFuture<AppendResult>>();
        for (var first = head + 1; first <= head + events; first += 10) {
            var records = new ArrayList<Record>();
            for (var revision = first; revision <= Math.min(head + events, first + 9); revision++)
                records.add(record(revision, "key " + revision, bytes));
            results.add(store.append(new Append(entity, first - 1, writer, records)));
        }
        return results;
    }

    private static void requireAppended(List<CompletableFuture<AppendResult>> results) {
        for (var result : results) assertThat(get(result)).isInstanceOf(Appended.class);
    }

    public static Record record(long revision, String key, int bytes) {
        var event = EventRecord.newBuilder()
                .setType("test.Event")
                .setPayload(ByteString.copyFrom(new byte[bytes]))
                .setOutcome(OutcomeRecord.newBuilder().setIdempotencyKey(key).setRevision(revision));
        return new Record(JournalRecord.newBuilder().setEvent(event).build().toByteString(), key);
    }

    public static void save(EventStore store, String entity, long revision, String writer) {
        var bytes = ByteString.copyFromUtf8("after " + revision);
        get(store.save(new Snapshot(entity, revision, writer, Instant.ofEpochMilli(7), bytes), 2));
    }

    /** The observable data of an entity, with a hash instead of its events, so that differences are readable. */
    public record Contents(EntityExtent extent, int events, int hash, Optional<Snapshot> snapshot, List<Long> byKey) {}

    /** Returns the ids of the entities that differ between the stores. */
    public static List<String> differences(EventStore left, EventStore right) {
        var ours = contents(left);
        var theirs = contents(right);
        var ids = new TreeSet<>(ours.keySet());
        ids.addAll(theirs.keySet());
        return ids.stream()
                .filter(id -> !Objects.equals(ours.get(id), theirs.get(id)))
                .map(id -> ours.get(id) + " became " + theirs.get(id))
                .toList();
    }

    public static TreeMap<String, Contents> contents(EventStore store) {
        var all = new TreeMap<String, Contents>();
        var cursor = "";
        do {
            var page = get(store.entities("", cursor, 300));
            for (var extent : page.entities())
                if (CopiedLogs.isCopied(extent.entity(), "")) all.put(extent.entity(), contents(store, extent));
            cursor = page.next();
        } while (!cursor.isEmpty());
        return all;
    }

    private static Contents contents(EventStore store, EntityExtent extent) {
        var events = new ArrayList<StoredEvent>();
        get(store.replay(extent.entity(), 1, Long.MAX_VALUE, Long.MAX_VALUE, events::add));
        var key = "key " + (extent.deleted() + 1);
        var found = get(store.find(extent.entity(), key)).stream()
                .map(StoredEvent::revision)
                .toList();
        return new Contents(
                extent, events.size(), events.hashCode(), get(store.load(extent.entity(), SnapshotRange.ALL)), found);
    }

    private static <T> T get(CompletableFuture<T> answer) {
        return StoreRetries.get(() -> answer);
    }
}
