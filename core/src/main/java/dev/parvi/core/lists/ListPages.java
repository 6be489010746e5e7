package dev.parvi.core.lists;

import dev.parvi.entity.EntityClient;
import dev.parvi.entity.ListQuery.Condition;
import dev.parvi.entity.ListQuery.Page;
import dev.parvi.entity.ListQuery.Request;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.Failures;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The pages that one delivery or record has read. A command may move its entity further along the index, so a page leaves out the ids of the
 * pages before it. For the same reason, a list can start again when the store refuses a cursor that was recorded in another one. Thread-safe. Not for
 * applications.
 */
public final class ListPages {
    private final Map<Cursor, Place> places = new HashMap<>();

    private record Cursor(String type, List<Condition> conditions, String orderBy, String text) {
        Cursor(Request request, String text) {
            this(request.type().name(), request.conditions(), request.orderBy(), text);
        }
    }

    /**
     * @param start the cursor of the first page
     * @param pagesOfIds the number of the first page of each id, shared by all pages that follow from one request
     */
    private record Place(String start, int page, Map<String, Integer> pagesOfIds) {}

    /** Reads a page, and fills the room of the ids that it leaves out. */
    public CompletableFuture<Page> read(EntityClient client, Request request) {
        return fill(client, request, request.cursor(), new LinkedHashSet<>())
                .exceptionallyComposeAsync(failure -> startAgain(client, request, failure), Runnable::run)
                .thenApplyAsync(page -> onRead(request, request.requireWhole(page)), Runnable::run);
    }

    private CompletableFuture<Page> startAgain(EntityClient client, Request request, Throwable failure) {
        var place = placeOf(request);
        var isLost = Failures.cause(failure) instanceof Rejection refusal
                && refusal.field().equals("cursor");
        return isLost && place.page > 0
                ? fill(client, request, place.start, new LinkedHashSet<>())
                : CompletableFuture.failedFuture(failure);
    }

    private CompletableFuture<Page> fill(EntityClient client, Request request, String from, Set<String> ids) {
        var cursor = from;
        // A loop, because a client in memory answers at once, and would exhaust the stack.
        while (true) {
            var reading = client.list(new Request(
                    request.type(), request.conditions(), request.orderBy(), cursor, request.limit() - ids.size()));
            if (!reading.isDone() || reading.isCompletedExceptionally())
                return reading.thenComposeAsync(
                        page -> isFilledBy(page, request, ids)
                                ? filled(ids, page)
                                : fill(client, request, page.next(), ids),
                        Runnable::run);
            var page = reading.join();
            if (isFilledBy(page, request, ids)) return filled(ids, page);
            cursor = page.next();
        }
    }

    private static CompletableFuture<Page> filled(Set<String> ids, Page last) {
        return CompletableFuture.completedFuture(new Page(List.copyOf(ids), last.next()));
    }

    /** Adds the new ids of a page. Returns whether no other page is needed. */
    private synchronized boolean isFilledBy(Page page, Request request, Set<String> ids) {
        var place = placeOf(request);
        for (var id : page.ids()) if (place.pagesOfIds.getOrDefault(id, place.page) >= place.page) ids.add(id);
        return page.next().isEmpty() || ids.size() >= request.limit();
    }

    /** Takes note of a page, also of one that an earlier delivery has recorded. */
    public synchronized Page onRead(Request request, Page page) {
        if (page.next().isEmpty()) return page;
        var place = placeOf(request);
        page.ids().forEach(id -> place.pagesOfIds.merge(id, place.page, Math::min));
        places.put(new Cursor(request, page.next()), new Place(place.start, place.page + 1, place.pagesOfIds));
        return page;
    }

    private synchronized Place placeOf(Request request) {
        return places.getOrDefault(
                new Cursor(request, request.cursor()), new Place(request.cursor(), 0, new HashMap<>()));
    }
}
