package dev.parvi.entity;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import java.time.Instant;
import java.time.ZoneId;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The context of an event for its consumer. It is also the client for commands to other entities: {@code WalletClient.of(context)}. These
 * commands have one outcome, even if the event is delivered again: their idempotency keys are derived from the consumer, the event and the
 * receiver, which stores the first outcome of each. A command that finds its entity unavailable is retried.
 *
 * <p>The answers to queries and lists are recorded with the first command or step that follows them, or else when the event is handled. Later
 * deliveries get the recorded answers.
 *
 * <p>An event is handled when the consumer's method has returned, all commands have been answered, and all stages passed to {@link #await}
 * have completed. If one of them fails, the event is delivered again later. A {@link Rejection} is an answer: handle it in the future of the
 * command if it matters.
 *
 * <pre>{@code
 * AccountClient.of(context).deposit(id, request);        // right
 * AccountClient.of(node.client()).deposit(id, request);  // wrong: each delivery deposits again
 * }</pre>
 *
 * <p>A method without a documented exception throws none for valid arguments. The context that a node passes to a consumer implements all methods
 * that are declared here; their default bodies exist for test doubles.
 *
 * <h2>Commands</h2>
 *
 * <p>Commands to the same entity are sent one after the other. A command to an invalid id is rejected with {@code INVALID_ARGUMENT}. A client cannot
 * read the outcome of a consumer's command, even with the same idempotency key.
 *
 * <p>Never retry code that sends a command, because each repetition is a new command. It is safe to repeat the whole event method: let it throw, or
 * put Spring's {@code @Retryable} on that method.
 *
 * <p>If the receiver has the option {@code keep}, it removes old outcomes. If a reset consumer repeats a command whose outcome was removed, Parvi
 * skips the rest of the method, and continues with the next event. If the consumer has chosen the key with {@code withKey}, it gets an empty reply
 * instead, or a rejection if the first command was rejected. In neither case is the command executed twice.
 *
 * <h2>Queries and lists</h2>
 *
 * <p>To wait until another entity is ready, query it and throw if it is not. Parvi retries the event, and the query gets a fresh answer. Put no
 * command or step between that query and the throw, or each retry gets the same recorded answer. {@code parvi consumers} with {@code --force} then
 * lets the consumer ask again, unless the event is held because its delivery differs.
 *
 * <p>Each query to a {@code deletable} entity costs a write to the store. Reading a list makes the event fail, and be retried, until the index of the
 * list is built.
 *
 * <h2>When a delivery differs</h2>
 *
 * <p>Parvi compares the commands of a repeated delivery with the earlier commands:
 *
 * <ul>
 *   <li>The same commands get their stored outcomes, in any order among different entities.
 *   <li>If the delivery has all earlier commands and further ones, the further ones are sent. If it has fewer commands, nothing is sent.
 *   <li>A command with other content is sent if it has never had an outcome.
 *   <li>The event is held if a command that has an outcome has other content, or follows a new command to the same entity. It is also held if a new
 *       command takes the place of an earlier one.
 * </ul>
 *
 * <p>For a held event, {@code --force} cancels a scheduled command that the new code no longer schedules. It never sends a named command twice: if
 * the command of {@code context.at(deadline, "payment")} was already sent, its changed version is dropped.
 *
 * <h2>Signals to a full mailbox</h2>
 *
 * <p>While the mailbox of a process is full, the event is held and retried, and code outside of steps runs each time. The signals for the events of
 * one entity keep their order, but signals from other senders may overtake them. A key from {@code withKey} can expire if the mailbox stays full for
 * longer than the receiver's {@code keep}. The event then stays held until {@code --force} sends the signal.
 */
public interface EventContext extends EntityClient {
    /** Returns the id of the entity. */
    String id();

    /** Returns the revision of the entity that the event created. It grows with each event: by one, or by much more after a restore. */
    long revision();

    /** Returns the time at which the event was decided, by the clock of its node. An imported event has the time of the old one. */
    Instant time();

    /**
     * Returns whether the event comes from the journal of an Akka or Pekko application, whose projections have already handled it.
     *
     * <pre>{@code
     * context.cancel("expiry");                // right for all events: Parvi has none of the old timers
     * if (!context.isImported()) order(cart);  // without the condition, each old cart is ordered again
     * }</pre>
     */
    default boolean isImported() {
        return false;
    }

    /** Returns the principal on whose behalf the command ran; empty if the caller was not authenticated, and for an erasing event. */
    String principal();

    /** Returns the W3C trace context for calls to other systems, which continues the trace of the event; empty if there is none. */
    default String traceparent() {
        return "";
    }

