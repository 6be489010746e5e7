package dev.parvi.http.openapi;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Creates an example of each message type. It contains a value for every field and for the first case of a oneof, and stops at recursive
 * types.
 */
final class Examples {
    private static final int DEPTH_MAX = 4;

    private final ProtoComments comments;

    Examples(ProtoComments comments) {
        this.comments = comments;
    }

    Object of(Descriptor message) {
        return of(message, new ArrayDeque<>());
    }

    /** Returns an example without these fields. */
    Object without(Descriptor message, List<String> fields) {
        return of(message, fields, new ArrayDeque<>());
    }

    /** Returns an example value of one field. */
    Object of(FieldDescriptor field) {
        var outer = new ArrayDeque<Descriptor>();
        outer.push(field.getContainingType());
        var example = new JsonObject();
        add(field, example, outer);
        return example.names().isEmpty() ? new JsonObject() : example.value(field.getJsonName());
    }

    private Object of(Descriptor message, Deque<Descriptor> outer) {
        return of(message, List.of(), outer);
    }

    private Object of(Descriptor message, List<String> without, Deque<Descriptor> outer) {
        if (WellKnownTypes.is(message)) return WellKnownTypes.example(message);
        outer.push(message);
        var example = new JsonObject();
        for (var field : message.getFields()) {
            if (without.contains(field.getName())) continue;
            var oneof = field.getRealContainingOneof();
            if (oneof == null || oneof.getField(0).equals(field)) add(field, example, outer);
        }
        outer.pop();
        return example;
    }

    private void add(FieldDescriptor field, JsonObject example, Deque<Descriptor> outer) {
        var value = field.isMapField() ? field.getMessageType().findFieldByNumber(2) : field;
        var isTooMuch = value.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                && (WellKnownTypes.isAny(value.getMessageType())
                        || outer.contains(value.getMessageType())
                        || outer.size() == DEPTH_MAX);
        var name = field.getJsonName();
        if (field.isMapField()) {
            var entries = new JsonObject();
            if (!isTooMuch)
                entries.put(
                        Scalars.keyExample(field.getMessageType().findFieldByNumber(1)), single(field, value, outer));
            example.put(name, entries);
        } else if (field.isRepeated()) example.put(name, isTooMuch ? List.of() : List.of(single(field, field, outer)));
        else if (!isTooMuch) example.put(name, single(field, field, outer));
    }

    private Object single(FieldDescriptor field, FieldDescriptor value, Deque<Descriptor> outer) {
        if (value.getJavaType() == FieldDescriptor.JavaType.MESSAGE) return of(value.getMessageType(), outer);
        var given = comments.example(value.getFullName());
        return given.isEmpty()
                ? Constraints.example(field, value).orElseGet(() -> Scalars.example(value, ""))
                : Scalars.example(value, given);
    }
}
