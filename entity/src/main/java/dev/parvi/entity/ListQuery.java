package dev.parvi.entity;

import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.entity.util.RecordedClient;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A list of the entities of a type, by indexed fields of their states: {@code DriverClient.of(context).list().where("free", true).ids()}. It
 * needs a condition or an order. Immutable; each method that adds something returns a new query.
 *
 * <p>Missing values sort first, and NaN sorts last. Neither matches any range. Strings are sorted by code point, using only their first 400 bytes.
 */
public final class ListQuery {
    private static final int PAGE_LIMIT = 100;
    private static final int LIMIT_MAX = 1_000;
    private static final int IDS_MAX = 10_000;
    private static final int QUERIES_MAX = 16;

    /** A consumer records a list in one event. */
    private static final int IDS_BYTES_MAX = 1_000_000;

    /** A list without a limit is one request, so that SQL stores answer it from one moment. The last id shows that there are too many. */
    private static final int NO_LIMIT = IDS_MAX + 1;

    private final EntityClient client;
    private final Request request;

    private ListQuery(EntityClient client, Request request) {
        this.client = client;
        this.request = request;
    }

    /** Returns a query without conditions. Generated clients call it. */
    public static ListQuery of(EntityClient client, EntityType<?, ?> type) {
        return new ListQuery(client, new Request(type, List.of(), "", "", NO_LIMIT));
    }

    /**
     * Adds a condition.
     *
     * @param condition the name of a field, such as {@code seller}, or of a range, such as {@code endsAt.before}: {@code from}, {@code
     *     after}, {@code to}, {@code before} or {@code startsWith}
     * @param values texts, numbers, booleans, enum constants, instants or durations, or collections of them. The field has one of them; a range
     *     has one
     */
    public ListQuery where(String condition, Object... values) {
        var all = Stream.of(values)
                .<Object>flatMap(value -> value instanceof Collection<?> several ? several.stream() : Stream.of(value))
                .toList();
        if (all.isEmpty()) throw new IllegalArgumentException(condition + ": needs a value");
        var more = new ArrayList<>(request.conditions);
        more.add(new Condition(condition, all));
        return new ListQuery(client, new Request(request.type, more, request.orderBy, "", request.limit));
    }

    /** Sets the order: the name of a field, such as {@code endsAt}, or {@code -endsAt} to begin with the greatest value. */
    public ListQuery orderBy(String field) {
        return new ListQuery(client, new Request(request.type, request.conditions, field, "", request.limit));
    }

    /** Sets the maximum number of entities of {@link #ids} and of a page, up to 1,000. */
    public ListQuery limit(int entitiesMax) {
        if (entitiesMax < 1 || entitiesMax > LIMIT_MAX)
            throw new IllegalArgumentException("limit: must be from 1 to " + LIMIT_MAX + ", not " + entitiesMax);
        return new ListQuery(client, new Request(request.type, request.conditions, request.orderBy, "", entitiesMax));
    }

    /**
     * Returns all ids, each once, or the first ones if a {@link #limit} is set. Without a limit, the future fails with an {@link
     * IllegalStateException} if there are more than 10,000, or if they have more than 1 MB.
     *
     * <p>On SQLite and PostgreSQL, the ids reflect a single moment.
     */
    public CompletableFuture<List<String>> ids() {
        return client.list(request)
                .thenApplyAsync(
                        page -> request.requireWhole(page).ids().stream()
                                .distinct()
                                .toList(),
                        Runnable::run);
    }

    /**
     * Returns a page, of up to 100 ids if no {@link #limit} is set. Throws a {@link Rejection} that names the field if a condition is invalid, or
     * has no index. In a consumer or a handler of records, a page has no id of the pages before it. Elsewhere, an entity that moves in the index
     * may be on two pages.
     *
     * <p>So if other code sends a command that changes an indexed field to each entity, it must remember the ids that it has seen, and skip them. A
     * cursor that is kept for a later event is valid only in the store that has issued it.
     *
     * @param cursor empty for the first page, then {@link Page#next}
     */
    public CompletableFuture<Page> page(String cursor) {
        return client.list(new Request(request.type, request.conditions, request.orderBy, cursor, request.pageLimit()));
    }

