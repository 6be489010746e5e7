package dev.parvi.spring;

import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.StillRunning;
import dev.parvi.http.exchange.ExternalProblem;
import dev.parvi.http.json.UnreadableMessage;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/**
 * Answers with the problems of Parvi's HTTP API. Spring also finds these exceptions among the causes of others, such as {@link
 * java.util.concurrent.CompletionException}.
 *
 * <p>It precedes Boot's own advice and those without an order, because many applications have one that turns every exception into a 500.
 */
@RestControllerAdvice
@Order(-1)
final class ProblemAdvice {
    @ExceptionHandler
    ResponseEntity<ProblemDetail> rejected(Rejection rejection) {
        return ResponseEntity.of(detail(rejection)).build();
    }

    @ExceptionHandler
    ResponseEntity<ProblemDetail> unreadable(UnreadableMessage body) {
        return ResponseEntity.of(detail(body)).build();
    }

    @ExceptionHandler
    ResponseEntity<ProblemDetail> stillRunning(StillRunning process) {
        return ResponseEntity.of(detail(process)).build();
    }

    @ExceptionHandler
    ResponseEntity<ProblemDetail> notServing(NotServing outcome) {
        return ResponseEntity.of(detail(outcome))
                .header(HttpHeaders.RETRY_AFTER, "1")
                .build();
    }

    /** Without a key from the client, a retry would be another command, and both might take effect. A PUT is repeatable by definition. */
    @ExceptionHandler
    ResponseEntity<ProblemDetail> unknown(OutcomeUnknown outcome, HttpServletRequest request) {
        var detail = detail(outcome);
        var key = request.getHeader("Idempotency-Key");
        detail.setProperty("retryable", request.getMethod().equals("PUT") || (key != null && !key.isEmpty()));
        return ResponseEntity.of(detail).build();
    }

    private static ProblemDetail detail(Exception failure) {
        var problem = ExternalProblem.of(failure).orElseThrow();
        var detail = ProblemDetail.forStatus(problem.status());
        detail.setType(URI.create(problem.type()));
        detail.setTitle(problem.title());
        detail.setDetail(problem.detail());
        detail.setProperty("code", problem.code());
        if (!problem.fields().isEmpty()) detail.setProperty("fields", problem.fields());
        detail.setProperty("retryable", problem.retryable());
        return detail;
    }
}
