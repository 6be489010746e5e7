package dev.parvi.entity;

import com.google.protobuf.Message;
import dev.parvi.entity.CommandPipeline.Version;
import dev.parvi.entity.loading.ContextLoader;
import dev.parvi.entity.util.MemoryErrors;
import dev.parvi.protobuf.InnerQuery;
import dev.parvi.protobuf.threads.ThreadRole;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** One call of an entity's code on one version, with the checks of its request, its events and its reply. It changes nothing. */
record CheckedCall<S extends Message, E extends Message>(Version<S, E> version, EntityCommand command, Instant now) {
    /** Executes a query. If the entity's code throws, the query is rejected. */
    CommandOutcome answer() {
        var early = earlyOutcome(false);
        if (early != null) return early;
        try (var ignored = ContextLoader.of(version.entity().getClass())) {
            return ((Effect<?>) decide())
                    .fold(
                            persist -> {
                                throw new IllegalStateException("a query stores nothing");
                            },
                            reply -> completed(reply),
                            ReadEffect.Reject::rejection);
        } catch (Throwable failure) {
            return failed(failure);
        }
    }

    /** Returns the reason to reject or refuse the command without calling the entity's code, or null. */
    @Nullable
    CommandOutcome earlyOutcome(boolean isAtRevision) {
        if (version.isDeleted())
            return Rejection.of(Rejection.Code.DELETED, "the entity was deleted permanently; use another id");
        if (!isAtRevision
                && command.expectedRevision() != EntityCommand.ANY_REVISION
                && command.expectedRevision() != version.shownRevision())
            return Rejection.of(
                    Rejection.Code.REVISION_MISMATCH,
                    "expected revision " + command.expectedRevision() + ", the entity is at "
                            + version.shownRevision());
        if (now.isAfter(command.deadline())) return new NotServing("the deadline passed before the command ran");
        var fault = version.entity().type().jsonCheck().find(command.request());
        return fault == null ? null : Rejection.ofField(Rejection.Code.INVALID_ARGUMENT, fault.field(), fault.reason());
    }

    /**
     * Returns the reason to reject an event or a reply that the entity's code created, or null. If the state already contains a value
     * without a JSON form, such values remain allowed: otherwise the entity could not execute any
     * command.
     */
    @Nullable
    Rejection rejectionOfOutput(String kind, Message message) {
        var check = version.entity().type().jsonCheck();
        var fault = check.find(message);
        if (fault == null || check.find(version.state()) != null) return null;
        return Rejection.of(
                Rejection.Code.ENTITY_FAILED,
                command.method().name() + " failed: "
                        + (fault.field().isEmpty() ? "the" : fault.field() + " in the") + " " + kind + " "
                        + fault.reason());
    }

    /** Calls the entity's code, which may throw any exception. */
    NoteEffect<?> decide() {
        var context = new CommandContext(
                version.id(), version.shownRevision(), command.principal(), now, command.roles(), version.memory());
        CommandContext.forgetReads();
        if (command.request() instanceof InnerQuery)
            return InnerQueries.answer(command, version.state(), inner -> version.answer(inner, now));
        try (var marked = ThreadRole.ENTITY.enter()) {
            var entity = version.entity();
            if (Alarms.isCommand(command)) return entity.decideAlarm(version.state(), context);
            return entity.type().isNote(command.method())
                    ? entity.decideNote(command.method(), version.state(), command.request(), context)
                    : entity.decide(command.method(), version.state(), command.request(), context);
        }
    }

    /** Returns the outcome of a command that {@link #decide} has just answered on this thread. */
    CommandOutcome completed(ReadEffect.Reply<?> reply) {
        var dependsOnContext = command.method().isQuery() && CommandContext.wasRead();
        var rejection = rejectionOfReply(reply.message());
        return rejection != null
                ? rejection
                : new CommandOutcome.Completed(version.shownRevision(), reply.message(), false, dependsOnContext);
    }

    /** Returns the reason to reject the reply, or null. */
    @Nullable
    Rejection rejectionOfReply(Message reply) {
        var rejection = rejectionOfOutput("reply", reply);
        var bytes = reply.getSerializedSize();
        if (rejection != null || bytes <= version.replyBytesMax()) return rejection;
        return Rejection.of(
                Rejection.Code.ENTITY_FAILED,
                "the reply of " + command.method().name() + " has " + bytes + " bytes, but at most "
                        + version.replyBytesMax() + " are allowed");
    }

    Rejection failed(Throwable failure) {
        MemoryErrors.note(failure);
        var unknown = failure instanceof RuntimeException ? UnknownEnumValue.rejectionOf(command.request()) : null;
        // A consumer may run a later release than this entity, and its rejection would be final.
        if (unknown != null && command.origin().sender() != Origin.Sender.CONSUMER) return unknown;
        return Rejection.causedBy(
                failure,
                Rejection.Code.ENTITY_FAILED,
                command.method().name() + " failed with " + failure.getClass().getSimpleName());
    }
}
