package dev.parvi.http.calls;

import com.google.protobuf.Message;
import dev.parvi.core.lists.ListFilter;
import dev.parvi.http.exchange.HttpProblem;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.exchange.RequestHead;
import dev.parvi.http.responses.PendingAnswer;
import dev.parvi.http.routes.Routes;
import dev.parvi.http.routes.Target;
import dev.parvi.http.signin.AuditLog;
import dev.parvi.http.signin.Credentials;
import dev.parvi.http.signin.NotSignedIn;
import dev.parvi.http.signin.Principal;
import dev.parvi.http.signin.SignIn;
import dev.parvi.http.tls.TlsSettings.ClientCertificates;
import dev.parvi.http.validation.AccessRule;
import dev.parvi.protobuf.schema.ProcessService;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.headers.TlsSessionInfo;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Finds the principals of requests. If the client port is closed, refuses requests that the access rules do not permit. */
public final class Callers {
    private static final String AUTHORIZATION = "authorization";
    private static final String LOG_IS_FULL = "the audit log of this node has no room, because its output is not read";
    /** Pekko's scheduler refuses delays of several months. */
    private static final long STREAM_SECONDS_MAX = 86_400;

    private final SignIn signIn;
    private final HttpSettings settings;
    private final AuditLog audit;
    private final Executor executor;

    public Callers(SignIn signIn, HttpSettings settings, Executor executor) {
        this.signIn = signIn;
        this.settings = settings;
        this.audit = new AuditLog(settings.security().audit());
        this.executor = executor;
    }

    /** Sets the principal of the request if that is possible without the verification of a token. Refuses an expired certificate. */
    public void recognize(HttpRequest request, PendingAnswer answer) {
        var certified = certified(request, answer);
        var authorization = settings.isClosed() ? RequestHead.single(request, AUTHORIZATION) : "";
        answer.setPrincipal(signIn.known(new Credentials(authorization, certified, proxied(request, answer))));
    }

    private Credentials credentials(HttpRequest request, PendingAnswer answer) {
        return new Credentials(
                RequestHead.single(request, AUTHORIZATION), certified(request, answer), proxied(request, answer));
    }

    private Principal certified(HttpRequest request, PendingAnswer answer) {
        if (settings.tls().clientCertificates() == ClientCertificates.OFF) return Principal.ANONYMOUS;
        var session = request.getHeader(TlsSessionInfo.class).map(TlsSessionInfo::getSession);
        if (session.filter(settings.tls()::endIfExpired).isPresent()) {
            answer.closeAfterwards();
            throw refusal(ProblemKind.UNAUTHENTICATED, "the client certificate has expired", "Bearer");
        }
        return session.map(Principal::of).orElse(Principal.ANONYMOUS);
    }

    private String proxied(HttpRequest request, PendingAnswer answer) {
        var header = settings.principalHeader();
        var principal = header.isEmpty() ? "" : RequestHead.single(request, header);
        var proxies = settings.admission().proxies();
        if (principal.isEmpty()
                || proxies.isEmpty()
                || proxies.isProxy(answer.client().address())) return principal;
        var detail = header + " is accepted only from parvi.http.proxies, which lack "
                + answer.client().address().getHostAddress();
        throw settings.isClosed()
                ? refusal(ProblemKind.UNAUTHENTICATED, detail, "Bearer")
                : Refusal.of(ProblemKind.INVALID_HEADER, detail);
    }

    /**
     * Completes when the sender of the request has signed in: at once, or when a new key of the identity provider has arrived. A request
     * without a principal is refused before its body is read, unless the rule permits everybody.
     */
    public CompletableFuture<Principal> signIn(
            HttpRequest request, Routes.Destination destination, PendingAnswer answer) {
        if (audit.isOn()) answer.setAudit(outcome -> audit(destination, outcome, answer));
        if (!audit.hasRoom(destination.isChange())) throw Refusal.of(ProblemKind.NOT_SERVING, LOG_IS_FULL);
        if (!settings.isClosed() || answer.caller().isSignedIn())
            return CompletableFuture.completedFuture(answer.caller());
        var found = signIn.find(credentials(request, answer));
        if (!found.isDone())
            return found.handleAsync((principal, refused) -> accept(found, destination, answer), executor);
        return CompletableFuture.completedFuture(accept(found, destination, answer));
    }

    private void audit(Routes.Destination destination, String outcome, PendingAnswer answer) {
        var caller = answer.caller().id();
        if (answer.hasRun() && !(destination instanceof Routes.OtherRequest && isStranger(answer)))
            audit.write(destination.isChange(), caller, destination.action(), destination.entity(), outcome);
        else audit.writeRefused(destination.isChange(), caller, destination.action(), destination.entity(), outcome);
    }

