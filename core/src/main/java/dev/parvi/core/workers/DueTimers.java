package dev.parvi.core.workers;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.parvi.core.delivery.Activity;
import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.delivery.WorkerHost.Observer.Part;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.HandledEventMarks;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.time.Moment;
import dev.parvi.core.timers.CommandEnvelopes;
import dev.parvi.core.timers.CronTimes;
import dev.parvi.core.timers.Schedule.Change;
import dev.parvi.core.timers.Schedule.Postponement;
import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.core.timers.WorkerTimers;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.Failures;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands of one worker's timers. A timer stays in the store until its command has an outcome, so another worker may send it again, with
 * the same key. A timer that recurs is then postponed to its next time. Not thread-safe.
 *
 * <p>An event may cancel or replace a timer. When a timer is due, the revision of its entity is therefore read from the store, and the timer waits
 * until all events up to it are handled. If the worker has delivered events of the entity, it compares the last handled revision with the revision
 * from the store.
 *
 * <p>Otherwise the entity's last event may still be on its way into the feed. The timer then waits for the longest delay of the feed, and until the
 * worker has read the feed to its end. The time of that event is from another node's clock, so the wait starts when the revision is read, not at the
 * time of the event.
 */
final class DueTimers implements WorkerTimers {
    /** Limits the load after an outage, when many timers are late. */
    private static final int RUNNING_MAX = 64;

    private static final int DUE_MAX = 1_000;

    /**
     * The clock may have been wrong when {@link #nextMillis} was computed, so the timers are read at least this often, unless nothing is being
     * appended to the store.
     */
    private static final Duration READ_EVERY = Duration.ofSeconds(5);

    private static final Duration STORE_PAUSE = Duration.ofSeconds(1);

    /** A read also returns the timers that are due up to this long after the next read. */
    private static final Duration READ_AHEAD = DeliveryStore.FEED_DELAY_MAX.plusSeconds(1);

    private static final Duration SEEN_FOR = Duration.ofMinutes(10);
    private static final int SEEN_MAX = 50_000;

    private static final Duration RETRY_MIN = Duration.ofMillis(250);
    private static final Duration RETRY_MAX = Duration.ofMinutes(5);
    private static final Duration HELD_MIN = Duration.ofSeconds(1);
    private static final Duration HELD_MAX = Duration.ofSeconds(30);

    private final WorkerHost host;
    private final String consumer;
    private final PositionLog log;
    private final String owner;
    private final Lanes lanes;
    private final long startedMillis;
    private final Map<Name, Due> due = new LinkedHashMap<>();
    private final List<Timer> done = new ArrayList<>();
    private final List<Postponement> later = new ArrayList<>();

    /** The number of changes of each timer that are not stored yet. */
    private final Map<Name, Integer> changing = new HashMap<>();

    /** The timers whose changes were stored during the current request. That request may still return the old versions of these timers. */
    private final Set<Name> changed = new HashSet<>();

    /** The revisions that were read for entities with timers, by entity, oldest first. */
    private final Map<String, Seen> seen = new LinkedHashMap<>();

    /** The entities whose timers are due soon, and whose revisions the worker has neither handled nor read. */
    private final Set<String> unseen = new LinkedHashSet<>();

    /** One request at a time, so that a read never returns a timer that is being removed or postponed. */
    private @Nullable CompletableFuture<Consumer<Moment>> request;

    /** A lower bound for the due times of the stored timers that are not in {@link #due}. */
    private long nextMillis;

    private long readAt;
    private Duration readEvery = Duration.ZERO;
    private long pausedUntil;

    /** The uptime up to which the worker has read all events: the start of the last read that reached the end of the feed, minus the feed's delay. */
    private long feedEndAt = -1;

    DueTimers(WorkerHost host, String consumer, PositionLog log, Lanes lanes, Moment now) {
        this.host = host;
        this.consumer = consumer;
        this.log = log;
        this.owner = log.name();
        this.lanes = lanes;
        this.startedMillis = now.millis();
    }

    /** Takes changes that will be stored. The timers that they cancel or replace are no longer sent. */
    @Override
    public void onChanging(List<Change> changes) {
        for (var change : changes) changing.merge(new Name(change.entity(), change.name()), 1, Integer::sum);
        if (!changes.isEmpty()) due.values().removeIf(each -> each.attempt == null && isChanging(each.timer));
    }

    @Override
    public void onChanged(List<Change> changes) {
        for (var change : changes) {
            var name = new Name(change.entity(), change.name());
            changing.computeIfPresent(name, (any, count) -> count == 1 ? null : count - 1);
            if (request != null) changed.add(name);
            if (!change.isCancellation()) nextMillis = Math.min(nextMillis, change.timeMillis());
        }
    }

