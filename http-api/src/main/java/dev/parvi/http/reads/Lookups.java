package dev.parvi.http.reads;

import dev.parvi.entity.NotServing;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.http.admission.Admission;
import dev.parvi.http.calls.Callers;
import dev.parvi.http.calls.EntityCalls;
import dev.parvi.http.calls.ReservedIds;
import dev.parvi.http.calls.StateGuard;
import dev.parvi.http.exchange.Allow;
import dev.parvi.http.exchange.HttpProblem;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.exchange.RequestHead;
import dev.parvi.http.responses.AdmissionFilter;
import dev.parvi.http.responses.Answers;
import dev.parvi.http.responses.PendingAnswer;
import dev.parvi.http.routes.LookupKind;
import dev.parvi.http.routes.LookupRequest;
import dev.parvi.http.routes.Target;
import dev.parvi.http.streams.EntityHistory;
import dev.parvi.http.streams.EventStreams;
import dev.parvi.http.streams.HistoryGap;
import dev.parvi.http.streams.HistoryQuery;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests for histories, outcomes and lists from the store. Entities are called only for streams that start with a snapshot, and for
 * lists with replies.
 */
public final class Lookups {
    private static final NotServing TOO_MANY_STREAMS = new NotServing("this node has reached its limit of streams");

    private final EntityHistory history;
    private final EventStreams streams;
    private final EntityCalls calls;
    private final ListReads lists;
    private final LiveStreams live;
    private final GuardedHistories guarded;
    private final HttpSettings settings;
    private final Answers answers;
    private final AdmissionFilter admissionFilter;
    private final Callers callers;
    private final ReservedIds reserved;

    public Lookups(
            EntityHistory history,
            EventStreams streams,
            EntityCalls calls,
            ListReads lists,
            LiveStreams live,
            GuardedHistories guarded,
            HttpSettings settings,
            Answers answers,
            AdmissionFilter admissionFilter,
            Callers callers,
            ReservedIds reserved) {
        this.reserved = reserved;
        this.history = history;
        this.streams = streams;
        this.calls = calls;
        this.lists = lists;
        this.live = live;
        this.guarded = guarded;
        this.settings = settings;
        this.answers = answers;
        this.admissionFilter = admissionFilter;
        this.callers = callers;
    }

    /** Responds to a request. Throws a {@link Refusal} if the request is invalid. */
    public CompletableFuture<HttpResponse> read(HttpRequest request, LookupRequest lookup, PendingAnswer answer) {
        Allow.requireRead(request, lookup.kind().description());
        if (lookup.kind().isList()) return list(request, lookup, answer);
        var guard = callers.guard(lookup.access(), lookup.id(), null, answer);
        var head = RequestHead.of(request, settings);
        return lookup.kind() == LookupKind.EVENTS
                ? events(request, lookup, guard, head, answer)
                : lookUp(
                        Admission.Work.UNTIMED,
                        head.timeout(),
                        answer,
                        () -> guarded.after(outcome(request, lookup, answer), lookup.type(), guard));
    }

    public CompletableFuture<HttpResponse> live(HttpRequest request, PendingAnswer answer) {
        admissionFilter.requireCapacity(answer);
        return live.open(request, answer);
    }

    private CompletableFuture<HttpResponse> lookUp(
            Admission.Work work,
            Duration timeout,
            PendingAnswer answer,
            Supplier<CompletableFuture<HttpResponse>> read) {
        return admissionFilter.enter(work, answer, timeout).thenCompose(permit -> {
            var begun = read.get();
            // The store goes on with a page that has timed out.
            if (work != Admission.Work.UNTIMED) permit.keepFor(begun);
            return begun.copy()
                    .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(Lookups::failed);
        });
    }

    /** Ends all streams. Their clients reconnect to other nodes. */
    public void endStreams() {
        streams.end();
    }

    /** Returns events as a page or as an open stream. */
    private CompletableFuture<HttpResponse> events(
            HttpRequest request,
            LookupRequest lookup,
            @Nullable StateGuard guard,
            RequestHead head,
            PendingAnswer answer) {
        var query = parameters(
                () -> HistoryQuery.of(lookup.type(), lookup.id(), RequestHead.queryOf(request), head.lastEventId()));
        if (query.beginsWithSnapshot()) requireSnapshot(lookup, head);
        var isStream = head.wantsEventStream() && request.method().value().equals("GET");
        var timeout = timeoutOf(query, request, head);
        if (!isStream)
            return lookUp(
                    query.beginsNow() ? Admission.Work.UNTIMED : Admission.Work.PAGE,
                    timeout,
                    answer,
                    () -> guarded.after(page(request, lookup, query, timeout), query.type(), guard)
                            .thenApply(Answers::events));
        var caller = admissionFilter.callerOf(answer);
        UnaryOperator<Source<ByteString, NotUsed>> permitted = frames -> streams.bounded(
                caller, callers.whileSignedIn(request, answer, guarded.whilePermitted(frames, query.type(), guard)));
        if (query.beginsWithSnapshot())
            return guarded.after(Futures.done(), query.type(), guard)
                    .thenCompose(done -> beginWithSnapshot(query, lookup, head, answer, permitted))
                    .exceptionallyCompose(failure -> Failures.cause(failure) instanceof NotServing later
                            ? CompletableFuture.completedFuture(Answers.notServing(later, ""))
                            : CompletableFuture.failedFuture(failure));
        return lookUp(Admission.Work.UNTIMED, timeout, answer, () -> {
            if (!streams.hasCapacity(caller)) return CompletableFuture.failedFuture(TOO_MANY_STREAMS);
            return guarded.after(streams.prepare(query), query.type(), guard)
                    .thenApply(prepared -> Answers.stream(permitted.apply(streams.follow(caller, prepared))));
        });
    }

