package dev.parvi.entity;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;

/**
 * The base class of all generated entity classes. Methods are pure functions of their arguments. One instance handles all entities of its
 * type on many threads, so it must not keep any state.
 *
 * <p>Extend the generated class, not this one. A build with {@code parvi-parent} lists your class in {@code
 * META-INF/services/dev.parvi.entity.Entity}, where a node finds it. Only a build without the execution {@code parvi-classes} needs that file by hand.
 *
 * @param <S> the state message
 * @param <E> the event message
 */
public abstract class Entity<S extends Message, E extends Message> {
    static {
        // protobuf-java fails if JavaFeaturesProto is initialized first, which happens if the .proto file of an entity
        // imports java_features.proto.
        DescriptorProtos.getDescriptor();
    }

    /** Returns the definition from the {@code .proto} file. */
    public abstract EntityType<S, E> type();

    /** Calls the entity's method for this rpc. */
    protected abstract Effect<?> decide(EntityType.Method method, S state, Message request, CommandContext context);

    /** Calls the entity's method for this note. */
    protected NoteEffect<?> decideNote(EntityType.Method method, S state, Message request, CommandContext context) {
        return decide(method, state, request, context);
    }

    /** Calls the entity's method for its alarm. */
    protected Effect<?> decideAlarm(S state, CommandContext context) {
        throw new UnsupportedOperationException(type() + " has no alarm");
    }

    /**
     * Calls the entity's method for this event. Throws if this release does not know the event.
     *
     * <p>To replace an event, keep the old event in the {@code .proto}. In its event method, build the new events and call their methods, so that the
     * rest of the entity handles only new events. Consumers still receive the old event, and can convert it in the same way.
     */
    protected abstract S apply(S state, E event);

    /** Calls the entity's method for a checkpoint from before the option {@code former_state} had its fields. */
    protected S convertStored(S state, ByteString stored) throws InvalidProtocolBufferException {
        return state;
    }

    /**
     * Stores these events atomically and in this order.
     *
     * @throws NullPointerException if an event is null
     */
    @SafeVarargs
    protected final Effect.Events<S> persist(E first, E... more) {
        if (more.length == 0) return new Effect.Events<>(List.of(first));
        var events = new ArrayList<E>(more.length + 1);
        events.add(first);
        events.addAll(List.of(more));
        return new Effect.Events<>(events);
    }

    /** Stores these events atomically and in this order. An empty list stores nothing. */
    protected final Effect.Events<S> persist(List<E> events) {
        return new Effect.Events<>(events);
    }

    /** Replies without storing anything. */
    protected final <R extends Message> ReadEffect<R> reply(R message) {
        return new ReadEffect.Reply<>(message);
    }

    /**
     * Rejects the command without storing anything.
     *
     * @throws IllegalArgumentException if the code is reserved for Parvi: entities use the codes up to {@code RESOURCE_EXHAUSTED}
     */
    protected final <R extends Message> ReadEffect<R> reject(Rejection.Code code, String message) {
        return reject(Rejection.of(forAuthors(code), message));
    }

    /**
     * Rejects the command because of one field of the request, named as in the {@code .proto} file.
     *
     * @throws IllegalArgumentException if the code is reserved for Parvi: entities use the codes up to {@code RESOURCE_EXHAUSTED}
     */
    protected final <R extends Message> ReadEffect<R> reject(Rejection.Code code, String field, String message) {
        return reject(Rejection.ofField(forAuthors(code), field, message));
    }

    private static <R extends Message> ReadEffect<R> reject(Rejection rejection) {
        return new ReadEffect.Reject<>(rejection);
    }

    private static Rejection.Code forAuthors(Rejection.Code code) {
        if (code.isForAuthors()) return code;
        throw new IllegalArgumentException(
                code + " is reserved for Parvi; use one of the codes up to RESOURCE_EXHAUSTED");
    }
}