    @Override
    public void onFeedEnd(Moment begun, long delayMillis) {
        feedEndAt = Math.max(feedEndAt, begun.uptime() - delayMillis);
    }

    @Override
    public boolean hasDue() {
        return !due.isEmpty();
    }

    private boolean isChanging(Timer timer) {
        return Name.isIn(changing.keySet(), timer);
    }

    @Override
    public long advance(Moment now) {
        if (request != null && request.isDone()) finishRequest(request, now);
        var running = (int) due.values().stream().filter(Due::isRunning).count();
        for (var each = due.values().iterator(); each.hasNext(); ) {
            var timer = each.next();
            var wasRunning = timer.isRunning();
            if (timer.isOver(running < RUNNING_MAX, now)) each.remove();
            running += (timer.isRunning() ? 1 : 0) - (wasRunning ? 1 : 0);
        }
        if (request != null) return Moment.NEVER;
        if (pausedUntil > now.uptime()) return pausedUntil;
        var every = host.isQuietSince(readAt)
                ? readEvery.toMillis()
                : Math.min(readEvery.toMillis(), READ_EVERY.toMillis());
        var nextAt = Math.min(readAt + every, now.uptime() + Math.min(every, Math.max(0, nextMillis - now.millis())));
        if (!done.isEmpty() || !later.isEmpty()) request = host.watch(settle());
        else if (running >= RUNNING_MAX || due.size() >= DUE_MAX) return Moment.NEVER;
        else if (nextAt <= now.uptime()) request = host.watch(read(now));
        else if (!unseen.isEmpty()) request = host.watch(look());
        return request == null ? nextAt : Moment.NEVER;
    }

    private void finishRequest(CompletableFuture<Consumer<Moment>> ended, Moment now) {
        request = null;
        var failure = Failures.of(ended);
        if (failure == null) {
            host.observer().onProgress(Part.TIMERS);
            ended.join().accept(now);
        } else {
            host.observer().onBlocked(Part.TIMERS, "cannot read or change its timers: " + failure);
            pausedUntil = now.after(STORE_PAUSE);
            nextMillis = 0;
        }
        changed.clear();
    }

    private CompletableFuture<Consumer<Moment>> read(Moment now) {
        // The result of the read lowers this value again, and so do timers that are stored during the read.
        nextMillis = Long.MAX_VALUE;
        readAt = now.uptime();
        readEvery = host.isQuietSince(readAt) ? WorkerHost.REST : READ_EVERY;
        var max = due.size() + changing.size() + RUNNING_MAX;
        return host.store()
                .schedule()
                .due(owner, now.millis() + readEvery.plus(READ_AHEAD).toMillis(), max)
                .thenApply(timers -> at -> onRead(timers, timers.size() == max, at));
    }

    private void onRead(List<Timer> timers, boolean isFull, Moment now) {
        for (var oldest = seen.values().iterator();
                oldest.hasNext() && oldest.next().inFeedAt < now.uptime() - SEEN_FOR.toMillis(); ) oldest.remove();
        unseen.clear();
        var settled = new HashSet<>(done);
        later.forEach(each -> settled.add(each.timer()));
        for (var timer : timers) {
            var name = new Name(timer.entity(), timer.name());
            var known = due.get(name);
            if (timer.timeMillis() > now.millis() && needsLook(timer.entity())) unseen.add(timer.entity());
            if (timer.timeMillis() > now.millis()) nextMillis = Math.min(nextMillis, timer.timeMillis());
            else if (isChanging(timer) || Name.isIn(changed, timer) || known != null && !known.timer.equals(timer))
                nextMillis = Math.min(nextMillis, now.millis() + RETRY_MIN.toMillis());
            else if (known == null && !settled.contains(timer)) due.put(name, new Due(timer));
        }
        if (isFull)
            nextMillis = Math.min(nextMillis, timers.get(timers.size() - 1).timeMillis());
    }

    private boolean needsLook(String entity) {
        return lanes.handledRevision(entity) == 0 && !seen.containsKey(entity) && seen.size() < SEEN_MAX;
    }

    /**
     * Reads the revisions of entities whose timers are due soon. The wait for the feed starts with this read, so it can be over when the timers are
     * due.
     */
    private CompletableFuture<Consumer<Moment>> look() {
        var heads = new LinkedHashMap<String, CompletableFuture<Long>>();
        unseen.stream()
                .limit(RUNNING_MAX)
                .forEach(entity -> heads.put(entity, host.store().head(entity)));
        unseen.clear();
        return CompletableFuture.allOf(heads.values().toArray(CompletableFuture<?>[]::new))
                .handle((read, failure) -> now -> heads.forEach((entity, head) -> {
                    if (!head.isCompletedExceptionally())
                        seen.put(entity, new Seen(head.join(), now.after(DeliveryStore.FEED_DELAY_MAX)));
                }));
    }