    /**
     * Returns the reply of each entity of {@link #ids}, by id and in that order: {@code tickets.list().where("buyer", name).with(tickets::get)}.
     * An entity that is deleted meanwhile is left out, and any other failure fails the result.
     *
     * <p>The replies may be newer than the list. Consumers and processes cannot use this method.
     */
    public <R> CompletableFuture<Map<String, R>> with(Function<String, CompletableFuture<R>> query) {
        if (client instanceof EventContext || client instanceof RecordedClient)
            throw new UnsupportedOperationException("a consumer or process sends a query for each of ids() itself");
        var replies = new ConcurrentHashMap<String, R>();
        return ids().thenComposeAsync(
                        ids -> Futures.atOnce(ids, QUERIES_MAX, id -> ask(id, query, replies))
                                .thenApplyAsync(done -> inOrder(ids, replies), Runnable::run),
                        Runnable::run);
    }

    private static <R> CompletableFuture<Void> ask(
            String id, Function<String, CompletableFuture<R>> query, Map<String, R> replies) {
        return query.apply(id)
                .thenAcceptAsync(reply -> replies.put(id, reply), Runnable::run)
                .exceptionallyComposeAsync(
                        failure -> Failures.cause(failure) instanceof Rejection rejection
                                        && rejection.code() == Rejection.Code.DELETED
                                ? Futures.done()
                                : CompletableFuture.failedFuture(failure),
                        Runnable::run);
    }

    private static <R> Map<String, R> inOrder(List<String> ids, Map<String, R> replies) {
        var ordered = new LinkedHashMap<String, R>();
        for (var id : ids) ordered.compute(id, (same, none) -> replies.get(id));
        return Collections.unmodifiableMap(ordered);
    }

    /**
     * Counts all entities that meet the conditions, and adds up these fields. The order and the limit do not apply.
     *
     * <p>A missing value adds nothing. The result reflects a single moment, except on Cassandra. On an SQL store, plain counts are fastest, because
     * sums and repeated fields read every index entry. Consumers, processes and Kafka handlers cannot use totals.
     *
     * <p>The request is refused if a sum has NaN or infinity, or if it covers more than a million index entries. With a repeated field or on
     * Cassandra, the limit is 100,000 entries. For larger totals, let a consumer add the values up in an entity with retention.
     */
    public CompletableFuture<Sums> totals(String... sums) {
        return client.totals(request, "", List.of(sums));
    }

    /**
     * Like {@link #totals}, with a group for each value of a field.
     *
     * <p>Entities that lack the field form a group without a value. If the field is repeated, an entity counts in the group of each element, and an
     * entity without elements is not counted at all. An SQL store reads every index entry, unless the field directly follows the conditions in the
     * index.
     *
     * <p>The request is refused if it has more than 1,000 groups, or a group whose text is longer than 400 bytes.
     */
    public CompletableFuture<Sums> totalsBy(String field, String... sums) {
        return client.totals(request, field, List.of(sums));
    }

    /**
     * The totals of some entities.
     *
     * @param sums by the names that the query has given
     * @param groups in the order of their values, each as in a parameter of a list. The group of entities without a value has the key null
     */
    public record Sums(long count, Map<String, BigDecimal> sums, Map<@Nullable String, Sums> groups) {}

    /** Returns the request that {@link #ids} sends. */
    public Request request() {
        return request;
    }

    /**
     * A page of a list.
     *
     * @param next the cursor of the next page; empty after the last one
     */
    public record Page(List<String> ids, String next) {
        public Page {
            ids = List.copyOf(ids);
        }
    }

    /**
     * The request for one page.
     *
     * @param orderBy empty for any order
     */
    public record Request(EntityType<?, ?> type, List<Condition> conditions, String orderBy, String cursor, int limit) {
        public Request {
            conditions = List.copyOf(conditions);
        }

        /** Returns whether the caller expects all ids, and would not ask for another page. */
        public boolean isWhole() {
            return limit == NO_LIMIT;
        }

        /** Returns the limit that the caller has set, or else the default of a page. */
        public int pageLimit() {
            return isWhole() ? PAGE_LIMIT : limit;
        }

        /** Returns the page. Throws an {@link IllegalStateException} if the caller expects all ids, and there are too many. */
        public Page requireWhole(Page page) {
            if (!isWhole()) return page;
            var bytes = page.ids.stream()
                    .mapToLong(id -> id.getBytes(StandardCharsets.UTF_8).length)
                    .sum();
            if (page.next.isEmpty() && page.ids.size() <= IDS_MAX && bytes <= IDS_BYTES_MAX) return page;
            throw new IllegalStateException("the list of " + type.name() + " has more than 10,000 ids or 1 MB:"
                    + " read all of them with page(cursor), or the first ones with limit(n)");
        }
    }

    /** The arguments of {@link #where}. */
    public record Condition(String name, List<Object> values) {}
}
