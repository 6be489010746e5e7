package dev.parvi.http.responses;

import dev.parvi.entity.util.Failures;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.exchange.RequestHead;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.zip.GZIPInputStream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.scaladsl.model.HttpEntity;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.RequestEntity;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SystemMaterializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;

/**
 * Reads request bodies. A body that is too large is read to its end, or up to a second limit, and discarded: a client that is still sending
 * does not see the response if the connection is closed.
 */
public final class BodyReader {
    private static final long DISCARDED_BYTES_MAX = 16L << 20;
    private static final int PART_BYTES = 16 << 10;

    /** The start of Pekko's message for a chunk that is longer than any body may be. */
    private static final String CHUNK_TOO_LARGE = "HTTP chunk of ";

    private static final Duration DISCARD_TIMEOUT = Duration.ofSeconds(2);

    private final Materializer materializer;
    private final Executor executor;
    private final int bytesMax;
    private final AdmissionFilter admissionFilter;

    public BodyReader(ActorSystem system, int bytesMax, AdmissionFilter admissionFilter) {
        this.admissionFilter = admissionFilter;
        this.materializer = SystemMaterializer.get(system).materializer();
        this.executor = system.dispatcher();
        this.bytesMax = bytesMax;
    }

    /** Completes with the body when it has arrived: at once and without a copy if it arrived together with the headers. */
    public CompletableFuture<byte[]> read(HttpRequest request, Duration timeout, PendingAnswer answer) {
        var isGzip = RequestHead.isGzip("Content-Encoding", RequestHead.joined(request, "content-encoding"));
        var sent = read(request, timeout, bytesMax, answer);
        return isGzip ? sent.thenApply(bytes -> message(bytes, true, answer)) : sent;
    }

    /** Completes with a body that has a message within a framing. Pass the message to {@link #message}. */
    CompletableFuture<byte[]> readFramed(HttpRequest request, Duration timeout, PendingAnswer answer) {
        return read(request, timeout, framedBytesMax(bytesMax), answer);
    }

    /** Returns the length of the longest framing of a message, which is Base64 around an envelope. */
    public static int framedBytesMax(int bytesMax) {
        return (int) Math.min(Integer.MAX_VALUE, (bytesMax + 16L) / 3 * 4);
    }

    /** Returns a message without its compression. The limit applies to the result, whose memory the request holds from now on. */
    byte[] message(byte[] sent, boolean isGzip, PendingAnswer answer) {
        if (!isGzip && sent.length > bytesMax) throw tooLarge();
        if (!isGzip || sent.length == 0) return sent;
        var body = new Body(admissionFilter, bytesMax, Long.MAX_VALUE);
        answer.setBody(body);
        try (var in = new GZIPInputStream(new ByteArrayInputStream(sent))) {
            for (var part = in.readNBytes(PART_BYTES); part.length > 0; part = in.readNBytes(PART_BYTES))
                if (body.add(ByteString.fromArrayUnsafe(part)).overflowed()) throw tooLarge();
            return body.toBytes();
        } catch (IOException damaged) {
            throw Refusal.of(ProblemKind.INVALID_BODY, "the body is not valid gzip");
        } finally {
            // The messages of a stream arrive after its response has begun.
            if (answer.future().isCompleted()) body.forget();
        }
    }

