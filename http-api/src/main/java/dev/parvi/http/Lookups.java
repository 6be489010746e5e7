package dev.parvi.http;

import dev.parvi.entity.EntityType;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.http.admission.Admission;
import dev.parvi.http.streams.EntityHistory;
import dev.parvi.http.streams.EntityQuery;
import dev.parvi.http.streams.EventStreams;
import dev.parvi.http.streams.HistoryGap;
import dev.parvi.http.streams.HistoryQuery;
import dev.parvi.http.validation.AccessRule;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;

/**
 * Answers requests for histories, outcomes and lists from the store. Entities are called only for streams that start with a snapshot, and for
 * lists with replies.
 */
final class Lookups {
    private static final NotServing TOO_MANY_STREAMS = new NotServing("this node has reached its limit of streams");

    private final EntityHistory history;
    private final EventStreams streams;
    private final EntityCalls calls;
    private final ListReplies listReplies;
    private final HttpSettings settings;
    private final Answers answers;
    private final AdmissionFilter admissionFilter;
    private final Callers callers;

    Lookups(
            EntityHistory history,
            EventStreams streams,
            EntityCalls calls,
            ListReplies listReplies,
            HttpSettings settings,
            Answers answers,
            AdmissionFilter admissionFilter,
            Callers callers) {
        this.history = history;
        this.streams = streams;
        this.calls = calls;
        this.listReplies = listReplies;
        this.settings = settings;
        this.answers = answers;
        this.admissionFilter = admissionFilter;
        this.callers = callers;
    }

    /** Responds to a request. Throws a {@link Refusal} if the request is invalid. */
    CompletableFuture<HttpResponse> read(HttpRequest request, LookupRequest lookup, PendingAnswer answer) {
        Allow.requireRead(request, lookup.kind().description());
        callers.requireAccess(lookup.access(), lookup.id(), null, answer);
        var head = RequestHead.of(request, settings);
        return switch (lookup.kind()) {
            case EVENTS -> events(request, lookup, head, answer);
            case OUTCOME -> lookUp(head, answer, () -> outcome(request, lookup));
            case ENTITIES -> list(request, lookup, head, answer);
        };
    }

