package dev.parvi.http.exchange;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.parvi.entity.Rejection;
import dev.parvi.http.json.Text;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * A problem as defined in RFC 9457.
 *
 * @param detail the fault of this request, for clients that show only this text
 * @param faults the invalid fields, headers or parameters, if any
 * @param key the idempotency key for a retry, or empty
 * @param outcome the path of the command's outcome, or empty
 * @param allow the allowed methods for a 405, or empty
 * @param retryAfterSeconds the delay before a retry, or 0
 * @param challenge the value of WWW-Authenticate, or empty
 */
public record HttpProblem(
        ProblemKind kind,
        String detail,
        List<Fault> faults,
        String key,
        String outcome,
        String allow,
        int retryAfterSeconds,
        String challenge) {
    private static final JsonFactory JSON = new JsonFactory();

    public static HttpProblem of(ProblemKind kind, String detail) {
        return new HttpProblem(kind, detail, List.of(), "", "", "", 0, "");
    }

    public static HttpProblem of(Rejection rejection) {
        return ofField(ProblemKind.of(rejection.code()), rejection.field(), rejection.message());
    }

    /** Returns a problem with one field, or with the request as a whole if {@code field} is empty. */
    public static HttpProblem ofField(ProblemKind kind, String field, String message) {
        return field.isEmpty() ? of(kind, message) : ofFaults(kind, List.of(new Fault(field, "", message)));
    }

    /** Returns a problem with at least one fault. */
    public static HttpProblem ofFaults(ProblemKind kind, List<Fault> faults) {
        var more = faults.size() == 1 ? "" : " (and " + (faults.size() - 1) + " more)";
        return new HttpProblem(kind, faults.get(0).describe() + more, faults, "", "", "", 0, "");
    }

    public static HttpProblem notAllowed(String detail, String allow) {
        return new HttpProblem(ProblemKind.METHOD_NOT_ALLOWED, detail, List.of(), "", "", allow, 0, "");
    }

    public static HttpProblem busy(ProblemKind kind, String detail, int retryAfterSeconds) {
        return new HttpProblem(kind, detail, List.of(), "", "", "", retryAfterSeconds, "");
    }

    public HttpProblem withKey(String other) {
        return new HttpProblem(kind, detail, faults, other, outcome, allow, retryAfterSeconds, challenge);
    }

    public HttpProblem withOutcome(String path) {
        return new HttpProblem(kind, detail, faults, key, path, allow, retryAfterSeconds, challenge);
    }

    public HttpProblem withChallenge(String value) {
        return new HttpProblem(kind, detail, faults, key, outcome, allow, retryAfterSeconds, value);
    }

    public byte[] toJson() {
        var bytes = new ByteArrayOutputStream(256);
        try (var json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            json.writeStringField("type", kind.uri());
            json.writeStringField("title", kind.title());
            json.writeNumberField("status", kind.status());
            json.writeStringField("code", kind.code());
            json.writeStringField("detail", wellFormed(detail));
            if (!faults.isEmpty()) writeFaults(json);
            json.writeBooleanField("retryable", kind.isRetryable());
            if (!key.isEmpty()) json.writeStringField("key", key);
            if (!outcome.isEmpty()) json.writeStringField("outcome", outcome);
            json.writeEndObject();
        } catch (IOException impossible) {
            throw new UncheckedIOException("writing to memory failed", impossible);
        }
        return bytes.toByteArray();
    }

    private void writeFaults(JsonGenerator json) throws IOException {
        json.writeArrayFieldStart("fields");
        for (var fault : faults) {
            json.writeStartObject();
            json.writeStringField("field", wellFormed(fault.field));
            if (!fault.rule.isEmpty()) json.writeStringField("rule", wellFormed(fault.rule));
            json.writeStringField("message", wellFormed(fault.message));
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /**
     * Replaces lone surrogates. A detail may quote text of the client or of an entity author, and half a surrogate pair must not fail the
     * response.
     */
    public static String wellFormed(String text) {
        return Text.isWellFormed(text) ? text : Text.replaceLoneSurrogates(text);
    }

    /**
     * The fault of one part of the request.
     *
     * @param field the field, header or parameter, or empty if the fault concerns several
     * @param rule the id of the violated validation rule, or empty
     */
    public record Fault(String field, String rule, String message) {
        private String describe() {
            return field.isEmpty() ? message : field + ": " + message;
        }
    }
}
