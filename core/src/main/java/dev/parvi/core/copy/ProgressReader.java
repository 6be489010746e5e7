package dev.parvi.core.copy;

import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.ImportMarks;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.ConsumerCatalog;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.DeclaredConsumer;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.protobuf.ExportedProgress;
import dev.parvi.protobuf.ExportedTimer;
import dev.parvi.protobuf.ExportedTimers;
import dev.parvi.protobuf.ImportMark;
import dev.parvi.protobuf.PendingImports;
import dev.parvi.protobuf.RevisionRange;
import dev.parvi.protobuf.TimersChanged;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the timers and positions of consumers from the source, and writes them as blocks. The cursor in a position is valid in one store only, so it
 * is replaced with a <i>backlog</i>: the events that are not handled yet. After the first cut, only changes are written. Not thread-safe.
 */
final class ProgressReader {
    private static final int PAGE = 500;
    private static final int BLOCK_RANGES = 2_000;

    private static final int BLOCK_BYTES = 4 << 20;

    /**
     * How long a cut scans the backlog of one worker. If that is not enough, the following cuts continue the scan, each with more time. Until the
     * scan is complete, the copy keeps the worker's previous position.
     */
    private static final long SCAN_NANOS = Duration.ofMillis(500).toNanos();

    private static final int SCAN_FACTOR_MAX = 8;

    /**
     * A timer that has fired stays in the copy until all timers of its worker are read again. Such a complete read is repeated after a number of
     * changes: this constant, plus the number of timers that the last complete read found.
     */
    private static final int CHANGES_MIN = 10_000;

    private final EventStore store;
    private final StoreAdapter logs;
    private final Consumer<ExportBlock> out;
    private final CopyHost host;
    private final WorkerPool threads;
    private final Map<String, Source> sources = new ConcurrentHashMap<>();

    /** The position logs of the workers that had no position yet at the last call of {@link #readPositions}. */
    private final Queue<PositionLog> unstarted = new ConcurrentLinkedQueue<>();

    /** The state of the import of each entity type, as it was read before the positions. */
    private final Map<String, ImportMarks.State> imports = new TreeMap<>();

    /** The marks of these imports by entity type, after {@link OlderExports} has added any missing fields. */
    private final Map<String, ImportMark> marks = new TreeMap<>();

    private PendingImports writtenImports = PendingImports.getDefaultInstance();

    /**
     * Copying one worker takes several reads of the store, so the pool {@code threads} copies many workers at once. The blocks of different workers
     * may come in any order.
     */
    ProgressReader(EventStore store, Consumer<ExportBlock> out, CopyHost host, WorkerPool threads) {
        this.threads = threads;
        this.host = host;
        this.store = store;
        this.logs = new StoreAdapter(store);
        this.out = out;
    }

    /**
     * Reads the imports of these types, and returns whether any has changed. After an import, a worker first marks the positions of the consumers as
     * stopped, and then marks the import as closed. So call this method before {@link #readPositions}: if it finds an import closed, the positions
     * that are read afterwards are already stopped.
     */
    boolean readImports(List<String> types) {
        var hasChanged = false;
        var states = StoreRetries.all(types, type -> ImportMarks.read(logs, type));
        for (var n = 0; n < types.size(); n++) {
            if (states.get(n).equals(imports.put(types.get(n), states.get(n)))) continue;
            hasChanged = true;
            marks.remove(types.get(n));
            sourcesOf(types.get(n)).forEach(source -> source.isRequired = true);
        }
        return hasChanged;
    }

    private Stream<Source> sourcesOf(String type) {
        return sources.values().stream().filter(source -> source.type.equals(type));
    }

    /** Returns the imports for the cut. Call it after {@link #writeBacklogs}. */
    PendingImports writeImports() {
        var all = PendingImports.newBuilder();
        imports.forEach((type, state) -> {
            if (!state.isOpen() && !(state.hasEnd() && sourcesOf(type).anyMatch(source -> source.waits))) return;
            var mark = marks.computeIfAbsent(type, first -> OlderExports.completed(store, type, state.mark()));
            all.addPendingBuilder()
                    .setEntityType(type)
                    .setStopsAll(state.isOpen())
                    .setHasEnd(!mark.getEnd().isEmpty())
                    .setServedUntilMillis(mark.getServedUntilMillis());
        });
        // A backup may skip a cut if no block was written since the last cut. A new pending import must be stored at
        // once, so an empty block is written for it.
        for (var pending : all.getPendingList())
            if (!writtenImports.getPendingList().contains(pending))
                out.accept(ExportBlock.newBuilder()
                        .setProgress(ExportedProgress.newBuilder().setEntityType(pending.getEntityType()))
                        .build());
        writtenImports = all.build();
        return writtenImports;
    }

