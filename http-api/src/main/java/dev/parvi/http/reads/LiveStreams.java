package dev.parvi.http.reads;

import dev.parvi.http.exchange.Allow;
import dev.parvi.http.exchange.HttpProblem;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.exchange.RequestHead;
import dev.parvi.http.exchange.RequestPath;
import dev.parvi.http.live.LiveValue;
import dev.parvi.http.live.Watches;
import dev.parvi.http.responses.AdmissionFilter;
import dev.parvi.http.responses.Answers;
import dev.parvi.http.responses.BodyReader;
import dev.parvi.http.responses.PendingAnswer;
import dev.parvi.http.routes.LookupRequest;
import dev.parvi.http.routes.Routes;
import dev.parvi.http.routes.Target;
import dev.parvi.http.streams.EventStreams;
import dev.parvi.http.streams.WatchedPaths;
import dev.parvi.protobuf.LiveUpdate;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.IllegalUriException;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Serves streams of live values. A value is named by the path and the parameters of the request that would get it once. */
public final class LiveStreams {

    private static final int VALUES_MAX = 500;
    private static final int PATH_CHARACTERS_MAX = 128 << 10;
    private static final int NODE_VALUES_MAX = 100_000;

    /** The first reads of a stream are spread over a short time, because they do not pass admission control. */
    private static final int STARTS_PER_SECOND = 1_000;

    private final Routes routes;
    private final EventStreams streams;
    private final Watches watches;
    private final LiveQueries queries;
    private final ListReads lists;
    private final BodyReader bodies;
    private final AdmissionFilter admissionFilter;

    public LiveStreams(
            Routes routes,
            EventStreams streams,
            Watches watches,
            LiveQueries queries,
            ListReads lists,
            BodyReader bodies,
            AdmissionFilter admissionFilter) {
        this.routes = routes;
        this.streams = streams;
        this.watches = watches;
        this.queries = queries;
        this.lists = lists;
        this.bodies = bodies;
        this.admissionFilter = admissionFilter;
    }

    /** Responds to {@link Routes#LIVE_PATH}. A POST has the parameters as its body, because they may be too long for a URL. */
    CompletableFuture<HttpResponse> open(HttpRequest request, PendingAnswer answer) {
        if (!Allow.QUERY.fits(request)) throw Allow.QUERY.refusal(request, "live values", "");
        var head = RequestHead.of(request, lists.settings());
        if (Allow.isRead(request)) Allow.requireNoBody(request);
        var parameters = Allow.isRead(request)
                ? CompletableFuture.completedFuture(RequestHead.queryOf(request))
                : bodies.read(request, head.timeout(), answer)
                        .thenApply(body -> new String(body, StandardCharsets.UTF_8).strip());
        return parameters.thenApply(text ->
                stream(request, updates(Lookups.parameters(() -> WatchedPaths.of(text)), head, answer), answer));
    }

    /** Returns the messages of a stream in gRPC or Connect. Empty ones are heartbeats. */
    public Source<ByteString, NotUsed> messages(
            HttpRequest request,
            RequestHead head,
            List<String> paths,
            Function<LiveUpdate, ByteString> encoder,
            PendingAnswer answer) {
        var messages = updates(paths, head, answer).map(update -> encoder.apply(update.toMessage()));
        var heartbeat = encoder.apply(LiveUpdate.getDefaultInstance());
        return queries.callers()
                .whileSignedIn(
                        request, answer, streams.untilEnd(admissionFilter.callerOf(answer), messages, heartbeat));
    }

    private Source<LiveValue.Update, NotUsed> updates(List<String> paths, RequestHead head, PendingAnswer answer) {
        var distinct = new LinkedHashSet<>(paths);
        if (distinct.isEmpty() || distinct.size() > VALUES_MAX)
            throw Refusal.ofField(
                    ProblemKind.INVALID_PARAMETER,
                    "watch",
                    distinct.isEmpty()
                            ? "is missing: set it to a path, such as /account/alice"
                            : "may be set at most " + VALUES_MAX + " times");
        if (distinct.stream().mapToLong(String::length).sum() > PATH_CHARACTERS_MAX)
            throw Refusal.ofField(
                    ProblemKind.INVALID_PARAMETER, "watch", "may have " + PATH_CHARACTERS_MAX + " characters in all");
        var values = new ArrayList<Source<LiveValue.Update, NotUsed>>();
        var refused = 0;
        for (var path : distinct)
            try {
                values.add(LiveValue.updates(watches, subject(path, head, answer)));
            } catch (Refusal refusal) {
                // A path that cannot be watched gets its problem, and the others go on.
                values.add(Source.single(new LiveValue.Update(path, shown(refusal.problem(), true))));
                refused++;
            }
        if (refused == values.size()) queries.callers().requirePrincipal(answer);
        return merged(values, answer);
    }

