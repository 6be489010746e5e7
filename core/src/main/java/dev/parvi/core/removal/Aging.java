package dev.parvi.core.removal;

import com.google.protobuf.Message;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.logs.RemovalReason;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.Expiry;
import dev.parvi.protobuf.IdleEntity;
import dev.parvi.protobuf.schema.Retention;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What time does to the logs of a type with retention: old entries go, and idle entities store their state or expire. */
public final class Aging {
    /** A pass takes about an eighth of a log, and reads on to the first event that is not old. */
    private static final int PREFETCHED_SHARE = 2;

    private static final int PREFETCHED_MIN = 8;
    private static final int PREFETCHED_MAX = 48;

    private final RetentionPass.Setting setting;
    private final DeliveryStore store;
    private final Retention retention;
    private final long nowMillis;
    private final Remover remover;
    private final Map<DeliveryStore.Range, List<Logs.Entry>> prefetched = new HashMap<>();
    private final Map<String, Throwable> problems = new ConcurrentSkipListMap<>();

    /** An instance serves one call. The retention must have a window. */
    public Aging(RetentionPass.Setting setting) {
        this.setting = setting;
        this.store = setting.store();
        this.retention = setting.retention();
        this.nowMillis = setting.clock().millis();
        this.remover = new Remover(store, nowMillis);
    }

    /** Works on all logs of one entity. Returns why old data remains, by log. */
    public CompletableFuture<Map<String, Throwable>> of(String entity) {
        return remover.jobOf(Removal.byAge(entity, 0)).thenCompose(all -> of(all.logs, false));
    }

    /** @param mayBeInterrupted whether a removal from these logs may have ended after the store had only marked their entries */
    CompletableFuture<Map<String, Throwable>> of(List<DeliveryStore.Extent> logs, boolean mayBeInterrupted) {
        var jobs = new ConcurrentSkipListMap<String, RemovalJob>();
        var idle = new ConcurrentSkipListMap<String, Logs.Entry>();
        var wanted = logs.stream()
                .filter(log -> log.removed() < log.head()
                        && DataKind.of(log.log()).on(RemovalReason.AGE) != DataKind.Rule.KEPT)
                .toList();
        var ranges = wanted.stream().flatMap(this::rangesOf).distinct().toList();
        return each(
                        mayBeInterrupted ? logs : List.of(),
                        log -> log.removed() > 0 ? store.erase(log.log(), log.removed()) : Futures.done())
                .thenCompose(completed -> store.prefetch(ranges))
                .thenCompose(found -> {
                    for (var n = 0; n < ranges.size(); n++) prefetched.put(ranges.get(n), found.get(n));
                    return each(
                            wanted,
                            log -> removalOf(log, idle)
                                    .thenAccept(
                                            removal -> removal.ifPresent(due -> jobs.put(log.log(), jobOf(due, log)))));
                })
                .thenCompose(prepared -> remover.run(List.copyOf(jobs.values())))
                .thenCompose(removed -> {
                    jobs.forEach((log, job) ->
                            Optional.ofNullable(job.problem()).ifPresent(problem -> problems.put(log, problem)));
                    return idle.isEmpty()
                            ? Futures.done()
                            : remover.copies()
                                    .thenCompose(copies -> each(
                                            wanted.stream()
                                                    .filter(log -> idle.containsKey(log.log()))
                                                    .toList(),
                                            log -> onIdle(Objects.requireNonNull(idle.get(log.log())), copies)));
                })
                .thenApply(done -> problems);
    }

    private CompletableFuture<Void> each(
            List<DeliveryStore.Extent> logs, Function<DeliveryStore.Extent, CompletableFuture<Void>> task) {
        return Futures.atOnce(
                logs,
                Remover.PARALLEL,
                log -> Futures.done().thenCompose(begun -> task.apply(log)).handle((done, failure) -> {
                    if (failure != null) problems.putIfAbsent(log.log(), Failures.cause(failure));
                    return null;
                }));
    }

    private Stream<DeliveryStore.Range> rangesOf(DeliveryStore.Extent log) {
        var entity = DataKind.entityOf(log.log());
        return switch (DataKind.of(log.log()).on(RemovalReason.AGE)) {
            case BEFORE_STATE ->
                hasOlderEvents(log)
                        ? Stream.of(lastOf(log), startOf(log), lastRemovalOf(entity))
                        : Stream.of(lastOf(log));
            case OLD_ENTRIES -> Stream.of(startOf(log));
            default -> Stream.of(startOf(log), firstOf(entity));
        };
    }

    private boolean hasOlderEvents(DeliveryStore.Extent log) {
        return retention.keep() != null && log.removed() + 1 < log.head();
    }

    private static DeliveryStore.Range startOf(DeliveryStore.Extent log) {
        var count = Math.max(PREFETCHED_MIN, Math.min((log.head() - log.removed()) / PREFETCHED_SHARE, PREFETCHED_MAX));
        return new DeliveryStore.Range(log.log(), log.removed() + 1, (int) count);
    }

    private static DeliveryStore.Range lastOf(DeliveryStore.Extent log) {
        return new DeliveryStore.Range(log.log(), log.head(), 1);
    }

    private static DeliveryStore.Range firstOf(String entity) {
        return new DeliveryStore.Range(entity, 1, 1);
    }

    private static DeliveryStore.Range lastRemovalOf(String entity) {
        return new DeliveryStore.Range(DataKind.REMOVED_OUTCOMES.logOf(entity), DeliveryStore.Range.LAST, 1);
    }

