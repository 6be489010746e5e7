package dev.parvi.runtime.consumers;

import dev.parvi.core.positions.Workers;
import dev.parvi.protobuf.ConsumerPosition.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.pekko.cluster.Member;

/** What this node has read of the division of one consumer's workers. Only the store decides it, so nodes may learn it at different times. */
final class Divisions {
    /** A division may begin just before a node joins that does not ask for it. That node must run its parts too. */
    private static final long READ_EVERY_NANOS = Duration.ofMinutes(1).toNanos();

    private final IntFunction<CompletableFuture<Stage>> stored;
    private final Set<Integer> divided = ConcurrentHashMap.newKeySet();
    private final Set<Integer> replacedHere = ConcurrentHashMap.newKeySet();
    private CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);
    private long readNanos;
    private volatile boolean isUncertain = true;
    private volatile boolean isWanted;

    /** @param stored reads the stage of a quarter */
    Divisions(IntFunction<CompletableFuture<Stage>> stored) {
        this.stored = stored;
    }

    /** Members without consumers count too, and those that join or leave: they may change positions, or write the backup. */
    static boolean areWantedBy(Iterable<Member> members) {
        for (var member : members) if (!member.hasRole(Consumers.DIVISION_ROLE)) return false;
        return members.iterator().hasNext();
    }

    /**
     * Reads the store in the background if a quarter may have been divided. Call it regularly, from one thread at a time.
     *
     * @param allWant whether all members ask for a division
     */
    void refresh(boolean allWant, long nowNanos) {
        isWanted = allWant;
        var isDue = allWant
                || isUncertain
                || reading.isCompletedExceptionally()
                || nowNanos - readNanos >= READ_EVERY_NANOS;
        if (!isDue || !reading.isDone()) return;
        readNanos = nowNanos;
        isUncertain = allWant;
        reading = CompletableFuture.allOf(Workers.quarters().stream()
                .filter(quarter -> !divided.contains(quarter))
                .map(quarter -> stored.apply(quarter).thenAccept(stage -> {
                    if (stage == Stage.DIVIDED) divided.add(quarter);
                    if (stage == Stage.DIVIDING) isUncertain = true;
                }))
                .toArray(CompletableFuture<?>[]::new));
    }

    boolean isWanted() {
        return isWanted;
    }

    /** Returns the workers that deliver events. */
    List<Integer> readers() {
        return Workers.quarters().stream()
                .flatMap(quarter -> divided.contains(quarter) ? Workers.partsOf(quarter).stream() : Stream.of(quarter))
                .toList();
    }

    /** Records that the worker of a divided quarter has run on this node, and left no timers behind. Thread-safe. */
    void onReplaced(int quarter) {
        divided.add(quarter);
        replacedHere.add(quarter);
    }

    /** Returns whether this is a quarter that must run even if it is divided, because a crash may have kept it from removing its timers. */
    boolean mayHaveTimers(int worker) {
        return !Workers.isPart(worker) && !replacedHere.contains(worker);
    }
}
