package dev.parvi.http.openapi;

import build.buf.validate.ValidateProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.parvi.entity.EntityType;
import dev.parvi.protobuf.OptionsProto;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Translates messages into JSON Schemas. Each message and enum becomes a component with its full name, so messages can be recursive. One
 * schema describes both requests and replies and contains only what is true of both: a 64-bit number is a string, although a request may
 * also contain a number. The public parts of events have separate schemas.
 */
final class Schemas {
    /** Contains a character that message names cannot have, so the component names are unique. */
    private static final String PUBLIC = "-public";

    private final Components components;
    private final ProtoComments comments;
    private final String suffix;
    private final Predicate<FieldDescriptor> isShown;
    private final Set<Descriptor> sent = new HashSet<>();
    private final Set<Descriptor> replied = new HashSet<>();

    private Schemas(Components components, ProtoComments comments, String suffix, Predicate<FieldDescriptor> isShown) {
        this.components = components;
        this.comments = comments;
        this.suffix = suffix;
        this.isShown = isShown;
    }

    /** Creates the schemas of requests and replies. */
    static Schemas ofCalls(List<EntityType<?, ?>> types, Components components, ProtoComments comments) {
        var schemas = new Schemas(components, comments, "", field -> true);
        for (var type : types)
            for (var method : type.methods()) {
                addAll(method.request().getDescriptorForType(), schemas.sent);
                addAll(method.reply().getDescriptorForType(), schemas.replied);
            }
        return schemas;
    }

    /**
     * Creates the schemas of public parts of events. They have no private fields, and no rules, because a stored event may be older than
     * the rules.
     */
    static Schemas ofEvents(Components components, ProtoComments comments) {
        return new Schemas(
                components, comments, PUBLIC, field -> !field.getOptions().getExtension(OptionsProto.private_));
    }