    /** Removes the timers whose commands have an outcome, and postpones the others. */
    private CompletableFuture<Consumer<Moment>> settle() {
        var schedule = host.store().schedule();
        var postponed = List.copyOf(later);
        var removal = done.isEmpty()
                ? CompletableFuture.<Void>completedFuture(null)
                : schedule.remove(owner, List.copyOf(done));
        done.clear();
        later.clear();
        for (var each : postponed) nextMillis = Math.min(nextMillis, each.untilMillis());
        return removal.thenCompose(removed -> postponed.isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : schedule.postpone(owner, postponed))
                .thenApply(stored -> now -> {});
    }

    /** The heads of an entity and of the worker's log of positions. */
    private record Head(long revision, long position) {}

    /** A revision of an entity, and the uptime after which a read of the feed contains its event. */
    private record Seen(long revision, long inFeedAt) {}

    private record Name(String entity, String name) {
        static boolean isIn(Set<Name> names, Timer timer) {
            return names.contains(new Name(timer.entity(), timer.name()))
                    || names.contains(new Name(timer.entity(), Change.ALL));
        }
    }

    /** A timer whose time has come. */
    private final class Due {
        private final Timer timer;
        private @Nullable CompletableFuture<Head> reading;

        /** The revision up to which the events of the entity must be handled, once it is read. */
        private long required = -1;

        /** The head of the worker's log of positions, read after the timer. */
        private long position;

        /** The uptime after which a read of the feed contains the events up to {@link #required}. */
        private long inFeedAt;

        private @Nullable EntityCommand command;
        private @Nullable CronTimes times;
        private @Nullable CompletableFuture<CommandOutcome> attempt;
        private Activity activity = Activity.within("");

        Due(Timer timer) {
            this.timer = timer;
        }

        boolean isRunning() {
            return reading != null || attempt != null;
        }

        /** Takes the next step. Returns true if the timer is to be removed, postponed or read again. */
        boolean isOver(boolean mayStart, Moment now) {
            try {
                if (attempt != null) return attempt.isDone() && onAnswered(attempt, now);
                if (reading != null && !reading.isDone()) return false;
                if (reading != null) onHead(reading.join(), now);
                // The clock was set back.
                if (timer.timeMillis() > now.millis()) {
                    nextMillis = Math.min(nextMillis, timer.timeMillis());
                    return true;
                }
                if (required >= 0 && isHandled()) {
                    if (mayStart) send(now);
                    return false;
                }
                var lane = lanes.of(timer.entity());
                if (lane != null && lane.isDelayed()) return postpone(pause(HELD_MIN, HELD_MAX, now), now);
                if (required < 0 && mayStart) reading = host.watch(readHead());
                return required >= 0 && lane == null && makesRoom(now);
            } catch (InvalidProtocolBufferException | RuntimeException failure) {
                reading = null;
                return retry(Failures.cause(failure).toString(), now);
            }
        }

        private CompletableFuture<Head> readHead() {
            return host.store()
                    .head(timer.entity())
                    .thenCompose(head -> head <= timer.revision()
                            ? CompletableFuture.completedFuture(new Head(head, 0))
                            : host.store().head(owner).thenApply(position -> new Head(head, position)));
        }

        private void onHead(Head head, Moment now) {
            reading = null;
            required = head.revision;
            position = head.position;
            var earlier = seen.get(timer.entity());
            inFeedAt = earlier != null && earlier.revision >= required
                    ? earlier.inFeedAt
                    : now.after(DeliveryStore.FEED_DELAY_MAX);
        }

        /**
         * Returns whether the events that may cancel the timer are handled.
         *
         * <p>Another worker that repeats old events may have stored the timer again, although this worker has already handled its cancellation. Such
         * a write also appends to the log of positions. The timer therefore waits until this worker has read that log up to {@link #position}, and so
         * has noticed the other worker.
         */
        private boolean isHandled() {
            var handled = Math.max(timer.revision(), lanes.handledRevision(timer.entity()));
            return log.head() >= position
                    && (handled >= required || feedEndAt >= inFeedAt && lanes.of(timer.entity()) == null);
        }

