package dev.parvi.core.delivery;

import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.Failures;
import dev.parvi.protobuf.HoldReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** Visits the entities of a list. A delivery records the pages, so a repetition visits the same ids in the same order. */
public final class FanOut {
    /** A delivery keeps a few hundred bytes of memory for each command, so the number of ids is limited. */
    private static final int IDS_MAX = 250_000;

    private static final int PAGE = 1_000;
    public static final int GROUP = 64;
    private static final int REPORTED_EVERY = 16 * GROUP;

    private FanOut() {}

    /** Visits all entities of the list in groups. A rejection does not end the visits; the first rejection is returned. */
    public static Optional<Rejection> run(
            DeliveryContext context,
            ListQuery.Request list,
            Function<String, ? extends CompletableFuture<?>> visit,
            Consumer<String> onProgress) {
        var ids = idsOf(list, request -> {
            context.onProgress();
            return Failures.await(context.list(request));
        });
        Rejection first = null;
        for (var from = 0; from < ids.size(); from += GROUP) {
            context.onProgress();
            report(list, from, ids.size(), onProgress);
            var visits = ids.subList(from, Math.min(ids.size(), from + GROUP)).stream()
                    .map(id -> begin(visit, id))
                    .toList();
            for (var each : visits)
                try {
                    Failures.await(each);
                } catch (Rejection rejection) {
                    if (first == null) first = rejection;
                }
        }
        return Optional.ofNullable(first);
    }

    /** Reports the progress before every 16th group. */
    public static void report(ListQuery.Request list, int visited, int total, Consumer<String> onProgress) {
        if (visited > 0 && visited % REPORTED_EVERY == 0)
            onProgress.accept("entity " + visited + " of " + total + " in a fan-out to "
                    + list.type().name());
    }

    /** Begins a visit. A visit that uses a blocking client throws its rejection, which this method turns into a failed future. */
    private static CompletableFuture<?> begin(Function<String, ? extends CompletableFuture<?>> visit, String id) {
        try {
            return visit.apply(id);
        } catch (Rejection rejection) {
            return CompletableFuture.failedFuture(rejection);
        }
    }

    public static List<String> idsOf(ListQuery.Request list, Function<ListQuery.Request, ListQuery.Page> pages) {
        var ids = new ArrayList<String>();
        var cursor = "";
        do {
            var page = read(
                    pages,
                    new ListQuery.Request(
                            list.type(),
                            list.conditions(),
                            list.orderBy(),
                            cursor,
                            list.isWhole() ? PAGE : list.limit()));
            ids.addAll(page.ids());
            if (ids.size() > IDS_MAX)
                throw new Withheld(
                        HoldReason.LIMIT_REACHED,
                        "forEach visits at most 250,000 entities, but the list of "
                                + list.type().name() + " has more; divide it by a condition");
            cursor = list.isWhole() ? page.next() : "";
        } while (!cursor.isEmpty());
        return ids;
    }

    /**
     * Reads a page. The rejection of a list, for example for a missing index, is a mistake in the code. It becomes an
     * {@link IllegalArgumentException}, so that callers do not mistake it for the rejection of a visit.
     */
    private static ListQuery.Page read(Function<ListQuery.Request, ListQuery.Page> pages, ListQuery.Request request) {
        try {
            return pages.apply(request);
        } catch (Rejection invalid) {
            throw new IllegalArgumentException(invalid.field() + ": " + invalid.message(), invalid);
        }
    }
}
