package dev.parvi.client;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A command that changes an entity. It is created with an idempotency key, so it takes effect at most once, however often this object is
 * sent and however many attempts that needs. To make a second deposit, create a second command.
 */
public final class Command<R extends Message> {
    private final Call<R> call;

    Command(Call<R> call) {
        this.call = call;
    }

    /** Sets the idempotency key, for example one that was stored before: 1 to 256 printable ASCII characters. */
    public Command<R> withKey(String key) {
        return new Command<>(call.withKey(key));
    }

    /**
     * Sets the expected revision of the entity, 0 if it has no events yet. At another revision, the command is rejected as {@code
     * revision-mismatch}.
     */
    public Command<R> ifRevision(long revision) {
        return new Command<>(call.ifRevision(revision));
    }

    /** Sets the timeout, including all attempts. */
    public Command<R> within(Duration timeout) {
        return new Command<>(call.within(timeout));
    }

    Command<Empty> withoutWaiting() {
        return new Command<>(call.withoutWaiting());
    }

    /** Returns the idempotency key. Store it before sending if this process may end before the reply arrives. */
    public String key() {
        return call.key();
    }

    /**
     * Sends the command, with retries if necessary, and waits for the reply. Its events are stored then.
     *
     * <p>Throws {@link RejectedException} or {@link NotServingException} if nothing was stored, and {@link OutcomeUnknownException} if the
     * outcome is unknown or the thread is interrupted.
     */
    public Reply<R> send() {
        return call.send();
    }

    /**
     * Sends the command. The future fails with the exceptions of {@link #send}. Cancelling it ends all attempts and leaves the outcome
     * unknown.
     */
    public CompletableFuture<Reply<R>> sendAsync() {
        return call.sendAsync();
    }

    @Override
    public String toString() {
        return call + " with the key " + key();
    }
}
