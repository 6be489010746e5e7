package dev.parvi.http.reads;

import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.InnerQueries;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Rejection;
import dev.parvi.http.calls.Callers;
import dev.parvi.http.calls.Retries;
import dev.parvi.http.calls.StateGuard;
import dev.parvi.http.exchange.HttpProblem;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.streams.EventStreams;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Applies a rule that reads the state to what is read from the store. The state is asked for after the read, so a caller never gets an event
 * that follows the loss of its access.
 */
public record GuardedHistories(EntityClient client, Retries retries, Duration timeout) {
    /** Returns the result of the read, or fails with a {@link Refusal}. */
    <T> CompletableFuture<T> after(CompletableFuture<T> read, EntityType<?, ?> type, @Nullable StateGuard guard) {
        if (guard == null) return read;
        return read.handle((result, failure) -> read)
                .thenCompose(done -> require(type, guard).thenCompose(permitted -> done));
    }

    /** Ends the stream before the first events that the state does not permit, or if it is not known. The client then connects again. */
    Source<ByteString, NotUsed> whilePermitted(
            Source<ByteString, NotUsed> frames, EntityType<?, ?> type, @Nullable StateGuard guard) {
        if (guard == null) return frames;
        return frames.mapAsync(
                        1,
                        frame -> EventStreams.hasData(frame)
                                ? require(type, guard)
                                        .handle((permitted, failure) ->
                                                failure == null ? frame : ByteString.emptyByteString())
                                : CompletableFuture.completedFuture(frame))
                .takeWhile(ByteString::nonEmpty);
    }

    private CompletableFuture<Void> require(EntityType<?, ?> type, StateGuard guard) {
        var none = InnerQueries.none(type, guard.id(), Instant.now().plus(timeout));
        return retries.ask(StateGuard.around(client, guard), none, System.nanoTime() + timeout.toNanos(), () -> {})
                .thenAccept(outcome -> {
                    if (outcome instanceof NotServing later) throw later;
                    if (outcome instanceof Rejection rejection && rejection.code() != Rejection.Code.DELETED)
                        throw rejection.code() == Rejection.Code.PERMISSION_DENIED
                                ? Callers.denial()
                                : new Refusal(HttpProblem.of(rejection));
                });
    }
}
