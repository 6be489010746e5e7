package dev.parvi.entity;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.InnerAnswer;
import dev.parvi.protobuf.InnerQuery;
import java.time.Instant;
import java.util.function.Function;

/**
 * Asks an entity for its state and for the outcome of a query at one revision, so that an access rule can decide on that state. A rejection of
 * the query then has a revision too.
 *
 * @hidden Not for applications.
 */
public final class InnerQueries {
    private static final System.Logger LOG = System.getLogger(InnerQueries.class.getName());

    private InnerQueries() {}

    /**
     * What the entity has answered.
     *
     * @param state the initial one if it was not asked for
     * @param outcome that of the query
     * @param dependsOnContext whether another caller or a later time may get another outcome at this revision
     * @hidden
     */
    public record Read(long revision, Message state, CommandOutcome outcome, boolean dependsOnContext) {}

    /** Returns the query that asks for the outcome of this one. */
    public static EntityCommand wrap(EntityCommand query, boolean withState) {
        var inner = InnerQuery.newBuilder()
                .setMethod(query.method().name())
                .setRequest(query.request().toByteString());
        return query.asQuery(EntityType.read(), inner.setWithState(withState).build());
    }

    /** Returns a query without a reply, for which {@link #wrap} only asks for the state. */
    public static EntityCommand none(EntityType<?, ?> type, String id, Instant deadline) {
        var none = new EntityType.Method(-1, "", "", true, Empty.getDefaultInstance(), Empty.getDefaultInstance());
        return new EntityCommand(
                type, id, none, none.request(), "", true, EntityCommand.ANY_REVISION, deadline, "", "");
    }

    /** @param wrapped the outcome of the result of {@link #wrap} for the query */
    public static Read unwrap(EntityCommand query, CommandOutcome.Completed wrapped) {
        var answer = (InnerAnswer) wrapped.reply();
        CommandOutcome outcome = answer.hasRejected()
                ? OutcomeKinds.fromProto(answer.getRejected())
                : new CommandOutcome.Completed(
                        wrapped.revision(),
                        parse(query.method().reply(), answer.getReply()),
                        false,
                        wrapped.dependsOnContext());
        return new Read(
                wrapped.revision(),
                parse(query.type().initialState(), answer.getState()),
                outcome,
                wrapped.dependsOnContext());
    }

    /** A failure of the entity's code is part of the answer too, because the caller may have no access. */
    static Effect<?> answer(EntityCommand outer, Message state, Function<EntityCommand, CommandOutcome> execute) {
        var inner = (InnerQuery) outer.request();
        var answer = InnerAnswer.newBuilder().setState(inner.getWithState() ? state.toByteString() : ByteString.EMPTY);
        if (inner.getMethod().isEmpty()) return new ReadEffect.Reply<>(answer.build());
        var method = outer.type().method(inner.getMethod());
        if (method == null || !method.isQuery())
            return new ReadEffect.Reject<>(
                    Rejection.of(Rejection.Code.UNIMPLEMENTED, "this release has no query " + inner.getMethod()));
        var outcome = execute.apply(outer.asQuery(method, parse(method.request(), inner.getRequest())));
        if (outcome instanceof CommandOutcome.Completed completed)
            return new ReadEffect.Reply<>(
                    answer.setReply(completed.reply().toByteString()).build());
        var rejection = (Rejection) outcome;
        if (rejection.code() == Rejection.Code.ENTITY_FAILED)
            LOG.log(
                    System.Logger.Level.ERROR,
                    new EntityName(outer.type().name(), outer.id()) + ": " + rejection.message(),
                    rejection.getCause());
        answer.setRejected(OutcomeKinds.toProto(rejection));
        return new ReadEffect.Reply<>(answer.build());
    }

    private static Message parse(Message prototype, ByteString bytes) {
        try {
            return MessageBytes.parse(prototype, bytes);
        } catch (InvalidProtocolBufferException other) {
            throw new IllegalStateException(
                    "another release has sent what is no "
                            + prototype.getDescriptorForType().getFullName(),
                    other);
        }
    }
}
