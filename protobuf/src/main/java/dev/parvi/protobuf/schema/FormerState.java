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

/**
 * The option {@code former_state}: a message with the fields that a state has lost, and that the entity converts. It repeats the fields that lead to
 * a lost field inside of another message.
 *
 * @param lost by the message of the state that has lost them
 */
public record FormerState(Descriptor message, Map<Descriptor, Set<FieldDescriptor>> lost) {
    /** Throws {@link IllegalArgumentException} if the option is invalid. */
    public static Optional<FormerState> of(Descriptor state) {
        var name = state.getOptions().getExtension(OptionsProto.formerState);
        if (name.isEmpty()) return Optional.empty();
        var message = state.getFile().findMessageTypeByName(name);
        if (message == null)
            throw new IllegalArgumentException("the former state \"" + name + "\" is not a message of this file");
        var former = new FormerState(message, new HashMap<>());
        var omitted = new ArrayList<FieldDescriptor>();
        former.match(state, message, new HashSet<>(), omitted);
        for (var field : omitted)
            if (former.hasLoss(field.getMessageType(), new HashSet<>()))
                throw new IllegalArgumentException(field.getFullName()
                        + " contains a message that has lost a field, but the former state omits it");
        return Optional.of(former);
    }

    private void match(
            Descriptor now, Descriptor former, Set<List<Descriptor>> matched, List<FieldDescriptor> omitted) {
        if (!matched.add(List.of(now, former))) return;
        for (var field : former.getFields()) {
            var same = now.findFieldByNumber(field.getNumber());
            if (same == null && !now.isReservedNumber(field.getNumber()))
                throw new IllegalArgumentException(now.getFullName() + " must reserve the number " + field.getNumber()
                        + " of " + field.getFullName());
            if (same == null)
                lost.computeIfAbsent(now, first -> new LinkedHashSet<>()).add(field);
            else if (isMessage(same) && isMessage(field))
                match(same.getMessageType(), field.getMessageType(), matched, omitted);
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
