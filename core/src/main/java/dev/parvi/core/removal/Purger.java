package dev.parvi.core.removal;

import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.delivery.WorkerLoop;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.time.Moment;
import dev.parvi.entity.Origin;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.HeldEntity;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Finds the deletions, erasures and expiries of one type in a quarter of the feed, and has the {@link Remover} purge them. It stores its cursor and
 * the purges that wait as the position of a consumer does, so operators see and force them with the same commands.
 */
public final class Purger implements WorkerLoop {
    private static final String NAME = DataKind.OWN + "purge-";
    private static final int PAGE = 500;

    /** A position lists the purges, and stores limit its size. */
    private static final int WAITING_MAX = 10_000;

    /** Lets consumers receive the event, and copies that may only read, and so claim nothing, read the data. */
    private static final Duration DELAY = DeliveryStore.FEED_DELAY_MAX;

    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(30);
    private static final Duration CHECKED_EVERY = Duration.ofSeconds(5);

    /** A store may delete what is behind an old cursor. It is stored more often while the feed has more, so that a failure undoes little. */
    private static final Duration STORED_EVERY = Duration.ofMinutes(1);

    /** A purge usually waits for a few attempts. */
    public static final int ATTEMPTS_USUAL = 3;

    private final String type;
    private final int quarter;
    private final WorkerHost host;
    private final DeliveryStore store;
    private final PositionLog log;
    private final Map<String, Waiting> waiting = new LinkedHashMap<>();

    /** The work of one round, during which only its stages use this object. It returns whether more is to be done at once. */
    private @Nullable CompletableFuture<Boolean> round;

    /** Null if the position must be read. */
    private @Nullable ConsumerPosition stored;

    private String cursor = "";
    private long nextAt;
    private long checkedAt;
    private long storedAt;
    private boolean isAtEnd;
    private boolean isStopping;

    public Purger(String type, int quarter, WorkerHost host) {
        this.type = type;
        this.quarter = quarter;
        this.host = host;
        this.store = host.store();
        this.log = new PositionLog(store, nameOf(type), quarter);
    }

    /** Returns the name under which operators see the purges of a type. */
    public static String nameOf(String type) {
        return NAME + type;
    }

    public static boolean isName(String name) {
        return name.startsWith(NAME);
    }

    /** Returns whether the owner of a deleted entity can remove its events at once, because no consumer and no running copy has to do with it. */
    public static CompletableFuture<Boolean> isUnused(DeliveryStore store, String entity, long tombstone) {
        var isUnused = new AtomicBoolean();
        return store.consumersOf(EntityName.parse(entity).type())
                .thenCombine(
                        store.head(DataKind.OUTCOMES.logOf(entity)),
                        (declared, outcomes) -> declared.isEmpty() && outcomes == 0)
                .thenCombine(
                        Copies.read(store),
                        (mayBe, copies) ->
                                mayBe && copies.runningWithout(Long.MAX_VALUE).isEmpty())
                .thenCompose(mayBe -> {
                    isUnused.set(mayBe);
                    // The outcome of a consumer's command may be stored only with its events, and not in the log of
                    // outcomes.
                    return LogPages.scan(store, entity, 1, mayBe ? tombstone - 1 : 0, event -> {
                        isUnused.set(!Origin.of(event.event().getOutcome()).hasFinalOutcomes());
                        return isUnused.get();
                    });
                })
                .thenApply(done -> isUnused.get());
    }

    /** Purges at once what this event has removed, for a store that has no other process. Fails if a consumer still needs the data. */
    public static CompletableFuture<Void> purge(DeliveryStore store, Logs.Entry event, long nowMillis) {
        var remover = new Remover(store, nowMillis);
        return remover.jobOf(Removal.purge(event.log(), event.revision(), event.isTombstone(), false))
                .thenCompose(job -> remover.run(List.of(job))
                        .thenCompose(done ->
                                job.failure == null ? Futures.done() : CompletableFuture.failedFuture(job.failure)));
    }

