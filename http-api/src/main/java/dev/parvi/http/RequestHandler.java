package dev.parvi.http;

import dev.parvi.entity.util.Failures;
import dev.parvi.http.admission.Client;
import dev.parvi.http.batch.Batches;
import dev.parvi.http.calls.Callers;
import dev.parvi.http.calls.EntityCalls;
import dev.parvi.http.exchange.Allow;
import dev.parvi.http.exchange.Cors;
import dev.parvi.http.exchange.HeaderText;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.exchange.RequestHead;
import dev.parvi.http.exchange.RequestPath;
import dev.parvi.http.exchange.ServiceId;
import dev.parvi.http.reads.Lookups;
import dev.parvi.http.responses.AdmissionFilter;
import dev.parvi.http.responses.Answers;
import dev.parvi.http.responses.BodyReader;
import dev.parvi.http.responses.PendingAnswer;
import dev.parvi.http.responses.ResponseFilter;
import dev.parvi.http.responses.RpcProtocol;
import dev.parvi.http.routes.LookupRequest;
import dev.parvi.http.routes.Routes;
import dev.parvi.http.routes.Target;
import dev.parvi.http.server.BadHead;
import dev.parvi.http.streams.EntityHistory;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.http.scaladsl.model.ErrorInfo;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import scala.concurrent.Future;
import scala.concurrent.Future$;

/**
 * Takes each request through its steps, from {@link #respond} to {@link PendingAnswer#give}. A step that may wait returns a future; it is usually
 * complete, so that the next step runs at once on the same thread. Any step ends the request by throwing a {@link Refusal}.
 */
final class RequestHandler implements BiFunction<HttpRequest, Client, Future<HttpResponse>> {
    private final String principalHeader;

    private final Routes routes;
    private final PageRequests pages;
    private final Lookups lookups;
    private final EntityCalls calls;
    private final RpcCalls rpcs;
    private final Batches batches;
    private final BodyReader bodies;
    private final AdmissionFilter admissionFilter;
    private final Callers callers;
    private final Cors cors;
    private final ResponseFilter responses;

    RequestHandler(
            Routes routes,
            PageRequests pages,
            Lookups lookups,
            EntityCalls calls,
            RpcCalls rpcs,
            Batches batches,
            BodyReader bodies,
            HttpSettings settings,
            AdmissionFilter admissionFilter,
            Callers callers,
            EntityHistory history) {
        this.principalHeader = settings.principalHeader();
        this.routes = routes;
        this.pages = pages;
        this.lookups = lookups;
        this.calls = calls;
        this.rpcs = rpcs;
        this.batches = batches;
        this.bodies = bodies;
        this.admissionFilter = admissionFilter;
        this.callers = callers;
        this.cors = new Cors(settings.cors());
        this.responses = new ResponseFilter(settings, cors, history::placement);
    }

    @Override
    public Future<HttpResponse> apply(HttpRequest request, Client client) {
        var fault = HeaderText.faultOf(request, principalHeader, client.mayHideLineEnd());
        // After a failure of this type, Pekko responds with a 400 and reads nothing more from the connection.
        if (!fault.isEmpty()) return Future$.MODULE$.failed(new EntityStreamException(new ErrorInfo(fault, "")));
        var answer = new PendingAnswer(request, client, responses);
        return give(
                request,
                answer,
                begun -> rpcs.serves(request) ? call(request, false, answer) : respond(request, answer));
    }

    /** Serves a request on the port for gRPC, which has no other paths. */
    Future<HttpResponse> applyHttp2(HttpRequest request, Client client) {
        var answer = new PendingAnswer(request, client, responses);
        return give(request, answer, begun -> call(request, true, answer));
    }

    private CompletableFuture<HttpResponse> call(HttpRequest request, boolean hasTrailers, PendingAnswer answer) {
        var protocol = RpcProtocol.of(request);
        answer.setProtocol(protocol);
        responses.service().require(request);
        callers.recognize(request, answer);
        admissionFilter.requireRate(request, answer);
        request.getAttribute(BadHead.ATTRIBUTE).ifPresent(bad -> {
            throw Refusal.of(
                    bad.isTooLarge() ? ProblemKind.HEADERS_TOO_LARGE : ProblemKind.INVALID_HEADER, bad.reason());
        });
        RequestPath.requirePlain(RequestHead.rawTarget(request));
        cors.requireKnownPage(request);
        return rpcs.respond(request, protocol, hasTrailers, answer);
    }

    private Future<HttpResponse> give(
            HttpRequest request, PendingAnswer answer, Function<HttpRequest, CompletableFuture<HttpResponse>> steps) {
        CompletableFuture.completedFuture(request)
                .thenCompose(steps)
                .exceptionallyCompose(failure -> problem(request, answer, Failures.cause(failure)))
                .whenComplete((response, failure) -> {
                    if (failure != null) answer.setCountedAs(ProblemKind.INTERNAL.code());
                    answer.give(failure == null ? response : Answers.internal(Failures.cause(failure)));
                });
        return answer.future();
    }

    private CompletableFuture<HttpResponse> respond(HttpRequest request, PendingAnswer answer) {
        responses.service().require(request);
        callers.recognize(request, answer);
        admissionFilter.requireRate(request, answer);
        RequestPath.requirePlain(RequestHead.rawTarget(request));
        if (Allow.isAsked(request)) return withoutBody(request, answer, pages.options(request));
        cors.requireKnownPage(request);

        var destination = PageRequests.isRoot(request) ? null : routes.find(request);
        if (destination == null) return CompletableFuture.completedFuture(pages.show(request, answer.pathPrefix()));
        if (destination instanceof Target target) answer.setTarget(target);

        return callers.signIn(request, destination, answer).thenCompose(signedIn -> {
            if (destination instanceof Target target) return calls.call(request, target, answer);
            if (destination.equals(routes.batch())) return batches.run(request, answer);
            return destination instanceof LookupRequest lookup
                    ? lookups.read(request, lookup, answer)
                    : lookups.live(request, answer);
        });
    }

    private CompletableFuture<HttpResponse> problem(HttpRequest request, PendingAnswer answer, Throwable failure) {
        if (!(failure instanceof Refusal refusal)) return CompletableFuture.failedFuture(failure);
        answer.setCountedAs(refusal.problem().kind().code());
        return withoutBody(request, answer, Answers.problem(refusal.problem()));
    }

    /** Discards an unread body before the response, so that the next request on the connection can be read. */
    private CompletableFuture<HttpResponse> withoutBody(
            HttpRequest request, PendingAnswer answer, HttpResponse response) {
        if (answer.hasBody() || request.entity().isStrict() || RequestHead.expectsContinue(request))
            return CompletableFuture.completedFuture(response);
        var discarded = bodies.discard(request.entity());
        // A client of HTTP/2 may wait for the response before it ends its request.
        return request.protocol().value().equals("HTTP/2.0")
                ? CompletableFuture.completedFuture(response)
                : discarded.thenApply(done -> response);
    }

    void identifyAs(ServiceId id) {
        responses.setService(id);
    }

    void reportHealth(BooleanSupplier isReady) {
        rpcs.reportHealth(isReady);
    }

    /**
     * Closes each connection after its next response, and ends all streams. Clients then connect to other nodes without a failed request.
     */
    void closeConnections() {
        responses.closeConnections();
        rpcs.reportHealth(() -> false);
        lookups.endStreams();
    }
}
