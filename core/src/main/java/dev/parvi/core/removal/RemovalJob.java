package dev.parvi.core.removal;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.util.Futures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One {@link Removal} on its way through the {@link Remover}. One thread at a time works on it. */
final class RemovalJob {
    static final long UNMARKED = -1;

    /** A log whose first entries are smaller is read only once. */
    private static final int KNOWN_BYTES_MAX = 64 << 10;

    final Removal removal;
    final List<DeliveryStore.Extent> logs;
    final List<RemovalPlan> plans = new ArrayList<>(1);

    /** For each log of steps that begins with fences, the last of them. */
    final Map<String, Long> onlyFences = new HashMap<>(0);

    /** The revision of the log of copies since which no consumer has needed the data. */
    long mark = UNMARKED;

    /** The running copy that does not have the data yet, or an empty string. */
    String copy = "";

    /** The end of the entity's {@link RemovalLog}, if it was read in advance. */
    Logs.@Nullable Entry lastRemoval;

    @Nullable
    Throwable failure;

    private final Map<String, List<Logs.Entry>> known = new HashMap<>(2);

    RemovalJob(Removal removal, List<DeliveryStore.Extent> logs) {
        this.removal = removal;
        this.logs = logs;
    }

    /** Takes the first entries of one of the logs. */
    void know(List<Logs.Entry> first) {
        if (!first.isEmpty()
                && first.stream()
                                .mapToLong(entry -> entry.event().getSerializedSize())
                                .sum()
                        <= KNOWN_BYTES_MAX) known.putIfAbsent(first.get(0).log(), first);
    }

    /** Passes the entries of a log up to a revision, as long as the function returns true. */
    CompletableFuture<Void> pages(
            Logs store,
            DeliveryStore.Extent log,
            long to,
            Function<List<Logs.Entry>, CompletableFuture<Boolean>> onPage) {
        var first = known.getOrDefault(log.log(), List.of());
        var isFirst = new AtomicBoolean(first.isEmpty());
        var wanted = first.stream().filter(entry -> entry.revision() <= to).toList();
        var next =
                (first.isEmpty() ? log.removed() : first.get(first.size() - 1).revision()) + 1;
        return (wanted.isEmpty() ? CompletableFuture.completedFuture(true) : onPage.apply(wanted))
                .thenCompose(continues -> !continues
                        ? Futures.done()
                        : LogPages.until(store, log.log(), next, to, page -> {
                            if (isFirst.getAndSet(false)) know(page);
                            return onPage.apply(page);
                        }));
    }

    /** Returns the plans that remove something, in the order of the catalogue. */
    List<RemovalPlan> effective() {
        return plans.stream().filter(plan -> plan.last() > plan.log().removed()).toList();
    }

    /** Returns the plan that removes events, unless it is forced past their consumers. */
    Optional<RemovalPlan> awaitingReceivers() {
        return effective().stream()
                .filter(plan -> plan.kind() == DataKind.EVENTS && !removal.isForced())
                .findFirst();
    }

    Optional<Withheld> obstacle() {
        return plans.stream()
                .map(RemovalPlan::obstacle)
                .filter(who -> !who.isEmpty())
                .findFirst()
                .map(removal::waitsFor);
    }

    /** Returns why data remains that should have gone, or null. */
    @Nullable
    Throwable problem() {
        return failure != null ? failure : obstacle().orElse(null);
    }
}