    /** Responds to the request for a list or for totals with a stream of this one value. */
    HttpResponse follow(HttpRequest request, LookupRequest lookup, RequestHead head, PendingAnswer answer) {
        var subject = subject(request.uri().toRelative().toString(), request, lookup, head, answer);
        return stream(request, merged(List.of(LiveValue.updates(watches, subject)), answer), answer);
    }

    private Source<LiveValue.Update, NotUsed> merged(
            List<Source<LiveValue.Update, NotUsed>> values, PendingAnswer answer) {
        if (!streams.hasCapacity(admissionFilter.callerOf(answer))
                || watches.values() + values.size() > NODE_VALUES_MAX)
            throw Refusal.of(ProblemKind.NOT_SERVING, "this node has reached its limit of streams or of live values");
        return Source.from(values)
                .throttle(STARTS_PER_SECOND / 10, Duration.ofMillis(100))
                .flatMapMerge(values.size(), value -> value);
    }

    private HttpResponse stream(HttpRequest request, Source<LiveValue.Update, NotUsed> updates, PendingAnswer answer) {
        var caller = admissionFilter.callerOf(answer);
        var frames = streams.untilEnd(caller, updates.map(LiveValue.Update::toFrame));
        return Answers.stream(queries.callers().whileSignedIn(request, answer, frames));
    }

    /** The audit log gets the first outcome, and each other one. */
    private LiveValue.Subject subject(String path, RequestHead head, PendingAnswer answer) {
        var request = requestFor(path);
        var destination = routes.find(request);
        if (destination == null) throw notWatchable();
        var last = new AtomicReference<>("");
        Consumer<String> audit = outcome -> {
            if (!outcome.equals(last.get())) queries.callers().auditRead(destination, outcome, answer);
            last.set(outcome);
        };
        LiveValue.Subject subject;
        try {
            if (destination instanceof Target target)
                subject = queries.of(path, request, target, head.timeout(), answer);
            else if (destination instanceof LookupRequest lookup
                    && lookup.kind().isList()) subject = subject(path, request, lookup, head, answer);
            else throw notWatchable();
        } catch (Refusal refusal) {
            queries.callers()
                    .auditRefusedRead(destination, refusal.problem().kind().code(), answer);
            throw refusal;
        }
        return new LiveValue.Subject(
                path,
                subject.type(),
                subject.id(),
                reads -> subject.read().apply(reads).thenApply(shown -> {
                    if (shown.kind() != LiveValue.Shown.Kind.DELAY) audit.accept(shown.outcome());
                    return shown;
                }));
    }

    private static Refusal notWatchable() {
        return Refusal.of(ProblemKind.UNKNOWN_PATH, "only the paths of queries, lists and totals can be watched");
    }

    private static HttpRequest requestFor(String path) {
        try {
            if (!path.startsWith("/") || path.startsWith("//"))
                throw new IllegalArgumentException("it must start with one slash");
            RequestPath.requireNoDotSegments(path);
            return (HttpRequest)
                    org.apache.pekko.http.javadsl.model.HttpRequest.create(path).addHeader(RawRequestURI.create(path));
        } catch (IllegalArgumentException | IllegalUriException invalid) {
            throw Refusal.of(
                    ProblemKind.INVALID_PATH,
                    "the watched path must start with a slash, and be percent-encoded like that of a request");
        }
    }

    private LiveValue.Subject subject(
            String path, HttpRequest request, LookupRequest lookup, RequestHead head, PendingAnswer answer) {
        var prepared = lists.prepare(request, lookup, head, answer);
        return new LiveValue.Subject(
                path,
                lookup.type(),
                "",
                reads -> prepared.read(reads).exceptionally(failure -> shown(Lookups.problemOf(failure), true)));
    }

    static LiveValue.Shown shown(HttpProblem problem, boolean isSteady) {
        var kind = problem.kind().isRetryable() ? LiveValue.Shown.Kind.DELAY : LiveValue.Shown.Kind.PROBLEM;
        return new LiveValue.Shown(
                kind, problem.kind().code(), ByteString.fromArrayUnsafe(problem.toJson()), 0, isSteady);
    }
}
