package dev.parvi.http.responses;

import com.google.protobuf.Any;
import com.google.protobuf.util.Durations;
import com.google.rpc.BadRequest;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import dev.parvi.http.exchange.HttpProblem;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.json.JsonBytes;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.apache.pekko.http.scaladsl.model.headers.RawHeader;

/** A problem as the status of a call. */
public record RpcStatus(Status status) {
    public static final RpcStatus OK = new RpcStatus(Status.getDefaultInstance());

    /** Clients accept 8 KiB of metadata, in which the message stands twice and encoded. */
    private static final int TEXT_BYTES_MAX = 1_000;

    private static final int DETAILS_BYTES_MAX = 2_000;

    public static final RpcStatus DEADLINE_EXCEEDED = new RpcStatus(Status.newBuilder()
            .setCode(Code.DEADLINE_EXCEEDED_VALUE)
            .setMessage("the deadline of the stream has passed")
            .build());

    public static RpcStatus of(HttpProblem problem) {
        var info = ErrorInfo.newBuilder()
                .setDomain("parvi")
                .setReason(problem.kind().name());
        if (!problem.key().isEmpty()) info.putMetadata("key", problem.key());
        var status = Status.newBuilder()
                .setCode(codeOf(problem.kind()).getNumber())
                .setMessage(shortened(problem.detail()))
                .addDetails(Any.pack(info.build()));
        var faults = BadRequest.newBuilder();
        for (var fault : problem.faults()) {
            faults.addFieldViolationsBuilder()
                    .setField(shortened(fault.field()))
                    .setDescription(shortened(fault.message()));
            if (faults.build().getSerializedSize() <= DETAILS_BYTES_MAX) continue;
            faults.removeFieldViolations(faults.getFieldViolationsCount() - 1);
            break;
        }
        if (faults.getFieldViolationsCount() > 0) status.addDetails(Any.pack(faults.build()));
        if (problem.retryAfterSeconds() > 0)
            status.addDetails(Any.pack(RetryInfo.newBuilder()
                    .setRetryDelay(Durations.fromSeconds(problem.retryAfterSeconds()))
                    .build()));
        return new RpcStatus(status.build());
    }

    private static String shortened(String text) {
        var rest = CharBuffer.wrap(HttpProblem.wellFormed(text));
        var bytes = ByteBuffer.allocate(TEXT_BYTES_MAX);
        StandardCharsets.UTF_8.newEncoder().encode(rest, bytes, true);
        return new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8)
                + (rest.hasRemaining() ? "…" : "");
    }

    /** Retry policies repeat {@code UNAVAILABLE}, also without a key, so it is only for requests that have stored nothing. */
    public static Code codeOf(ProblemKind kind) {
        return switch (kind) {
            case MALFORMED_REQUEST,
                    INVALID_PATH,
                    INVALID_ID,
                    INVALID_HEADER,
                    INVALID_PARAMETER,
                    INVALID_BODY,
                    URI_TOO_LONG,
                    NOT_ACCEPTABLE,
                    INVALID_ARGUMENT,
                    KEY_REUSED -> Code.INVALID_ARGUMENT;
            case UNKNOWN_PATH,
                    UNKNOWN_TYPE,
                    UNKNOWN_METHOD,
                    METHOD_NOT_ALLOWED,
                    UNSUPPORTED_MEDIA_TYPE,
                    UNIMPLEMENTED -> Code.UNIMPLEMENTED;
            case BODY_TOO_LARGE, HEADERS_TOO_LARGE, RESOURCE_EXHAUSTED, TOO_MANY_REQUESTS -> Code.RESOURCE_EXHAUSTED;
            case UNAUTHENTICATED -> Code.UNAUTHENTICATED;
            case ORIGIN_NOT_ALLOWED, PERMISSION_DENIED -> Code.PERMISSION_DENIED;
            case NOT_FOUND, UNKNOWN_KEY, DELETED -> Code.NOT_FOUND;
            case OUT_OF_RANGE, EVENTS_REMOVED -> Code.OUT_OF_RANGE;
            case ALREADY_EXISTS -> Code.ALREADY_EXISTS;
            case FAILED_PRECONDITION, KEY_EXPIRED -> Code.FAILED_PRECONDITION;
            case REVISION_MISMATCH -> Code.ABORTED;
            case ENTITY_FAILED, QUARANTINED, INTERNAL -> Code.INTERNAL;
            case NOT_SERVING, OVERLOADED, BODY_TIMEOUT, MISDIRECTED -> Code.UNAVAILABLE;
            case OUTCOME_UNKNOWN, STILL_RUNNING -> Code.DEADLINE_EXCEEDED;
        };
    }

    /** Returns the trailers of gRPC and gRPC-Web. */
    List<RawHeader> toTrailers() {
        var code = new RawHeader("grpc-status", Integer.toString(status.getCode()));
        if (status.getCode() == Code.OK_VALUE) return List.of(code);
        var message = new StringBuilder();
        for (var each : status.getMessageBytes())
            message.append(
                    each >= ' ' && each <= '~' && each != '%'
                            ? Character.toString(each)
                            : String.format(Locale.ROOT, "%%%02X", each));
        return List.of(
                code,
                new RawHeader("grpc-message", message.toString().strip()),
                new RawHeader("grpc-status-details-bin", base64(status.toByteArray())));
    }

    /** Returns the error object of Connect. */
    byte[] toJson() {
        return JsonBytes.object(json -> {
            json.writeStringField(
                    "code", Code.forNumber(status.getCode()).name().toLowerCase(Locale.ROOT));
            json.writeStringField("message", status.getMessage());
            json.writeArrayFieldStart("details");
            for (var detail : status.getDetailsList()) JsonBytes.writeRaw(json, toJson(detail));
            json.writeEndArray();
        });
    }

    private static byte[] toJson(Any detail) {
        return JsonBytes.object(json -> {
            json.writeStringField(
                    "type", detail.getTypeUrl().substring(detail.getTypeUrl().indexOf('/') + 1));
            json.writeStringField("value", base64(detail.getValue().toByteArray()));
        });
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Returns the status that Connect has for the code. */
    int toHttpStatus() {
        return switch (Code.forNumber(status.getCode())) {
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case ALREADY_EXISTS, ABORTED -> 409;
            case RESOURCE_EXHAUSTED -> 429;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
            default -> 500;
        };
    }
}
