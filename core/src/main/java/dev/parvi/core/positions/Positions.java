package dev.parvi.core.positions;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.ConsumerPosition.Stage;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ImportMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Changes the positions of consumers from outside of their workers. A worker notices it by the fence of its position, on whatever node it runs. */
public final class Positions {
    /** The reason of a stop after an import. */
    public static final String IMPORTED =
            "events were imported, and the import does not say which of them the consumer has handled";

    /** The reason of a stop in a copy that lacks the consumer's position. */
    public static final String NOT_COPIED =
            "it was not deployed when this store was copied, so the copy does not say which events it has handled";

    /** The last position of a quarter. */
    public static final ConsumerPosition DIVIDED =
            ConsumerPosition.newBuilder().setStage(Stage.DIVIDED).build();

    /** The stored time of the next attempt for an event that has not failed. */
    public static final long AT_ONCE = 1;

    private static final int FAILURE_LENGTH_MAX = 500;
    private static final int FAILURES_MAX = 100;
    private static final int SHORT_FAILURE_LENGTH = 40;

    private final DeliveryStore store;

    public Positions(DeliveryStore store) {
        this.store = store;
    }

    /** What an operator does with an event that is held. */
    public enum Resolution {
        /** Deliver it again now. */
        RETRY,
        /** Leave it out. */
        SKIP,
        /** Deliver it again now, and continue where Parvi has {@linkplain Withheld withheld} it. */
        FORCE
    }

    /** Returns a failure as a position stores it. */
    public static String failureOf(Throwable cause) {
        var text = cause.toString();
        return text.substring(0, Math.min(text.length(), FAILURE_LENGTH_MAX));
    }

    /** Returns the entities as a position stores them: all but the first ones have only the start of their failure. */
    public static List<HeldEntity> shortened(List<HeldEntity> held) {
        var all = new ArrayList<HeldEntity>();
        var failures = 0;
        for (var each : held) {
            var isCut = each.getFailure().length() > SHORT_FAILURE_LENGTH && ++failures > FAILURES_MAX;
            all.add(
                    isCut
                            ? each.toBuilder()
                                    .setFailure(each.getFailure().substring(0, SHORT_FAILURE_LENGTH - 1) + "…")
                                    .build()
                            : each);
        }
        return all;
    }

    /** Returns the reason of a stop after a lost cursor. */
    public static String lost(DeliveryStore.CursorLost lost) {
        return "its position is not valid in this store, as after a restore on another server: " + lost.getMessage();
    }

    /** Returns how far the parts of this quarter have replaced it. */
    public CompletableFuture<Stage> stageOf(String consumer, int quarter) {
        return new PositionLog(store, consumer, quarter).read().thenApply(Positions::stageOf);
    }

    private static Stage stageOf(Optional<ConsumerPosition> stored) {
        return stored.map(ConsumerPosition::getStage).orElse(Stage.UNDIVIDED);
    }

    /** Returns whether the parts of this quarter have replaced it. */
    public CompletableFuture<Boolean> isDivided(String consumer, int quarter) {
        return stageOf(consumer, quarter).thenApply(Stage.DIVIDED::equals);
    }

    /** Returns whether a position says that the parts of its quarter have replaced it. */
    public static boolean isDivided(Optional<ConsumerPosition> stored) {
        return stageOf(stored) == Stage.DIVIDED;
    }

    /** Reads the position of each worker that serves entities. A worker without one has the empty position. */
    public CompletableFuture<List<ConsumerPosition>> allOf(String consumer) {
        var all = new ArrayList<ConsumerPosition>();
        return addAll(consumer, Workers.quarters(), all).thenApply(read -> all);
    }

    private CompletableFuture<Void> addAll(String consumer, List<Integer> workers, List<ConsumerPosition> all) {
        return Futures.inTurn(
                workers,
                worker -> new PositionLog(store, consumer, worker).read().thenCompose(stored -> {
                    if (isDivided(stored)) return addAll(consumer, Workers.partsOf(worker), all);
                    all.add(stored.orElse(ConsumerPosition.getDefaultInstance()));
                    return Futures.done();
                }));
    }

