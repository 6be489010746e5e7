package dev.parvi.http.batch;

import com.google.protobuf.UnsafeByteOperations;
import dev.parvi.http.admission.SharedBudget;
import dev.parvi.http.exchange.BodyFormat;
import dev.parvi.http.json.JsonBytes;
import dev.parvi.protobuf.BatchOutcome;
import dev.parvi.protobuf.BatchOutcomes;
import dev.parvi.protobuf.CacheControl;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.http.scaladsl.model.HttpEntity;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;
import org.jspecify.annotations.Nullable;

/**
 * The body of a batch's response. It is one valid message in both formats, and in JSON each outcome has a line of its own. The outcomes that arrive while
 * the connection writes share the next chunk. Thread-safe.
 */
final class OutcomeStream {
    /** What each call gets of the budget at once. It covers an outcome with a short reply or problem. */
    static final int CALL_BYTES = 512;

    private static final ByteString JSON_START = ByteString.fromString("{\"outcomes\":[\n");
    private static final ByteString JSON_END = ByteString.fromString("]}\n");
    private static final ByteString JSON_NEXT = ByteString.fromString(",\n");
    private static final ByteString JSON_LAST = ByteString.fromString("\n");

    private final boolean isJson;
    private final SharedBudget.Part held;
    private final ByteStringBuilder unsent = new ByteStringBuilder();
    private @Nullable CompletableFuture<Optional<ByteString>> wanted;
    private int missing;

    /** What the unsent outcomes have taken of the budget. */
    private long unsentShare;

    OutcomeStream(BodyFormat format, int count, SharedBudget.Part held) {
        this.held = held;
        this.isJson = format == BodyFormat.JSON;
        this.missing = count;
        if (isJson) unsent.append(count == 0 ? JSON_START.concat(JSON_END) : JSON_START);
    }

    /** Adds what a call has got as its response. */
    void add(int index, String rpc, boolean isQuery, HttpResponse response) {
        var outcome = outcomeOf(response)
                .setIndex(index)
                .setRpc(rpc)
                .setQuery(isQuery)
                .build();
        var bytes = isJson
                ? toJson(outcome)
                : BatchOutcomes.newBuilder().addOutcomes(outcome).build().toByteArray();
        CompletableFuture<Optional<ByteString>> waiting;
        Optional<ByteString> chunk;
        synchronized (this) {
            missing--;
            unsentShare += Math.max(CALL_BYTES, bodyOf(response).length());
            unsent.putBytes(bytes);
            if (isJson) unsent.append(missing > 0 ? JSON_NEXT : JSON_LAST.concat(JSON_END));
            waiting = wanted;
            wanted = null;
            if (waiting == null) return;
            chunk = take();
        }
        waiting.complete(chunk);
    }

    /** Completes with the next chunk, or with none after the last outcome. */
    synchronized CompletableFuture<Optional<ByteString>> next() {
        if (unsent.nonEmpty() || missing == 0) return CompletableFuture.completedFuture(take());
        wanted = new CompletableFuture<>();
        return wanted;
    }

    /** The connection counts a chunk until the client has read it. So a call that hangs keeps only its own share of the budget. */
    private Optional<ByteString> take() {
        held.shrink(unsentShare);
        unsentShare = 0;
        var chunk = unsent.result();
        unsent.clear();
        return Optional.of(chunk).filter(ByteString::nonEmpty);
    }

    static ByteString bodyOf(HttpResponse response) {
        return ((HttpEntity.Strict) response.entity()).data();
    }

    private static BatchOutcome.Builder outcomeOf(HttpResponse response) {
        var status = response.status().intValue();
        var outcome = BatchOutcome.newBuilder().setStatus(status);
        if (response.status().isFailure()) outcome.setProblem(bodyOf(response).utf8String());
        else if (status == 200)
            outcome.setReply(UnsafeByteOperations.unsafeWrap(bodyOf(response).toArrayUnsafe()));
        for (var header : response.getHeaders())
            switch (header.name()) {
                case "ETag" ->
                    outcome.setRevision(
                            Long.parseLong(header.value(), 1, header.value().length() - 1, 10));
                case "Idempotency-Key" -> outcome.setKey(header.value());
                case "Idempotency-Replayed" -> outcome.setReplayed(true);
                case "Possibly-Outdated" -> outcome.setPossiblyOutdated(true);
                case "Process-Ended" -> outcome.setProcessEnded(true);
                case "Retry-After" -> outcome.setRetryAfter(Integer.parseInt(header.value()));
                case "Unreadable-Fields" -> outcome.setUnreadableFields(header.value());
                case "Parvi-Placement" -> outcome.setPlacement(header.value());
                case "WWW-Authenticate" -> outcome.setChallenge(header.value());
                case "Cache-Control" -> {
                    if (!header.value().equals(CacheControl.OF_A_COMMAND)) outcome.setCacheControl(header.value());
                }
                default -> {}
            }
        return outcome;
    }

    private static byte[] toJson(BatchOutcome outcome) {
        return JsonBytes.object(json -> {
            json.writeNumberField("index", outcome.getIndex());
            json.writeStringField("rpc", outcome.getRpc());
            json.writeNumberField("status", outcome.getStatus());
            if (outcome.hasRevision()) json.writeStringField("revision", Long.toString(outcome.getRevision()));
            if (!outcome.getKey().isEmpty()) json.writeStringField("key", outcome.getKey());
            if (outcome.getQuery()) json.writeBooleanField("query", true);
            if (outcome.getReplayed()) json.writeBooleanField("replayed", true);
            if (outcome.getPossiblyOutdated()) json.writeBooleanField("possiblyOutdated", true);
            if (outcome.getProcessEnded()) json.writeBooleanField("processEnded", true);
            if (outcome.getRetryAfter() > 0) json.writeNumberField("retryAfter", outcome.getRetryAfter());
            if (!outcome.getUnreadableFields().isEmpty())
                json.writeStringField("unreadableFields", outcome.getUnreadableFields());
            if (!outcome.getCacheControl().isEmpty()) json.writeStringField("cacheControl", outcome.getCacheControl());
            if (!outcome.getChallenge().isEmpty()) json.writeStringField("challenge", outcome.getChallenge());
            // The TypeScript client takes the rest of the line as the body.
            if (!outcome.hasReply() && !outcome.hasProblem()) return;
            json.writeFieldName(outcome.hasReply() ? "reply" : "problem");
            json.writeRawValue(outcome.hasReply() ? outcome.getReply().toStringUtf8() : outcome.getProblem());
        });
    }
}
