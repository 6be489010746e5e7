package dev.parvi.protobuf.schema;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import dev.parvi.protobuf.OptionsProto;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.UnsettledEffect;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Fields of a state message by which entities can be listed: one value of the option {@code parvi.v1.index}. */
public record ListIndex(List<Field> fields) {
    /** The parameters of all requests for lists, which filters by fields of the same names would hide. */
    public static final Set<String> PARAMETERS = Set.of("prefix", "cursor", "limit", "orderBy", "with");

    private static final int FIELDS_MAX = 4;
    private static final FieldDescriptor CUSTOM_STATUS =
            ProcessState.getDescriptor().findFieldByNumber(ProcessState.CUSTOM_STATUS_FIELD_NUMBER);
    /** The only field inside of a repeated one. Most processes have no element, and so cost no entry. */
    private static final Field UNSETTLED = new Field(List.of(
            ProcessState.getDescriptor().findFieldByNumber(ProcessState.UNSETTLED_FIELD_NUMBER),
            UnsettledEffect.getDescriptor().findFieldByNumber(UnsettledEffect.SUCCEEDED_FIELD_NUMBER)));

    private static final Set<String> MESSAGES = Set.of("google.protobuf.Timestamp", "google.protobuf.Duration");

    public ListIndex {
        fields = List.copyOf(fields);
    }

    /**
     * The messages in which the names of fields are looked up.
     *
     * @param status the message in the field {@code custom_status} of a process, or null
     */
    public record Root(Descriptor state, @Nullable Descriptor status) {
        public static Root of(ServiceDescriptor service, Descriptor state) {
            return new Root(state, ProcessService.statusOf(service).orElse(null));
        }

        /** Finds a field as {@link Field#of} does. */
        public Field field(String name) {
            if (isProcess() && name.equals(UNSETTLED.name())) return UNSETTLED;
            var parts = name.split("\\.", 2);
            return status != null
                            && parts.length == 2
                            && Field.find(state, parts[0]).equals(CUSTOM_STATUS)
                    ? inStatus(Field.of(status, parts[1]))
                    : Field.of(state, name);
        }

        private boolean isProcess() {
            return state.equals(ProcessState.getDescriptor());
        }
    }

    private static Field inStatus(Field field) {
        return new Field(
                Stream.concat(Stream.of(CUSTOM_STATUS), field.path().stream()).toList());
    }

    /** Returns the indexes of a type. An index of a custom status begins with the status of the process, so that a list can leave out the ended ones. */
    public static List<ListIndex> of(Root root) {
        var indexes = new ArrayList<>(of(root.state()));
        var status = root.status();
        if (status != null)
            for (var index : of(status))
                indexes.add(new ListIndex(Stream.concat(
                                Stream.of(root.field("status")),
                                index.fields().stream().map(ListIndex::inStatus))
                        .toList()));
        if (root.isProcess()) indexes.add(new ListIndex(List.of(UNSETTLED, root.field("started_at"))));
        return List.copyOf(indexes);
    }

    /** Returns the indexes of a state message. Throws {@link IllegalArgumentException} with a sentence about the first mistake. */
    public static List<ListIndex> of(Descriptor state) {
        var indexes = state.getOptions().getExtension(OptionsProto.index).stream()
                .map(text -> parse(state, text))
                .toList();
        var seen = new HashSet<ListIndex>();
        for (var index : indexes)
            if (!seen.add(index)) throw new IllegalArgumentException("the index \"" + index + "\" is there twice");
        return indexes;
    }

    /** Parses a value of the option. Throws {@link IllegalArgumentException} if a state message cannot have this index. */
    public static ListIndex parse(Descriptor state, String text) {
        var fields = new ArrayList<Field>();
        for (var name : text.split(",", -1)) fields.add(Field.of(state, name.strip()));
        fields.forEach(ListIndex::requireUsable);
        if (fields.size() > FIELDS_MAX)
            throw new IllegalArgumentException("the index \"" + text + "\" has " + fields.size()
                    + " fields, but at most " + FIELDS_MAX + " are allowed");
        if (fields.stream().map(Field::name).distinct().count() < fields.size())
            throw new IllegalArgumentException("the index \"" + text + "\" has a field twice");
        if (fields.stream().filter(Field::isRepeated).count() > 1)
            throw new IllegalArgumentException("the index \"" + text + "\" has more than one repeated field");
        return new ListIndex(fields);
    }

