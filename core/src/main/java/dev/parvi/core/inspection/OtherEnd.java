package dev.parvi.core.inspection;

import dev.parvi.core.copy.StoreRetries;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.ProcessEnded;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessState;
import java.util.Optional;

/**
 * A process that has ended in an old store, and with another status or result in its successor. Its caller has seen the first end, and other
 * systems may have got steps that the first course had not.
 */
public record OtherEnd(String entity, ProcessInfo.Status before, ProcessInfo.Status now) {

    /** Returns nothing unless the lost command has ended a process that has ended differently since. */
    public static Optional<OtherEnd> of(LostCommands.Missing command, EventStore current) {
        var entity = command.entity();
        return Optional.of(command.events().get(command.events().size() - 1))
                .filter(last -> last.event().getForgotten() != last.revision())
                .flatMap(OtherEnd::endIn)
                .flatMap(before -> lastBeforeMarks(current, entity)
                        .flatMap(OtherEnd::endIn)
                        .filter(now -> !isSame(before, now))
                        .map(now -> new OtherEnd(entity, before.getStatus(), now.getStatus())));
    }

    /** An operator can mark effects as settled after the end of their process. */
    private static Optional<Logs.Entry> lastBeforeMarks(EventStore store, String entity) {
        var last = LostSteps.at(store, entity, StoreRetries.get(() -> store.head(entity)));
        while (last.isPresent() && StoredCalls.eventIn(last.get()).getReported().hasSettledAt())
            last = LostSteps.at(store, entity, last.get().revision() - 1);
        return last;
    }

    private static Optional<ProcessEnded> endIn(Logs.Entry entry) {
        var prototype = ProcessEvent.getDefaultInstance();
        if (!entry.has(prototype)) return Optional.empty();
        var event = entry.payload(prototype);
        if (event.hasEnded()) return Optional.of(event.getEnded());
        // A process that has erased its events has its end in the state.
        var bytes = entry.event().getCheckpoint().getState();
        return event.hasForgotten()
                        && StoredEvents.parsed(ProcessState.getDefaultInstance(), bytes) instanceof ProcessState state
                        && state.hasEndedAt()
                ? Optional.of(ProcessEnded.newBuilder()
                        .setStatus(state.getStatus())
                        .setResult(state.getResult())
                        .build())
                : Optional.empty();
    }

    private static boolean isSame(ProcessEnded one, ProcessEnded other) {
        return one.getStatus() == other.getStatus()
                && one.getResult().getValue().equals(other.getResult().getValue())
                && one.getResult().getRejection().equals(other.getResult().getRejection());
    }
}
