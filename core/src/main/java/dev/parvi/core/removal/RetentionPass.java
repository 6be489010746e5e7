package dev.parvi.core.removal;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.LastEntry;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.logs.RemovalReason;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.RetentionStatus;
import dev.parvi.protobuf.schema.Retention;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Walks through the logs that concern one type, a page with each step. Its position is in the store, so another node continues it. Steps must not
 * overlap.
 */
public final class RetentionPass {
    private static final int PAGE = 500;
    private static final int PASSES_PER_WINDOW = 8;
    private static final Duration PERIOD_MIN = Duration.ofSeconds(1);
    private static final Duration PERIOD_MAX = Duration.ofHours(1);
    private static final Duration PERIOD_FOR_REPLIES = Duration.ofMinutes(1);
    private static final int REASONS_MAX = 10;
    private static final int STATUSES_MAX = 100;

    private final Setting setting;
    private final DeliveryStore store;
    private final String type;
    private final boolean isByAge;
    private volatile long nextMillis;

    /** The revision of the status that this instance has stored last. With any other, the work on the next page may have been interrupted. */
    private volatile long written = -1;

    /** @param retention that of the type, unless a test has shortened it */
    public record Setting(
            DeliveryStore store,
            EntityClient client,
            EntityType<?, ?> type,
            Retention retention,
            InstantSource clock) {}

    private RetentionPass(Setting setting, boolean isByAge) {
        this.setting = setting;
        this.store = setting.store();
        this.type = setting.type().name();
        this.isByAge = isByAge;
    }

    /**
     * Returns the passes of a type. One removes old data again and again. Another removes the replies that consumers have recorded while the type
     * had no option for removals, and ends when none is left.
     */
    public static List<RetentionPass> of(Setting setting) {
        var passes = new ArrayList<RetentionPass>();
        if (setting.retention().isDeclared()) passes.add(new RetentionPass(setting, true));
        if (RemovalReason.anyAppliesTo(setting.type())) passes.add(new RetentionPass(setting, false));
        return passes;
    }

    /** Records that a node without an option for removals serves the type, so that consumers record its replies again. */
    public static CompletableFuture<Void> expectReplies(Logs logs, String type) {
        var none = RetentionStatus.getDefaultInstance();
        return Futures.repeat(() -> LastEntry.read(logs, DataKind.ANSWER_PASSES.logOf(type), none)
                .thenCompose(stored -> stored.message().equals(none)
                        ? CompletableFuture.completedFuture(true)
                        : stored.replace(none, STATUSES_MAX))
                .thenApply(isDone -> !isDone));
    }

    /** Records the first passes of a type without entities, which would find nothing. */
    public static CompletableFuture<Void> skipFirst(Logs logs, EntityType<?, ?> type, long nowMillis) {
        var kinds = new ArrayList<DataKind>();
        if (type.retention().isDeclared()) kinds.add(DataKind.RETENTION_PASSES);
        if (RemovalReason.anyAppliesTo(type)) kinds.add(DataKind.ANSWER_PASSES);
        var ended = RetentionStatus.newBuilder()
                .setBegunMillis(nowMillis)
                .setEndedMillis(nowMillis)
                .setCompleteMillis(nowMillis)
                .build();
        return Futures.inTurn(
                kinds,
                kind -> read(logs, kind, type.name())
                        .thenCompose(stored -> stored.head() > 0
                                ? Futures.done()
                                : stored.replace(ended, STATUSES_MAX).thenAccept(any -> {})));
    }

    /** Returns the stored status of the removals by age. It has an entry as soon as all nodes have run with retention for the type. */
    public static CompletableFuture<RetentionStatus> statusOf(Logs logs, String type) {
        return read(logs, DataKind.RETENTION_PASSES, type).thenApply(LastEntry::message);
    }

    /** Returns the same for the removal of recorded replies. */
    public static CompletableFuture<RetentionStatus> statusOfReplies(Logs logs, String type) {
        return read(logs, DataKind.ANSWER_PASSES, type).thenApply(LastEntry::message);
    }

    private static CompletableFuture<LastEntry<RetentionStatus>> read(Logs logs, DataKind kind, String type) {
        return LastEntry.read(logs, kind.logOf(type), RetentionStatus.getDefaultInstance());
    }

