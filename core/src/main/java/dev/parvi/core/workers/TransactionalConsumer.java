package dev.parvi.core.workers;

import dev.parvi.entity.EventConsumer;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.protobuf.TopicMark;
import java.util.Collection;

/**
 * A consumer that handles each event exactly once, because its system can end the sessions of earlier workers and can find out what those sessions
 * have handled.
 *
 * <p>The order of the steps makes this safe. A worker first begins a session, so that no earlier worker can handle events any more. Then it reads the
 * position and stores it again, which makes the store refuse any later position of an earlier worker. The position contains a <i>mark</i>. With this
 * mark, the session finds the events that were handled although the position does not cover them, and skips them when they are delivered again.
 * Before the first delivery, the worker stores the position with a new mark.
 */
public interface TransactionalConsumer {
    /**
     * Begins a session. No earlier session of the same worker has an effect after this method has returned, on whatever node it runs.
     *
     * @param worker identifies the worker among the workers of this consumer
     */
    Session begin(String worker);

    /** The connection of one worker to the consumer's system. It lasts until the worker ends or must read its position again. */
    interface Session extends AutoCloseable {
        /** Returns the consumer for the deliveries of this session. */
        EventConsumer<?> consumer();

        /**
         * Finds the events that were handled but are not covered by the position. Called before the first delivery.
         *
         * @param mark the mark in the position; the default instance if events that were already handled must be handled again
         * @return the mark to store before the first delivery
         */
        TopicMark resume(TopicMark mark);

        /**
         * Reports that the worker has read all events. If an earlier session has handled an event that this worker has not got by now, the store has
         * lost that event. Must not block.
         */
        default void onFeedEnd() {}

        /**
         * Returns the mark to store with the next position. Throws an exception if it is not certain which events were handled.
         *
         * @param held the entities whose events from a revision on are not covered by the position
         */
        TopicMark mark(Collection<HeldEntity> held);

        /** Ends the deliveries in progress. Repeated calls have no effect. */
        @Override
        void close();
    }

    /** Begins a session. A consumer that is not transactional gets a session that skips nothing. */
    static Session begin(EventConsumer<?> consumer, String worker) {
        return consumer instanceof TransactionalConsumer transactional
                ? transactional.begin(worker)
                : new Unmarked(consumer);
    }

    /** The session of a consumer without transactions. */
    record Unmarked(EventConsumer<?> consumer) implements Session {
        @Override
        public TopicMark resume(TopicMark mark) {
            return TopicMark.getDefaultInstance();
        }

        @Override
        public TopicMark mark(Collection<HeldEntity> held) {
            return TopicMark.getDefaultInstance();
        }

        @Override
        public void close() {}
    }
}
