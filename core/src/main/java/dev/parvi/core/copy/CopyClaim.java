package dev.parvi.core.copy;

import dev.parvi.core.logs.Logs;
import dev.parvi.core.removal.Copies;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.CopyTimes;
import dev.parvi.protobuf.CopyTimesOrBuilder;
import dev.parvi.protobuf.ExportCut;
import dev.parvi.protobuf.RunningCopy;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps nodes from removing data that an export, a backup or a standby has not copied yet. The <i>claim</i> is an entry in the {@link Copies} of the
 * source, which nodes read before they remove data. The entry is held while the copy takes cuts (see the package description).
 *
 * <p>A backup or standby also records the time of its last cut. Removals by age spare the data after that time, even while the copy does not run.
 * Thread-safe.
 */
public final class CopyClaim implements AutoCloseable {
    private static final Duration REPORTED_EVERY = Duration.ofSeconds(5);

    /** How long an entry is valid without a renewal. A copy that was killed therefore delays purges by this time. */
    private static final Duration LEASE = Duration.ofMinutes(2);

    private static final Duration RELEASE_MAX = Duration.ofSeconds(2);

    private final Logs logs;
    private final String name;
    private final CopyHost host;
    private final Consumer<CopyTimes.Builder> identify;

    /** The copy has all commands that were acknowledged before this time. Null for an export. */
    private @Nullable Instant reached;

    /**
     * The revision of the {@link Copies} that added this claim, or 0 while there is no claim. A claim that was lost and added again gets another
     * revision, so this value identifies the claim.
     */
    private long since;

    private boolean hasCut;
    private long known;
    private long seen;
    private long reportNanos;

    private CopyClaim(EventStore source, String name, CopyHost host, Consumer<CopyTimes.Builder> identify) {
        this.logs = new StoreAdapter(source);
        this.name = name;
        this.host = host;
        this.identify = identify;
        this.reportNanos = host.nanos();
    }

    static CopyClaim ofExport(EventStore source, CopyHost host) {
        return new CopyClaim(source, "export:" + UUID.randomUUID(), host, copies -> {});
    }

    /**
     * @param last the last cut of the copy; the default instance if it has no cut yet
     * @param identify called with each update of the entry. A backup uses it to record its id, and to remove its entries under other names
     */
    public static CopyClaim of(
            EventStore source, String name, ExportCut last, CopyHost host, Consumer<CopyTimes.Builder> identify) {
        var claim = new CopyClaim(source, name, host, identify);
        claim.hasCut = last.getEarliestMillis() != 0;
        claim.reached = last.getEarliestMillis() == 0 ? host.instant() : Instant.ofEpochMilli(last.getEarliestMillis());
        return claim;
    }

    /**
     * The state of the claim at the beginning of one attempt to take a cut.
     *
     * @param since identifies the claim; 0 if there is none
     * @param known a revision of the {@link Copies} that was stored before the attempt
     */
    record Round(long since, long known) {}

    /** Claims the store, unless it is already claimed. An export may have a read-only login, so it continues without a claim if the write fails. */
    synchronized Round begin() {
        if (since == 0 && reached != null) StoreRetries.get(() -> report(true));
        else if (since == 0) StoreRetries.get(() -> report(true).exceptionally(refused -> null));
        return new Round(since, known);
    }

    /** Returns whether the claim has lasted for the whole round. If so, nothing that the round needs was removed. */
    synchronized boolean wasHeld(Round round) {
        var copies = StoreRetries.get(() -> Copies.read(logs));
        known = copies.revision();
        if (!isOwn(copies.stored())) since = 0;
        return since != 0 && since == round.since;
    }

    private boolean isOwn(CopyTimesOrBuilder copies) {
        return copies.containsRunning(name) && copies.getRunningOrThrow(name).getSince() == since;
    }

    /** Records that the copy has stored this cut, so that removals may proceed up to it. */
    synchronized void onCut(Round round, ExportCut cut) {
        seen = round.known;
        hasCut = true;
        if (reached != null) reached = Instant.ofEpochMilli(cut.getEarliestMillis());
        renew();
    }

    /** Records that the copy is damaged, so that none of its cuts so far can be restored. */
    public synchronized void onCutsLost() {
        hasCut = false;
    }

    private void putTime(CopyTimes.Builder copies) {
        if (reached == null) return;
        copies.putMillis(name, reached.toEpochMilli());
        if (hasCut) copies.removeWithoutCut(name);
        else copies.putWithoutCut(name, true);
    }

    /** Renews the entry in the store if the last renewal was long enough ago. Call it often, because the entry expires after {@link #LEASE}. */
    public synchronized void renew() {
        if (host.nanos() - reportNanos >= 0 && (since != 0 || reached != null))
            StoreRetries.get(() -> report(since != 0));
    }

    /** The callbacks run on other threads. They may still use the fields, because the caller holds the lock until the result is complete. */
    private CompletableFuture<Void> report(boolean isRunning) {
        reportNanos = host.nanos() + REPORTED_EVERY.toNanos();
        var until = host.millis() + LEASE.toMillis();
        return Copies.change(logs, (copies, revision) -> {
                    identify.accept(copies);
                    putTime(copies);
                    if (isRunning)
                        copies.putRunning(
                                name,
                                RunningCopy.newBuilder()
                                        .setSince(isOwn(copies) ? since : revision)
                                        .setSeen(seen)
                                        .setUntilMillis(until)
                                        .build());
                })
                .thenAccept(copies -> {
                    known = copies.revision();
                    if (isRunning)
                        since = copies.stored().getRunningOrThrow(name).getSince();
                });
    }

    /**
     * Releases the claim, so that purges continue at once; a later cut claims the store again. If the store does not answer, purges continue when the
     * lease ends.
     */
    @Override
    public synchronized void close() {
        if (since == 0) return;
        Futures.done()
                .thenCompose(begun -> Copies.change(logs, (copies, revision) -> {
                    if (!isOwn(copies)) return;
                    copies.removeRunning(name);
                    putTime(copies);
                }))
                .orTimeout(RELEASE_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .handle((released, failure) -> released)
                .join();
        since = 0;
    }
}
