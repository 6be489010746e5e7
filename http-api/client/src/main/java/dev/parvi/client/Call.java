package dev.parvi.client;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.parvi.protobuf.BatchCall;
import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A request with all its parameters.
 *
 * @param rpc null if a batch cannot contain the call
 * @param method the HTTP method, such as {@code POST}
 * @param path the path with the query
 * @param body the body, or null
 * @param mediaType the media type of the body and the reply; empty if there is neither
 * @param key the idempotency key; empty for a query
 * @param revision the expected revision of the entity for a command, the lowest acceptable one for a query, or {@link #ANY_REVISION}
 * @param reading converts a successful response
 * @param otherwise the value if the node has nothing stored under the key, or null if that is a failure
 * @param condition what a reply must meet, or null for any
 * @param onlyStarts whether the call does not wait for the end of its process
 */
record Call<R>(
        ParviClient parvi,
        Owners.@Nullable Receiver receiver,
        @Nullable Rpc rpc,
        String method,
        String path,
        byte @Nullable [] body,
        String mediaType,
        String key,
        long revision,
        Duration timeout,
        Function<AttemptResponse, R> reading,
        @Nullable R otherwise,
        @Nullable Predicate<R> condition,
        boolean onlyStarts) {
    static final long ANY_REVISION = -1;

    private static final int KEY_LENGTH_MAX = 256;

    /** A larger request gains little from a batch, and would delay the others. */
    static final int COMBINED_BYTES_MAX = 16 << 10;

    /** This agent adds the trace of the sending thread to each request, so a batch would lose the traces of its calls. */
    private static final boolean IS_TRACED_BY_AGENT =
            ClassLoader.getSystemResource("io/opentelemetry/javaagent/OpenTelemetryAgent.class") != null;

    Call(
            ParviClient parvi,
            Owners.@Nullable Receiver receiver,
            @Nullable Rpc rpc,
            String method,
            String path,
            byte @Nullable [] body,
            String mediaType,
            String key,
            long revision,
            Duration timeout,
            Function<AttemptResponse, R> reading,
            @Nullable R otherwise) {
        this(
                parvi, receiver, rpc, method, path, body, mediaType, key, revision, timeout, reading, otherwise, null,
                false);
    }

    /** @param name the type and the rpc, as in a batch */
    record Rpc(String name, String id, Message request) {
        /** Identifies the entity. */
        List<String> entity() {
            return List.of(name.split("/", 2)[0], id);
        }
    }

    /** Throws an {@link IllegalArgumentException} if a batch cannot contain the call. */
    Rpc requireRpc() {
        if (rpc == null)
            throw new IllegalArgumentException(this + " names no rpc of an entity, so a batch cannot contain it");
        return rpc;
    }

    /** Returns whether the call may share a request with the calls of others. A batch does not wait for a process or a condition. */
    boolean isCombinable() {
        return rpc != null
                && condition == null
                && (onlyStarts || !rpc.name.endsWith("/run"))
                && combinedBytes() <= COMBINED_BYTES_MAX
                && !IS_TRACED_BY_AGENT;
    }

    int combinedBytes() {
        return requireRpc().request.getSerializedSize() + path.length() + key.length();
    }

    BatchCall.Builder toBatchCall() {
        var named = requireRpc();
        var call = BatchCall.newBuilder()
                .setRpc(named.name)
                .setId(named.id)
                .setRequest(named.request.toByteString())
                .setKey(key);
        if (revision == ANY_REVISION) return call;
        return isQuery() ? call.setMinRevision(revision) : call.setIfRevision(revision);
    }

    Call<R> until(Predicate<R> other) {
        return new Call<>(
                parvi, receiver, rpc, method, path, body, mediaType, key, revision, timeout, reading, otherwise, other,
                false);
    }

    Call<Empty> withoutWaiting() {
        return new Call<>(
                parvi,
                receiver,
                rpc,
                method,
                path,
                body,
                mediaType,
                key,
                revision,
                timeout,
                any -> Empty.getDefaultInstance(),
                null,
                null,
                true);
    }

    Call<R> withKey(String other) {
        if (other.isBlank() || other.length() > KEY_LENGTH_MAX || !other.chars().allMatch(c -> c >= ' ' && c <= '~'))
            throw new IllegalArgumentException("key: must have 1 to 256 printable ASCII characters");
        return new Call<>(
                parvi,
                receiver,
                rpc,
                method,
                path,
                body,
                mediaType,
                other,
                revision,
                timeout,
                reading,
                otherwise,
                condition,
                onlyStarts);
    }

    Call<R> ifRevision(long other) {
        if (other < 0) throw new IllegalArgumentException("revision: must be at least 0");
        return new Call<>(
                parvi,
                receiver,
                rpc,
                method,
                path,
                body,
                mediaType,
                key,
                other,
                timeout,
                reading,
                otherwise,
                condition,
                onlyStarts);
    }

    Call<R> within(Duration other) {
        ClientOptions.requirePositive("timeout", other);
        return new Call<>(
                parvi,
                receiver,
                rpc,
                method,
                path,
                body,
                mediaType,
                key,
                revision,
                other,
                reading,
                otherwise,
                condition,
                onlyStarts);
    }

    Call<Approximate<R>> approximate() {
        return new Call<>(
                parvi,
                receiver,
                rpc,
                method,
                path,
                body,
                mediaType,
                key,
                revision,
                timeout,
                answer -> new Approximate<>(reading.apply(answer), answer.mayBeOutdated()),
                otherwise == null ? null : new Approximate<>(otherwise, false),
                condition == null
                        ? null
                        : reply -> Objects.requireNonNull(condition).test(reply.reply()),
                false);
    }

    boolean isQuery() {
        return key.isEmpty();
    }

    CompletableFuture<Reply<R>> sendAsync() {
        return new RetryingCall<>(this, RetryingCall.Mode.ASYNC, parvi.executor()).start();
    }

    Reply<R> send() {
        var call = new RetryingCall<>(this, RetryingCall.Mode.BLOCKING, Runnable::run);
        var reply = call.start();
        try {
            call.attemptUntilEnd();
            return reply.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof ParviException failure) {
                // The thread that has closed the client may have created it.
                failure.setStackTrace(new Throwable().getStackTrace());
                throw failure;
            }
            throw new IllegalStateException(this + " failed", failed.getCause());
        } catch (InterruptedException interrupted) {
            reply.cancel(true);
            Thread.currentThread().interrupt();
            var problem = Problem.ofSilence("the thread was interrupted");
            throw isQuery()
                    ? new NotServingException(this + ": " + problem, problem, key)
                    : new OutcomeUnknownException(this + ": " + problem, problem, key);
        } catch (CancellationException closed) {
            throw new IllegalStateException(this + " was cancelled", closed);
        }
    }

    /**
     * Creates the HTTP request for one attempt.
     *
     * @param unchanged the revision of a reply that has not met the condition, or {@link #ANY_REVISION}
     */
    HttpRequest.Builder request(String node, String token, Duration attempt, long unchanged) {
        var request = HttpRequest.newBuilder(URI.create(node + path))
                .setHeader("Request-Timeout", seconds(Backoff.atNode(attempt)));
        if (!mediaType.isEmpty()) request.setHeader("Accept", mediaType);
        if (body == null) request.method(method, HttpRequest.BodyPublishers.noBody());
        else
            request.method(method, HttpRequest.BodyPublishers.ofByteArray(body)).setHeader("Content-Type", mediaType);
        if (!key.isEmpty()) request.setHeader("Idempotency-Key", key);
        if (revision != ANY_REVISION)
            request.setHeader(isQuery() ? "Min-Revision" : "If-Match", "\"" + revision + "\"");
        if (onlyStarts) request.setHeader("Prefer", "respond-async");
        if (unchanged != ANY_REVISION)
            request.setHeader("If-None-Match", "\"" + unchanged + "\"")
                    .setHeader("Prefer", "wait=" + (attempt.toSeconds() + 1));
        if (receiver != null && parvi.nodes().all().size() > 1) request.setHeader(Owners.HEADER, "?1");
        // The id may equal a fixed segment of another path, which leads to another entity.
        if (receiver != null && !receiver.anyPath().isEmpty()) request.setHeader("Parvi-Path", receiver.anyPath());
        parvi.addHeaders(request, token);
        return request;
    }

    static String seconds(Duration time) {
        return BigDecimal.valueOf(Math.max(1, time.toMillis()), 3).toPlainString();
    }

    @Override
    public String toString() {
        return method + " " + path;
    }
}
