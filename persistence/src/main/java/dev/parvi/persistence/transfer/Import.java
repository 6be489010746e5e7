package dev.parvi.persistence.transfer;

import dev.parvi.entity.delivery.Positions;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.delivery.StoreAdapter;
import dev.parvi.persistence.schema.StoredCatalog;
import dev.parvi.persistence.schema.StoredIndexes;
import dev.parvi.protobuf.ExportedEvents;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Stores the content of an export in another store: events with their revisions, writers and keys, deletions, and snapshots. Appends are
 * fenced, so an existing entity of the target is never overwritten. An interrupted import can be repeated: identical events are skipped,
 * and different ones end it with {@link TransferFailure}.
 */
public final class Import {
    private static final int THREADS = 32;
    private static final int QUEUE_BLOCKS_MAX = 2;

    private final EventStore target;
    private final String prefix;
    private final Progress progress;
    private final Tally tally;
    private final Map<String, Boolean> marked = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    /**
     * @param prefix the start of the wanted ids; empty for all in the file
     */
    public Import(EventStore target, String prefix, Progress progress) {
        this.target = target;
        this.prefix = prefix;
        this.progress = progress;
        this.tally = new Tally(progress, Totals.NONE);
    }

    /** Throws {@link TransferFailure} if the file is damaged or incomplete, or if an entity differs. */
    public Totals from(Path file) {
        try {
            return from(file.toString(), Files.newInputStream(file), Files.size(file));
        } catch (NoSuchFileException missing) {
            throw new TransferFailure("There is no file " + file, missing);
        } catch (IOException failed) {
            throw new TransferFailure(file + " cannot be read: " + failed.getMessage(), failed);
        }
    }

    /**
     * Imports from a stream, such as a pipe, and closes it.
     *
     * @param size the number of bytes; 0 if it is unknown
     */
    public Totals from(String name, InputStream stream, long size) throws IOException {
        var threads = new ArrayList<ImportThread>();
        for (var n = 0; n < THREADS; n++) threads.add(new ImportThread());
        // Before and after, because this process may be killed, and nodes may build indexes during the import.
        StoredIndexes.invalidate(target);
        threads.forEach(Thread::start);
        try (var in = ExportFile.Reader.begin(name, stream)) {
            var isWhole = false;
            for (var block = in.next(); block.isPresent(); block = in.next()) {
                isWhole = block.get().hasFooter();
                if (block.get().hasHeader())
                    StoredCatalog.add(target, block.get().getHeader());
                if (block.get().hasEvents()) enqueue(block.get().getEvents(), threads);
                progress.on(tally.totals(), size > 0 ? (double) in.position() / size : -1);
            }
            for (var thread : threads) thread.put(ImportThread.END);
            for (var thread : threads) thread.join();
            throwFailure();
            if (!isWhole)
                throw new TransferFailure(name
                        + " is an interrupted export: all of it was processed, but it lacks the rest of the store");
            return tally.totals();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new TransferFailure("It was interrupted", interrupted);
        } finally {
            threads.forEach(Thread::interrupt);
            StoredIndexes.invalidate(target);
        }
    }

    private void enqueue(ExportedEvents events, List<ImportThread> threads) throws InterruptedException {
        throwFailure();
        // Releases that do not know these entities export them.
        if (Export.subjectOf(events.getEntity()).startsWith(prefix) && !Export.isOfThisStore(events.getEntity()))
            threads.get(Math.floorMod(events.getEntity().hashCode(), THREADS)).put(events);
    }

    /** An export does not say which events the consumers have handled, so they must not receive its events before an operator has decided. */
    private void stopConsumers(String entity) {
        if (entity.startsWith(".") || !entity.contains("/")) return;
        marked.computeIfAbsent(EntityName.parse(entity).type(), type -> {
            StoreRetries.get(() -> Positions.beforeImport(new StoreAdapter(target), type));
            return true;
        });
    }

    private void throwFailure() {
        var failed = failure.get();
        if (failed instanceof RuntimeException known) throw known;
        if (failed != null) throw new UncheckedIOException(new IOException(failed));
    }

    /** Stores the blocks of some entities one after the other. */
    private final class ImportThread extends Thread {
        private static final ExportedEvents END = ExportedEvents.getDefaultInstance();

        private final BlockingQueue<ExportedEvents> blocks = new ArrayBlockingQueue<>(QUEUE_BLOCKS_MAX);
        private final Map<String, ImportedEntity> begun = new HashMap<>();

        ImportThread() {
            super("parvi-import");
            setDaemon(true);
        }

        void put(ExportedEvents block) throws InterruptedException {
            blocks.put(block);
        }

        /** After a failure, the thread still takes blocks, so that the reader does not wait for space in the queue. */
        @Override
        public void run() {
            try {
                for (var block = blocks.take(); block != END; block = blocks.take())
                    if (failure.get() == null) store(block);
            } catch (InterruptedException over) {
                Thread.currentThread().interrupt();
            }
        }

        private void store(ExportedEvents block) {
            try {
                var entity = begun.computeIfAbsent(
                        block.getEntity(), id -> new ImportedEntity(target, id, () -> stopConsumers(id)));
                entity.store(block);
                if (block.getEnds()) begun.remove(block.getEntity());
                var isNew = new Totals(block.getEnds() ? 1 : 0, block.getEventsCount(), block.hasSnapshot() ? 1 : 0);
                tally.sum(Export.counted(block.getEntity(), isNew));
            } catch (RuntimeException failed) {
                failure.compareAndSet(null, failed);
            }
        }
    }
}
