package dev.parvi.entity.delivery;

import dev.parvi.entity.Origin;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.outcomes.Logs;
import dev.parvi.entity.outcomes.OutcomeLog;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Generations;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to remove the data of a deleted entity. Any step can be repeated.
 *
 * <p>Two kinds of consumers must be done first: those that receive the entity's events, and those that have sent it commands and may still need the
 * replies. The outcomes of these commands remain without their content, because a reset would otherwise turn a completed command into a rejected one.
 */
final class Purge {
    private static final int PAGE = 200;
    private static final Pattern EVENT = Pattern.compile("([^/]+)/(\\d{1,18})/(([^/]+)/.+)", Pattern.DOTALL);
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final DeliveryStore store;
    private final String type;
    private final String entity;
    private final long tombstone;
    private final long shownTombstone;

    /** Each step waits for the one before, so the maps need no lock. */
    private final Map<String, CompletableFuture<Backlog>> backlogs = new HashMap<>();

    private final Map<String, CompletableFuture<List<String>>> consumers = new HashMap<>();
    private volatile @Nullable OutcomeLog log;

    Purge(DeliveryStore store, String type, String entity, long shownTombstone) {
        this.store = store;
        this.type = type;
        this.entity = entity;
        this.tombstone = Generations.stored(shownTombstone);
        this.shownTombstone = shownTombstone;
    }

    /** Fails with {@link Withheld} if a consumer still needs the data, unless it is forced. */
    CompletableFuture<Void> run(boolean isForced) {
        return consumersOf(type)
                .thenCompose(receivers -> inTurn(
                                isForced ? List.of() : receivers,
                                consumer -> require(consumer, type, entity, tombstone))
                        .thenCompose(handled -> OutcomeLog.read(store, entity))
                        .thenCompose(read -> {
                            log = read;
                            return (isForced ? DONE : outcomes(read, page -> inTurn(page, this::requireSender)))
                                    .thenCompose(done -> outcomes(read, page -> keep(page, isForced)))
                                    .thenCompose(done -> eraseOutcomes(read));
                        })
                        .thenCompose(done -> store.erase(entity, tombstone - 1))
                        .thenCompose(done ->
                                inTurn(receivers, consumer -> StepLog.erase(store, consumer, entity, shownTombstone))));
    }

    /** Earlier releases have stored the outcomes of consumers' commands only with the events. */
    CompletableFuture<Boolean> isUnused() {
        return consumersOf(type)
                .thenCombine(
                        store.head(OutcomeLog.PREFIX + entity),
                        (declared, outcomes) -> declared.isEmpty() && outcomes == 0)
                .thenCompose(mayBe -> {
                    var isUnused = new AtomicBoolean(mayBe);
                    return pages(entity, 1, mayBe ? tombstone - 1 : 0, outcomes -> {
                                if (!outcomes.isEmpty()) isUnused.set(false);
                                return DONE;
                            })
                            .thenApply(done -> isUnused.get());
                });
    }

    private CompletableFuture<List<String>> consumersOf(String entityType) {
        return consumers.computeIfAbsent(entityType, store::consumersOf);
    }

    private CompletableFuture<Void> require(String consumer, String entityType, String source, long revision) {
        return backlog(consumer, entityType, store.workerOf(source))
                .thenCompose(backlog -> backlog.equals(Backlog.DIVIDED)
                        ? backlog(consumer, entityType, Workers.partOf(store.sliceOf(source)))
                        : CompletableFuture.completedFuture(backlog))
                .thenCompose(backlog -> backlog.waitsFor(store, source, revision))
                .thenAccept(reason -> {
                    if (!reason.isEmpty())
                        throw new Withheld("the purge waits for the consumer " + consumer + ", which " + reason);
                });
    }

    private CompletableFuture<Backlog> backlog(String consumer, String entityType, int worker) {
        return backlogs.computeIfAbsent(
                consumer + "/" + worker, first -> Backlog.read(store, consumer, entityType, worker));
    }

