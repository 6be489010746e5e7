package dev.parvi.client;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.parvi.protobuf.threads.ThreadRole;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A command that changes an entity. It is created with an idempotency key, so it takes effect at most once, however often this object is
 * sent and however many attempts that needs. To make a second deposit, create a second command.
 *
 * <pre>{@code
 * var command = alice.deposit(request);
 * try {
 *     command.send();
 * } catch (OutcomeUnknownException unknown) {
 *     command.send();                 // right: the same key
 *     alice.deposit(request).send();  // wrong: a new key, so it may deposit twice
 * }
 * }</pre>
 */
public final class Command<R extends Message> {
    private final Call<R> call;

    /** The code that gets another key each time it runs, because it has created this command and has not chosen one. */
    private final ThreadRole creator;

    /** @param call has a generated key */
    Command(Call<R> call) {
        this(call, ThreadRole.current());
    }

    private Command(Call<R> call, ThreadRole creator) {
        this.call = call;
        this.creator = creator;
    }

    /**
     * Sets the idempotency key, for example one that was stored before: 1 to 256 printable ASCII characters.
     *
     * @throws IllegalArgumentException if the key is blank, too long, or has other characters
     */
    public Command<R> withKey(String key) {
        return new Command<>(call.withKey(key), ThreadRole.OTHER);
    }

    /**
     * Sets the expected revision of the entity, 0 if it has no events yet. At another revision, the command is rejected as {@code
     * revision-mismatch}.
     *
     * @throws IllegalArgumentException if the revision is negative
     */
    public Command<R> ifRevision(long revision) {
        return new Command<>(call.ifRevision(revision), creator);
    }

    /**
     * Sets the timeout, including all attempts.
     *
     * @throws IllegalArgumentException if the timeout is zero or negative
     */
    public Command<R> within(Duration timeout) {
        return new Command<>(call.within(timeout), creator);
    }

    /** Returns the call for a batch. Throws as {@link #sendAsync} does if the key is missing. */
    Call<R> checkedCall() {
        creator.requireMayGenerateKey(call);
        return call;
    }

    Command<Empty> withoutWaiting() {
        return new Command<>(call.withoutWaiting(), creator);
    }

    /** Returns the idempotency key. Store it before sending if this process may end before the reply arrives. */
    public String key() {
        return call.key();
    }

    /**
     * Sends the command, with retries if necessary, and waits for the reply. Its events are stored then.
     *
     * <p>If a node does not get the entity's answer within {@code parvi.sharding.attempt-timeout}, it tries again. It reports a rejection of that
     * second attempt as an unknown outcome.
     *
     * @throws RejectedException if the command was rejected, and nothing was stored; for {@code Run}, also if its process has ended with a rejection
     * @throws NotServingException if no node has served the command; nothing was stored
     * @throws OutcomeUnknownException if the outcome is unknown, or the thread is interrupted
     * @throws StillWaitingException if the command is {@code Run}, and its process still runs after the timeout
     * @throws IllegalStateException if the client is closed, or an entity, consumer, process or Kafka handler has created the command outside
     *     of a step, and has not set its key
     */
    public Reply<R> send() {
        creator.requireMayGenerateKey(call);
        return call.send();
    }

    /**
     * Sends the command. The future fails with the exceptions of {@link #send}. Cancelling it ends all attempts and leaves the outcome
     * unknown.
     *
     * @throws IllegalStateException if the client is closed, or an entity, consumer, process or Kafka handler has created the command outside
     *     of a step, and has not set its key
     */
    public CompletableFuture<Reply<R>> sendAsync() {
        creator.requireMayGenerateKey(call);
        return call.sendAsync();
    }

    @Override
    public String toString() {
        return call + " with the key " + key();
    }
}
