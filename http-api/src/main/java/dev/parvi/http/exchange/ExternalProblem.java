package dev.parvi.http.exchange;

import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.StillRunning;
import dev.parvi.http.json.UnreadableMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The problem that the HTTP server would send for a failure, for the HTTP server of an application that embeds a node.
 *
 * @param fields the invalid fields, each with its {@code field} and {@code message}
 */
public record ExternalProblem(
        String type,
        String title,
        int status,
        String code,
        String detail,
        List<Map<String, String>> fields,
        boolean retryable) {

    /** Returns the problem for the outcome of a command or for an unreadable body, and an empty result for other failures. */
    public static Optional<ExternalProblem> of(Throwable failure) {
        if (failure instanceof Rejection rejection) return of(HttpProblem.of(rejection));
        if (failure instanceof NotServing outcome) return of(HttpProblem.of(ProblemKind.NOT_SERVING, outcome.reason()));
        if (failure instanceof OutcomeUnknown outcome)
            return of(HttpProblem.of(ProblemKind.OUTCOME_UNKNOWN, outcome.reason()));
        if (failure instanceof StillRunning process)
            return of(HttpProblem.of(ProblemKind.STILL_RUNNING, String.valueOf(process.getMessage())));
        if (failure instanceof UnreadableMessage body)
            return of(HttpProblem.ofField(ProblemKind.INVALID_BODY, body.path(), body.message()));
        return Optional.empty();
    }

    private static Optional<ExternalProblem> of(HttpProblem problem) {
        var kind = problem.kind();
        var fields = problem.faults().stream()
                .map(fault -> Map.of(
                        "field",
                        HttpProblem.wellFormed(fault.field()),
                        "message",
                        HttpProblem.wellFormed(fault.message())))
                .toList();
        var detail = HttpProblem.wellFormed(problem.detail());
        return Optional.of(new ExternalProblem(
                kind.uri(), kind.title(), kind.status(), kind.code(), detail, fields, kind.isRetryable()));
    }
}
