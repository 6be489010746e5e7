package dev.parvi.http.exchange;

import java.util.concurrent.CompletionException;

/**
 * Carries a problem out of the parsing code. It has no stack trace, because it reports an error of the client, and not one of the server. Futures
 * pass a {@link CompletionException} on as it is; they would wrap another exception, with a stack trace.
 */
public final class Refusal extends CompletionException {
    private final transient HttpProblem problem;

    public Refusal(HttpProblem problem) {
        super(problem.detail());
        this.problem = problem;
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }

    public static Refusal of(ProblemKind kind, String detail) {
        return new Refusal(HttpProblem.of(kind, detail));
    }

    public static Refusal ofField(ProblemKind kind, String field, String message) {
        return new Refusal(HttpProblem.ofField(kind, field, message));
    }

    public HttpProblem problem() {
        return problem;
    }
}
