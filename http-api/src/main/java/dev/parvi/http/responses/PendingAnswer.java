package dev.parvi.http.responses;

import dev.parvi.http.admission.Client;
import dev.parvi.http.admission.Permit;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.routes.Target;
import dev.parvi.http.signin.Principal;
import dev.parvi.metrics.RequestMetrics;
import dev.parvi.traces.RequestSpan;
import java.util.function.Consumer;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.Future;
import scala.concurrent.Promise;

/** Holds what the steps of one request have found and acquired, until its response is sent. */
public final class PendingAnswer {
    private static final Logger LOG = LoggerFactory.getLogger(PendingAnswer.class);

    private final Promise<HttpResponse> promise = Promise.apply();
    private final HttpRequest request;
    private final Client client;
    private final ResponseFilter filter;
    private final long startedNanos = System.nanoTime();
    private @Nullable RequestMetrics metrics;
    private RequestSpan span = RequestSpan.none();
    private String outcome = "ok";
    private boolean isLast;
    private Principal caller = Principal.ANONYMOUS;
    private Consumer<String> audit = outcome -> {};
    private @Nullable RpcProtocol protocol;
    private @Nullable Target target;
    private @Nullable Permit permit;
    private BodyReader.@Nullable Body body;

    public PendingAnswer(HttpRequest request, Client client, ResponseFilter filter) {
        this.request = request;
        this.client = client;
        this.filter = filter;
    }

    /** Returns the answer to one call of this batch. It ends with {@link #endPart}. */
    public PendingAnswer part() {
        var part = new PendingAnswer(request, client, filter);
        part.caller = caller;
        return part;
    }

    /** Adds where the entity of the request is, if the client has asked for that. */
    public HttpResponse withPlacement(HttpResponse response) {
        return filter.withPlacement(request, response, target);
    }

    public Future<HttpResponse> future() {
        return promise.future();
    }

    /** Returns what must precede a path of this node in the response. */
    public String pathPrefix() {
        return filter.pathPrefix(request, client);
    }

    HttpRequest request() {
        return request;
    }

    public Client client() {
        return client;
    }

    /** Returns the principal of the request; anonymous if the client port is open. */
    public Principal caller() {
        return caller;
    }

    public void setPrincipal(Principal principal) {
        caller = principal;
    }

    /** Sets the protocol into which the response is translated. */
    public void setProtocol(RpcProtocol ofCall) {
        protocol = ofCall;
    }

    /** Closes the connection after the response. */
    public void closeAfterwards() {
        isLast = true;
    }

    /** Sets the entry of the audit log, which gets the outcome. */
    public void setAudit(Consumer<String> entry) {
        audit = entry;
    }

    /** Sets the metrics of the requested method, which record the response. */
    public void setMetrics(RequestMetrics asked) {
        metrics = asked;
    }

    public void setTarget(Target asked) {
        target = asked;
        metrics = asked.route().metrics();
    }

    /** Sets the span that ends with the response. */
    public void setSpan(RequestSpan begun) {
        span = begun;
    }

    /** Sets the outcome for the metrics. The default is {@code ok}. */
    public void setCountedAs(String word) {
        outcome = word;
    }

    /** Sets the permit that is released with the response. */
    void setPermit(Permit acquired) {
        permit = acquired;
    }

    /** Sets the body that is released with the response. */
    void setBody(BodyReader.Body held) {
        if (body != null) body.forget();
        body = held;
    }

    /** Returns whether the request was admitted, or has succeeded without needing that. */
    public boolean hasRun() {
        return permit != null || outcome.equals("ok");
    }

    /** Returns whether the body is read, or being read. */
    public boolean hasBody() {
        return body != null;
    }

    /** Releases what the request holds, sends the response, and records it. */
    public void give(HttpResponse response) {
        release();
        var sent = filtered(response);
        audit();
        promise.success(sent);
        record();
    }

    /** Like {@link #give}, for a call whose batch sends the response afterwards. */
    public void endPart() {
        release();
        audit();
        record();
    }

    private void release() {
        if (permit != null) permit.end();
        if (body != null) body.forget();
    }

    private void audit() {
        try {
            // The line is queued first, so that a drain which has waited for the response finds it.
            audit.accept(outcome);
        } catch (RuntimeException | Error failure) {
            LOG.error("A response could not be audited", failure);
        }
    }

    private void record() {
        try {
            if (metrics != null) metrics.onAnswered(outcome, System.nanoTime() - startedNanos);
            span.end(outcome);
        } catch (RuntimeException | Error failure) {
            LOG.error("A response could not be recorded", failure);
        }
    }

    private HttpResponse filtered(HttpResponse response) {
        try {
            var translated = protocol == null ? withPlacement(response) : protocol.translate(response);
            // A later request would be refused for a header that is not ASCII.
            return filter.apply(request, isLast || client.mayHideLineEnd() ? Answers.closing(translated) : translated);
        } catch (RuntimeException | Error failure) {
            outcome = ProblemKind.INTERNAL.code();
            return Answers.closing(Answers.internal(failure));
        }
    }
}