    private static void addAll(Descriptor message, Set<Descriptor> all) {
        if (!all.add(message)) return;
        for (var field : message.getFields())
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) addAll(field.getMessageType(), all);
    }

    /** Returns a reference to the message's component, or the schema itself for a well-known type. */
    JsonObject of(Descriptor message) {
        return WellKnownTypes.is(message)
                ? WellKnownTypes.schema(message)
                : components.schema(message.getFullName() + suffix, () -> component(message));
    }

    /** Returns the schema of a request without these fields, which are part of the path. */
    JsonObject without(Descriptor message, List<String> fields) {
        var missing = message.getFields().stream()
                .map(FieldDescriptor::getName)
                .filter(fields::contains)
                .toList();
        if (missing.isEmpty()) return of(message);
        return components.schema(
                message.getFullName() + "-without-" + String.join("-", missing),
                () -> component(message, field -> !missing.contains(field.getName())));
    }

    /** Returns the schema of a response that consists of this field. */
    JsonObject ofAnswer(FieldDescriptor field) {
        return components.schema(field.getFullName() + "-alone", () -> {
            if (!field.hasPresence()) return of(field);
            var absent = new JsonObject().put("type", "null");
            return new JsonObject().put("anyOf", List.of(of(field), absent));
        });
    }

    /** Returns the schema of a message that has at least one field. */
    JsonObject ofFilled(Descriptor message) {
        return components.schema(
                message.getFullName() + suffix, () -> component(message).put("minProperties", 1));
    }

    /** Returns the schema of a field, with its comment as the description. */
    JsonObject of(FieldDescriptor field) {
        var schema = bare(field);
        var description = comments.of(field.getFullName());
        var oneof = field.getRealContainingOneof();
        if (oneof != null) description = join(description, onlyOneOf(shown(oneof.getFields())));
        if (isHeldToRules(field.getContainingType())) {
            description = join(description, Constraints.describe(field));
            Constraints.addTo(schema, field);
        }
        if (!description.isEmpty()) schema.put("description", description);
        return schema.putIf("deprecated", field.getOptions().getDeprecated());
    }

    /** Rules apply to requests only. A message that is also part of a reply is described without them. */
    private boolean isHeldToRules(Descriptor message) {
        return sent.contains(message) && !replied.contains(message);
    }

    private JsonObject bare(FieldDescriptor field) {
        if (field.isMapField()) {
            var key = Scalars.keySchema(field.getMessageType().findFieldByNumber(1));
            return new JsonObject()
                    .put("type", "object")
                    .putIfAny("propertyNames", key)
                    .put(
                            "additionalProperties",
                            element(field, field.getMessageType().findFieldByNumber(2)));
        }
        if (field.isRepeated()) return new JsonObject().put("type", "array").put("items", element(field, field));
        return single(field);
    }

    private JsonObject element(FieldDescriptor field, FieldDescriptor value) {
        var schema = single(value);
        if (isHeldToRules(field.getContainingType())) Constraints.addToElement(schema, field);
        return schema;
    }

    /** Returns the schema of a value of a field, or of an element if the field is repeated. */
    JsonObject single(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> of(field.getMessageType());
            case ENUM -> of(field.getEnumType());
            default -> Scalars.schema(field);
        };
    }

    private JsonObject of(EnumDescriptor type) {
        return isNull(type)
                ? new JsonObject().put("type", "null")
                : components.schema(type.getFullName(), () -> component(type));
    }

    static boolean isNull(EnumDescriptor type) {
        return type.getFullName().equals("google.protobuf.NullValue");
    }

    private JsonObject component(Descriptor message) {
        return component(message, field -> true);
    }

    private JsonObject component(Descriptor message, Predicate<FieldDescriptor> filter) {
        var properties = new JsonObject();
        var fields = shown(message.getFields()).stream().filter(filter).toList();
        for (var field : fields) properties.put(field.getJsonName(), of(field));
        var required = fields.stream().filter(this::isRequired).map(FieldDescriptor::getJsonName);
        var schema = new JsonObject()
                .put("type", "object")
                .putIfAny("description", join(comments.of(message.getFullName()), describeRules(message)))
                .putIfAny("properties", properties);
        var names = required.toList();
        if (!names.isEmpty()) schema.put("required", names);
        return schema.putIfAny("dependentSchemas", exclusions(message))
                .putIf("deprecated", message.getOptions().getDeprecated());
    }

    /** Replies contain every field without presence; requests may omit them. */
    private boolean isRequired(FieldDescriptor field) {
        var message = field.getContainingType();
        return field.isRequired()
                || !field.hasPresence() && !sent.contains(message)
                || isHeldToRules(message) && Constraints.isRequired(field);
    }

    private String describeRules(Descriptor message) {
        if (!isHeldToRules(message)) return "";
        return Constraints.describe(
                message.getOptions().getExtension(ValidateProto.message).getCelList());
    }

    /**
     * Excludes, for each case of a oneof, all later cases. The constraint applies to property names, because client generators ignore that
     * and linters do not mistake it for a property.
     */
    private JsonObject exclusions(Descriptor message) {
        var exclusions = new JsonObject();
        for (var oneof : message.getRealOneofs()) {
            var cases = shown(oneof.getFields());
            for (var i = 0; i < cases.size() - 1; i++) {
                var later = cases.subList(i + 1, cases.size()).stream()
                        .map(FieldDescriptor::getJsonName)
                        .toList();
                var none = new JsonObject().put("not", new JsonObject().put("enum", later));
                exclusions.put(cases.get(i).getJsonName(), new JsonObject().put("propertyNames", none));
            }
        }
        return exclusions;
    }

    private List<FieldDescriptor> shown(List<FieldDescriptor> fields) {
        return fields.stream().filter(isShown).toList();
    }

    private static String onlyOneOf(List<FieldDescriptor> cases) {
        if (cases.size() < 2) return "";
        return "Only one of "
                + cases.stream().map(FieldDescriptor::getJsonName).collect(Collectors.joining(", "))
                + " can be set.";
    }

    private JsonObject component(EnumDescriptor type) {
        var names = new ArrayList<String>();
        var description = new StringBuilder(comments.of(type.getFullName()));
        for (var value : type.getValues()) {
            names.add(value.getName());
            var meaning = comments.of(value.getFullName()).replace('\n', ' ');
            if (value.getOptions().getDeprecated()) meaning = join("Deprecated.", meaning);
            if (meaning.isEmpty()) continue;
            description.append(description.isEmpty() ? "" : "\n").append("- `").append(value.getName());
            description.append("`: ").append(meaning);
        }
        return new JsonObject()
                .put("type", "string")
                .putIfAny("description", description.toString())
                .put("enum", names)
                .putIf("deprecated", type.getOptions().getDeprecated());
    }

    private static String join(String first, String second) {
        return first.isEmpty() ? second : second.isEmpty() ? first : first + " " + second;
    }
}