    private Optional<Logs.Entry> known(DeliveryStore.Range range) {
        return prefetched.getOrDefault(range, List.of()).stream().findFirst();
    }

    private CompletableFuture<Optional<Logs.Entry>> read(DeliveryStore.Range range, long to) {
        var known = known(range);
        return known.isPresent()
                ? CompletableFuture.completedFuture(known)
                : LogPages.first(store, range.log(), range.from(), to);
    }

    /** Deleted entities are left to the purge. */
    private CompletableFuture<Optional<Removal>> removalOf(DeliveryStore.Extent log, Map<String, Logs.Entry> idle) {
        var entity = DataKind.entityOf(log.log());
        var removal = Removal.byAge(
                entity, nowMillis - Objects.requireNonNull(retention.window()).toMillis());
        return switch (DataKind.of(log.log()).on(RemovalReason.AGE)) {
            case BEFORE_STATE ->
                read(lastOf(log), log.head()).thenApply(found -> {
                    var last = found.filter(event -> !event.isTombstone());
                    last.filter(event -> expires(event) || needsCheckpoint(event))
                            .ifPresent(event -> idle.put(entity, event));
                    return last.filter(any -> hasOlderEvents(log)).map(any -> removal);
                });
            case OLD_ENTRIES -> CompletableFuture.completedFuture(Optional.of(removal));
            default ->
                read(firstOf(entity), Long.MAX_VALUE)
                        .thenApply(
                                first -> Optional.of(first.map(removal::before).orElse(removal)));
        };
    }

    private RemovalJob jobOf(Removal removal, DeliveryStore.Extent log) {
        var job = new RemovalJob(removal, List.of(log));
        job.know(prefetched.getOrDefault(startOf(log), List.of()));
        job.lastRemoval = known(lastRemovalOf(removal.entity())).orElse(null);
        return job;
    }

    /** The time of a key does not delay the expiry, which keeps a digest of the key. */
    private static long idleSince(Logs.Entry last) {
        return OwnEvents.isOwn(last.event())
                ? RemovalPlan.ageFrom(last)
                : last.event().getTimeMillis();
    }

    private boolean expires(Logs.Entry last) {
        return !OwnEvents.isExpiry(last.event()) && isOlder(idleSince(last), retention.expireAfter());
    }

    private boolean needsCheckpoint(Logs.Entry last) {
        return !OwnEvents.isOwn(last.event()) && isOlder(RemovalPlan.ageFrom(last), retention.keep());
    }

    private boolean isOlder(long millis, @Nullable Duration age) {
        return age != null && millis <= nowMillis - age.toMillis();
    }

    private CompletableFuture<Void> onIdle(Logs.Entry last, Copies copies) {
        return (expires(last) ? mayExpire(last, copies) : CompletableFuture.completedFuture(false))
                .thenCompose(mayExpire -> {
                    if (mayExpire) return send(Expiry.getDefaultInstance(), last);
                    return needsCheckpoint(last)
                            ? send(
                                    IdleEntity.newBuilder()
                                            .setSinceMillis(idleSince(last))
                                            .build(),
                                    last)
                            : Futures.done();
                });
    }

    /** An entity is not idle while a process may still continue with it. Timers are stored before their events count as handled. */
    private CompletableFuture<Boolean> mayExpire(Logs.Entry last, Copies copies) {
        var entity = last.log();
        var copy = copies.without(idleSince(last));
        if (copy.isPresent()) {
            require(entity, copies.ifLate(copy.get(), nowMillis));
            return CompletableFuture.completedFuture(false);
        }
        var hasTimers = new AtomicBoolean();
        return awaitParent(entity, copies)
                .thenCompose(done -> remover.progress().read(entity, true, List.of(), copies))
                .thenCompose(others -> {
                    require(entity, others.receiverOf(entity, last.revision()));
                    return Futures.inTurn(
                            others.receivers(),
                            consumer -> remover.progress()
                                    .timersOf(new Dependents.Reader(consumer, entity))
                                    .thenAccept(timers -> hasTimers.compareAndSet(false, !timers.isEmpty())));
                })
                .thenApply(read -> !hasTimers.get());
    }

    /** The turn that has started a process may not have asked for its result yet. */
    private CompletableFuture<Void> awaitParent(String entity, Copies copies) {
        if (!setting.type().isProcess()) return Futures.done();
        return read(firstOf(entity), 1)
                .thenCompose(first -> Futures.inTurn(
                        first.flatMap(Dependents::causeOf).stream().toList(),
                        cause -> remover.progress()
                                .read(entity, false, List.of(Dependents.readerOf(cause)), copies)
                                .thenAccept(others -> require(entity, others.senderOf(first.orElseThrow())))));
    }

    private static void require(String entity, String obstacle) {
        if (!obstacle.isEmpty()) throw Removal.byAge(entity, 0).waitsFor(obstacle);
    }

    private CompletableFuture<Void> send(Message own, Logs.Entry last) {
        var deadline = setting.clock().instant().plus(RetryPolicy.ATTEMPT_MAX);
        return setting.client()
                .ask(OwnEvents.command(
                        setting.type(), EntityName.parse(last.log()).id(), own, last.shownRevision(), deadline))
                .thenAccept(outcome -> {
                    var hasChanged = outcome instanceof Rejection rejection
                            && (rejection.code() == Rejection.Code.REVISION_MISMATCH
                                    || rejection.code() == Rejection.Code.DELETED);
                    if (!hasChanged && outcome instanceof Throwable failure)
                        throw new Withheld("the idle entity has not stored its state: " + failure.getMessage());
                });
    }
}