    private CompletableFuture<Void> requireSender(Logs.Entry entry) {
        var event = EVENT.matcher(originOf(entry.event().getOutcome()).name());
        // A sender that has only learned of the deletion loses nothing, and must not be able to delay it.
        var code = entry.event().getOutcome().getRejection().getCode();
        if (!event.matches() || code.equals(Rejection.Code.DELETED.name())) return DONE;
        return consumersOf(event.group(4))
                .thenCompose(declared -> declared.contains(event.group(1))
                        ? require(
                                event.group(1),
                                event.group(4),
                                event.group(3),
                                Generations.stored(Long.parseLong(event.group(2))))
                        : DONE);
    }

    private static Origin originOf(OutcomeRecord outcome) {
        return outcome.hasOrigin()
                ? new Origin(outcome.getOrigin())
                : Origin.ofEarlierRelease(outcome.getIdempotencyKey());
    }

    /** Passes the entries of both logs that have outcomes of consumers' commands, page by page. */
    private CompletableFuture<Void> outcomes(
            OutcomeLog read, Function<List<Logs.Entry>, CompletableFuture<Void>> onPage) {
        return pages(read.name(), 1, read.head(), onPage).thenCompose(done -> pages(entity, 1, tombstone - 1, onPage));
    }

    private CompletableFuture<Void> pages(
            String name, long from, long to, Function<List<Logs.Entry>, CompletableFuture<Void>> onPage) {
        if (from > to) return DONE;
        return readable(name, from, to).thenCompose(entries -> {
            if (entries.isEmpty()) return DONE;
            var outcomes = entries.stream().filter(this::isKept).toList();
            return onPage.apply(outcomes)
                    .thenCompose(done ->
                            pages(name, entries.get(entries.size() - 1).revision() + 1, to, onPage));
        });
    }

    /** Returns an event without content in place of a damaged one, which must not prevent a deletion. */
    private CompletableFuture<List<Logs.Entry>> readable(String name, long from, long to) {
        return store.read(name, from, to, PAGE)
                .exceptionallyCompose(failure -> Failures.cause(failure) instanceof Logs.Damaged damaged
                        ? CompletableFuture.completedFuture(List.of(new Logs.Entry(
                                name, Math.max(from, damaged.revision()), EventRecord.getDefaultInstance())))
                        : CompletableFuture.failedFuture(failure));
    }

    private boolean isKept(Logs.Entry entry) {
        return entry.event().hasOutcome()
                && (!entry.log().equals(entity)
                        || originOf(entry.event().getOutcome()).hasFinalOutcomes());
    }

    private CompletableFuture<Void> keep(List<Logs.Entry> entries, boolean isForced) {
        return entries.isEmpty()
                ? DONE
                : append(entries.stream().map(entry -> erased(entry, isForced)).toList());
    }

    /** All commands with the key of an accepted one find it, so it has no origin. */
    private OutcomeRecord erased(Logs.Entry entry, boolean isForced) {
        var erased = OutcomeRecords.erased(entry.event().getOutcome()).toBuilder();
        if (!isForced) erased.setSenderDone(true);
        if (entry.log().equals(entity)) erased.clearOrigin();
        return erased.build();
    }

    private CompletableFuture<Void> append(List<OutcomeRecord> outcomes) {
        return Objects.requireNonNull(log)
                .append(tombstone, outcomes, List.of())
                .thenAccept(after -> log =
                        after.orElseThrow(() -> new Withheld("the purge was interrupted by a command for " + entity)));
    }

    /** The last entry of the log must remain. */
    private CompletableFuture<Void> eraseOutcomes(OutcomeLog read) {
        if (read.head() == 0) return DONE;
        return (log == read ? append(List.of()) : DONE).thenCompose(done -> store.erase(read.name(), read.head()));
    }

    private static <T> CompletableFuture<Void> inTurn(List<T> all, Function<T, CompletableFuture<Void>> step) {
        var done = DONE;
        for (var each : all) done = done.thenCompose(before -> step.apply(each));
        return done;
    }
}