    private CompletableFuture<HttpResponse> lookUp(
            RequestHead head, PendingAnswer answer, Supplier<CompletableFuture<HttpResponse>> read) {
        return admissionFilter
                .enter(Admission.Work.UNTIMED, answer, head.timeout())
                .thenCompose(permit -> read.get()
                        .orTimeout(head.timeout().toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionally(this::failed));
    }

    /** Ends all streams. Their clients reconnect to other nodes. */
    void endStreams() {
        streams.end();
    }

    /** Returns events as a page or as an open stream. */
    private CompletableFuture<HttpResponse> events(
            HttpRequest request, LookupRequest lookup, RequestHead head, PendingAnswer answer) {
        var query = parameters(
                () -> HistoryQuery.of(lookup.type(), lookup.id(), RequestHead.queryOf(request), head.lastEventId()));
        if (query.beginsWithSnapshot()) requireSnapshot(lookup, head);
        var isStream = head.wantsEventStream() && request.method().value().equals("GET");
        if (!isStream) return lookUp(head, answer, () -> streams.page(query).thenApply(Answers::events));
        if (query.beginsWithSnapshot()) return beginWithSnapshot(request, query, lookup, head, answer);
        return lookUp(head, answer, () -> begin(request, query, answer));
    }

    private CompletableFuture<HttpResponse> begin(HttpRequest request, HistoryQuery query, PendingAnswer answer) {
        if (!streams.hasCapacity()) return CompletableFuture.failedFuture(TOO_MANY_STREAMS);
        return streams.check(query)
                .thenApply(ready -> Answers.stream(callers.whileSignedIn(request, answer, streams.follow(query))));
    }

    private static void requireSnapshot(LookupRequest lookup, RequestHead head) {
        if (lookup.routes().whole() == null)
            throw noSnapshot(lookup.type()
                    + " has no query named Get; send one of its queries, then request the events after its ETag");
        if (!head.wantsEventStream())
            throw noSnapshot(
                    "is for streams: send Accept: text/event-stream, or GET /{type}/{id}, whose ETag is the revision");
    }

    private static Refusal noSnapshot(String why) {
        return Refusal.ofField(ProblemKind.INVALID_PARAMETER, HistoryQuery.SNAPSHOT, why);
    }

    /**
     * Starts a stream with a snapshot. The events after the revision of the snapshot are read from the journal, so none is missed, however
     * late that is.
     */
    private CompletableFuture<HttpResponse> beginWithSnapshot(
            HttpRequest request, HistoryQuery query, LookupRequest lookup, RequestHead head, PendingAnswer answer) {
        if (!streams.hasCapacity()) return CompletableFuture.completedFuture(Answers.notServing(TOO_MANY_STREAMS, ""));
        var whole = Objects.requireNonNull(lookup.routes().whole());
        var target = Target.ofWhole(lookup.id(), whole, lookup.routes().allow());
        return calls.query(target, HistoryQuery.SNAPSHOT, head, answer, reply -> {
            if (streams.hasCapacity())
                return Answers.stream(callers.whileSignedIn(
                        request, answer, streams.follow(query, reply.revision(), answers.json(reply, target.route()))));
            answer.setCountedAs(ProblemKind.NOT_SERVING.code());
            return Answers.notServing(TOO_MANY_STREAMS, "");
        });
    }

    private CompletableFuture<HttpResponse> outcome(HttpRequest request, LookupRequest lookup) {
        if (!RequestHead.queryOf(request).isEmpty())
            throw Refusal.of(ProblemKind.INVALID_PARAMETER, "an outcome has no parameters");
        return history.outcome(lookup.type(), lookup.id(), lookup.key())
                .thenApply(found -> found.map(command ->
                                answers.outcome(command, lookup.routes().reply(command.method())))
                        .orElseGet(() -> Answers.unknownKey(lookup.key())));
    }

    private CompletableFuture<HttpResponse> list(
            HttpRequest request, LookupRequest lookup, RequestHead head, PendingAnswer answer) {
        var query = parameters(() -> EntityQuery.of(lookup.type(), RequestHead.queryOf(request)));
        if (query.with().isEmpty())
            return lookUp(head, answer, () -> list(lookup, query).thenApply(Answers::list));
        var replies = listReplies.of(lookup.routes().query(query.with(), EntityQuery.WITH), head, answer);
        return lookUp(head, answer, () -> list(lookup, query).thenCompose(replies::addTo));
    }

    private CompletableFuture<EntityHistory.Listed> list(LookupRequest lookup, EntityQuery query) {
        var max = Math.min(query.limit(), settings.streams().pageMax());
        var plan = query.plan();
        return plan == null
                ? history.entities(lookup.type(), query.prefix(), query.cursor(), max)
                : history.list(lookup.type(), plan, query.cursor(), max);
    }

    private static <T> T parameters(Supplier<T> read) {
        try {
            return read.get();
        } catch (Rejection invalid) {
            throw Refusal.ofField(ProblemKind.INVALID_PARAMETER, invalid.field(), invalid.message());
        }
    }

    private HttpResponse failed(Throwable failure) {
        var cause = Failures.cause(failure);
        if (cause instanceof HistoryGap gap)
            return Answers.problem(HttpProblem.of(ProblemKind.EVENTS_REMOVED, String.valueOf(gap.getMessage())));
        if (cause instanceof Rejection expired && expired.code() == Rejection.Code.KEY_EXPIRED)
            return Answers.rejected(expired, "");
        if (cause instanceof Rejection invalid)
            return Answers.problem(
                    HttpProblem.ofField(ProblemKind.INVALID_PARAMETER, invalid.field(), invalid.message()));
        if (cause instanceof NotServing notServing) return Answers.notServing(notServing, "");
        return cause instanceof TimeoutException
                ? Answers.notServing(new NotServing("the store was not read in time"), "")
                : Answers.internal(failure);
    }

    /** The kinds of data that are read from the store, without an entity. */
    enum LookupKind {
        EVENTS("a history"),
        OUTCOME("an outcome"),
        ENTITIES("the list of a type");

        private final String description;

        LookupKind(String description) {
            this.description = description;
        }

        String description() {
            return description;
        }
    }

    /**
     * A request for data in the store.
     *
     * @param id the id of the entity, or empty for all entities of the type
     * @param key the idempotency key of the command whose outcome is requested, or empty
     */
    record LookupRequest(LookupKind kind, TypeRoutes routes, String id, String key) implements Routes.Destination {
        @Override
        public Allow allow() {
            return Allow.READ;
        }

        @Override
        public boolean isChange() {
            return false;
        }

        @Override
        public String action() {
            return "read " + kind.description();
        }

        @Override
        public String entity() {
            return id.isEmpty() ? type().name() : new EntityName(type().name(), id).text();
        }

        @Override
        public AccessRule access() {
            return id.isEmpty() ? routes.listAccess() : routes.historyAccess();
        }

        EntityType<?, ?> type() {
            return routes.type();
        }
    }
}
