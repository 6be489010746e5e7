package dev.parvi.core.alarms;

import dev.parvi.core.delivery.Activity;
import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.delivery.WorkerHost.Observer.Part;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.time.Moment;
import dev.parvi.core.timers.Schedule.Change;
import dev.parvi.core.timers.Schedule.Postponement;
import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.entity.Alarms;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.Entity;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.protobuf.NextAlarm;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the entities whose timers are due, and moves each timer to the time in its answer. Not thread-safe.
 *
 * <p>A boundary in time divides the timers into <i>current</i> and <i>overdue</i> ones. Both kinds have their own reads and places. If the current timers are
 * too many, the boundary passes them, so no number of earlier alarms delays a later one by more than a moment.
 */
final class DueAlarms {
    private static final int PAGE = 256;
    /** An overdue alarm may set a current one, so the current alarms must be faster. */
    private static final int CURRENT_PLACES = 64;

    private static final int OVERDUE_PLACES = 32;
    /** The boundary stays at least this far behind the clock. */
    private static final Duration CURRENT_FOR = Duration.ofSeconds(1);
    /** The feed may bring a timer after its time. It is still current unless it is older than this. */
    private static final Duration CURRENT_IF_NEW = Duration.ofMinutes(1);
    /** The store is read at least as often, because the clock may have been wrong when the next time was computed. */
    private static final Duration READ_EVERY = Duration.ofSeconds(5);
    /** Timers that are due within this time share their read and their write. */
    private static final Duration READ_PAUSE = Duration.ofMillis(100);

    private static final Duration STORE_PAUSE = Duration.ofSeconds(1);
    /** For an owner whose clock is behind. */
    private static final Duration EARLY_PAUSE = Duration.ofMillis(250);

    private static final Duration OTHER_CODE_PAUSE = Duration.ofMinutes(1);

    private final WorkerHost host;
    private final Entity<?, ?> entity;
    private final int code;
    private final String owner;
    private final FailingAlarms failing;
    private final Consumer<List<Change>> onChanges;
    private final Share current = new Share(CURRENT_PLACES);
    private final Share overdue = new Share(OVERDUE_PLACES);
    private final List<Postponement> later = new ArrayList<>();
    /** One request at a time, so that a read never returns a timer that is being postponed. */
    private @Nullable CompletableFuture<Consumer<Moment>> request;

    private long boundary;
    private long clock;
    private long pausedUntil;
    private boolean hasPostponed;

    /** @param onChanges receives the cancellations. Unlike a removal, a cancellation lets a later pass set a timer with the same revision */
    DueAlarms(
            WorkerHost host,
            Entity<?, ?> entity,
            String owner,
            FailingAlarms failing,
            Consumer<List<Change>> onChanges,
            Moment now) {
        this.host = host;
        this.entity = entity;
        this.code = AlarmWorker.codeOf(entity);
        this.owner = owner;
        this.failing = failing;
        this.onChanges = onChanges;
        this.clock = now.millis();
        this.boundary = clock - CURRENT_FOR.toMillis();
    }

    /** Takes a change that was stored. */
    void onChanged(Change change) {
        failing.onEnded(change.entity());
        if (change.isCancellation()) {
            release(change.entity());
            return;
        }
        if (change.timeMillis() >= clock - CURRENT_IF_NEW.toMillis())
            boundary = Math.min(boundary, change.timeMillis());
        expect(change.timeMillis());
    }

    private void expect(long millis) {
        var share = millis < boundary ? overdue : current;
        share.nextMillis = Math.min(share.nextMillis, millis);
    }

    boolean hasDue() {
        return !current.taken.isEmpty() || !overdue.taken.isEmpty();
    }

