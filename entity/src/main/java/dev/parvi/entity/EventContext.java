package dev.parvi.entity;

import com.google.protobuf.Timestamp;
import java.time.Instant;
import java.util.concurrent.CompletionStage;

/**
 * The context of an event for its consumer. It is also the client for commands to other entities: {@code WalletClient.of(context)}. These
 * commands have one outcome, even if the event is delivered again: their idempotency keys are derived from the consumer, the event and the
 * receiver, which stores the first outcome of each. A command that finds its entity unavailable is retried.
 *
 * <p>An event is handled when the consumer's method has returned, all commands have been answered, and all stages passed to {@link #await}
 * have completed. If one of them fails, the event is delivered again later. A {@link Rejection} is an answer: handle it in the future of the
 * command if it matters.
 */
public interface EventContext extends EntityClient {
    /** Returns the id of the entity. */
    String id();

    /** Returns the revision of the entity that the event created. */
    long revision();

    /** Returns the time at which the event was decided, by the clock of its node. */
    Instant time();

    /** Returns the principal on whose behalf the command ran; empty if the caller was not authenticated. */
    String principal();

    /**
     * Returns a key that identifies this event for this consumer. It is the same for each delivery, so that other systems can recognize a
     * repetition.
     */
    String key();

    /**
     * Returns a client that stores commands and sends them at this time: {@code AuctionClient.of(context.at(endsAt)).close(...)}. They are
     * sent even if all nodes were stopped in the meantime, and take effect exactly once. Their futures fail at once, because there is no
     * reply yet. The receiver decides whether the command still makes sense.
     */
    EntityClient at(Instant time);

    /** Returns the same as {@link #at(Instant)}, for a time from a message. */
    default EntityClient at(Timestamp time) {
        return at(Instant.ofEpochSecond(time.getSeconds(), time.getNanos()));
    }

    /**
     * Returns a client like {@link #at(Instant)} for one command. It replaces the command that this consumer has scheduled under the same
     * name in an earlier event of this entity.
     */
    EntityClient at(Instant time, String name);

    /** Returns the same as {@link #at(Instant, String)}, for a time from a message. */
    default EntityClient at(Timestamp time, String name) {
        return at(Instant.ofEpochSecond(time.getSeconds(), time.getNanos()), name);
    }

    /** Cancels the command that this consumer has scheduled under this name in an earlier event of this entity. */
    void cancel(String name);

    /** Delays the end of this event until the stage completes. The event is delivered again if the stage fails. */
    void await(CompletionStage<?> work);
}
