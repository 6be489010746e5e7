package dev.parvi.persistence.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.PersistenceSettings;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A process that writes until it is killed or its input ends. It prints a line for every acknowledged event: entity, revision and the hash
 * of the record. It does not use Pekko, logging or configuration, to start quickly.
 */
final class WritingProcess {
    private static final int EVENTS_MAX = 3;
    private static final long INDEX = 1;

    private final EventStore store;
    private final String writer = UUID.randomUUID().toString();
    private final FileOutputStream output = new FileOutputStream(FileDescriptor.out);
    private final AtomicBoolean wasFenced = new AtomicBoolean();
    private volatile boolean ending;

    private WritingProcess(EventStore store) {
        this.store = store;
    }

    public static void main(String[] arguments) throws IOException {
        var store = SqliteStore.open(Path.of(arguments[0]), settings());
        var process = new WritingProcess(store);
        process.print("ready\n");
        for (var entity = 0; entity < Integer.parseInt(arguments[1]); entity++) process.start("entity-" + entity);
        while (System.in.read() >= 0) Thread.onSpinWait();
        process.ending = true;
        store.close();
        process.print("closed " + store.stats() + "\n");
    }

    /** Uses a short log, so that processes are also killed during checkpoints. */
    static PersistenceSettings settings() {
        return new PersistenceSettings(
                "sqlite:by-hand",
                false,
                Duration.ZERO,
                10_000,
                64 << 20,
                512,
                Duration.ofMillis(4),
                1,
                10_000,
                Duration.ofSeconds(20),
                1 << 20,
                true,
                2);
    }

    static String line(String entity, long revision, ByteString record) {
        return entity + " " + revision + " " + record.hashCode();
    }

    private void start(String entity) {
        var unused = store.head(entity).thenAccept(head -> append(entity, head));
    }

    private void append(String entity, long head) {
        if (ending) return;
        var records = new ArrayList<Record>();
        for (var n = ThreadLocalRandom.current().nextInt(EVENTS_MAX); n >= 0; n--)
            records.add(record(writer + " " + entity + " " + head + " "
                    + ThreadLocalRandom.current().nextLong()));
        records.add(indexed(records.remove(records.size() - 1)));
        var unused = store.append(new Append(entity, head, writer, records)).whenComplete((result, failure) -> {
            if (failure != null) print("failed " + failure.getMessage() + "\n");
            else
                result.fold(appended -> acknowledge(entity, head, records), fenced -> {
                    if (!wasFenced.getAndSet(true)) print("fenced\n");
                    append(entity, fenced.headRevision());
                    return head;
                });
        });
    }

    /** Creates a record whose key is its text. */
    private static Record record(String text) {
        return new Record(ByteString.copyFromUtf8(text), text);
    }

    /** Adds an entry whose key is the record, so that the entries of an entity show its last event. */
    private static Record indexed(Record last) {
        return new Record(last.bytes(), last.key(), entries(last.bytes()));
    }

    static Set<ListEntry> entries(ByteString lastRecord) {
        return Set.of(new ListEntry(INDEX, lastRecord));
    }

    private long acknowledge(String entity, long head, List<Record> records) {
        var lines = new StringBuilder();
        var revision = head;
        for (var record : records)
            lines.append(line(entity, ++revision, record.bytes())).append('\n');
        print(lines.toString());
        append(entity, revision);
        return revision;
    }

    private void print(String lines) {
        try {
            output.write(lines.getBytes(UTF_8));
        } catch (IOException closed) {
            ending = true;
        }
    }
}