    /** Returns the uptime of the next call that is needed. */
    long advance(Moment now) {
        clock = now.millis();
        if (request != null && request.isDone()) finishRequest(request, now);
        current.advance(now);
        overdue.advance(now);
        if (request != null) return Moment.NEVER;
        if (pausedUntil > now.uptime()) return pausedUntil;
        var share = current.readAt(now) <= overdue.readAt(now) ? current : overdue;
        var mayRead = share.readAt(now) <= now.uptime();
        // Under load, there is always something to postpone and something to read, so they take turns.
        hasPostponed = !later.isEmpty() && !(hasPostponed && mayRead);
        if (hasPostponed) request = host.watch(postpone());
        else if (mayRead) request = host.watch(share == current ? readCurrent(now) : readOverdue(now));
        return request == null ? share.readAt(now) : Moment.NEVER;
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
            current.nextMillis = 0;
            overdue.nextMillis = 0;
        }
    }

    private CompletableFuture<Consumer<Moment>> readCurrent(Moment now) {
        var schedule = host.store().schedule();
        var from = boundary;
        var max = current.beginRead(now);
        boundary = now.millis() - CURRENT_FOR.toMillis();
        var next = schedule.between(owner, now.millis() + 1, now.millis() + 2 * WorkerHost.REST.toMillis(), 1);
        return schedule.between(owner, Math.min(from, boundary), now.millis(), max)
                .thenCombine(next, (due, first) -> at -> {
                    first.forEach(timer -> expect(timer.timeMillis()));
                    current.take(due, max);
                    if (due.size() == max) overdue.nextMillis = 0;
                });
    }

    private CompletableFuture<Consumer<Moment>> readOverdue(Moment now) {
        var max = overdue.beginRead(now);
        return host.store()
                .schedule()
                .due(owner, Math.min(boundary - 1, now.millis()), max)
                .thenApply(due -> at -> overdue.take(due, max));
    }

    /** After a failure, the timers are read and their entities asked again. */
    private CompletableFuture<Consumer<Moment>> postpone() {
        var postponed = List.copyOf(later);
        later.clear();
        postponed.forEach(each -> release(each.timer().entity()));
        return host.store()
                .schedule()
                .postpone(owner, postponed)
                .thenApply(stored -> now -> postponed.forEach(each -> expect(each.untilMillis())));
    }

    private void release(String name) {
        current.taken.remove(name);
        overdue.taken.remove(name);
    }

    private Attempt ask(Timer timer, Moment now) {
        var deadline = Instant.ofEpochMilli(now.millis()).plus(RetryPolicy.ATTEMPT_MAX);
        var command =
                Alarms.command(entity.type(), EntityName.parse(timer.entity()).id(), deadline);
        var activity = host.observer().onTimer(timer, command, now.millis() - timer.timeMillis());
        return new Attempt(timer, activity, host.watch(host.client().ask(command.withTrace(activity.traceparent()))));
    }

    private void onAnswered(Attempt attempt, Moment now) {
        var timer = attempt.timer;
        var outcome = attempt.answer
                .exceptionally(failure -> new OutcomeUnknown(failure.toString()))
                .join();
        attempt.activity.end(outcome instanceof Throwable failure ? failure : null);
        if (outcome instanceof CommandOutcome.Completed answer
                && new ShownRevision(answer.revision()).place() >= timer.revision())
            onNext(timer, (NextAlarm) answer.reply(), now);
        else if (outcome instanceof Rejection gone && gone.code() == Rejection.Code.DELETED) cancel(timer);
        else {
            if (FailingAlarms.isOfCode(outcome)) host.observer().onAlarmFailed(timer.entity(), (Rejection) outcome);
            postpone(
                    timer,
                    now.millis() + failing.onFailed(timer.entity(), outcome).toMillis());
        }
    }

    private void onNext(Timer timer, NextAlarm next, Moment now) {
        failing.onEnded(timer.entity());
        var millis = next.getMillis() == Alarms.NONE ? Long.MAX_VALUE : next.getMillis();
        if (next.getCode() != code) millis = Math.min(millis, now.millis() + OTHER_CODE_PAUSE.toMillis());
        if (millis == Long.MAX_VALUE) cancel(timer);
        else postpone(timer, millis > timer.timeMillis() ? millis : now.millis() + EARLY_PAUSE.toMillis());
    }

    private void postpone(Timer timer, long untilMillis) {
        later.add(new Postponement(timer, Math.max(untilMillis, timer.timeMillis() + 1)));
    }

    private void cancel(Timer timer) {
        onChanges.accept(List.of(AlarmWorker.cancellation(timer.entity(), timer.revision())));
    }

    private record Attempt(Timer timer, Activity activity, CompletableFuture<CommandOutcome> answer) {}

    /** The current or the overdue timers. */
    private final class Share {
        private final int places;
        /** By entity, the timers that were read, until their changes are on the way to the store. */
        private final Map<String, Timer> taken = new HashMap<>();

        private final Queue<Timer> waiting = new ArrayDeque<>();
        private final List<Attempt> running = new ArrayList<>();
        /** No stored timer that is not taken is due earlier. */
        private long nextMillis;

        private long lastRead = -READ_PAUSE.toMillis();

        Share(int places) {
            this.places = places;
        }

        void advance(Moment now) {
            for (var each = running.iterator(); each.hasNext(); ) {
                var attempt = each.next();
                if (!attempt.answer.isDone()) continue;
                each.remove();
                onAnswered(attempt, now);
            }
            while (running.size() < places && !waiting.isEmpty()) running.add(ask(waiting.remove(), now));
        }

        /** Returns the uptime of the next read. */
        long readAt(Moment now) {
            if (taken.size() >= PAGE) return Moment.NEVER;
            var every = (host.isQuietSince(lastRead) ? WorkerHost.REST : READ_EVERY).toMillis();
            var dueAt = now.uptime() + Math.min(every, Math.max(nextMillis, now.millis()) - now.millis());
            return Math.clamp(dueAt, lastRead + READ_PAUSE.toMillis(), lastRead + every);
        }

        /** Returns how many timers to read. The taken ones may come first. */
        int beginRead(Moment now) {
            // Timers that are stored from now on lower it again.
            nextMillis = Long.MAX_VALUE;
            lastRead = now.uptime();
            return PAGE + current.taken.size() + overdue.taken.size();
        }

        void take(List<Timer> due, int max) {
            if (due.size() == max) nextMillis = 0;
            for (var timer : due) {
                var known = current.taken.getOrDefault(timer.entity(), overdue.taken.get(timer.entity()));
                if (known == null) {
                    taken.put(timer.entity(), timer);
                    waiting.add(timer);
                } else if (known.revision() != timer.revision()) expect(timer.timeMillis());
            }
        }
    }
}
