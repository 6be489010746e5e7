package dev.parvi.core.removal;

import com.google.protobuf.Message;
import dev.parvi.core.delivery.StepLog;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.OutcomeLog;
import dev.parvi.core.outcomes.RemovalLog;
import dev.parvi.core.outcomes.RemovedKeys;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.Expiry;
import dev.parvi.protobuf.IdleEntity;
import dev.parvi.protobuf.OutcomeEntry;
import dev.parvi.protobuf.RemovalEntry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** What a pass does with one log of a type with retention: the events of an entity, or one of Parvi's own logs about it. */
final class LogUpkeep {
    private final DeliveryStore store;
    private final EntityClient client;
    private final EntityType<?, ?> type;
    private final Removal removal;
    private final DeliveryStore.Extent log;
    private final String entity;
    private final InstantSource clock;

    LogUpkeep(RetentionPass.Setting setting, Removal removal, DeliveryStore.Extent log) {
        this.store = setting.store();
        this.client = setting.client();
        this.type = setting.type();
        this.clock = setting.clock();
        this.removal = removal;
        this.log = log;
        this.entity = EntityLogs.entityOf(log.log());
    }

    /** Fails with {@link Withheld} if old data is still needed. */
    CompletableFuture<Void> run() {
        var name = log.log();
        if (name.equals(entity)) return withLast(this::events);
        return removal.complete(log).thenCompose(done -> ownLog(name));
    }

    private CompletableFuture<Void> ownLog(String name) {
        if (log.removed() == log.head()) return Futures.done();
        if (name.startsWith(OutcomeLog.PREFIX)) return outcomes();
        if (name.startsWith(RemovalLog.PREFIX)) return copies();
        if (name.startsWith(RemovedKeys.PREFIX)) return digests();
        return name.startsWith(StepLog.PREFIX) ? steps() : Futures.done();
    }

    private CompletableFuture<Void> withLast(Function<Logs.Entry, CompletableFuture<Void>> work) {
        return store.read(log.log(), log.head(), log.head(), 1)
                .thenCompose(last -> last.isEmpty() ? Futures.done() : work.apply(last.get(0)));
    }

    /** Deleted entities are left to the purge. */
    private CompletableFuture<Void> events(Logs.Entry last) {
        if (CommandPipeline.isTombstone(last.event())) return Futures.done();
        var keep = type.retention().keep();
        var removed = keep == null || log.removed() + 1 == log.head()
                ? Futures.done()
                : removal.removeOld(
                        log,
                        entity,
                        keep,
                        entry -> entry.event().hasCheckpoint() ? entry.revision() - 1 : 0,
                        LogUpkeep::activeAt,
                        place -> requireHandled(place + 1));
        // Other entities complete it with their next removal.
        var completed = last.event().hasCheckpoint() && log.removed() + 1 == log.head()
                ? removal.complete(log)
                : Futures.done();
        return CompletableFuture.allOf(removed, completed).thenCompose(done -> ifIdle(last));
    }

    /** The consumers are read each time, because a release may just have added one. */
    private CompletableFuture<Void> requireHandled(long place) {
        return store.consumersOf(type.name())
                .thenCompose(consumers -> removal.progress().requireHandled(consumers, entity, place));
    }

    private static long activeAt(Logs.Entry entry) {
        var idle = IdleEntity.getDefaultInstance();
        return entry.has(idle) ? entry.payload(idle).getSinceMillis() : Removal.ageFrom(entry.event());
    }

    private CompletableFuture<Void> ifIdle(Logs.Entry last) {
        if (OwnEvents.isExpiry(last.event())) return Futures.done();
        var expireAfter = type.retention().expireAfter();
        var keep = type.retention().keep();
        // The time of a key does not delay the expiry, which keeps a digest of the key.
        var since =
                OwnEvents.isOwn(last.event()) ? activeAt(last) : last.event().getTimeMillis();
        var expires = expireAfter != null && removal.isOlder(since, expireAfter)
                ? mayExpire(since)
                : CompletableFuture.completedFuture(false);
        return expires.thenCompose(isExpiring -> {
            if (isExpiring) return send(Expiry.getDefaultInstance(), last);
            var needsCheckpoint =
                    keep != null && removal.isOlder(activeAt(last), keep) && !OwnEvents.isOwn(last.event());
            return needsCheckpoint
                    ? send(IdleEntity.newBuilder().setSinceMillis(since).build(), last)
                    : Futures.done();
        });
    }

