package dev.parvi.core.schema;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.parvi.entity.EntityType;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.EventRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Finds data in an event that its message does not declare. This needs no schema of the release that stored the event, but numbers that have
 * changed their meaning look valid.
 */
final class UndeclaredData {
    private final List<String> found = new ArrayList<>();

    private UndeclaredData() {}

    /** Returns what the message lacks, and what to do. Ignores events that are stored under the name of another message. */
    static Collection<String> in(EntityType<?, ?> type, EventRecord event) {
        if (!type.eventNames().contains(event.getType())) return List.of();
        var data = new UndeclaredData();
        var message = StoredEvents.parsed(type.event(), event.getPayload());
        var declared = type.event().getDescriptorForType();
        if (message == null) data.report(declared, declared.getFullName() + " cannot be parsed; restore its types");
        else data.addOf(message, true);
        return data.found;
    }

    private void addOf(Message message, boolean isEvent) {
        var declared = message.getDescriptorForType();
        message.getUnknownFields().asMap().forEach((number, values) -> {
            var field = declared.findFieldByNumber(number);
            if (field != null) addOf(declared, field, values);
            else if (isEvent)
                report(
                        declared,
                        "the event number " + number + " is missing in " + declared.getFullName()
                                + "; keep it with its method, because stored events are replayed");
        });
        message.getAllFields().forEach((field, value) -> {
            for (var each : value instanceof List<?> list ? list : List.of(value)) {
                if (each instanceof Message inner) addOf(inner, false);
                if (each instanceof EnumValueDescriptor known && known.getIndex() < 0)
                    reportValue(field, known.getNumber());
            }
        });
    }

    /** The parser does not assign values of another type, nor unknown ones of a closed enum. */
    private void addOf(Descriptor declared, FieldDescriptor field, UnknownFieldSet.Field values) {
        if (field.getJavaType() == JavaType.ENUM && !values.getVarintList().isEmpty())
            values.getVarintList().forEach(number -> reportValue(field, number));
        else
            report(
                    declared,
                    field.getName() + " of " + declared.getFullName()
                            + " has another type than in stored events; restore it, and add a field with a new number");
    }

    private void reportValue(FieldDescriptor field, long number) {
        var declared = field.getEnumType();
        report(
                declared,
                "the value " + number + " is missing in " + declared.getFullName()
                        + "; keep it, because stored events have it");
    }

    private void report(GenericDescriptor declared, String what) {
        found.add(declared.getFile().getName() + ": " + what);
    }
}
