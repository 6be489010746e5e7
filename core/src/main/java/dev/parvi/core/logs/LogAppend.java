package dev.parvi.core.logs;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.parvi.entity.EntityCommand;
import dev.parvi.protobuf.CarriedStep;
import dev.parvi.protobuf.EventRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Events for a log, which are stored only if it has this head. */
public record LogAppend(String log, long expectedHead, List<EventRecord> events) {

    /** Returns the form for {@link EntityCommand#step}. */
    public ByteString toStep() {
        return CarriedStep.newBuilder()
                .setLog(log)
                .setHead(expectedHead)
                .addAllEntries(events)
                .build()
                .toByteString();
    }

    /** Returns the append that must be stored with the outcome of this command, or null. */
    public static @Nullable LogAppend carriedBy(EntityCommand command) {
        if (command.step().isEmpty()) return null;
        try {
            var step = CarriedStep.parseFrom(command.step());
            return new LogAppend(step.getLog(), step.getHead(), step.getEntriesList());
        } catch (InvalidProtocolBufferException damaged) {
            throw new IllegalArgumentException("the step of a command is not readable", damaged);
        }
    }
}