    /** An entity is not idle while a process may still continue with it. Timers are stored before their events count as handled. */
    private CompletableFuture<Boolean> mayExpire(long since) {
        if (!removal.isCopied(since)) {
            removal.reportCopies();
            return CompletableFuture.completedFuture(false);
        }
        var hasTimers = new AtomicBoolean();
        return requireHandled(log.head())
                .thenCompose(handled -> removal.progress().consumersOf(type.name()))
                .thenCompose(consumers -> Futures.inTurn(
                        consumers,
                        consumer -> removal.progress()
                                .timersOf(consumer, entity)
                                .thenAccept(timers -> hasTimers.compareAndSet(false, !timers.isEmpty()))))
                .thenApply(read -> !hasTimers.get());
    }

    private CompletableFuture<Void> send(Message own, Logs.Entry last) {
        var deadline = clock.instant().plus(RetryPolicy.ATTEMPT_MAX);
        return client.ask(OwnEvents.command(type, EntityName.parse(entity).id(), own, last.shownRevision(), deadline))
                .thenAccept(outcome -> {
                    var hasChanged = outcome instanceof Rejection rejection
                            && (rejection.code() == Rejection.Code.REVISION_MISMATCH
                                    || rejection.code() == Rejection.Code.DELETED);
                    if (!hasChanged && outcome instanceof Throwable failure)
                        throw new Withheld("the idle entity has not stored its state: " + failure.getMessage());
                });
    }

    /** The last entry must remain. An outcome without an origin is what remains of a deleted entity, for ever. */
    private CompletableFuture<Void> outcomes() {
        return removal.removeOld(
                        log,
                        entity,
                        window(),
                        entry -> entry.event().hasOutcome()
                                        && !entry.event().getOutcome().hasOrigin()
                                ? -1
                                : Math.min(entry.revision(), log.head() - 1),
                        LogUpkeep::decidedAt,
                        last -> Futures.done())
                .thenCompose(done -> withLast(this::replaceIfOld));
    }

    private static long decidedAt(Logs.Entry entry) {
        var none = OutcomeEntry.getDefaultInstance();
        var intent = entry.has(none) ? entry.payload(none).getEventsList() : List.<EventRecord>of();
        return intent.isEmpty() ? Removal.ageFrom(entry.event()) : intent.get(0).getTimeMillis();
    }

    /** Appends an empty entry, so that the next pass can remove this one. An intent must remain the last entry until events follow it. */
    private CompletableFuture<Void> replaceIfOld(Logs.Entry last) {
        var entry = last.payload(OutcomeEntry.getDefaultInstance());
        var hasContent = last.event().getOutcome().hasOrigin() || entry.getEventsCount() > 0;
        if (!hasContent || !removal.isOlder(decidedAt(last), window())) return Futures.done();
        return store.head(entity)
                .thenCompose(head -> entry.getEventsCount() > 0 && head <= entry.getRevision()
                        ? Futures.done()
                        : new OutcomeLog(store, log.log(), last.revision(), entry)
                                .append(entry.getRevision(), List.of(), List.of())
                                .thenAccept(after -> {}));
    }

    /** The last entry must remain, so an old copy gets a successor. */
    private CompletableFuture<Void> copies() {
        return removal.removeOld(
                        log,
                        entity,
                        window(),
                        entry -> Math.min(entry.revision(), log.head() - 1),
                        entry -> Removal.ageFrom(entry.event()),
                        last -> Futures.done())
                .thenCompose(done -> withLast(
                        last -> last.event().hasOutcome() && removal.isOlder(Removal.ageFrom(last.event()), window())
                                ? RemovalLog.read(store, entity)
                                        .thenCompose(read -> read.advance(RemovalEntry.getDefaultInstance()))
                                        .thenAccept(isStored -> {})
                                : Futures.done()));
    }

    private CompletableFuture<Void> digests() {
        return store.head(entity)
                .thenCompose(head -> store.read(entity, Math.max(1, head), head, 1))
                .thenCompose(last -> last.stream().anyMatch(Logs.Entry::isTombstone)
                        ? RemovedKeys.purge(store, log.log(), log.removed(), log.head())
                        : Futures.done());
    }

    private CompletableFuture<Void> steps() {
        return store.read(entity, 1, Long.MAX_VALUE, 1)
                .thenCompose(first -> first.isEmpty() || !first.get(0).event().hasCheckpoint()
                        ? Futures.done()
                        : StepRemoval.leading(
                                store, log.log(), log.head(), first.get(0).revision()));
    }

    private Duration window() {
        return Objects.requireNonNull(type.retention().window());
    }
}
