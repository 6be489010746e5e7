package dev.parvi.entity;

import com.google.protobuf.Message;
import java.util.function.Function;

/**
 * An effect that stores nothing. Queries return this type, so the compiler ensures that they change nothing.
 *
 * <p>Create it with {@code reply} or {@code reject} of the entity, and return it. Its methods throw only what the functions passed to them throw.
 *
 * <pre>{@code
 * if (amount > state.getBalance()) return reject(FAILED_PRECONDITION, "balance is too low");  // right
 * if (amount > state.getBalance()) reject(FAILED_PRECONDITION, "balance is too low");         // wrong: the command goes on
 * }</pre>
 *
 * @param <R> the reply message
 */
public sealed interface ReadEffect<R extends Message> extends Effect<R> {

    /** Replies with this message. */
    record Reply<R extends Message>(R message) implements ReadEffect<R> {
        @Override
        public <T> T fold(
                Function<Effect.Persist<?, R>, T> onPersist,
                Function<Reply<R>, T> onReply,
                Function<Reject<R>, T> onReject) {
            return onReply.apply(this);
        }
    }

    /** Rejects the command because the current state does not allow it. */
    record Reject<R extends Message>(Rejection rejection) implements ReadEffect<R> {
        @Override
        public <T> T fold(
                Function<Effect.Persist<?, R>, T> onPersist,
                Function<Reply<R>, T> onReply,
                Function<Reject<R>, T> onReject) {
            return onReject.apply(this);
        }
    }
}
