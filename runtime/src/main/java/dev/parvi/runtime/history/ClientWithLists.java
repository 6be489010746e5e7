package dev.parvi.runtime.history;

import dev.parvi.core.lists.FieldConditions;
import dev.parvi.core.lists.ListPlan;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.ListQuery;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreName;
import dev.parvi.persistence.StoreName.Cursors;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends commands to the entities, and reads lists from the store. Futures of lists complete on threads of the store.
 *
 * @param cursors the form of the cursors; others are refused
 */
public record ClientWithLists(EntityClient entities, EventStore store, Supplier<CompletableFuture<Cursors>> cursors)
        implements EntityClient {
    /** The cursors of consumers have no generation: they are recorded in the store, and stay valid if it is restored in place. */
    public static ClientWithLists forConsumers(EntityClient entities, EventStore store) {
        return new ClientWithLists(entities, store, new StoreName(store)::cursors);
    }

    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        return entities.ask(command);
    }

    @Override
    public CompletableFuture<ListQuery.Page> list(ListQuery.Request request) {
        var plan = FieldConditions.planOf(request);
        var form = cursors.get();
        return NodeHistory.served(form.thenApply(known -> known.stored(request.cursor())))
                .thenCompose(cursor -> fill(request, plan, cursor, new ArrayList<>()))
                .thenCombine(form, (page, known) -> new ListQuery.Page(page.ids(), known.shown(page.next())));
    }

    @Override
    public CompletableFuture<ListQuery.Sums> totals(ListQuery.Request request, String groupBy, List<String> sums) {
        var plan = FieldConditions.of(request).toTotals(sums, groupBy);
        return NodeHistory.totals(store, request.type(), plan).thenApply(totals -> totals.toSums(sums));
    }

    /** A store may end a page early, but a caller that reads only the first page must get as many entities as it has asked for. */
    private CompletableFuture<ListQuery.Page> fill(
            ListQuery.Request request, ListPlan plan, String cursor, List<String> ids) {
        return NodeHistory.list(store, request.type(), plan, cursor, request.limit() - ids.size())
                .thenCompose(page -> {
                    page.entities().forEach(entity -> ids.add(entity.id()));
                    return page.next().isEmpty() || ids.size() >= request.limit()
                            ? CompletableFuture.completedFuture(new ListQuery.Page(ids, page.next()))
                            : fill(request, plan, page.next(), ids);
                });
    }
}
