package dev.parvi.http.batch;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import dev.parvi.http.exchange.BodyFormat;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.json.Text;
import dev.parvi.protobuf.BatchCall;
import dev.parvi.protobuf.BatchCalls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/** Reads the calls of a batch. Their requests stay bytes, so that an invalid one is refused alone. */
final class BatchBodies {
    static final int CALLS_MAX = 1_000;

    private static final JsonFactory JSON = new JsonFactory();
    private static final int CALL_TAG = BatchCalls.CALLS_FIELD_NUMBER << 3 | 2;

    private BatchBodies() {}

    /** Throws a {@link Refusal} that names the field. */
    static List<BatchCall> read(byte[] body, BodyFormat format) {
        try {
            return format == BodyFormat.JSON ? ofJson(body) : ofBinary(body);
        } catch (JsonProcessingException malformed) {
            throw invalid("", "the body is not valid JSON: " + Text.shortened(malformed.getOriginalMessage()));
        } catch (IOException malformed) {
            throw invalid("", "the body is not a parvi.v1.BatchCalls: " + malformed.getMessage());
        }
    }

    /** Reads call by call, because a body has room for half a million empty ones. */
    private static List<BatchCall> ofBinary(byte[] body) throws IOException {
        var calls = new ArrayList<BatchCall>();
        var input = CodedInputStream.newInstance(body);
        for (var tag = input.readTag(); tag != 0; tag = input.readTag()) {
            if (tag != CALL_TAG) throw new IOException("it has an unknown field");
            add(BatchCall.parseFrom(input.readBytes()), calls);
        }
        return calls;
    }

    private static List<BatchCall> ofJson(byte[] body) throws IOException {
        var calls = new ArrayList<BatchCall>();
        try (var json = JSON.createParser(body)) {
            if (json.nextToken() != JsonToken.START_OBJECT
                    || !"calls".equals(json.nextFieldName())
                    || json.nextToken() != JsonToken.START_ARRAY)
                throw invalid("calls", "must be a list, and the only field of the body");
            if (json.currentLocation().getByteOffset() < 0) throw invalid("", "the body must be UTF-8");
            while (json.nextToken() != JsonToken.END_ARRAY) add(call(json, body, "calls[" + calls.size() + "]"), calls);
            if (json.nextToken() != JsonToken.END_OBJECT || json.nextToken() != null)
                throw invalid("calls", "must be the only field of the body");
        }
        return calls;
    }

    private static void add(BatchCall call, List<BatchCall> calls) {
        if (calls.size() == CALLS_MAX) throw invalid("calls", "may have at most " + CALLS_MAX + " elements");
        calls.add(call);
    }

    private static BatchCall call(JsonParser json, byte[] body, String path) throws IOException {
        if (json.currentToken() != JsonToken.START_OBJECT) throw invalid(path, "must be an object");
        var call = BatchCall.newBuilder();
        var names = new HashSet<String>();
        for (var name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            var field = path + "." + Text.shortened(name);
            if (!names.add(name)) throw invalid(field, "is set twice");
            if (json.nextToken() == JsonToken.VALUE_NULL) continue;
            switch (name) {
                case "rpc" -> call.setRpc(text(json, field));
                case "id" -> call.setId(text(json, field));
                case "key" -> call.setKey(text(json, field));
                case "ifRevision", "if_revision" -> call.setIfRevision(revision(json, field));
                case "minRevision", "min_revision" -> call.setMinRevision(revision(json, field));
                case "unordered" -> call.setUnordered(flag(json, field));
                case "timeoutMillis", "timeout_millis" -> call.setTimeoutMillis(millis(json, field));
                case "traceparent" -> call.setTraceparent(text(json, field));
                case "request" -> {
                    var from = (int) json.currentTokenLocation().getByteOffset();
                    json.skipChildren().finishToken();
                    call.setRequest(UnsafeByteOperations.unsafeWrap(
                            body, from, (int) json.currentLocation().getByteOffset() - from));
                }
                default ->
                    throw invalid(
                            field,
                            "is unknown; a call has rpc, id, request, key, ifRevision, minRevision, unordered, timeoutMillis and traceparent");
            }
        }
        return call.build();
    }

    private static String text(JsonParser json, String field) throws IOException {
        if (json.currentToken() != JsonToken.VALUE_STRING || json.getText().isEmpty())
            throw invalid(field, "must be a string that is not empty");
        if (!Text.isWellFormed(json.getText())) throw invalid(field, "contains half a surrogate pair");
        return json.getText();
    }

    private static long revision(JsonParser json, String field) throws IOException {
        if (!json.getText().matches("\\d{1,18}")) throw invalid(field, "must be a revision, such as \"12\"");
        return Long.parseLong(json.getText());
    }

    private static boolean flag(JsonParser json, String field) throws IOException {
        if (!json.currentToken().isBoolean()) throw invalid(field, "must be true or false");
        return json.getBooleanValue();
    }

    private static int millis(JsonParser json, String field) throws IOException {
        if (!json.getText().matches("\\d{1,9}")) throw invalid(field, "must be a number of milliseconds, such as 500");
        return Integer.parseInt(json.getText());
    }

    private static Refusal invalid(String field, String message) {
        return Refusal.ofField(ProblemKind.INVALID_BODY, field, message);
    }
}