    /** Returns whether a worker has got its first position since {@link #readPositions}. */
    boolean hasNewPositions() {
        return StoreRetries.all(
                        List.copyOf(unstarted), log -> logs.head(log.name()).thenApply(head -> head != log.head()))
                .contains(true);
    }

    /**
     * Reads the positions that have changed, and writes the timers of their workers. A position must not be newer than the cut, so call this method
     * before the feed is read.
     */
    void readPositions(ConsumerCatalog consumers, String prefix) {
        unstarted.clear();
        var quarters = new ArrayList<Runnable>();
        for (var consumer : consumers.getConsumersList()) {
            var type = consumer.getEntityType();
            if (type.isEmpty() || !EntityName.prefixOf(type).startsWith(prefix)) continue;
            for (var quarter : Workers.quarters())
                quarters.add(() -> {
                    if (read(consumer, quarter).isDivided)
                        Workers.partsOf(quarter).forEach(part -> read(consumer, part));
                });
        }
        threads.forEach(quarters, Runnable::run);
    }

    private Source read(DeclaredConsumer consumer, int worker) {
        var source = sources.computeIfAbsent(consumer.getName() + "/" + worker, first -> new Source(consumer, worker));
        source.read();
        return source;
    }

    /** Makes the next cut contain all positions, however long that takes. */
    void repeat() {
        sources.values().forEach(source -> source.isRequired = true);
    }

    /**
     * Writes each position with its backlog, the events after its cursor. Call it after the feed is read to the cut, so that the backlog has all
     * events up to the cut.
     */
    void writeBacklogs() {
        threads.forEach(sources.values(), source -> {
            if (source.scan != null && source.scan.writeIfComplete()) source.scan = null;
        });
    }

    /** One worker of a consumer in the source store, with what was last copied of it. */
    private final class Source {
        private final String consumer;
        private final String type;
        private final int worker;
        private final PositionLog log;

        /** The revision of the position that was read last; 0 before the first. */
        private long known;

        private boolean isRequired = true;
        private boolean isDivided;
        private long changesLeft;
        private @Nullable Scan scan;

        /** Whether the last copied position shows that the worker is stopped because of an import, and waits for an operator. */
        private boolean waits;

        private Source(DeclaredConsumer consumer, int worker) {
            this.consumer = consumer.getName();
            this.type = consumer.getEntityType();
            this.worker = worker;
            this.log = new PositionLog(logs, consumer.getName(), worker);
        }

        private void read() {
            if ((scan != null || isDivided) && !isRequired) return;
            var stored = StoreRetries.get(log::read);
            if (stored.isEmpty()) unstarted.add(log);
            var position = Objects.requireNonNull(imports.get(type)).isOpen() ? Optional.of(stopped(stored)) : stored;
            if (position.isEmpty() || log.positionRevision() == known && !isRequired) return;
            isDivided = Positions.isDivided(position);
            // A worker that reads a quarter of the feed can be divided into four smaller workers, and then removes its
            // own timers. If that happened while the timers were read, some may be missing. So this checks again
            // whether the worker is divided.
            if (!isDivided && writeTimers() && !Workers.isPart(worker))
                isDivided = StoreRetries.get(() -> new Positions(logs).isDivided(consumer, worker));
            known = log.positionRevision();
            scan = new Scan(isDivided ? Positions.DIVIDED : position.get());
        }

        /**
         * Returns the position marked as stopped. After an import, the first worker that starts stores this mark in the source, but no worker may
         * have started yet. Without the mark, the backlog of the position would list all imported entities.
         */
        private static ConsumerPosition stopped(Optional<ConsumerPosition> stored) {
            var position = stored.orElse(ConsumerPosition.getDefaultInstance());
            return position.getStopped().isEmpty()
                    ? position.toBuilder().setStopped(Positions.IMPORTED).build()
                    : position;
        }

        /** Returns whether any timers had to be read. */
        private boolean writeTimers() {
            var changed = known == 0 ? null : changedTimers();
            if (changed == null || changed.size() > changesLeft) writeAllTimers();
            else writeTimersOf(List.copyOf(changed));
            return changed == null || !changed.isEmpty();
        }

