package dev.parvi.core.inspection;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import dev.parvi.protobuf.OptionsProto;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Compares states of two releases by the names of their fields. Fields that only one release has are ignored. */
final class StateDifference {
    private StateDifference() {}

    /** Returns the path of the first field with another value, such as {@code seats[2].holder}. */
    static Optional<String> between(Message before, Message now) {
        for (var field : now.getDescriptorForType().getFields()) {
            var earlier = earlier(field, before);
            if (earlier == null) continue;
            var found = field.isRepeated()
                    ? betweenLists(field, (List<?>) before.getField(earlier), (List<?>) now.getField(field))
                    : betweenValues(field.getName(), before.getField(earlier), now.getField(field));
            if (found.isPresent()) return found;
        }
        return Optional.empty();
    }

    private static @Nullable FieldDescriptor earlier(FieldDescriptor field, Message before) {
        var type = before.getDescriptorForType();
        for (var name : field.getOptions().getExtension(OptionsProto.formerField)) {
            var former = type.findFieldByName(name);
            if (former != null) return former;
        }
        return type.findFieldByName(field.getName());
    }

    private static Optional<String> betweenLists(FieldDescriptor field, List<?> before, List<?> now) {
        if (before.size() != now.size()) return Optional.of(field.getName());
        if (field.isMapField()) return betweenMaps(field.getName(), entries(before), entries(now));
        for (var n = 0; n < now.size(); n++) {
            var found = betweenValues(field.getName() + "[" + n + "]", before.get(n), now.get(n));
            if (found.isPresent()) return found;
        }
        return Optional.empty();
    }

    private static Map<String, Object> entries(List<?> entries) {
        var byKey = new HashMap<String, Object>();
        for (var entry : entries)
            if (entry instanceof MapEntry<?, ?> known) byKey.put("" + known.getKey(), known.getValue());
        return byKey;
    }

    private static Optional<String> betweenMaps(String name, Map<String, Object> before, Map<String, Object> now) {
        return now.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .flatMap(entry -> {
                    var path = name + "[" + entry.getKey() + "]";
                    var earlier = before.get(entry.getKey());
                    return (earlier == null ? Optional.of(path) : betweenValues(path, earlier, entry.getValue()))
                            .stream();
                })
                .findFirst();
    }

    /** Numbers are compared as text, because the type of a field may be wider now. */
    private static Optional<String> betweenValues(String path, Object before, Object now) {
        if (before instanceof Message earlier && now instanceof Message later)
            return between(earlier, later).map(inner -> path + "." + inner);
        return bytes(before).equals(bytes(now)) ? Optional.empty() : Optional.of(path);
    }

    private static ByteString bytes(Object value) {
        if (value instanceof ByteString bytes) return bytes;
        return ByteString.copyFromUtf8(
                value instanceof EnumValueDescriptor named ? "" + named.getNumber() : value.toString());
    }
}
