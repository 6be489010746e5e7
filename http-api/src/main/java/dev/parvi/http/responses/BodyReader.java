package dev.parvi.http.responses;

import dev.parvi.entity.util.Failures;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.exchange.RequestHead;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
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
        var entity = request.entity();
        if (entity instanceof HttpEntity.Strict strict) {
            requireAnnouncedSize(strict);
            answer.setBody(Body.whole(admissionFilter, strict.data().length()));
            return CompletableFuture.completedFuture(strict.data().toArrayUnsafe());
        }
        if (RequestHead.expectsContinue(request)) requireAnnouncedSize(entity);
        var body = new Body(admissionFilter, bytesMax, bytesMax + DISCARDED_BYTES_MAX);
        answer.setBody(body);
        return read(entity, timeout, body)
                .whenComplete((bytes, failure) -> answer.client().bodyArrived());
    }

    /** Completes with the body. Fails with a {@link Refusal} if the body is too large, too slow or incomplete. */
    private CompletableFuture<byte[]> read(RequestEntity entity, Duration timeout, Body into) {
        var isTooLarge = entity.getContentLengthOption().orElse(0) > bytesMax;
        var read = new CompletableFuture<byte[]>();
        entity.withoutSizeLimit()
                .getDataBytes()
                .completionTimeout(isTooLarge ? DISCARD_TIMEOUT : timeout)
                .runWith(Sink.fold(into, Body::add), materializer)
                .whenCompleteAsync(
                        (collected, failure) -> {
                            // A client must not send such a body again, however slowly it has arrived.
                            if (isTooLarge || (failure == null && collected.overflowed()))
                                read.completeExceptionally(tooLarge());
                            else if (failure != null) read.completeExceptionally(refusal(failure));
                            else read.complete(collected.toBytes());
                        },
                        executor);
        return read;
    }

    /** Discards the rest of a body, within limits. Always completes normally. */
    public CompletableFuture<Boolean> discard(RequestEntity entity) {
        return read(entity, DISCARD_TIMEOUT, new Body(admissionFilter, 0, DISCARDED_BYTES_MAX))
                .handle((body, refusal) -> refusal == null);
    }

    /** Refuses a body whose declared length exceeds the limit. A client may declare none. */
    private void requireAnnouncedSize(RequestEntity entity) {
        if (entity.getContentLengthOption().orElse(0) > bytesMax) throw tooLarge();
    }

    private Refusal tooLarge() {
        return Refusal.of(ProblemKind.BODY_TOO_LARGE, "the body is longer than " + bytesMax + " bytes");
    }

    private Refusal refusal(Throwable failure) {
        var cause = Failures.cause(failure);
        if (cause instanceof Refusal refusal) return refusal;
        if (cause instanceof TimeoutException)
            return Refusal.of(ProblemKind.BODY_TIMEOUT, "the body did not arrive in time");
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
