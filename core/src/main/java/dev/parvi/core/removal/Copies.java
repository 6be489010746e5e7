package dev.parvi.core.removal;

import dev.parvi.core.logs.LastEntry;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.CopyTimes;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** The backups and standbys of a store. They read events from its feed, so old events remain until all of them have these. */
public final class Copies {
    private static final String LOG = PositionLog.PREFIX + ".copies";
    private static final int KEPT_MAX = 100;

    private Copies() {}

    /** Returns, by name, a time before which the copy has all acknowledged commands. */
    public static CompletableFuture<Map<String, Long>> read(Logs logs) {
        return last(logs).thenApply(last -> last.message().getMillisMap());
    }

    /** Records that a copy needs no event from before this time any more. */
    public static CompletableFuture<Void> record(Logs logs, String name, Instant time) {
        return change(logs, copies -> copies.putMillis(name, time.toEpochMilli()));
    }

    /** Lets events be removed without a copy, until it records a time again. */
    public static CompletableFuture<Void> release(Logs logs, String name) {
        return change(logs, copies -> copies.removeMillis(name).removeIds(name));
    }

    /** Changes several copies at once. The function may be called again. */
    public static CompletableFuture<Void> change(Logs logs, UnaryOperator<CopyTimes.Builder> change) {
        return Futures.repeat(() -> last(logs)
                .thenCompose(last ->
                        last.replace(change.apply(last.message().toBuilder()).build(), KEPT_MAX))
                .thenApply(isStored -> !isStored));
    }

    private static CompletableFuture<LastEntry<CopyTimes>> last(Logs logs) {
        return LastEntry.read(logs, LOG, CopyTimes.getDefaultInstance());
    }
}
