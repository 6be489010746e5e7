package dev.parvi.http.reads;

import dev.parvi.entity.NotServing;
import dev.parvi.http.calls.Callers;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.exchange.RequestHead;
import dev.parvi.http.live.LiveValue;
import dev.parvi.http.responses.Answers;
import dev.parvi.http.responses.PendingAnswer;
import dev.parvi.http.routes.LookupKind;
import dev.parvi.http.routes.LookupRequest;
import dev.parvi.http.streams.EntityHistory;
import dev.parvi.http.streams.EntityQuery;
import dev.parvi.http.streams.TotalsQuery;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.pekko.http.scaladsl.model.HttpEntity;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Reads lists and totals, for one request or for a live value. */
public record ListReads(EntityHistory history, ListReplies listReplies, HttpSettings settings, Callers callers) {
    /** One list or total whose parameters and access are checked. */
    interface Prepared {
        /** Returns the JSON of the response. Fails like {@link EntityHistory}. */
        CompletableFuture<LiveValue.Shown> read(LiveValue.Reads reads);
    }

    /** A list that sends a query to each of its entities. */
    interface WithQueries extends Prepared {}

    /** The reads of a single request. */
    static final LiveValue.Reads UNSHARED = new LiveValue.Reads() {
        @Override
        public <T> CompletableFuture<T> shared(Object key, Supplier<CompletableFuture<T>> read) {
            return read.get();
        }
    };

    /** Throws a {@link dev.parvi.http.exchange.Refusal} if the request is invalid or not permitted. A rule without a filter decides before the parameters are read. */
    Prepared prepare(HttpRequest request, LookupRequest lookup, RequestHead head, PendingAnswer answer) {
        if (!lookup.access().needsFilter()) callers.requireList(lookup.access(), List.of(), answer);
        var parameters = RequestHead.queryOf(request);
        var key = List.of(lookup.kind(), parameters);
        if (lookup.kind() == LookupKind.TOTALS) {
            var query = Lookups.parameters(() -> TotalsQuery.of(lookup.type(), parameters));
            callers.requireList(lookup.access(), query.filters(), answer);
            return reads -> reads.shared(
                    key,
                    () -> history.totals(lookup.type(), query.plan())
                            .thenApply(totals -> value(ByteString.fromArrayUnsafe(query.toJson(totals)), true)));
        }
        var query = Lookups.parameters(() -> EntityQuery.of(lookup.type(), parameters));
        callers.requireList(lookup.access(), query.filters(), answer);
        if (query.with().isEmpty())
            return reads -> reads.shared(
                    key, () -> list(lookup, query).thenApply(page -> value(bodyOf(Answers.list(page)), true)));
        var route = lookup.routes().query(query.with(), EntityQuery.WITH);
        var unused = listReplies.of(route, head, answer);
        var last = new AtomicReference<@Nullable Replied>();
        // The rule of the query may give each caller other replies.
        return (WithQueries) reads -> reads.shared(
                List.of(key, answer.caller()),
                () -> list(lookup, query).thenCompose(page -> {
                    var before = last.get();
                    if (before != null && before.page.equals(page) && before.shown.isSteady())
                        return CompletableFuture.completedFuture(before.shown);
                    var replies = listReplies.of(route, head, answer);
                    if (reads == UNSHARED) replies.chargeRate(page);
                    return replies.addTo(page).thenApply(response -> {
                        if (replies.hasMissedAny() && reads != UNSHARED)
                            throw new NotServing("an entity of the list has not replied");
                        var shown = value(bodyOf(response), !replies.dependsOnContext());
                        last.set(new Replied(page, shown));
                        return shown;
                    });
                }));
    }

    /** A page has the revisions of its entities, so an equal one has the same replies. */
    private record Replied(EntityHistory.Listed page, LiveValue.Shown shown) {}

    private CompletableFuture<EntityHistory.Listed> list(LookupRequest lookup, EntityQuery query) {
        var max = Math.min(query.limit(), settings.streams().pageMax());
        var plan = query.plan();
        return plan == null
                ? history.entities(lookup.type(), query.prefix(), query.cursor(), max)
                : history.list(lookup.type(), plan, query.cursor(), max);
    }

    private static ByteString bodyOf(HttpResponse response) {
        return ((HttpEntity.Strict) response.entity()).data();
    }

    private static LiveValue.Shown value(ByteString json, boolean isSteady) {
        return LiveValue.Shown.value(json, 0, isSteady);
    }
}
