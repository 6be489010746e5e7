package dev.parvi.protobuf.schema;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import dev.parvi.protobuf.OptionsProto;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The timestamp of a state that the option {@code alarm} names.
 *
 * @param path the fields that lead to it, and itself
 */
public record AlarmField(String name, List<FieldDescriptor> path) {
    /** The end of the year 9999, which is the last valid timestamp. */
    private static final long SECONDS_MAX = 253_402_300_799L;

    /** Throws {@link IllegalArgumentException} with a sentence if the option names no single timestamp. */
    public static Optional<AlarmField> of(ServiceDescriptor service, Descriptor state) {
        var name = service.getOptions().getExtension(OptionsProto.entity).getAlarm();
        if (name.isEmpty()) return Optional.empty();
        var path = new ArrayList<FieldDescriptor>();
        var message = state;
        for (var part : name.split("\\.", -1)) {
            var field = message.findFieldByName(part);
            if (field == null)
                throw new IllegalArgumentException("alarm: " + message.getName() + " has no field \"" + part + "\"");
            if (field.isRepeated() || field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) throw noTimestamp(name);
            path.add(field);
            message = field.getMessageType();
        }
        if (!message.getFullName().equals(Timestamp.getDescriptor().getFullName())) throw noTimestamp(name);
        return Optional.of(new AlarmField(name, List.copyOf(path)));
    }

    private static IllegalArgumentException noTimestamp(String name) {
        return new IllegalArgumentException("alarm: \"" + name + "\" is not a single google.protobuf.Timestamp");
    }

    /** Returns the time of the alarm, if the state has one. An invalid timestamp gives a time that timers can hold. */
    public Optional<Instant> in(Message state) {
        var message = state;
        for (var field : path) {
            if (!message.hasField(field)) return Optional.empty();
            message = (Message) message.getField(field);
        }
        var time = (Timestamp) message;
        var seconds = Math.clamp(time.getSeconds(), -SECONDS_MAX, SECONDS_MAX);
        return Optional.of(Instant.ofEpochSecond(seconds, time.getNanos()));
    }
}
