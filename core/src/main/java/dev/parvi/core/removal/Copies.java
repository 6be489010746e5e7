package dev.parvi.core.removal;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.LastEntry;
import dev.parvi.core.logs.Logs;
import dev.parvi.protobuf.CopyTimes;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/**
 * The exports, backups and standbys of a store, as they were read. They take events from the feed, and a removal would leave them without some.
 *
 * <p>A copy that takes cuts holds back every removal of what its last cut lacks. If it ends without a word, a removal drops its claim after a time;
 * should it still run, it notices that and repeats the cut. Backups and standbys hold back removals by age also while they do not run.
 *
 * @param revision that of their log, which orders removals and cuts without a clock
 */
public record Copies(long revision, CopyTimes stored) {
    /** Covers the difference between clocks, and the time from the decision of an event to its acknowledgement. */
    private static final Duration MARGIN = Duration.ofMinutes(1);

    /** A copy that is less behind delays removals without being reported. */
    static final Duration LAG_USUAL = Duration.ofMinutes(2);

    private static final int KEPT_MAX = 100;

    public static CompletableFuture<Copies> read(Logs logs) {
        return last(logs).thenApply(last -> new Copies(last.head(), last.message()));
    }

    /** Reads them for a removal, and drops the claims that have run out. */
    static CompletableFuture<Copies> readAt(Logs logs, long nowMillis) {
        return change(logs, (copies, revision) -> {
            for (var copy : Map.copyOf(copies.getRunningMap()).entrySet())
                if (copy.getValue().getUntilMillis() < nowMillis) copies.removeRunning(copy.getKey());
        });
    }

    /** Lets data be removed without a copy, until it reports again. */
    public static CompletableFuture<Copies> release(Logs logs, String name) {
        return change(logs, (copies, revision) -> remove(copies, name));
    }

    public static void remove(CopyTimes.Builder copies, String name) {
        copies.removeMillis(name).removeIds(name).removeRunning(name).removeWithoutCut(name);
    }

    /** Stores a change, if it is one. The function gets the revision that will have it, and may be called again. */
    public static CompletableFuture<Copies> change(Logs logs, ObjLongConsumer<CopyTimes.Builder> change) {
        return last(logs).thenCompose(last -> {
            var changed = last.message().toBuilder();
            change.accept(changed, last.head() + 1);
            var next = changed.build();
            if (next.equals(last.message())) return CompletableFuture.completedFuture(new Copies(last.head(), next));
            return last.replace(next, KEPT_MAX)
                    .thenCompose(isStored -> isStored
                            ? CompletableFuture.completedFuture(new Copies(last.head() + 1, next))
                            : change(logs, change));
        });
    }

    private static CompletableFuture<LastEntry<CopyTimes>> last(Logs logs) {
        return LastEntry.read(logs, DataKind.COPIES.prefix(), CopyTimes.getDefaultInstance());
    }

    /** Returns, by backup or standby, a time before which it has all acknowledged commands. */
    public Map<String, Long> times() {
        return new TreeMap<>(stored.getMillisMap());
    }

    /** Returns a running copy whose last cut began no later than this revision of their log was read. */
    Optional<String> runningWithout(long mark) {
        return stored.getRunningMap().entrySet().stream()
                .filter(copy -> copy.getValue().getSeen() <= mark)
                .map(Map.Entry::getKey)
                .sorted()
                .findFirst();
    }

    /** Returns a copy that may lack what was stored at this time. An export has no time. */
    Optional<String> without(long millis) {
        for (var copy : stored.getMillisMap().entrySet())
            if (millis > copy.getValue() - MARGIN.toMillis()) return Optional.of(copy.getKey());
        return stored.getRunningMap().keySet().stream()
                .filter(name -> !stored.containsMillis(name))
                .findFirst();
    }

    /** Returns a copy that has begun since the others were read. */
    Optional<String> newerThan(Copies earlier) {
        return Stream.concat(stored.getMillisMap().keySet().stream(), stored.getRunningMap().keySet().stream())
                .filter(name -> !earlier.stored.containsMillis(name) && !earlier.stored.containsRunning(name))
                .findFirst();
    }

    /** Returns a copy for operators, or an empty string if it is not more behind than usual. */
    String ifLate(String name, long nowMillis) {
        if (!stored.containsMillis(name)) return name;
        var millis = stored.getMillisOrThrow(name);
        return millis > nowMillis - LAG_USUAL.toMillis()
                ? ""
                : name + ", which has nothing since " + Instant.ofEpochMilli(millis);
    }
}
