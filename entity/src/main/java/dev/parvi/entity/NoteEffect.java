package dev.parvi.entity;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The result of a note: any {@link Effect}, or one that also replaces the memory of the entity. Only the methods of notes return this type, so the
 * compiler ensures that no other rpc changes the memory.
 *
 * <pre>{@code
 * return remember(readings).done();                      // stores nothing
 * return remember(readings).persist(heard(now)).done();  // remembers only if the event is stored
 * }</pre>
 *
 * @param <R> the reply message
 */
public sealed interface NoteEffect<R extends Message> permits Effect, NoteEffect.Remember {
    /** Has the effect, and replaces the memory unless the effect fails. */
    record Remember<R extends Message>(Message memory, Effect<R> effect) implements NoteEffect<R> {}

    /** New memory and any events, without a reply yet. */
    record Remembering<S extends Message, E extends Message>(Message memory, List<E> events) {
        /** Also stores these events, atomically and in this order. */
        @SafeVarargs
        public final Remembering<S, E> persist(E... more) {
            return persist(List.of(more));
        }

        /** Also stores these events, atomically and in this order. An empty list stores nothing. */
        public Remembering<S, E> persist(List<E> more) {
            var all = new ArrayList<>(events);
            all.addAll(more);
            return new Remembering<>(memory, all);
        }

        /** Replies as {@link Effect.Events#thenReply} does. */
        public <R extends Message> NoteEffect<R> thenReply(Function<? super S, ? extends R> reply) {
            return new Remember<R>(memory, new Effect.Events<S>(events).thenReply(reply));
        }

        /** Replies with a message that has no field set. */
        public <R extends Message> NoteEffect<R> done() {
            return new Remember<R>(memory, new Effect.Events<S>(events).done());
        }
    }
}