    private CompletableFuture<byte[]> read(HttpRequest request, Duration timeout, int max, PendingAnswer answer) {
        var entity = request.entity();
        var isTooLarge = entity.getContentLengthOption().orElse(0) > max;
        if (isTooLarge && (entity.isStrict() || RequestHead.expectsContinue(request))) throw tooLarge();
        if (entity instanceof HttpEntity.Strict strict) {
            answer.setBody(Body.whole(admissionFilter, strict.data().length()));
            return CompletableFuture.completedFuture(strict.data().toArrayUnsafe());
        }
        var body = new Body(admissionFilter, max, max + DISCARDED_BYTES_MAX);
        answer.setBody(body);
        // A client of HTTP/2 reads the response while it sends, and would not get it after its stream is cancelled.
        var refusesAtOnce = request.protocol().value().equals("HTTP/2.0");
        var read = new CompletableFuture<byte[]>();
        entity.withoutSizeLimit()
                .getDataBytes()
                .completionTimeout(isTooLarge ? DISCARD_TIMEOUT : timeout)
                .runForeach(
                        chunk -> {
                            if (body.add(chunk).overflowed() && refusesAtOnce) read.completeExceptionally(tooLarge());
                        },
                        materializer)
                .whenCompleteAsync(
                        (done, failure) -> {
                            // A client must not send such a body again, however slowly it has arrived.
                            if (isTooLarge || body.overflowed()) read.completeExceptionally(tooLarge());
                            else if (failure != null) read.completeExceptionally(refusal(failure));
                            else read.complete(body.toBytes());
                        },
                        executor);
        return read.whenComplete((bytes, failure) -> answer.client().bodyArrived());
    }

    /** Discards the rest of a body, within limits. Always completes normally. */
    public CompletableFuture<Boolean> discard(RequestEntity entity) {
        return entity.withoutSizeLimit()
                .getDataBytes()
                .completionTimeout(DISCARD_TIMEOUT)
                .runWith(Sink.fold(new Body(admissionFilter, 0, DISCARDED_BYTES_MAX), Body::add), materializer)
                .handleAsync((body, failure) -> failure == null, executor)
                .toCompletableFuture();
    }

    private Refusal tooLarge() {
        return Refusal.of(ProblemKind.BODY_TOO_LARGE, "the body is longer than " + bytesMax + " bytes");
    }

    private Refusal refusal(Throwable failure) {
        var cause = Failures.cause(failure);
        if (cause instanceof Refusal refusal) return refusal;
        if (cause instanceof TimeoutException)
            return Refusal.of(ProblemKind.BODY_TIMEOUT, "the body did not arrive in time");
        if (String.valueOf(cause.getMessage()).startsWith(CHUNK_TOO_LARGE)) return tooLarge();
        return Refusal.of(ProblemKind.MALFORMED_REQUEST, "the body is incomplete: " + cause.getMessage());
    }

    /** The part of a body that has arrived. It belongs to one stream, which calls it from one thread at a time. */
    static final class Body {
        private final AdmissionFilter admissionFilter;
        private final long keptMax;
        private final long readMax;
        private ByteArrayOutputStream bytes = new ByteArrayOutputStream(0);
        private long length;
        private long held;

        /**
         * Creates an empty body.
         *
         * @param keptMax the maximum length of a body that is kept; the bytes of a longer one are discarded
         * @param readMax the length beyond which reading fails
         */
        Body(AdmissionFilter admissionFilter, long keptMax, long readMax) {
            this.admissionFilter = admissionFilter;
            this.keptMax = keptMax;
            this.readMax = readMax;
        }

        /** Returns a body that arrived in one piece. */
        static Body whole(AdmissionFilter admissionFilter, long length) {
            var body = new Body(admissionFilter, length, length);
            body.hold(length);
            return body;
        }

        Body add(ByteString chunk) {
            length += chunk.length();
            if (length > readMax)
                throw Refusal.of(ProblemKind.BODY_TOO_LARGE, "the body is far longer than " + keptMax + " bytes");
            if (overflowed()) {
                forget();
                return this;
            }
            hold(length);
            bytes.writeBytes(chunk.toArrayUnsafe());
            return this;
        }

        boolean overflowed() {
            return length > keptMax;
        }

        byte[] toBytes() {
            return bytes.toByteArray();
        }

        /** Releases the memory of the body. Repeated calls have no effect. */
        synchronized void forget() {
            admissionFilter.shrinkBody(held);
            held = 0;
            bytes = new ByteArrayOutputStream(0);
        }

        private synchronized void hold(long now) {
            admissionFilter.growBody(held, now);
            held = now;
        }
    }
}