    /** Returns the worker that has the position and the timers of this entity. */
    public CompletableFuture<Integer> workerOf(String consumer, String entity) {
        var quarter = store.workerOf(entity);
        return isDivided(consumer, quarter)
                .thenApply(isDivided -> isDivided ? Workers.partOf(store.sliceOf(entity)) : quarter);
    }

    /**
     * Resolves the held event of an entity. Returns whether the consumer holds it.
     *
     * @param revision that of the held event, so that a repeated request does not affect the next one; 0 for any
     */
    public CompletableFuture<Boolean> resolve(String consumer, String entity, long revision, Resolution resolution) {
        return change(consumer, store.workerOf(entity), stored -> {
            var position = stored.orElse(ConsumerPosition.getDefaultInstance());
            return IntStream.range(0, position.getHeldCount())
                    .filter(n -> position.getHeld(n).getEntity().equals(entity))
                    .filter(n ->
                            revision == 0 || revision == position.getHeld(n).getRevision())
                    .mapToObj(n -> position.toBuilder()
                            .setHeld(n, resolved(position.getHeld(n), resolution))
                            .build())
                    .findFirst();
        });
    }

    private static HeldEntity resolved(HeldEntity held, Resolution resolution) {
        // A repeated request finds no failure.
        var hasThrown = held.getAttempts() > 0 && Withheld.reasonOf(held) != HoldReason.CODE_DIFFERS;
        var asksAgain = held.getAsksAgain() || resolution == Resolution.FORCE && hasThrown;
        return HeldEntity.newBuilder()
                .setEntity(held.getEntity())
                .setRevision(held.getRevision() + (resolution == Resolution.SKIP ? 1 : 0))
                .setLastRevision(held.getLastRevision())
                .setForced(resolution == Resolution.FORCE || resolution == Resolution.RETRY && held.getForced())
                .setAsksAgain(asksAgain && resolution != Resolution.SKIP)
                .setRetryMillis(AT_ONCE)
                .build();
    }

    /**
     * Moves a consumer to the first event or past the last one. Held entities are released, and a stopped consumer runs again. Without a mark,
     * consumers with transactions do not skip events that they have handled.
     *
     * @param toEnd whether to leave out all events that are stored now
     */
    public CompletableFuture<Void> reset(String consumer, boolean toEnd) {
        return reset(consumer, toEnd, "");
    }

    /** Like {@link #reset(String, boolean)}. For a consumer that the import of a journal has stopped, the end is the end of that import. */
    public CompletableFuture<Void> reset(String consumer, String entityType, boolean toEnd) {
        return ImportMarks.endOfLast(store, entityType).thenCompose(end -> reset(consumer, toEnd, toEnd ? end : ""));
    }

    private CompletableFuture<Void> reset(String consumer, boolean toEnd, String endOfImport) {
        return (toEnd ? store.feedEnd() : CompletableFuture.completedFuture(""))
                .thenCompose(cursor -> changeAll(
                        consumer,
                        position -> ConsumerPosition.newBuilder()
                                .setCursor(waitsAt(endOfImport, position) ? endOfImport : cursor)
                                .addAllRefused(position.getRefusedList())
                                // Events after the end may have been delivered early meanwhile.
                                .putAllAhead(toEnd ? position.getAheadMap() : Map.of())
                                .build()));
    }

    /** In a copy, a position that is stopped at the end of the import waits too, whatever its reason. */
    private static boolean waitsAt(String endOfImport, ConsumerPosition position) {
        return !endOfImport.isEmpty() && position.getStopped().equals(IMPORTED)
                || endOfImport.startsWith(ImportMarks.COPIED_END)
                        && !position.getStopped().isEmpty()
                        && position.getCursor().equals(endOfImport);
    }

    /** Records that entities of this type are about to be imported. */
    public static CompletableFuture<Void> beforeImport(Logs logs, String entityType) {
        return ImportMarks.open(logs, entityType, ImportMark.getDefaultInstance());
    }

    /** Returns whether entities of this type were imported, and its consumers are not stopped yet. */
    public CompletableFuture<Boolean> isImported(String entityType) {
        return store.head(DataKind.IMPORTS.logOf(entityType)).thenApply(ImportMarks::isOpen);
    }

