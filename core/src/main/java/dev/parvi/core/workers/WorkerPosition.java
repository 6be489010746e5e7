package dev.parvi.core.workers;

import dev.parvi.core.alarms.WorkerAlarms;
import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.process.WorkerTasks;
import dev.parvi.core.time.Moment;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.EventConsumer;
import dev.parvi.protobuf.ConsumerPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Holds the stored position of a worker and the changes of timers since then. Decides when to store the next position, and builds it. Not
 * thread-safe.
 */
final class WorkerPosition {
    /** A store may delete old parts of its feed, which makes an old cursor invalid. The cursor is therefore stored this often even without events. */
    private static final Duration STORED_EVERY = Duration.ofMinutes(1);

    /** A worker that is behind stores its cursor more often. Otherwise each failure of a busy store would undo its progress. */
    private static final Duration STORED_EVERY_IF_BEHIND = Duration.ofSeconds(5);

    /** A position lists the held entities, and stores limit its size. A worker with a larger position reads no more events. */
    private static final int BYTES_MAX = 2 << 20;

    /** A large position is stored less often, so that it does not crowd out other writes. The pause is one millisecond for this many bytes. */
    private static final int BYTES_PER_MILLI = 500;

    private final EventConsumer<?> consumer;
    private final WorkerHost host;
    private final PositionLog log;
    private final TransactionalConsumer.Session session;
    private final Lanes lanes;
    private final @Nullable WorkerTasks tasks;
    private final @Nullable WorkerAlarms alarms;
    private List<Schedule.Change> changes = new ArrayList<>();
    private ConsumerPosition stored;
    private long storedAt;

    /** The cursor of the next position. */
    private String passed;

    WorkerPosition(
            EventConsumer<?> consumer,
            WorkerHost host,
            WorkerStart start,
            Lanes lanes,
            @Nullable WorkerTasks tasks,
            @Nullable WorkerAlarms alarms,
            Moment now) {
        this.consumer = consumer;
        this.host = host;
        this.log = start.log();
        this.session = start.session();
        this.lanes = lanes;
        this.tasks = tasks;
        this.alarms = alarms;
        this.stored = start.position();
        this.storedAt = now.uptime();
        this.passed = stored.getCursor();
    }

    /**
     * A write that has begun.
     *
     * @param isStored false if another worker or an operator has changed the position
     * @param position the new position; the write adds the mark to it, so it is complete only after {@code isStored} has completed
     */
    record Write(
            CompletableFuture<Boolean> isStored, ConsumerPosition.Builder position, List<Schedule.Change> changes) {}

    void onTimers(List<Schedule.Change> added) {
        changes.addAll(added);
    }

    boolean hasTimerChanges() {
        return !changes.isEmpty();
    }

    boolean hasAlarmProgress() {
        return alarms != null && !alarms.toStored().equals(stored.getAlarms());
    }

    boolean isFull() {
        return stored.getSerializedSize() > BYTES_MAX;
    }

    /** Moves the cursor past the pages whose deliveries have ended or are slow at this uptime. */
    void passPages(long uptime) {
        passed = lanes.passPages(uptime);
    }

    /**
     * Returns whether the position should be stored now.
     *
     * @param ageMinMillis how old the stored position must be before progress replaces it
     * @param isBehind whether the feed has more pages
     */
    boolean isDue(long ageMinMillis, boolean isBehind, Moment now) {
        var age = now.uptime() - storedAt;
        var lagMillis = alarms == null ? 0 : host.alarmPositionLag().toMillis();
        var isDue = lanes.hasChanged() || hasAlarmProgress()
                ? age >= Math.max(Math.max(ageMinMillis, lagMillis), stored.getSerializedSize() / BYTES_PER_MILLI)
                        || lanes.size() > stored.getHeldCount() + WorkerRun.PAGE
                : age >= (isBehind ? STORED_EVERY_IF_BEHIND : STORED_EVERY).toMillis()
                        && !passed.equals(stored.getCursor())
                        && (isBehind || !host.isQuietSince(now.uptime()));
        return isDue || (hasTimerChanges() && age >= ageMinMillis);
    }

    /**
     * Stores the changes of timers, and then the position. The position counts their events as handled, so in the other order a crash could lose the
     * changes.
     */
    Write write() {
        var changed = changes;
        changes = new ArrayList<>();
        var held = lanes.toStored();
        var position = ConsumerPosition.newBuilder()
                .setCursor(passed)
                .setLacksTasks(tasks != null && tasks.isComplete())
                .addAllRefused(lanes.earlierRejections())
                .putAllAhead(lanes.ahead().toStored())
                .addAllHeld(Positions.shortened(held));
        if (alarms != null) position.setAlarms(alarms.toStored());
        host.observer().onHeld(lanes.heldCount() + position.getAlarms().getFailing());
        var written = log.change(changed)
                .thenCompose(isStored -> isStored
                        ? WorkerStart.call(consumer, host, () -> session.mark(held))
                                .thenCompose(
                                        mark -> log.write(position.setMark(mark).build()))
                        : CompletableFuture.completedFuture(false));
        return new Write(written, position, changed);
    }

    void onStored(Write write, Moment now) {
        stored = write.position.build();
        storedAt = now.uptime();
    }

    /**
     * Stores that the consumer is stopped because its cursor is lost. After a restore, the cursor may be beyond the end of the feed. It would become
     * valid again as the store grows, and without the stored stop, the consumer would then skip the new events before the cursor.
     */
    CompletableFuture<Boolean> writeStop(DeliveryStore.CursorLost lost) {
        // Alarms are computed from the current states, so lost events do not matter, and their worker needs no
        // operator. It continues from the end of the feed. The new position has no alarm progress, so the worker
        // computes the alarms of all entities again.
        if (alarms != null)
            return host.store()
                    .feedEnd()
                    .thenCompose(end -> log.write(
                            ConsumerPosition.newBuilder().setCursor(end).build()));
        return log.write(stored.toBuilder().setStopped(Positions.lost(lost)).build());
    }
}