    private CompletableFuture<byte[]> page(
            HttpRequest request, LookupRequest lookup, HistoryQuery query, Duration timeout) {
        if (!query.isFeed()) return streams.page(query);
        return reserved.requireNotEntity(request, lookup, timeout).thenCompose(allowed -> streams.page(query));
    }

    /** Finding the end of a delayed feed can take longer than the default time limit. */
    private Duration timeoutOf(HistoryQuery query, HttpRequest request, RequestHead head) {
        return query.beginsNow()
                        && RequestHead.single(request, "request-timeout").isEmpty()
                ? settings.waiting().requestTimeoutMax()
                : head.timeout();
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
            HistoryQuery query,
            LookupRequest lookup,
            RequestHead head,
            PendingAnswer answer,
            UnaryOperator<Source<ByteString, NotUsed>> permitted) {
        var caller = admissionFilter.callerOf(answer);
        if (!streams.hasCapacity(caller))
            return CompletableFuture.completedFuture(Answers.notServing(TOO_MANY_STREAMS, ""));
        var whole = Objects.requireNonNull(lookup.routes().whole());
        var target = Target.ofWhole(lookup.id(), whole, lookup.routes().allow());
        return calls.query(target, HistoryQuery.SNAPSHOT, head, answer, reply -> {
            if (streams.hasCapacity(caller))
                return Answers.stream(permitted.apply(
                        streams.follow(caller, query, reply.revision(), answers.json(reply, target.route()))));
            answer.setCountedAs(ProblemKind.NOT_SERVING.code());
            return Answers.notServing(TOO_MANY_STREAMS, "");
        });
    }

    private CompletableFuture<HttpResponse> outcome(HttpRequest request, LookupRequest lookup, PendingAnswer answer) {
        if (!RequestHead.queryOf(request).isEmpty())
            throw Refusal.of(ProblemKind.INVALID_PARAMETER, "an outcome has no parameters");
        return history.outcome(
                        lookup.type(),
                        lookup.id(),
                        lookup.key(),
                        answer.caller().id())
                .thenApply(found -> found.map(command ->
                                answers.outcome(command, lookup.routes().reply(command.method())))
                        .orElseGet(() -> Answers.unknownKey(lookup.key())));
    }

    private CompletableFuture<HttpResponse> list(HttpRequest request, LookupRequest lookup, PendingAnswer answer) {
        var head = RequestHead.of(request, settings);
        if (head.wantsEventStream() && request.method().value().equals("GET"))
            return CompletableFuture.completedFuture(live.follow(request, lookup, head, answer));
        var prepared = lists.prepare(request, lookup, head, answer);
        return lookUp(
                prepared instanceof ListReads.WithQueries ? Admission.Work.PAGE_WITH_QUERIES : Admission.Work.PAGE,
                head.timeout(),
                answer,
                () -> prepared.read(ListReads.UNSHARED)
                        .thenApply(shown -> Answers.events(shown.json().toArrayUnsafe())));
    }

    static <T> T parameters(Supplier<T> read) {
        try {
            return read.get();
        } catch (Rejection invalid) {
            throw Refusal.ofField(ProblemKind.INVALID_PARAMETER, invalid.field(), invalid.message());
        }
    }

    private static HttpResponse failed(Throwable failure) {
        return Answers.problem(problemOf(failure));
    }

    /** Returns the problem for a failure of {@link EntityHistory}. */
    static HttpProblem problemOf(Throwable failure) {
        var cause = Failures.cause(failure);
        if (cause instanceof Refusal refusal) return refusal.problem();
        if (cause instanceof HistoryGap gap)
            return HttpProblem.of(ProblemKind.EVENTS_REMOVED, String.valueOf(gap.getMessage()));
        if (cause instanceof Rejection rejection)
            return rejection.code() == Rejection.Code.KEY_EXPIRED || rejection.code() == Rejection.Code.KEY_REUSED
                    ? HttpProblem.of(rejection)
                    : HttpProblem.ofField(ProblemKind.INVALID_PARAMETER, rejection.field(), rejection.message());
        if (cause instanceof NotServing later) return HttpProblem.of(ProblemKind.NOT_SERVING, later.reason());
        return cause instanceof TimeoutException
                ? HttpProblem.of(ProblemKind.NOT_SERVING, "the store was not read in time")
                : Answers.internalProblem(failure);
    }
}
