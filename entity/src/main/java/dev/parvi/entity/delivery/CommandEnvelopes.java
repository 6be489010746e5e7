package dev.parvi.entity.delivery;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.MessageBytes;
import dev.parvi.entity.Origin;
import dev.parvi.protobuf.CommandEnvelope;
import java.time.Instant;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts commands to their binary form for other nodes and for the store, and back. */
public final class CommandEnvelopes {
    private CommandEnvelopes() {}

    public static CommandEnvelope of(EntityCommand command) {
        var envelope = CommandEnvelope.newBuilder()
                .setEntityType(command.type().name())
                .setEntityId(command.id())
                .setMethod(command.method().name())
                .setPayload(command.request().toByteString())
                .setIdempotencyKey(command.idempotencyKey())
                .setKeyIsFresh(command.keyIsFresh())
                .setDeadlineMillis(command.deadline().toEpochMilli())
                .setPrincipal(command.principal())
                .setTrace(command.trace())
                .setNotBeforeMillis(command.notBefore().toEpochMilli());
        if (command.expectedRevision() != EntityCommand.ANY_REVISION)
            envelope.setExpectedRevision(command.expectedRevision());
        if (!command.origin().equals(Origin.UNKNOWN))
            envelope.setOrigin(command.origin().name());
        return envelope.build();
    }

    /**
     * Returns the command.
     *
     * @param types finds the entity types of this release by name
     * @throws InvalidProtocolBufferException with the reason if this release cannot read the command
     */
    public static EntityCommand open(CommandEnvelope envelope, Function<String, @Nullable EntityType<?, ?>> types)
            throws InvalidProtocolBufferException {
        var type = types.apply(envelope.getEntityType());
        if (type == null) throw unreadable("this release has no " + envelope.getEntityType());
        var method = type.method(envelope.getMethod());
        if (method == null) throw unreadable("this release has no method " + envelope.getMethod());
        try {
            return new EntityCommand(
                    type,
                    envelope.getEntityId(),
                    method,
                    MessageBytes.parse(method.request(), envelope.getPayload()),
                    envelope.getIdempotencyKey(),
                    envelope.getKeyIsFresh(),
                    envelope.hasExpectedRevision() ? envelope.getExpectedRevision() : EntityCommand.ANY_REVISION,
                    Instant.ofEpochMilli(envelope.getDeadlineMillis()),
                    envelope.getPrincipal(),
                    envelope.getTrace(),
                    Instant.ofEpochMilli(envelope.getNotBeforeMillis()),
                    envelope.hasOrigin()
                            ? new Origin(envelope.getOrigin())
                            : Origin.ofEarlierRelease(envelope.getIdempotencyKey()));
        } catch (InvalidProtocolBufferException damaged) {
            throw unreadable("the request is not a "
                    + method.request().getDescriptorForType().getFullName());
        }
    }

    private static InvalidProtocolBufferException unreadable(String reason) {
        return new InvalidProtocolBufferException(reason);
    }
}