    @Override
    public long advance(Moment now) {
        var running = round;
        // A long history may take minutes. Each request of the store has its own time limit.
        if (running != null) host.observer().onProgress(WorkerHost.Observer.Part.EVENTS);
        if (running != null && !running.isDone()) return now.after(CHECKED_EVERY);
        round = null;
        if (running != null) {
            var failure = Failures.of(running);
            if (failure != null) return restart(failure, now);
            host.observer().onHeld((int)
                    waiting.values().stream().filter(Waiting::isHeld).count());
            isAtEnd = !running.join();
            nextAt = !isAtEnd ? now.uptime() : now.after(PAUSE_MIN);
        }
        if (isStopping) {
            host.observer().onHeld(0);
            return Moment.NEVER;
        }
        if (nextAt > now.uptime()) return nextAt;
        var restEnd = checkedAt + WorkerHost.REST.toMillis();
        if (stored != null && waiting.isEmpty() && isAtEnd && host.isQuietSince(checkedAt) && restEnd > now.uptime())
            return restEnd;
        round = host.watch(check(now)
                .thenCompose(current -> read(now))
                .thenCompose(hasMore ->
                        purge(now).thenCompose(done -> save(hasMore, now)).thenApply(done -> hasMore || isDue(now))));
        return now.after(CHECKED_EVERY);
    }

    @Override
    public long restart(Throwable failure, Moment now) {
        if (!isStopping)
            host.observer()
                    .onBlocked(
                            WorkerHost.Observer.Part.EVENTS,
                            "failed, and continues from its stored position: " + Failures.cause(failure));
        stored = null;
        nextAt = now.after(PAUSE_MIN.multipliedBy(2));
        return now.uptime();
    }

    @Override
    public void stop() {
        isStopping = true;
    }

    @Override
    public boolean hasEnded() {
        return isStopping && round == null;
    }

    /** An operator or another node may have changed the position. */
    private CompletableFuture<Void> check(Moment now) {
        if (stored != null && waiting.isEmpty() && now.uptime() - checkedAt < CHECKED_EVERY.toMillis())
            return Futures.done();
        checkedAt = now.uptime();
        return (stored == null ? CompletableFuture.completedFuture(true) : log.isOutdated())
                .thenCompose(isOutdated -> !isOutdated
                        ? Futures.done()
                        : log.recover().thenAccept(found -> {
                            var position = found.orElse(ConsumerPosition.getDefaultInstance());
                            waiting.clear();
                            position.getHeldList()
                                    .forEach(held -> waiting.put(held.getEntity(), new Waiting(held.toBuilder(), now)));
                            cursor = position.getCursor();
                            stored = position;
                            storedAt = found.isPresent() ? now.uptime() : now.uptime() - STORED_EVERY.toMillis();
                        }));
    }

    /** Returns whether the feed has more events. After a restore, everything is purged again. */
    private CompletableFuture<Boolean> read(Moment now) {
        if (waiting.size() >= WAITING_MAX) return CompletableFuture.completedFuture(false);
        return store.feed(quarter, type, cursor, PAGE)
                .thenApply(page -> {
                    for (var event : page.events()) if (event.endsPast()) add(event.log(), event.revision(), now);
                    cursor = page.next();
                    return !page.isLast();
                })
                .exceptionallyCompose(failure -> {
                    if (!(Failures.cause(failure) instanceof DeliveryStore.CursorLost))
                        return CompletableFuture.failedFuture(failure);
                    cursor = "";
                    return CompletableFuture.completedFuture(true);
                });
    }

    /** A later purge follows one that waits, so that an entity which erases often is purged at all. */
    private void add(String entity, long revision, Moment now) {
        var held = waiting.computeIfAbsent(
                        entity,
                        first -> new Waiting(
                                HeldEntity.newBuilder()
                                        .setEntity(entity)
                                        .setRevision(revision)
                                        .setRetryMillis(now.millis() + DELAY.toMillis())
                                        .setFailure(
                                                "the purge waits until all consumers can have received the deletion"),
                                now))
                .held;
        held.setLastRevision(Math.max(held.getLastRevision(), revision));
    }

    private boolean isDue(Moment now) {
        return waiting.values().stream().anyMatch(each -> each.dueAt <= now.uptime());
    }

