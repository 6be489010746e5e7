package dev.parvi.protobuf.schema;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.parvi.protobuf.OptionsProto;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The option {@code former_state}: a message with the fields that a state has lost, and that the entity converts. It repeats the fields that lead to
 * a lost field inside of another message.
 *
 * @param lost by the message of the state that has lost them
 * @param paths the same fields by the numbers that lead to them, such as {@code 5.3}, which no rename changes
 */
public record FormerState(Descriptor message, Map<Descriptor, Set<FieldDescriptor>> lost, Set<String> paths) {
    /** Throws {@link IllegalArgumentException} if the option is invalid. */
    public static Optional<FormerState> of(Descriptor state) {
        var name = state.getOptions().getExtension(OptionsProto.formerState);
        if (name.isEmpty()) return Optional.empty();
        var message = state.getFile().findMessageTypeByName(name);
        if (message == null)
            throw new IllegalArgumentException("the former state \"" + name + "\" is not a message of this file");
        var former = new FormerState(message, new HashMap<>(), new TreeSet<>());
        var omitted = new ArrayList<FieldDescriptor>();
        former.match("", state, message, new HashSet<>(), omitted);
        for (var field : omitted)
            if (former.hasLoss(field.getMessageType(), new HashSet<>()))
                throw new IllegalArgumentException(field.getFullName()
                        + " contains a message that has lost a field, but the former state omits it");
        return Optional.of(former);
    }

    /** Returns whether a state has the field with one of the {@link #paths} of another release. */
    public static boolean has(Descriptor state, String path) {
        var parts = path.split("\\.", 2);
        var field = state.findFieldByNumber(Integer.parseInt(parts[0]));
        return field != null && (parts.length == 1 || isMessage(field) && has(field.getMessageType(), parts[1]));
    }

    private void match(
            String path,
            Descriptor now,
            Descriptor former,
            Set<List<Descriptor>> matched,
            List<FieldDescriptor> omitted) {
        if (!matched.add(List.of(now, former))) return;
        for (var field : former.getFields()) {
            var same = now.findFieldByNumber(field.getNumber());
            if (same == null && !now.isReservedNumber(field.getNumber()))
                throw new IllegalArgumentException(now.getFullName() + " must reserve the number " + field.getNumber()
                        + " of " + field.getFullName());
            if (same == null) {
                lost.computeIfAbsent(now, first -> new LinkedHashSet<>()).add(field);
                paths.add(path + field.getNumber());
            } else if (isMessage(same) && isMessage(field))
                match(path + field.getNumber() + ".", same.getMessageType(), field.getMessageType(), matched, omitted);
        }
        for (var field : now.getFields()) {
            var mirror = former.findFieldByNumber(field.getNumber());
            if (isMessage(field)
                    && (mirror == null || !isMessage(mirror) || mirror.getMessageType() == field.getMessageType()))
                omitted.add(field);
        }
    }

    private boolean hasLoss(Descriptor type, Set<Descriptor> seen) {
        return seen.add(type)
                && (lost.containsKey(type)
                        || type.getFields().stream()
                                .anyMatch(field -> isMessage(field) && hasLoss(field.getMessageType(), seen)));
    }

    private static boolean isMessage(FieldDescriptor field) {
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
    }
}