    /**
     * Returns a key that identifies this event for this consumer. It is the same for each delivery, so that other systems can recognize a
     * repetition. It follows from the command that has started the process, so it is also the same if a restore loses the event and that command is
     * repeated with its key. It fits into a header: it has at most 255 printable ASCII characters, unless the event was stored without the mark for
     * short keys.
     *
     * <p>The key names the consumer, the client's command that has caused the event, even through other consumers, and the entity. A key that is
     * built from {@link #revision} or {@link #time} would change after a restore. If a process that calls {@code continueWith} sends the commands
     * that cause the events, give each command its own key. Otherwise this key can differ after a restore.
     */
    String key();

    /**
     * Returns a client that stores commands and sends them at this time: {@code AuctionClient.of(context.at(endsAt)).close(...)}. They are
     * sent even if all nodes were stopped in the meantime, and take effect exactly once. Their futures fail at once, because there is no
     * reply yet. The receiver decides whether the command still makes sense.
     *
     * <p>The client throws an {@link IllegalArgumentException} for a query or an invalid id, and an {@link IllegalStateException} if the code of a
     * step uses it.
     *
     * <p>A command is usually sent within a tenth of a second of its time. It can be up to ten seconds late just after a node has joined or left, and
     * a node whose clock is ahead sends it early. In the receiver, {@link CommandContext#time} is never before the scheduled time, even if the clocks
     * of the nodes differ. Failures appear in the log, and in {@code parvi explain} for the scheduling entity.
     *
     * <p>If the consumer fails on an event, its calls to schedule or cancel commands have no effect.
     *
     * @throws IllegalArgumentException if the time is too far away for a timer
     */
    EntityClient at(Instant time);

    /**
     * Returns the same as {@link #at(Instant)}, for a time from a message.
     *
     * @throws IllegalArgumentException if the time is too far away for a timer
     */
    default EntityClient at(Timestamp time) {
        return at(Instant.ofEpochSecond(time.getSeconds(), time.getNanos()));
    }

    /**
     * Returns a client like {@link #at(Instant)} for one command. It replaces the command that this consumer has scheduled under the same
     * name in an earlier event of this entity.
     *
     * @throws IllegalArgumentException if the time is too far away for a timer, or the name is too long
     */
    EntityClient at(Instant time, String name);

    /**
     * Returns the same as {@link #at(Instant, String)}, for a time from a message.
     *
     * @throws IllegalArgumentException if the time is too far away for a timer, or the name is too long
     */
    default EntityClient at(Timestamp time, String name) {
        return at(Instant.ofEpochSecond(time.getSeconds(), time.getNanos()), name);
    }

    /**
     * Returns a client like {@link #at(Instant, String)} whose command is sent at each of these times after the event, until a later event
     * replaces or cancels it, or the receiver is deleted. Of the times that pass during an outage, the last one is made up for.
     *
     * <p>A rejection does not end the series, but the deletion of the scheduling entity does. Each occurrence is applied only once, even if the
     * consumer is reset. A later event that uses the same name drops an occurrence that is due but not yet sent, so schedule the series only once.
     *
     * <p>If neither of the two day fields starts with {@code *}, a day needs to match only one of them: {@code 0 0 1 * MON} runs on the first of the
     * month and on every Monday.
     *
     * <p>When clocks go forward, as for daylight saving time, an occurrence in the skipped interval moves later by the length of that interval. When
     * clocks go back, an occurrence in the repeated interval is sent only once, unless the hour field has all 24 hours, as {@code *} does.
     *
     * @param cron the minute, hour, day of the month, month and day of the week, such as {@code 0 3 * * *}
     * @throws IllegalArgumentException if the cron expression is invalid, or the name is too long
     */
    default EntityClient every(String cron, ZoneId zone, String name) {
        throw new UnsupportedOperationException("this context has no recurring commands");
    }

    /**
     * Cancels the command that this consumer has scheduled under this name in an earlier event of this entity.
     *
     * @throws IllegalArgumentException if the name is too long
     * @throws IllegalStateException if the code of a step calls it
     */
    void cancel(String name);

    /**
     * Returns the state of the entity just after this event; the initial state if the event is its deletion. Blocks while it reads the store.
     *
     * <p>If the state cannot be read, the delivery fails, even if the consumer catches the exception.
     *
     * @throws IllegalArgumentException if the state of the entity has another type
     */
    default <S extends Message> S state(Class<S> type) {
        throw new UnsupportedOperationException("this context has no state");
    }

