package dev.parvi.core.delivery;

import dev.parvi.entity.ListQuery;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** Visits the entities of a list within one delivery. The delivery records the pages, so a repetition visits the same ids in the same order. */
final class FanOut {
    /** A delivery keeps some hundred bytes for each command. */
    private static final int IDS_MAX = 250_000;

    private static final int PAGE = 1_000;
    private static final int GROUP = 64;
    private static final int REPORTED_EVERY = 16 * GROUP;

    private FanOut() {}

    static void run(
            DeliveryContext context,
            ListQuery.Request list,
            Function<String, ? extends CompletableFuture<?>> visit,
            Consumer<String> onProgress) {
        var ids = idsOf(context, list);
        Rejection first = null;
        for (var from = 0; from < ids.size(); from += GROUP) {
            context.onProgress();
            if (from > 0 && from % REPORTED_EVERY == 0)
                onProgress.accept("entity " + from + " of " + ids.size() + " in a fan-out to "
                        + list.type().name());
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
        if (first != null) throw first;
    }

    /** A client that blocks throws its rejection. */
    private static CompletableFuture<?> begin(Function<String, ? extends CompletableFuture<?>> visit, String id) {
        try {
            return visit.apply(id);
        } catch (Rejection rejection) {
            return CompletableFuture.failedFuture(rejection);
        }
    }

    private static List<String> idsOf(DeliveryContext context, ListQuery.Request list) {
        var ids = new ArrayList<String>();
        var cursor = "";
        do {
            context.onProgress();
            var page = read(
                    context,
                    new ListQuery.Request(
                            list.type(),
                            list.conditions(),
                            list.orderBy(),
                            cursor,
                            list.isWhole() ? PAGE : list.limit()));
            ids.addAll(page.ids());
            if (ids.size() > IDS_MAX)
                throw new IllegalStateException("forEach visits at most 250,000 entities, but the list of "
                        + list.type().name() + " has more; divide it by a condition");
            cursor = list.isWhole() ? page.next() : "";
        } while (!cursor.isEmpty());
        return ids;
    }

    /** A list without an index is a mistake in the code, and must not pass for the rejection of a visit. */
    private static ListQuery.Page read(DeliveryContext context, ListQuery.Request request) {
        try {
            return Failures.await(context.list(request));
        } catch (Rejection invalid) {
            throw new IllegalArgumentException(invalid.field() + ": " + invalid.message(), invalid);
        }
    }
}
