package dev.parvi.entity;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import java.util.List;
import java.util.function.Function;

/**
 * The result of a command as data: events to store with a reply, only a reply, or a rejection. Creating an effect does not execute it:
 * the method of the entity must return it.
 *
 * <pre>{@code
 * return persist(deposited(amount)).thenReply(after -> balance(after));  // right
 * return persist(deposited(amount)).thenReply(after -> balance(state));  // wrong: the state before the event
 * }</pre>
 *
 * @param <R> the reply message
 */
public sealed interface Effect<R extends Message> extends NoteEffect<R> permits ReadEffect, Effect.Persist {

    /** Calls the function for the type of this effect and returns its result. */
    <T> T fold(
            Function<Persist<?, R>, T> onPersist,
            Function<ReadEffect.Reply<R>, T> onReply,
            Function<ReadEffect.Reject<R>, T> onReject);

    /** Stores the events in one atomic write. The reply is computed from the state after them and sent once they are stored. */
    record Persist<S extends Message, R extends Message>(
            List<? extends Message> events, Function<? super S, ? extends R> reply, boolean forgets)
            implements Effect<R> {
        /** Creates an effect that leaves earlier events as they are. */
        public Persist(List<? extends Message> events, Function<? super S, ? extends R> reply) {
            this(events, reply, false);
        }

        public Persist {
            events = List.copyOf(events);
        }

        @Override
        public <T> T fold(
                Function<Persist<?, R>, T> onPersist,
                Function<ReadEffect.Reply<R>, T> onReply,
                Function<ReadEffect.Reject<R>, T> onReject) {
            return onPersist.apply(this);
        }
    }

    /** Events without a reply yet. */
    record Events<S extends Message>(List<? extends Message> events, boolean forgets) {
        /** Creates events that leave earlier ones as they are. */
        public Events(List<? extends Message> events) {
            this(events, false);
        }

        /**
         * Erases all events before the last of these, with their snapshots, replies and recorded steps. The state after the events
         * remains, so they must remove from it what has to go. The type needs the option {@code keep} or {@code expire_after}.
         *
         * <p>This method does not throw. If the type has neither option, or there are no events, the command is rejected and stores nothing.
         *
         * <p>The replies of all earlier commands are removed at once, so even a prompt retry gets {@code key-expired}. The method name, time, sender
         * and key hash of each earlier command are removed after the time {@code keep}. If the type has no such time, they are removed after
         * {@code expire_after}, or else never. If a key contains no time, or a consumer has chosen it, its hash stays even then.
         */
        public Events<S> thenForget() {
            return new Events<>(events, true);
        }

        /**
         * Replies with the result of {@code reply}, which gets the state after the events and must not have side effects.
         *
         * <p>The function runs before anything is stored. If it throws, the command stores nothing.
         *
         * @throws NullPointerException if the list of events contains null
         */
        public <R extends Message> Effect<R> thenReply(Function<? super S, ? extends R> reply) {
            return new Persist<S, R>(events, reply, forgets);
        }

        /**
         * Replies with a message that has no field set.
         *
         * @throws NullPointerException if the list of events contains null
         */
        @SuppressWarnings("unchecked")
        public <R extends Message> Effect<R> done() {
            // CommandPipeline replaces it with the reply message of the rpc, which is not known here.
            return (Effect<R>) thenReply(after -> Empty.getDefaultInstance());
        }
    }
}
