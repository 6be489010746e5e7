package dev.parvi.runtime.management;

import dev.parvi.http.signin.AuditLog;
import dev.parvi.http.signin.Credentials;
import dev.parvi.http.signin.NotSignedIn;
import dev.parvi.http.signin.Principal;
import dev.parvi.http.signin.SecuritySettings;
import dev.parvi.http.signin.SignIn;
import java.util.Set;
import java.util.concurrent.CompletionException;

/** Finds the principal of a request, and checks that it has the role that the route requires. */
final class OperatorGuard {
    /**
     * Routes for programs that have no token: probes, Prometheus, and nodes that search for each other. The files of the console contain
     * no data, and ask for the token.
     */
    private static final Set<String> OPEN =
            Set.of("/ready", "/alive", "/metrics", "/bootstrap/seed-nodes", "/", "/console", "/console/**");

    private static final Set<String> READING = Set.of("GET", "HEAD");

    private final SignIn signIn;
    private final AuditLog audit;

    OperatorGuard(SignIn signIn) {
        this.signIn = signIn;
        this.audit = new AuditLog(signIn.settings().audit());
    }

    /** What a route requires. */
    enum Role {
        NONE,
        VIEWER,
        OPERATOR
    }

    /** Returns the role for a route. */
    Role required(String method, String path) {
        if (signIn.settings().operators() == SecuritySettings.Access.OPEN || OPEN.contains(path)) return Role.NONE;
        return READING.contains(method) ? Role.VIEWER : Role.OPERATOR;
    }

    /** Returns the principal if it has the role. Throws {@link Refused} otherwise. May wait for the keys of the identity provider. */
    Principal require(Role role, Request request) {
        if (role == Role.NONE) return Principal.ANONYMOUS;
        var principal = principal(request);
        if (!principal.isSignedIn())
            throw new Refused(
                    401, "unauthenticated", "Send a token: Authorization: Bearer TOKEN.", "Bearer", principal);
        var settings = signIn.settings();
        var isOperator = principal.roles().contains(settings.operatorRole());
        if (isOperator || role == Role.VIEWER && principal.roles().contains(settings.viewerRole())) return principal;
        throw new Refused(
                403,
                "permission-denied",
                "This needs the role " + (role == Role.VIEWER ? settings.viewerRole() : settings.operatorRole()) + ".",
                "Bearer error=\"insufficient_scope\"",
                principal);
    }

    /** Throws {@link Refused} if the audit log has no room for the line of the request. */
    void requireRoomInLog(Principal principal, Request request) {
        if (OPEN.contains(request.uri().getPath()) || audit.hasRoomForOperator(!READING.contains(request.method())))
            return;
        throw new Refused(
                503, "not-serving", "The audit log has no room, because the output is not read.", "", principal);
    }

    /** Writes a line to the audit log if the settings ask for it. Probes and metrics are not logged. */
    void audit(Principal principal, Request request, Answer answer, boolean hasRun) {
        if (!audit.isOn() || OPEN.contains(request.uri().getPath())) return;
        var outcome = switch (answer.status()) {
            case 401 -> "unauthenticated";
            case 403 -> "permission-denied";
            default -> answer.status() < 400 ? "ok" : "status " + answer.status();
        };
        var route = request.method() + " " + request.uri().getPath();
        var isChange = !READING.contains(request.method());
        if (hasRun) audit.write(isChange, principal.id(), route, "", outcome);
        else audit.writeRefused(isChange, principal.id(), route, "", outcome);
    }

    private Principal principal(Request request) {
        try {
            return signIn.find(new Credentials(request.header("Authorization").orElse(""), request.certified(), ""))
                    .join();
        } catch (CompletionException failure) {
            if (!(failure.getCause() instanceof NotSignedIn refused)) throw failure;
            throw refused.reason() == NotSignedIn.Reason.UNVERIFIABLE
                    ? new Refused(503, "not-serving", refused.reason().message(), "", Principal.ANONYMOUS)
                    : new Refused(
                            401,
                            "unauthenticated",
                            refused.reason().message(),
                            "Bearer error=\"invalid_token\"",
                            Principal.ANONYMOUS);
        }
    }

    /** A request that is not permitted. */
    static final class Refused extends RuntimeException {
        private final transient Answer answer;
        private final transient Principal principal;

        private Refused(int status, String code, String detail, String challenge, Principal principal) {
            super(detail, null, false, false);
            var problem = Answer.problem(status, code, detail);
            this.principal = principal;
            this.answer = challenge.isEmpty() ? problem : problem.with("WWW-Authenticate", challenge);
        }

        /** Returns the principal without the role; anonymous if the caller has not signed in. */
        Principal principal() {
            return principal;
        }

        Answer answer() {
            return answer;
        }
    }
}