    /**
     * Runs a step and records its result. Later deliveries of the event get that result without running the step. Blocks until it is recorded.
     *
     * <p>If the step throws or is too slow, the delivery ends, and the event is delivered again after the pause of the policy. The step also runs
     * again if its node fails before the result is recorded, so pass {@link #key} to the other system. It runs on another thread, and must not send,
     * schedule or await anything through this context.
     *
     * <pre>{@code
     * context.once("charge", String.class, Retry.times(3), () -> provider.charge(context.key(), cents));  // right
     * context.once("charge", String.class, Retry.times(3), () -> provider.charge(UUID.randomUUID().toString(), cents));  // wrong: may charge twice
     * }</pre>
     *
     * <p>Two nodes may even run the step at once. Parvi uses the first stored result. Each attempt runs on a new thread, so it does not see the
     * consumer's {@link ThreadLocal} values, such as Spring's {@code SecurityContext}.
     *
     * <p>An attempt does not count if it throws {@link RetryAfter} or an {@link Error}, or loses its node. A step that has given up may still have
     * had its effect. Where that matters, follow it with a step that cancels or looks up the key. If the consumer does not catch {@link StepFailed},
     * the event fails at every delivery, until an operator skips it or the code changes.
     *
     * <p>A result may be null, and may have at most 256 KiB. If it cannot be stored, the event is held, and the step runs again only if an operator
     * retries the event. These types are allowed:
     *
     * <ul>
     *   <li>a Protobuf message, an enum, a {@code String}, {@code Boolean}, number, {@code UUID}, {@code URI} or {@code Currency};
     *   <li>a date, time, zone or duration of {@code java.time};
     *   <li>a record, or a sealed interface of records. A record can contain all these types, and lists, sets and maps of them. A Kotlin data class
     *       needs {@code @JvmRecord}.
     * </ul>
     *
     * <p>Do not return secrets. Parvi stores results as they are, and includes them in exports, until the event is deleted, erased or removed by age.
     *
     * <p>A new release must be able to read the stored results. It may add components to a record, or remove some. A new component is read as null,
     * zero or false, so give it a boxed type and handle null. An event that has run the step is held if a release:
     *
     * <ul>
     *   <li>renames a component, both adds and removes one, or changes a type so that the value would change, such as {@code Boolean} to
     *       {@code String};
     *   <li>changes a message in a way that is refused for events, or renames a record of a sealed interface;
     *   <li>renames the step, or adds a step before earlier commands.
     * </ul>
     *
     * <p>Then roll back, or use {@code parvi consumers} with {@code --force}. With {@code --force}, a step runs again if it has a new name, or if its
     * stored result is unreadable.
     *
     * @param name unique among the steps of this event
     * @param type one of the allowed types, or {@link Void}
     * @throws StepFailed if the last attempt has failed, or the step has thrown this exception
     * @throws IllegalArgumentException if the name is too long or already used in this event, or the type cannot be stored, or the time limit
     *     exceeds {@link Retry#TIMEOUT_MAX}
     * @throws IllegalStateException if the code of a step calls it
     * @throws NotServing if the delivery of the event has already ended
     */
    default <T> T once(String name, Class<T> type, Retry retry, Callable<T> step) {
        throw new UnsupportedOperationException("this context has no steps");
    }

    /**
     * Runs a step like {@link #once(String, Class, Retry, Callable)}, but does not give up: each failure is one of the event.
     *
     * @throws StepFailed if the step has thrown it
     * @throws IllegalArgumentException if the name is too long or already used in this event, or the type cannot be stored
     * @throws IllegalStateException if the code of a step calls it
     * @throws NotServing if the delivery of the event has already ended
     */
    default <T> T once(String name, Class<T> type, Callable<T> step) {
        throw new UnsupportedOperationException("this context has no steps");
    }

    /**
     * Returns the number of the attempt, starting at 1. Only the code of a step can call it.
     *
     * @throws IllegalStateException if other code calls it
     */
    default int attempt() {
        throw new UnsupportedOperationException("this context has no steps");
    }

    /**
     * Marks a change of the code: {@code if (context.isAfter("fraud-check")) ...}. Returns false if an earlier delivery of this event has passed
     * this place without the marker, and so must be repeated as it was. All later deliveries get the same answer. Blocks while it reads the store.
     *
     * @throws IllegalArgumentException if the name is too long
     * @throws IllegalStateException if the code of a step calls it
     * @throws NotServing if the delivery of the event has already ended
     */
    default boolean isAfter(String change) {
        throw new UnsupportedOperationException("this context has no markers");
    }

    /**
     * Visits each entity of a list once, 64 at a time, and blocks until all visits have ended. The ids are read and recorded first, so a visit may
     * move its entity in the index. The time limit of the event applies to each group of visits.
     *
     * @param visit sends the commands for an id through this context
     * @throws Rejection after all visits, if that has failed the future of one
     * @throws IllegalStateException before the first visit, if the list has more than 250,000 entities
     */
    default void forEach(ListQuery list, Function<String, ? extends CompletableFuture<?>> visit) {
        throw new UnsupportedOperationException("this context has no lists");
    }

    /**
     * Delays the end of this event until the stage completes. The event is delivered again if the stage fails.
     *
     * @throws IllegalStateException if the code of a step calls it
     */
    void await(CompletionStage<?> work);
}
