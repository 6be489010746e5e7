package dev.parvi.core.logs;

import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.EventRecord;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;

/** Reads a part of a log page by page. A damaged event appears without content, because it must not prevent a removal. */
public final class LogPages {
    private static final int PAGE = 200;

    private LogPages() {}

    /** Passes each page when the one before is done. */
    public static CompletableFuture<Void> all(
            Logs logs, String name, long from, long to, Function<List<Logs.Entry>, CompletableFuture<Void>> onPage) {
        return until(logs, name, from, to, page -> onPage.apply(page).thenApply(done -> true));
    }

    /** Returns the first entry in this range. */
    public static CompletableFuture<Optional<Logs.Entry>> first(Logs logs, String name, long from, long to) {
        return readable(logs, name, from, to, 1)
                .thenApply(found -> found.stream().findFirst());
    }

    /** Passes entries as long as the predicate is true for them. */
    public static CompletableFuture<Void> scan(
            Logs logs, String name, long from, long to, Predicate<Logs.Entry> continues) {
        return until(
                logs,
                name,
                from,
                to,
                page -> CompletableFuture.completedFuture(page.stream().allMatch(continues)));
    }

    /** Passes each page when the one before has returned true. */
    public static CompletableFuture<Void> until(
            Logs logs, String name, long from, long to, Function<List<Logs.Entry>, CompletableFuture<Boolean>> onPage) {
        var next = new AtomicLong(from);
        return Futures.repeat(() -> next.get() > to
                ? CompletableFuture.completedFuture(false)
                : readable(logs, name, next.get(), to, PAGE).thenCompose(page -> {
                    if (page.isEmpty()) return CompletableFuture.completedFuture(false);
                    next.set(page.get(page.size() - 1).revision() + 1);
                    return onPage.apply(page);
                }));
    }

    private static CompletableFuture<List<Logs.Entry>> readable(Logs logs, String name, long from, long to, int max) {
        return logs.read(name, from, to, max)
                .exceptionallyCompose(failure -> Failures.cause(failure) instanceof Logs.Damaged damaged
                        ? CompletableFuture.completedFuture(List.of(new Logs.Entry(
                                name, Math.max(from, damaged.revision()), EventRecord.getDefaultInstance())))
                        : CompletableFuture.failedFuture(failure));
    }
}