    private CompletableFuture<Void> purge(Moment now) {
        var due = waiting.values().stream()
                .filter(each -> each.dueAt <= now.uptime())
                .sorted(Comparator.comparingLong(each -> each.dueAt))
                .limit(PAGE)
                .toList();
        var remover = new Remover(store, now.millis());
        return Futures.atOnce(
                        due,
                        Remover.PARALLEL,
                        each -> removalOf(each.held)
                                .thenCompose(remover::jobOf)
                                .thenAccept(each::begin)
                                .exceptionally(failure -> {
                                    each.postpone(Failures.cause(failure), RemovalJob.UNMARKED, false, now);
                                    return null;
                                }))
                .thenApply(done -> due.stream().filter(each -> each.job != null).toList())
                .thenCompose(prepared -> remover.run(
                                prepared.stream().map(Waiting::job).toList())
                        .thenRun(() -> prepared.forEach(each -> end(each, now))));
    }

    /** A position may hold an event that ends no past. The last event of the entity then shows what to remove. */
    private CompletableFuture<Removal> removalOf(HeldEntity.Builder held) {
        var entity = held.getEntity();
        return LogPages.first(store, entity, held.getRevision(), held.getRevision())
                .thenCompose(found -> found.isEmpty() || found.get().endsPast()
                        ? CompletableFuture.completedFuture(found)
                        : store.last(entity))
                .thenApply(found -> Removal.purge(
                        entity,
                        found.map(event -> event.isTombstone()
                                        ? event.revision()
                                        : event.event().getForgotten())
                                .orElse(held.getRevision()),
                        found.filter(Logs.Entry::isTombstone).isPresent(),
                        held.getForced()));
    }

    private void end(Waiting each, Moment now) {
        var job = each.job();
        var held = each.held;
        if (job.failure != null) each.postpone(job.failure, RemovalJob.UNMARKED, false, now);
        else if (!job.copy.isEmpty())
            each.postpone(job.removal.waitsFor("the next cut of " + job.copy), job.mark, true, now);
        else {
            host.observer().onHandled();
            waiting.remove(held.getEntity());
            if (held.getLastRevision() > Math.max(held.getRevision(), job.removal.place()))
                add(held.getEntity(), held.getLastRevision(), now);
        }
        each.job = null;
    }

    private CompletableFuture<Void> save(boolean isBehind, Moment now) {
        var before = Objects.requireNonNull(stored);
        var position = ConsumerPosition.newBuilder()
                .setCursor(cursor)
                .addAllHeld(Positions.shortened(
                        waiting.values().stream().map(each -> each.held.build()).toList()))
                .build();
        var rests = !isBehind && host.isQuietSince(now.uptime());
        if (position.getHeldList().equals(before.getHeldList())
                && ((position.equals(before) || rests) && log.head() > 0
                        || now.uptime() - storedAt < (isBehind ? CHECKED_EVERY : STORED_EVERY).toMillis()))
            return Futures.done();
        storedAt = now.uptime();
        return log.write(position).thenAccept(isStored -> stored = isStored ? position : null);
    }

    /** A purge that is not done. */
    private final class Waiting {
        private final HeldEntity.Builder held;
        private long dueAt;
        private long mark = RemovalJob.UNMARKED;
        private long markedAt;
        private @Nullable RemovalJob job;

        Waiting(HeldEntity.Builder held, Moment now) {
            this.held = held;
            this.markedAt = now.uptime();
            this.dueAt = held.getForced() ? now.uptime() : now.after(DELAY);
        }

        void begin(RemovalJob next) {
            next.mark = mark;
            job = next;
        }

        RemovalJob job() {
            return Objects.requireNonNull(job);
        }

        /** @param isExpected whether a short wait is no failed attempt, as for the cut of a copy */
        void postpone(Throwable reason, long since, boolean isExpected, Moment now) {
            if (since != mark) markedAt = now.uptime();
            mark = since;
            var isUsual = isExpected && now.uptime() - markedAt < Copies.LAG_USUAL.toMillis();
            if (!isUsual) held.setAttempts(held.getAttempts() + 1);
            var pause =
                    isUsual ? PAUSE_MIN.multipliedBy(2) : RetryPolicy.pause(held.getAttempts(), PAUSE_MIN, PAUSE_MAX);
            dueAt = now.after(pause);
            held.setFailure(Positions.failureOf(reason)).setRetryMillis(now.millis() + pause.toMillis());
            if (!isUsual && isHeld()) host.observer().onFailed(held.build(), reason);
        }

        boolean isHeld() {
            return held.getAttempts() > ATTEMPTS_USUAL;
        }
    }
}