    /**
     * Stops the consumers of a type if its entities were imported. Consumers that a later release adds start as usual.
     *
     * @param consumers those of this release; the store knows those of others
     */
    public CompletableFuture<Void> stopAfterImport(String entityType, List<String> consumers) {
        return stopAfterImport(entityType, consumers, List.of());
    }

    /** Ends an import of the type. The consumers whose positions it has restored go on, and the others stop. */
    public CompletableFuture<Void> continueAfterImport(String entityType, List<String> restored) {
        return stopAfterImport(entityType, List.of(), restored);
    }

    private CompletableFuture<Void> stopAfterImport(String entityType, List<String> consumers, List<String> restored) {
        return store.head(DataKind.IMPORTS.logOf(entityType)).thenCompose(head -> {
            if (!ImportMarks.isOpen(head)) return CompletableFuture.completedFuture(null);
            return store.consumersOf(entityType)
                    .thenCompose(
                            declared -> CompletableFuture.allOf(Stream.concat(consumers.stream(), declared.stream())
                                    .filter(consumer -> !restored.contains(consumer))
                                    .distinct()
                                    .map(consumer -> stopWhileImported(consumer, entityType))
                                    .toArray(CompletableFuture<?>[]::new)))
                    .thenCompose(stopped -> ImportMarks.close(store, entityType, head))
                    .thenAccept(any -> {});
        });
    }

    /** Stops the workers that have no position, although they have had one in the source of this copy. */
    public CompletableFuture<Void> stopIfNotCopied(String consumer) {
        var stopped = ConsumerPosition.newBuilder().setStopped(NOT_COPIED).build();
        return CompletableFuture.allOf(Workers.quarters().stream()
                .map(worker ->
                        change(consumer, worker, stored -> stored.isEmpty() ? Optional.of(stopped) : Optional.empty()))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** The mark is read after the position: a slow caller must not stop a consumer that another has stopped and an operator has reset. */
    private CompletableFuture<Void> stopWhileImported(String consumer, String entityType) {
        return CompletableFuture.allOf(IntStream.range(0, DeliveryStore.WORKERS)
                .mapToObj(worker -> changeLater(
                        consumer,
                        worker,
                        stored -> isImported(entityType).thenApply(isImported -> {
                            var position = stored.orElse(ConsumerPosition.getDefaultInstance());
                            return isImported && position.getStopped().isEmpty()
                                    ? Optional.of(position.toBuilder()
                                            .setStopped(IMPORTED)
                                            .build())
                                    : Optional.empty();
                        })))
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> changeAll(String consumer, UnaryOperator<ConsumerPosition> change) {
        return CompletableFuture.allOf(IntStream.range(0, DeliveryStore.WORKERS)
                .mapToObj(worker -> change(
                        consumer,
                        worker,
                        stored -> Optional.of(change.apply(stored.orElse(ConsumerPosition.getDefaultInstance())))))
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Boolean> change(
            String consumer, int worker, Function<Optional<ConsumerPosition>, Optional<ConsumerPosition>> change) {
        return changeLater(consumer, worker, change.andThen(CompletableFuture::completedFuture));
    }

    /** Changes the position of a worker, or those of its parts. Returns false if the function has no new position. */
    private CompletableFuture<Boolean> changeLater(
            String consumer,
            int worker,
            Function<Optional<ConsumerPosition>, CompletableFuture<Optional<ConsumerPosition>>> change) {
        var log = new PositionLog(store, consumer, worker);
        return log.recover().thenCompose(stored -> {
            if (isDivided(stored))
                return Workers.partsOf(worker).stream()
                        .map(part -> changeLater(consumer, part, change))
                        .reduce((some, other) -> some.thenCombine(other, Boolean::logicalOr))
                        .orElseThrow();
            return change.apply(stored)
                    .thenCompose(after -> after.isEmpty()
                            ? CompletableFuture.completedFuture(false)
                            : log.write(after.get().toBuilder()
                                            .setStage(stageOf(stored))
                                            .build())
                                    .thenCompose(isStored -> isStored
                                            ? CompletableFuture.completedFuture(true)
                                            : changeLater(consumer, worker, change)));
        });
    }
}