        /**
         * Postpones this timer until the feed contains its entity's events, if many timers are due. After an outage, more timers wait for the feed
         * than {@link #due} can hold. A postponed timer waits in the store instead, so that the next timers can be read and begin their wait too.
         */
        private boolean makesRoom(Moment now) {
            if (due.size() < DUE_MAX / 2 || seen.size() >= SEEN_MAX || inFeedAt <= now.uptime()) return false;
            seen.put(timer.entity(), new Seen(required, inFeedAt));
            return later.add(new Postponement(timer, now.millis() + inFeedAt - now.uptime()));
        }

        private void send(Moment now) throws InvalidProtocolBufferException {
            var stored = CommandEnvelopes.in(timer);
            var clock = Instant.ofEpochMilli(now.millis());
            // An origin needs the revision that clients see, which differs from the stored revision only after a
            // restore. A timer without an origin was stored before any restore, so its stored revision is used.
            var origin = stored.getOrigin().isEmpty()
                    ? Origin.ofEvent(consumer, timer.revision(), timer.entity())
                    : new Origin(stored.getOrigin());
            var opened = CommandEnvelopes.open(stored, host::type)
                    .withOrigin(origin)
                    .withDeadline(clock.plus(RetryPolicy.ATTEMPT_MAX));
            times = CommandEnvelopes.timesOf(stored);
            var sent = times == null ? opened : times.latest(opened, clock);
            command = sent;
            activity = host.observer()
                    .onTimer(timer, sent, now.millis() - sent.notBefore().toEpochMilli());
            attempt = host.watch(ask(sent.withTrace(activity.traceparent())));
        }

        /**
         * Sends the command. The receiver may reject its key as expired. If the command was executed before, that rejection is the outcome. Otherwise
         * the timer is only late, and the command is sent again with a later key time.
         */
        private CompletableFuture<CommandOutcome> ask(EntityCommand sent) {
            return host.client()
                    .ask(sent)
                    .thenCompose(outcome -> !HandledEventMarks.isExpired(outcome)
                            ? CompletableFuture.completedFuture(outcome)
                            : HandledEventMarks.judge(host.store(), sent)
                                    .thenCompose(verdict -> verdict.wasHandled()
                                            ? CompletableFuture.completedFuture(outcome)
                                            : ask(verdict.later())));
        }

        /**
         * Takes the result of an attempt. {@code KEY_REUSED} is final here: it means that the timer already had its outcome, and a repeated delivery
         * of the event has then set the timer again with a different command.
         */
        private boolean onAnswered(CompletableFuture<CommandOutcome> answer, Moment now) {
            attempt = null;
            var sent = Objects.requireNonNull(command);
            var outcome = answer.exceptionally(failure -> new OutcomeUnknown(failure.toString()))
                    .join();
            var isUsed = outcome instanceof Rejection rejection && rejection.code() == Rejection.Code.KEY_REUSED;
            var isFinal = isUsed || RetryPolicy.of(sent, outcome) == RetryPolicy.Verdict.FINAL;
            activity.end(!isFinal && outcome instanceof Throwable failure ? failure : null);
            if (!isFinal) return retry(outcome.toString(), now);
            host.observer().onTimerAnswered(timer);
            if (outcome instanceof Rejection rejection)
                activity.run(() -> host.observer().onRejected(sent, rejection, false));
            if (times == null || outcome instanceof Rejection gone && gone.code() == Rejection.Code.DELETED)
                return done.add(timer);
            return later.add(
                    new Postponement(timer, times.after(sent.notBefore()).toEpochMilli()));
        }

        private boolean retry(String reason, Moment now) {
            activity.run(() -> host.observer()
                    .warn("sends the scheduled command \"" + timer.name() + "\" of " + timer.entity() + " again later: "
                            + reason));
            var pause = pause(RETRY_MIN, RETRY_MAX, now);
            host.observer().onTimerFailed(timer, pause);
            return postpone(pause, now);
        }

        /**
         * Returns a pause that equals the time since the command could first be sent, limited by the bounds. Each pause adds to that time, so the
         * pause doubles with each attempt.
         */
        private Duration pause(Duration min, Duration max, Moment now) {
            var since = now.millis() - Math.max(scheduledMillis(), startedMillis);
            return Duration.ofMillis(Math.clamp(since, min.toMillis(), max.toMillis()));
        }

        private boolean postpone(Duration pause, Moment now) {
            return later.add(
                    new Postponement(timer, Math.max(now.millis() + pause.toMillis(), timer.timeMillis() + 1)));
        }

        private long scheduledMillis() {
            if (command != null) return command.notBefore().toEpochMilli();
            try {
                return CommandEnvelopes.in(timer).getNotBeforeMillis();
            } catch (InvalidProtocolBufferException damaged) {
                return 0;
            }
        }
    }
}
