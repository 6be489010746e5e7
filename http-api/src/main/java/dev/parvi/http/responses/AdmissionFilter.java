package dev.parvi.http.responses;

import dev.parvi.http.admission.Admission;
import dev.parvi.http.admission.NotAdmitted;
import dev.parvi.http.admission.Permit;
import dev.parvi.http.admission.Proxies;
import dev.parvi.http.exchange.HttpProblem;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.exchange.RequestHead;
import dev.parvi.http.routes.Target;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.http.scaladsl.model.HttpRequest;

/** Applies admission control to requests. Throws a {@link Refusal} with the time for a retry if a request is not admitted. */
public final class AdmissionFilter {
    private final Admission admission;
    private final Proxies proxies;

    public AdmissionFilter(Admission admission, Proxies proxies) {
        this.admission = admission;
        this.proxies = proxies;
    }

    /** Applies the rate limit of the principal or the client. */
    public void requireRate(HttpRequest request, PendingAnswer answer) {
        admitted(() -> admission.requireRate(answer.caller().id(), answer.client(), forwarded(request)));
    }

    /** Counts the queries of a list for that rate. */
    public void chargeRate(PendingAnswer answer, int queries) {
        admission.chargeRate(answer.caller().id(), answer.client(), forwarded(answer.request()), queries);
    }

    /** Returns what the requests of one caller have in common. */
    public Object callerOf(PendingAnswer answer) {
        return admission.callerOf(answer.caller().id(), answer.client(), forwarded(answer.request()));
    }

    private String forwarded(HttpRequest request) {
        return proxies.isEmpty() ? "" : RequestHead.joined(request, proxies.header());
    }

    /** Checks for free capacity before the body is read. */
    public void requireCapacity(PendingAnswer answer) {
        admitted(() -> admission.requireCapacity(() -> callerOf(answer)));
    }

    /** Applies the rate limit of the entity to commands. */
    public void requireRate(Target target) {
        if (target.isChange()) admitted(() -> admission.requireRate(target.entity()));
    }

    /** Completes with a permit, which the response releases. Fails with a {@link Refusal} if none is available in time. */
    public CompletableFuture<Permit> enter(Admission.Work work, PendingAnswer answer, Duration maxWait) {
        var entered = new CompletableFuture<Permit>();
        admission.enter(
                work,
                () -> callerOf(answer),
                maxWait,
                permit -> {
                    answer.setPermit(permit);
                    entered.complete(permit);
                },
                refused -> entered.completeExceptionally(refusal(refused)));
        return entered;
    }

    /** Reserves memory for a body that has grown. */
    void growBody(long from, long to) {
        admitted(() -> admission.growBody(from, to));
    }

    void shrinkBody(long length) {
        admission.shrinkBody(length);
    }

    private static void admitted(Runnable ask) {
        try {
            ask.run();
        } catch (NotAdmitted refused) {
            throw refusal(refused);
        }
    }

    private static Refusal refusal(NotAdmitted refused) {
        var kind = refused.isRate() ? ProblemKind.TOO_MANY_REQUESTS : ProblemKind.OVERLOADED;
        return new Refusal(HttpProblem.busy(kind, String.valueOf(refused.getMessage()), refused.retryAfterSeconds()));
    }
}