    /** Anybody may open a stream of live values or send a batch, whose parts are then checked one by one. */
    private boolean isStranger(PendingAnswer answer) {
        return settings.isClosed() && !answer.caller().isSignedIn();
    }

    private static Principal accept(
            CompletableFuture<Principal> found, Routes.Destination destination, PendingAnswer answer) {
        var principal = principal(found);
        answer.setPrincipal(principal);
        if (!principal.isSignedIn() && !destination.access().isForEverybody()) throw unauthenticated();
        return principal;
    }

    private static Principal principal(CompletableFuture<Principal> found) {
        try {
            return found.join();
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof NotSignedIn refused) throw refusal(refused.reason());
            throw failure;
        }
    }

    private static Refusal refusal(NotSignedIn.Reason reason) {
        return reason == NotSignedIn.Reason.UNVERIFIABLE
                ? Refusal.of(ProblemKind.NOT_SERVING, reason.message())
                : refusal(ProblemKind.UNAUTHENTICATED, reason.message(), "Bearer error=\"invalid_token\"");
    }

    private static Refusal unauthenticated() {
        return refusal(ProblemKind.UNAUTHENTICATED, "send a token: Authorization: Bearer TOKEN", "Bearer");
    }

    private static Refusal refusal(ProblemKind kind, String detail, String challenge) {
        return new Refusal(HttpProblem.of(kind, detail).withChallenge(challenge));
    }

    /**
     * Ends a stream when the credentials of its client expire, and before its next event or heartbeat if they are revoked or have other
     * roles. The client then connects again, and the rules decide again.
     */
    public Source<ByteString, NotUsed> whileSignedIn(
            HttpRequest request, PendingAnswer answer, Source<ByteString, NotUsed> events) {
        var caller = answer.caller();
        if (!settings.isClosed() || !caller.isSignedIn()) return events;
        var isValid = signIn.watch(RequestHead.single(request, AUTHORIZATION), caller);
        var guarded = events.takeWhile(frame -> isValid.getAsBoolean());
        if (caller.expires().equals(Instant.MAX)) return guarded;
        var seconds =
                Math.max(0, caller.expires().getEpochSecond() - Instant.now().getEpochSecond());
        return guarded.takeWithin(Duration.ofSeconds(Math.min(seconds, STREAM_SECONDS_MAX)));
    }

    public void requirePrincipal(PendingAnswer answer) {
        if (settings.isClosed() && !answer.caller().isSignedIn()) throw unauthenticated();
    }

    /** Logs a read that is one of several in a request. Throws a {@link Refusal} if the log has no room, so that the result is not shown. */
    public void auditRead(Routes.Destination destination, String outcome, PendingAnswer answer) {
        if (!audit.hasRoom(false)) throw Refusal.of(ProblemKind.NOT_SERVING, LOG_IS_FULL);
        audit.write(false, answer.caller().id(), destination.action(), destination.entity(), outcome);
    }

    /** Logs a read of several that was refused before it ran. */
    public void auditRefusedRead(Routes.Destination destination, String outcome, PendingAnswer answer) {
        audit.writeRefused(false, answer.caller().id(), destination.action(), destination.entity(), outcome);
    }

    /** Refuses a list whose conditions the rule does not permit. */
    public void requireList(AccessRule rule, List<ListFilter> filters, PendingAnswer answer) {
        if (settings.isClosed() && !rule.permitsList(answer.caller(), filters)) throw denial();
    }

    /** Returns what the state must permit, or null if any state does. Refuses a request that no state could permit. */
    public @Nullable StateGuard guard(AccessRule rule, String id, @Nullable Message message, PendingAnswer answer) {
        if (!settings.isClosed() || rule.permits(answer.caller(), id, message)) return null;
        if (!rule.needsState() || !answer.caller().isSignedIn()) throw denial();
        return new StateGuard(rule, answer.caller(), id, message);
    }

    /** Returns false for a signal with a request for {@code Run} that the rule of {@code Run} does not permit. */
    boolean mayStart(Target target, Message request, PendingAnswer answer) {
        var route = target.route();
        return !settings.isClosed()
                || ProcessService.runIn(route.type().service(), route.method().name(), request)
                        .map(run -> route.startAccess().permits(answer.caller(), target.id(), run))
                        .orElse(true);
    }

    public static Refusal denial() {
        return refusal(
                ProblemKind.PERMISSION_DENIED, StateGuard.DENIED.message(), "Bearer error=\"insufficient_scope\"");
    }
}
