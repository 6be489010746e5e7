package dev.parvi.persistence.transfer;

import dev.parvi.entity.delivery.DeliveryStore;
import dev.parvi.entity.delivery.PositionLog;
import dev.parvi.entity.delivery.Positions;
import dev.parvi.entity.delivery.Schedule.Timer;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.delivery.StoreAdapter;
import dev.parvi.protobuf.ConsumerCatalog;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.DeclaredConsumer;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.protobuf.ExportedProgress;
import dev.parvi.protobuf.ExportedTimer;
import dev.parvi.protobuf.ExportedTimers;
import dev.parvi.protobuf.RevisionRange;
import dev.parvi.protobuf.TimersChanged;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the timers of consumers, and their positions in a form that any store can use. After its first call, it writes only what has changed. Not
 * thread-safe.
 */
final class ProgressReader {
    private static final int PAGE = 500;
    private static final int BLOCK_RANGES = 2_000;

    /** A worker that is far behind gets this share of the time at most. Its position in the copy is then older than the cut. */
    private static final int TIME_SHARE = 10;

    private static final long CHEAP_NANOS = Duration.ofMillis(200).toNanos();

    /** Sent timers leave the copy only when all are read again. This happens after as many changes as there were timers, and at least these. */
    private static final int CHANGES_MIN = 10_000;

    private final EventStore store;
    private final StoreAdapter logs;
    private final Consumer<ExportBlock> out;
    private final Map<String, Source> sources = new HashMap<>();

    ProgressReader(EventStore store, Consumer<ExportBlock> out) {
        this.store = store;
        this.logs = new StoreAdapter(store);
        this.out = out;
    }

    /** Returns the positions that have changed, and writes the timers that belong to them. Call it before the feed is read to a cut. */
    List<Read> readPositions(ConsumerCatalog consumers, String prefix) {
        var changed = new ArrayList<Read>();
        for (var consumer : consumers.getConsumersList()) {
            var type = consumer.getEntityType();
            if (type.isEmpty() || !EntityName.prefixOf(type).startsWith(prefix)) continue;
            for (var worker = 0; worker < DeliveryStore.WORKERS; worker++) {
                var source = new Source(consumer, worker);
                sources.computeIfAbsent(source.log.name(), first -> source)
                        .read()
                        .ifPresent(changed::add);
            }
        }
        return changed;
    }

    /** Makes the next read return all positions. */
    void repeat() {
        sources.values().forEach(source -> source.isRepeated = true);
    }

    /** Writes the position with the events after its cursor. Call it after the feed is read to the cut, so that it finds all of them. */
    void writeBacklog(Read read) {
        var source = read.source;
        var begunNanos = System.nanoTime();
        var position = read.position.toBuilder().clearCursor();
        var cursor = read.position.getCursor();
        var backlog = new LinkedHashMap<String, Long>();
        try {
            if (StoreRetries.get(() -> new Positions(logs).isImported(source.type)))
                position.setStopped(Positions.IMPORTED);
            if (!cursor.isEmpty() && position.getStopped().isEmpty()) source.scan(cursor, backlog);
        } catch (DeliveryStore.CursorLost lost) {
            position.setStopped(Positions.lost(lost));
        }
        var block = source.progress().setPosition(position).setAtStart(cursor.isEmpty());
        for (var unhandled : backlog.entrySet()) {
            if (block.getBacklogCount() == BLOCK_RANGES) {
                out.accept(ExportBlock.newBuilder().setProgress(block).build());
                block = source.progress();
            }
            block.addBacklog(
                    RevisionRange.newBuilder().setEntity(unhandled.getKey()).setFirst(unhandled.getValue()));
        }
        out.accept(ExportBlock.newBuilder().setProgress(block).build());
        var spent = System.nanoTime() - begunNanos;
        source.dueNanos = System.nanoTime() + (spent < CHEAP_NANOS ? 0 : spent * TIME_SHARE);
    }

    /** A position whose backlog is not written yet. */
    record Read(Source source, ConsumerPosition position) {}

    /** One worker of the source. */
    final class Source {
        private final String consumer;
        private final String type;
        private final int worker;
        private final PositionLog log;

        /** The revision of the position that was read last; 0 before the first. */
        private long known;

        private boolean isRepeated;
        private long changesLeft;
        private long dueNanos = System.nanoTime();

        private Source(DeclaredConsumer consumer, int worker) {
            this.consumer = consumer.getName();
            this.type = consumer.getEntityType();
            this.worker = worker;
            this.log = new PositionLog(logs, consumer.getName(), worker);
        }

        private Optional<Read> read() {
            if (System.nanoTime() - dueNanos < 0 && !isRepeated) return Optional.empty();
            var position = StoreRetries.get(log::read);
            if (position.isEmpty() || log.positionRevision() == known && !isRepeated) return Optional.empty();
            isRepeated = false;
            var changed = known == 0 ? null : changedTimers();
            if (changed == null || changed.size() > changesLeft) writeAllTimers();
            else writeTimersOf(List.copyOf(changed));
            known = log.positionRevision();
            return Optional.of(new Read(this, position.get()));
        }

        /** Returns the entities whose timers have changed since the known position, or null if the log does not have them all. */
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
            for (var timer : timers)
                block.addTimers(ExportedTimer.newBuilder()
                        .setEntity(timer.entity())
                        .setName(timer.name())
                        .setRevision(timer.revision())
                        .setTimeMillis(timer.timeMillis())
                        .setCommand(timer.command()));
            out.accept(ExportBlock.newBuilder().setTimers(block).build());
        }

        private void scan(String from, Map<String, Long> backlog) {
            var cursor = from;
            DeliveryStore.Page page;
            do {
                var at = cursor;
                page = StoreRetries.get(() -> logs.feed(worker, type, at, PAGE));
                page.events().forEach(event -> backlog.merge(event.log(), event.revision(), Math::min));
                page.damaged().forEach(event -> backlog.merge(event.log(), event.revision(), Math::min));
                cursor = page.next();
            } while (!page.isLast());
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
    }
}