    /** Works on the next page, if a pass runs or is due. Returns whether the pass has further pages. */
    public CompletableFuture<Boolean> step() {
        var now = setting.clock().instant();
        if (isWithinPeriod(nextMillis - period(), now)) return CompletableFuture.completedFuture(false);
        return read(store, isByAge ? DataKind.RETENTION_PASSES : DataKind.ANSWER_PASSES, type)
                .thenCompose(stored -> {
                    var status = stored.message().toBuilder();
                    var isRunning = stored.head() > 0 && status.getEndedMillis() == 0;
                    var isFinished = !isByAge && stored.head() > 0 && status.getLastHeld() == 0;
                    if (!isRunning && (isFinished || isWithinPeriod(status.getBegunMillis(), now))) {
                        nextMillis = (isFinished ? now.toEpochMilli() : status.getBegunMillis()) + period();
                        return CompletableFuture.completedFuture(false);
                    }
                    if (isByAge && setting.retention().window() == null) return onlyBegin(stored, now);
                    if (status.getCompleteMillis() == 0) status.setCompleteMillis(now.toEpochMilli());
                    if (!isRunning)
                        status.setBegunMillis(now.toEpochMilli())
                                .clearEndedMillis()
                                .clearPrefix()
                                .clearCursor();
                    return prefixes()
                            .thenCompose(prefixes -> page(prefixes, status, stored.head() != written))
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
        if (!isByAge) return PERIOD_FOR_REPLIES.toMillis();
        var shortest = Stream.of(setting.retention().keep(), setting.retention().expireAfter())
                .filter(Objects::nonNull)
                .mapToLong(Duration::toMillis)
                .min()
                .orElse(Long.MAX_VALUE);
        return Math.max(PERIOD_MIN.toMillis(), Math.min(shortest / PASSES_PER_WINDOW, PERIOD_MAX.toMillis()));
    }

    /** Returns the prefixes of the listings that together have the logs, in ascending order. */
    private CompletableFuture<List<String>> prefixes() {
        if (!isByAge) return CompletableFuture.completedFuture(List.of(DataKind.STEPS.prefix()));
        if (!store.listsByPrefix()) return CompletableFuture.completedFuture(List.of(""));
        return store.writersOf(type)
                .thenApply(writers -> Stream.of(DataKind.values())
                        .filter(kind -> kind.on(RemovalReason.AGE) != DataKind.Rule.KEPT)
                        .flatMap(kind -> kind.logsOf(EntityName.prefixOf(type), writers).stream())
                        .sorted()
                        .toList());
    }

    /** The consumers, and so the prefixes, may have changed since the last page. */
    private CompletableFuture<Void> page(
            List<String> prefixes, RetentionStatus.Builder status, boolean mayBeInterrupted) {
        var left = prefixes.stream()
                .filter(prefix -> prefix.compareTo(status.getPrefix()) >= 0)
                .toList();
        var cursor = left.get(0).equals(status.getPrefix()) ? status.getCursor() : "";
        return store.list(left.get(0), cursor, PAGE)
                .thenCompose(page -> remove(page.logs(), mayBeInterrupted).thenAccept(problems -> {
                    problems.forEach((log, problem) -> hold(DataKind.entityOf(log) + ": " + problem, status));
                    var isLast = page.next().isEmpty();
                    if (isLast && left.size() == 1) end(status);
                    else status.setPrefix(left.get(isLast ? 1 : 0)).setCursor(page.next());
                }));
    }

    /** Returns why data remains, by log. The next pass tries again. */
    private CompletableFuture<Map<String, Throwable>> remove(
            List<DeliveryStore.Extent> logs, boolean mayBeInterrupted) {
        if (isByAge)
            return new Aging(setting)
                    .of(
                            logs.stream()
                                    .filter(log -> DataKind.entityOf(log.log()).startsWith(EntityName.prefixOf(type)))
                                    .toList(),
                            mayBeInterrupted);
        var jobs = logs.stream()
                .map(log ->
                        new RemovalJob(Removal.ofReplies(DataKind.entityOf(log.log()), setting.type()), List.of(log)))
                .toList();
        return new Remover(store, setting.clock().millis()).run(jobs).thenApply(done -> {
            var problems = new TreeMap<String, Throwable>();
            for (var job : jobs) {
                var problem = job.copy.isEmpty() ? job.problem() : job.removal.waitsFor(job.copy);
                if (problem != null) problems.put(job.logs.get(0).log(), problem);
            }
            return problems;
        });
    }

    private void end(RetentionStatus.Builder status) {
        if (status.getHeld() == 0) status.setCompleteMillis(status.getBegunMillis());
        status.setEndedMillis(Math.max(1, setting.clock().millis()))
                .setLastHeld(status.getHeld())
                .setLastTookMillis(setting.clock().millis() - status.getBegunMillis())
                .clearLastReasons()
                .addAllLastReasons(List.copyOf(status.getReasonsList()))
                .clearHeld()
                .clearReasons();
    }

    private static void hold(String reason, RetentionStatus.Builder status) {
        status.setHeld(status.getHeld() + 1);
        if (status.getReasonsCount() < REASONS_MAX && !status.getReasonsList().contains(reason))
            status.addReasons(reason);
    }
}
