package dev.parvi.testkit.ledger;

import com.google.protobuf.Message;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.Rejection;
import dev.parvi.process.ProcessEntity;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessWrite;
import dev.parvi.testkit.errands.Note;
import dev.parvi.testkit.simulation.application.Surroundings;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.platform.commons.support.ReflectionSupport;

/** Breaks the entities of processes, to show that the simulation finds each of these faults. */
public final class BrokenProcesses {
    private BrokenProcesses() {}

    /** Leaves the marked calls that meet a condition out of the unsettled effects. */
    public static Consumer<Surroundings> notListing(Predicate<ProcessCall> which) {
        return changing(command -> {
            if (!(command.request instanceof ProcessWrite write)) return command;
            var changed = write.toBuilder();
            for (var call : changed.getRecordBuilder().getCallsBuilderList())
                if (which.test(call.build())) call.clearUnsettled();
            return new Command(command.state, changed.build());
        });
    }

    /** Begins the next run although a cancellation has arrived during the last turn. */
    public static Consumer<Surroundings> continuingWhenCancelled() {
        return changing(command -> command.request instanceof ProcessWrite write && write.hasRun()
                ? new Command(command.state.toBuilder().clearCancelRequested().build(), write)
                : command);
    }

    /** Rejects the signals of all senders when the mailbox is full. */
    public static Consumer<Surroundings> rejectingWhenFull() {
        return changing(command -> {
            var kept = command.state.getSignalsList().stream()
                    .mapToInt(signal -> signal.getValue().size())
                    .sum();
            if (command.request instanceof Note signal && kept + signal.getSerializedSize() > Sales.MAILBOX_BYTES)
                throw Rejection.of(Rejection.Code.RESOURCE_EXHAUSTED, "the mailbox is full");
            return command;
        });
    }

    /** Lets keys count the earlier runs with the name of a step, whatever its input. */
    public static Consumer<Surroundings> countingByName() {
        return changing(command -> command, event -> {
            var changed = event.toBuilder();
            if (event.hasStarted()) changed.getStartedBuilder().clearCountsInputs();
            return changed.build();
        });
    }

    private static Consumer<Surroundings> changing(UnaryOperator<Command> change) {
        return changing(change, event -> event);
    }

    private static Consumer<Surroundings> changing(
            UnaryOperator<Command> change, UnaryOperator<ProcessEvent> changeEvent) {
        return parts -> parts.replaceEntities(
                (entity, node) -> ProcessEntity.ownedBy(entity, node) instanceof ProcessEntity real
                        ? new Changed(real, change, changeEvent)
                        : entity);
    }

    private record Command(ProcessState state, Message request) {}

    private static final class Changed extends Entity<ProcessState, ProcessEvent> {
        private final ProcessEntity real;
        private final UnaryOperator<Command> change;
        private final UnaryOperator<ProcessEvent> changeEvent;

        Changed(ProcessEntity real, UnaryOperator<Command> change, UnaryOperator<ProcessEvent> changeEvent) {
            this.real = real;
            this.change = change;
            this.changeEvent = changeEvent;
        }

        @Override
        public EntityType<ProcessState, ProcessEvent> type() {
            return real.type();
        }

        @Override
        protected Effect<?> decide(
                EntityType.Method method, ProcessState state, Message request, CommandContext context) {
            try {
                var changed = change.apply(new Command(state, request));
                var decide = ReflectionSupport.findMethod(
                        Entity.class,
                        "decide",
                        EntityType.Method.class,
                        Message.class,
                        Message.class,
                        CommandContext.class);
                var effect = (Effect<?>) ReflectionSupport.invokeMethod(
                        decide.orElseThrow(), real, method, changed.state, changed.request, context);
                return effect instanceof Effect.Persist<?, ?> persist ? withChangedEvents(persist) : effect;
            } catch (Rejection rejection) {
                return reject(rejection.code(), rejection.message());
            }
        }

        private <S extends Message, R extends Message> Effect<R> withChangedEvents(Effect.Persist<S, R> persist) {
            var events = persist.events().stream()
                    .map(ProcessEvent.class::cast)
                    .map(changeEvent)
                    .toList();
            return new Effect.Persist<S, R>(events, persist.reply(), persist.forgets());
        }

        @Override
        protected ProcessState apply(ProcessState state, ProcessEvent event) {
            return ProcessEvents.apply(state, event);
        }
    }
}
