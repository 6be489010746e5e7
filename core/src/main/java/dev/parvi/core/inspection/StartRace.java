package dev.parvi.core.inspection;

import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import dev.parvi.core.inspection.LostCommands.Missing;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.schema.ProcessService;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds out whether a signal with {@code starts_with} may overtake the lost start of its process, and give the process another name. */
final class StartRace {
    private StartRace() {}

    /**
     * @param lost all lost commands of the process
     * @param service null if its code is not loaded
     */
    static boolean mayRename(Missing start, List<Missing> lost, @Nullable ServiceDescriptor service) {
        // Commands from outside are repeated before consumers resume, and one consumer keeps the order of an entity's
        // events.
        return !start.isFromOutside()
                && lost.stream()
                        .filter(other ->
                                !other.isFromOutside() && !sourceOf(other).equals(sourceOf(start)))
                        .anyMatch(other -> startsDifferently(start, other, service));
    }

    private static Optional<List<String>> sourceOf(Missing command) {
        return command.origin().event().map(cause -> List.of(cause.consumer(), cause.entity()));
    }

    private static boolean startsDifferently(Missing start, Missing other, @Nullable ServiceDescriptor service) {
        if (service == null) return other.last().getMethod().equals(start.last().getMethod());
        var request = StoredCalls.requestIn(StoredCalls.eventIn(start.events().get(0)));
        return runIn(other, service)
                .filter(run -> !run.equals(StoredEvents.parsed(run.getDefaultInstanceForType(), request))
                        || !other.last().getPrincipal().equals(start.last().getPrincipal()))
                .isPresent();
    }

    private static Optional<Message> runIn(Missing command, ServiceDescriptor service) {
        var bytes = StoredCalls.requestIn(StoredCalls.eventIn(CommandCollector.lastOf(command.events())));
        return Optional.ofNullable(service.findMethodByName(command.last().getMethod()))
                .flatMap(ProcessService::startFieldOf)
                .flatMap(field -> Optional.ofNullable(StoredEvents.parsed(
                                DynamicMessage.getDefaultInstance(field.getContainingType()), bytes))
                        .filter(signal -> signal.hasField(field))
                        .map(signal -> (Message) signal.getField(field)));
    }
}