    private static void requireUsable(Field field) {
        if (PARAMETERS.contains(field.name()) || PARAMETERS.contains(field.jsonName()))
            throw new IllegalArgumentException("the field \"" + field.name()
                    + "\" cannot be indexed, because lists have a parameter of the same name");
        if (field.path().stream().anyMatch(part -> part.getOptions().getExtension(OptionsProto.private_)))
            throw new IllegalArgumentException(
                    "the field \"" + field.name() + "\" is private, but lists would reveal its values");
    }

    /** Returns the number under which a store keeps the entries of this index. It changes with the type of a field. */
    public long number(String entityType) {
        var definition = fields.stream().map(Field::definition).collect(Collectors.joining(","));
        try {
            var hash = MessageDigest.getInstance("SHA-256")
                    .digest((entityType + "/" + definition).getBytes(StandardCharsets.UTF_8));
            // Six bytes, which stores keep in less space than eight.
            return ByteBuffer.wrap(hash).getLong() >>> 16;
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Returns the value of the option that declares this index. */
    @Override
    public String toString() {
        return fields.stream().map(Field::name).collect(Collectors.joining(", "));
    }

    /**
     * A field of the state or of a message in it.
     *
     * @param path the fields that lead to it, and itself
     */
    public record Field(List<FieldDescriptor> path) {
        public Field {
            path = List.copyOf(path);
        }

        /** Finds a field by its names in the {@code .proto} file or in JSON. Throws {@link IllegalArgumentException} if it cannot be indexed. */
        public static Field of(Descriptor state, String name) {
            var path = new ArrayList<FieldDescriptor>();
            var message = state;
            for (var part : name.split("\\.", -1)) {
                if (message == null)
                    throw new IllegalArgumentException("\"" + name + "\" is inside of a field that is not a message");
                var field = find(message, part);
                path.add(field);
                message = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE ? field.getMessageType() : null;
            }
            var field = new Field(path);
            if (message != null && !MESSAGES.contains(message.getFullName()))
                throw new IllegalArgumentException(
                        "the field \"" + name + "\" is a message: choose one of its fields, as in \"" + name + "."
                                + (message.getFields().isEmpty()
                                        ? "name"
                                        : message.getFields().get(0).getName()) + "\"");
            if (field.last().getJavaType() == FieldDescriptor.JavaType.BYTE_STRING)
                throw new IllegalArgumentException(
                        "the field \"" + name + "\" has the type bytes, which cannot be indexed");
            if (path.stream().limit(path.size() - 1L).anyMatch(FieldDescriptor::isRepeated))
                throw new IllegalArgumentException("the field \"" + name + "\" is inside of a repeated field");
            return field;
        }

        private static FieldDescriptor find(Descriptor message, String name) {
            return message.getFields().stream()
                    .filter(field ->
                            field.getName().equals(name) || field.getJsonName().equals(name))
                    .findFirst()
                    .orElseThrow(
                            () -> new IllegalArgumentException(message.getName() + " has no field \"" + name + "\""));
        }

        /** Returns the field that has the value. */
        public FieldDescriptor last() {
            return path.get(path.size() - 1);
        }

        /** Returns whether the field is part of the custom status of a process. */
        public boolean isInStatus() {
            return path.get(0).equals(CUSTOM_STATUS);
        }

        public boolean isRepeated() {
            return last().isRepeated() || path.get(0).isRepeated();
        }

        /** Returns the name as in the {@code .proto} file, such as {@code ends_at}. */
        public String name() {
            return path.stream().map(FieldDescriptor::getName).collect(Collectors.joining("."));
        }

        /** Returns the name as in JSON and in URLs, such as {@code endsAt}. */
        public String jsonName() {
            return path.stream().map(FieldDescriptor::getJsonName).collect(Collectors.joining("."));
        }

        private String definition() {
            var type = last().getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    ? last().getMessageType().getFullName()
                    : last().getType().name();
            return name() + ":" + type;
        }
    }
}