        /** Returns the entities whose timers have changed since the known position, or null if the log does not name all these entities. */
        private @Nullable Set<String> changedTimers() {
            var entities = new LinkedHashSet<String>();
            var next = known + 1;
            while (next < log.positionRevision()) {
                var from = next;
                var entries = StoreRetries.get(() -> logs.read(log.name(), from, log.positionRevision() - 1, PAGE));
                if (entries.isEmpty() || entries.get(0).revision() != from) return null;
                for (var entry : entries) {
                    if (!entry.has(TimersChanged.getDefaultInstance())) continue;
                    var names =
                            entry.payload(TimersChanged.getDefaultInstance()).getEntitiesList();
                    if (names.isEmpty()) return null;
                    entities.addAll(names);
                }
                next += entries.size();
            }
            return entities;
        }

        private void writeAllTimers() {
            changesLeft = CHANGES_MIN;
            List<Timer> page = List.of();
            do {
                var after = page.isEmpty() ? null : page.get(page.size() - 1);
                page = StoreRetries.get(() -> store.timers().page(log.name(), after, PAGE));
                write(timers().setReplacesAll(after == null), page);
                changesLeft += page.size();
            } while (page.size() == PAGE);
        }

        private void writeTimersOf(List<String> entities) {
            changesLeft -= entities.size();
            for (var part : StoreRetries.inParts(entities)) {
                var found = StoreRetries.all(part, entity -> store.timers().of(log.name(), entity));
                write(
                        timers().addAllReplaced(part),
                        found.stream().flatMap(List::stream).toList());
            }
        }

        private void write(ExportedTimers.Builder block, List<Timer> timers) {
            var bytes = 0L;
            for (var timer : timers) {
                if (bytes > BLOCK_BYTES) {
                    out.accept(ExportBlock.newBuilder().setTimers(block).build());
                    block.clearReplacesAll().clearReplaced().clearTimers();
                    bytes = 0;
                }
                bytes += timer.command().size();
                block.addTimers(ExportedTimer.newBuilder()
                        .setEntity(timer.entity())
                        .setName(timer.name())
                        .setRevision(timer.revision())
                        .setTimeMillis(timer.timeMillis())
                        .setCommand(timer.command()));
            }
            out.accept(ExportBlock.newBuilder().setTimers(block).build());
        }

        private ExportedTimers.Builder timers() {
            return ExportedTimers.newBuilder()
                    .setConsumer(consumer)
                    .setWorker(worker)
                    .setEntityType(type);
        }

        private ExportedProgress.Builder progress() {
            return ExportedProgress.newBuilder()
                    .setConsumer(consumer)
                    .setWorker(worker)
                    .setEntityType(type);
        }

        /** Finds the first unhandled revision of each entity after one position. */
        private final class Scan {
            private final ConsumerPosition.Builder position;
            private final boolean isAtStart;
            private final Map<String, Long> backlog = new LinkedHashMap<>();
            private String cursor;
            private int cuts;

            Scan(ConsumerPosition stored) {
                position = stored.toBuilder().clearCursor();
                cursor = stored.getCursor();
                isAtStart = cursor.isEmpty();
            }

            /** Scans for a limited time. If the scan reaches the end of the feed, writes the position and returns true. */
            boolean writeIfComplete() {
                var endNanos = host.nanos() + SCAN_NANOS * Math.min(++cuts, SCAN_FACTOR_MAX);
                while (!isAtStart && position.getStopped().isEmpty() && readPage())
                    if (!isRequired && host.nanos() - endNanos > 0) return false;
                write();
                waits = position.getStopped().equals(Positions.IMPORTED);
                isRequired = false;
                return true;
            }

            /** Returns whether there are more events. */
            private boolean readPage() {
                try {
                    var page = StoreRetries.get(() -> logs.feed(worker, type, cursor, PAGE));
                    page.events().forEach(event -> backlog.merge(event.log(), event.revision(), Math::min));
                    page.damaged().forEach(event -> backlog.merge(event.log(), event.revision(), Math::min));
                    cursor = page.next();
                    return !page.isLast();
                } catch (DeliveryStore.CursorLost lost) {
                    position.setStopped(Positions.lost(lost));
                    return false;
                }
            }

            private void write() {
                var block = progress().setPosition(position).setAtStart(isAtStart);
                for (var unhandled : backlog.entrySet()) {
                    if (block.getBacklogCount() == BLOCK_RANGES) {
                        out.accept(ExportBlock.newBuilder().setProgress(block).build());
                        block = progress();
                    }
                    block.addBacklog(RevisionRange.newBuilder()
                            .setEntity(unhandled.getKey())
                            .setFirst(unhandled.getValue()));
                }
                out.accept(ExportBlock.newBuilder().setProgress(block).build());
            }
        }
    }
}
