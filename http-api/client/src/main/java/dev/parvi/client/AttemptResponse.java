package dev.parvi.client;

import com.google.gson.JsonObject;
import dev.parvi.protobuf.BatchOutcome;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * The response to one attempt.
 *
 * @param headers returns the value of a header, or an empty string
 * @param isOutcome whether it is a part of the response to a batch, and so has a binary reply whatever the call has asked for
 */
record AttemptResponse(int status, UnaryOperator<String> headers, byte[] body, boolean isOutcome) {
    private static final String PROBLEM = "application/problem+json";
    private static final Pattern REVISION = Pattern.compile("(?:W/)?\"(\\d{1,18})\"");
    private static final Pattern SECONDS = Pattern.compile("\\d{1,9}");

    AttemptResponse(int status, HttpHeaders headers, byte[] body) {
        this(status, name -> headers.firstValue(name).orElse(""), body, false);
    }

    static AttemptResponse of(HttpResponse<byte[]> response) {
        return new AttemptResponse(response.statusCode(), response.headers(), response.body());
    }

    static AttemptResponse read(HttpResponse<InputStream> response) throws IOException {
        return new AttemptResponse(
                response.statusCode(), response.headers(), response.body().readAllBytes());
    }

    /** Returns the response that one call of this batch would have got alone. */
    AttemptResponse of(BatchOutcome outcome) {
        UnaryOperator<String> own = name -> switch (name) {
            case "Content-Type" -> outcome.hasProblem() ? PROBLEM : ParviClient.PROTOBUF;
            case "Idempotency-Key" -> outcome.getKey();
            case "Idempotency-Replayed" -> String.valueOf(outcome.getReplayed());
            case "Possibly-Outdated" -> String.valueOf(outcome.getPossiblyOutdated());
            case "Process-Ended" -> String.valueOf(outcome.getProcessEnded());
            case "Retry-After" -> String.valueOf(outcome.getRetryAfter());
            case "ETag" -> outcome.hasRevision() ? "\"" + outcome.getRevision() + "\"" : "";
            case "Location" -> outcome.getStatus() == HttpURLConnection.HTTP_ACCEPTED ? outcome.getRpc() : "";
            case Owners.HEADER -> outcome.getPlacement();
            default -> header(name);
        };
        var bytes = outcome.hasProblem() ? outcome.getProblemBytes() : outcome.getReply();
        return new AttemptResponse(outcome.getStatus(), own, bytes.toByteArray(), true);
    }

    boolean isSuccess() {
        return status / 100 == 2;
    }

    /** Returns whether the body has this media type, ignoring parameters. */
    boolean is(String mediaType) {
        var type = header("Content-Type");
        var end = type.indexOf(';');
        return (end < 0 ? type : type.substring(0, end)).strip().equalsIgnoreCase(mediaType);
    }

    /** Returns the revision in the {@code ETag}, or 0 if there is none. */
    long revision() {
        var etag = REVISION.matcher(header("ETag"));
        return etag.matches() ? Long.parseLong(etag.group(1)) : 0;
    }

    boolean hasRevision() {
        return !header("ETag").isEmpty();
    }

    boolean isFromProcess() {
        return !header("Location").isEmpty() && !header("Idempotency-Key").isEmpty();
    }

    boolean isResultOfProcess() {
        return header("Process-Ended").equals("true");
    }

    boolean mayBeOutdated() {
        return header("Possibly-Outdated").equals("true");
    }

    boolean isReplayed() {
        return header("Idempotency-Replayed").equals("true");
    }

    /** Returns the minimum delay from {@code Retry-After}, in seconds or as a date, or zero if there is none. */
    Duration retryAfter() {
        var text = header("Retry-After").strip();
        if (SECONDS.matcher(text).matches()) return Duration.ofSeconds(Long.parseLong(text));
        try {
            var until = ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME);
            var left = Duration.between(ZonedDateTime.now(until.getZone()), until);
            return left.isNegative() ? Duration.ZERO : left;
        } catch (DateTimeParseException neither) {
            return Duration.ZERO;
        }
    }

    /** Returns the problem in the body. A body in another format becomes a problem without a code. */
    Problem problem() {
        if (is(PROBLEM)) {
            try {
                return problem(NodeJson.object(body));
            } catch (ParviException malformed) {
                return foreign();
            }
        }
        return foreign();
    }

    private Problem problem(JsonObject json) {
        var fields = new ArrayList<Problem.Field>();
        for (var field : NodeJson.array(json, "fields"))
            if (field.isJsonObject())
                fields.add(new Problem.Field(
                        NodeJson.text(field.getAsJsonObject(), "field"),
                        NodeJson.text(field.getAsJsonObject(), "message")));
        return new Problem(
                status,
                NodeJson.text(json, "code"),
                NodeJson.text(json, "detail"),
                fields,
                NodeJson.flag(json, "retryable"));
    }

    private Problem foreign() {
        return new Problem(status, "", "the response is not from a node of Parvi", List.of(), status >= 500);
    }

    String service() {
        return header(ServiceIdentity.HEADER);
    }

    String placement() {
        return header(Owners.HEADER);
    }

    private String header(String name) {
        return headers.apply(name);
    }
}
