package dev.parvi.core.removal;

import dev.parvi.core.logs.LastEntry;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.RetentionStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Walks through the logs of one type again and again, a page with each step. Its position is in the store, so another node continues it. Steps must
 * not overlap.
 */
public final class RetentionPass {
    private static final String LOG = PositionLog.PREFIX + ".retention/";
    private static final int PAGE = 500;

    /** The number of logs at a time. It bounds the load on the store. */
    private static final int PARALLEL = 4;

    private static final int PASSES_PER_WINDOW = 8;
    private static final Duration PERIOD_MIN = Duration.ofSeconds(1);
    private static final Duration PERIOD_MAX = Duration.ofHours(1);
    private static final int REASONS_MAX = 10;
    private static final int STATUSES_MAX = 100;

    private final Setting setting;
    private final DeliveryStore store;
    private final String type;
    private volatile long nextMillis;

    /** The revision of the status that this instance has stored last. With any other, the work on the next page may have been interrupted. */
    private volatile long written = -1;

    /** @param type must have retention */
    public record Setting(DeliveryStore store, EntityClient client, EntityType<?, ?> type, InstantSource clock) {}

    public RetentionPass(Setting setting) {
        this.setting = setting;
        this.store = setting.store();
        this.type = setting.type().name();
    }

    /** Returns the log with the status. It has an entry as soon as all nodes have run with retention for the type. */
    public static String logOf(String type) {
        return LOG + type;
    }

    /** Returns the stored status of the passes over a type. */
    public static CompletableFuture<RetentionStatus> statusOf(Logs logs, String type) {
        return read(logs, type).thenApply(LastEntry::message);
    }

    private static CompletableFuture<LastEntry<RetentionStatus>> read(Logs logs, String type) {
        return LastEntry.read(logs, logOf(type), RetentionStatus.getDefaultInstance());
    }

    /** Works on the next page, if a pass runs or is due. Returns whether the pass has further pages. */
    public CompletableFuture<Boolean> step() {
        var now = setting.clock().instant();
        if (isWithinPeriod(nextMillis - period(), now)) return CompletableFuture.completedFuture(false);
        return read(store, type).thenCompose(stored -> {
            var status = stored.message().toBuilder();
            var isRunning = stored.head() > 0 && status.getEndedMillis() == 0;
            if (!isRunning && isWithinPeriod(status.getBegunMillis(), now)) {
                nextMillis = status.getBegunMillis() + period();
                return CompletableFuture.completedFuture(false);
            }
            if (setting.type().retention().window() == null) return onlyBegin(stored, now);
            if (status.getCompleteMillis() == 0) status.setCompleteMillis(now.toEpochMilli());
            if (!isRunning)
                status.setBegunMillis(now.toEpochMilli())
                        .clearEndedMillis()
                        .clearPrefix()
                        .clearCursor();
            return EntityLogs.prefixesOf(store, type)
                    .thenCompose(prefixes ->
                            page(prefixes, status, new Removal(store, setting.clock(), stored.head() != written)))
                    .thenCompose(done -> stored.replace(status.build(), STATUSES_MAX))
                    .thenApply(isStored -> {
                        if (isStored) written = stored.head() + 1;
                        return isStored && status.getEndedMillis() == 0;
                    });
        });
    }

    /** Nothing is removed by age. The status only says that the type has retention. */
    private CompletableFuture<Boolean> onlyBegin(LastEntry<RetentionStatus> stored, Instant now) {
        var begun =
                RetentionStatus.newBuilder().setBegunMillis(now.toEpochMilli()).setEndedMillis(now.toEpochMilli());
        return stored.replace(begun.build(), STATUSES_MAX).thenApply(isStored -> false);
    }

    /** The pass may have begun on a clock that was far ahead. */
    private boolean isWithinPeriod(long begunMillis, Instant now) {
        return Math.abs(now.toEpochMilli() - begunMillis) < period();
    }

    private long period() {
        var retention = setting.type().retention();
        var shortest = Stream.of(retention.keep(), retention.expireAfter())
                .filter(Objects::nonNull)
                .mapToLong(Duration::toMillis)
                .min()
                .orElse(Long.MAX_VALUE);
        return Math.max(PERIOD_MIN.toMillis(), Math.min(shortest / PASSES_PER_WINDOW, PERIOD_MAX.toMillis()));
    }

    /** The consumers, and so the prefixes, may have changed since the last page. */
    private CompletableFuture<Void> page(List<String> prefixes, RetentionStatus.Builder status, Removal removal) {
        var left = prefixes.stream()
                .filter(prefix -> prefix.compareTo(status.getPrefix()) >= 0)
                .toList();
        var cursor = left.get(0).equals(status.getPrefix()) ? status.getCursor() : "";
        return store.list(left.get(0), cursor, PAGE)
                .thenCompose(page -> keepUp(page.logs(), status, removal).thenRun(() -> {
                    var isLast = page.next().isEmpty();
                    if (isLast && left.size() == 1) end(status);
                    else status.setPrefix(left.get(isLast ? 1 : 0)).setCursor(page.next());
                }));
    }

    private void end(RetentionStatus.Builder status) {
        if (status.getHeld() == 0) status.setCompleteMillis(status.getBegunMillis());
        status.setEndedMillis(Math.max(1, setting.clock().millis()))
                .setLastHeld(status.getHeld())
                .clearLastReasons()
                .addAllLastReasons(List.copyOf(status.getReasonsList()))
                .clearHeld()
                .clearReasons();
    }

    private CompletableFuture<Void> keepUp(
            List<DeliveryStore.Extent> listed, RetentionStatus.Builder status, Removal removal) {
        var own = new ConcurrentLinkedQueue<>(listed);
        own.removeIf(log -> !EntityLogs.entityOf(log.log()).startsWith(EntityName.prefixOf(type)));
        if (own.isEmpty()) return Futures.done();
        return removal.readCopies()
                .thenCompose(read -> CompletableFuture.allOf(Stream.generate(
                                () -> Futures.repeat(() -> next(own.poll(), removal, status)))
                        .limit(PARALLEL)
                        .toArray(CompletableFuture<?>[]::new)));
    }

    /** Returns false if no log is left. A failure concerns only its log, which the next pass tries again. */
    private CompletableFuture<Boolean> next(
            DeliveryStore.@Nullable Extent log, Removal removal, RetentionStatus.Builder status) {
        if (log == null) return CompletableFuture.completedFuture(false);
        return Futures.done()
                .thenCompose(begun -> new LogUpkeep(setting, removal, log).run())
                .handle((done, failure) -> {
                    if (failure != null) hold(EntityLogs.entityOf(log.log()) + ": " + Failures.cause(failure), status);
                    return true;
                });
    }

    private synchronized void hold(String reason, RetentionStatus.Builder status) {
        status.setHeld(status.getHeld() + 1);
        if (status.getReasonsCount() < REASONS_MAX && !status.getReasonsList().contains(reason))
            status.addReasons(reason);
    }
}
