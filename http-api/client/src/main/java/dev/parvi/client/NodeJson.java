package dev.parvi.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Parses the JSON of nodes. Invalid JSON causes a {@link ParviException}. */
final class NodeJson {
    private NodeJson() {}

    static JsonObject object(byte[] utf8) {
        return object(new String(utf8, StandardCharsets.UTF_8));
    }

    static JsonObject object(String text) {
        try {
            return JsonParser.parseString(text).getAsJsonObject();
        } catch (JsonParseException | IllegalStateException malformed) {
            throw foreign("invalid JSON object: " + text);
        }
    }

    /** Returns the text of a field, or an empty string if it is absent. */
    static String text(JsonObject object, String name) {
        var value = object.get(name);
        return value != null && value.isJsonPrimitive() ? value.getAsString() : "";
    }

    static boolean flag(JsonObject object, String name) {
        return text(object, name).equals("true");
    }

    static long number(JsonObject object, String name) {
        try {
            return Long.parseLong(text(object, name));
        } catch (NumberFormatException malformed) {
            throw foreign(name + " is not a number in " + object);
        }
    }

    static Instant time(JsonObject object, String name) {
        try {
            return Instant.parse(text(object, name));
        } catch (DateTimeParseException malformed) {
            throw foreign(name + " is not a time in " + object);
        }
    }

    static JsonArray array(JsonObject object, String name) {
        var value = object.get(name);
        return value != null && value.isJsonArray() ? value.getAsJsonArray() : new JsonArray();
    }

    /** Converts a message to JSON. Default values of fields without presence are left out. */
    static JsonObject of(Message message) {
        var known =
                TypeRegistry.newBuilder().add(message.getDescriptorForType()).build();
        try {
            return object(JsonFormat.printer().usingTypeRegistry(known).print(message));
        } catch (InvalidProtocolBufferException unwritable) {
            throw new IllegalArgumentException("request: " + unwritable.getMessage(), unwritable);
        }
    }

    /**
     * Converts the fields of a message to query parameters, with a leading question mark if there are any. Throws an {@link
     * IllegalArgumentException} for a list of messages, which query parameters cannot express.
     *
     * @param elsewhere the paths of fields to leave out, with the names of the {@code .proto}
     */
    static String query(Message message, Collection<String> elsewhere) {
        var object = of(message);
        for (var path : elsewhere) remove(path, message.getDescriptorForType(), object);
        var parameters = new ArrayList<String>();
        addParameters("", object, parameters);
        return parameters.isEmpty() ? "" : "?" + String.join("&", parameters);
    }

    private static void remove(String path, Descriptor type, JsonObject object) {
        var dot = path.indexOf('.');
        var field = type.findFieldByName(dot < 0 ? path : path.substring(0, dot));
        if (field == null) return;
        if (dot < 0) object.remove(field.getJsonName());
        else if (object.has(field.getJsonName()))
            remove(path.substring(dot + 1), field.getMessageType(), object.getAsJsonObject(field.getJsonName()));
    }

    private static void addParameters(String name, JsonElement value, List<String> parameters) {
        if (value.isJsonPrimitive()) parameters.add(name + "=" + ParviClient.encoded(value.getAsString()));
        else if (value.isJsonArray())
            for (var element : value.getAsJsonArray()) {
                if (!element.isJsonPrimitive())
                    throw new IllegalArgumentException(name + ": a URL cannot contain a list of messages");
                addParameters(name, element, parameters);
            }
        else if (value.isJsonObject())
            value.getAsJsonObject()
                    .entrySet()
                    .forEach(field -> addParameters(
                            name.isEmpty() ? field.getKey() : name + "." + field.getKey(),
                            field.getValue(),
                            parameters));
    }

    /** Returns a parser for messages of this type. It ignores unknown fields. */
    static JsonFormat.Parser parserOf(Message prototype, Message... packed) {
        var known = TypeRegistry.newBuilder().add(prototype.getDescriptorForType());
        for (var each : packed) known.add(each.getDescriptorForType());
        return JsonFormat.parser().usingTypeRegistry(known.build()).ignoringUnknownFields();
    }

    /** Parses a message. */
    static <M extends Message> M message(JsonObject object, M prototype, JsonFormat.Parser parser) {
        var builder = prototype.newBuilderForType();
        try {
            parser.merge(object.toString(), builder);
        } catch (InvalidProtocolBufferException malformed) {
            throw foreign("invalid " + prototype.getDescriptorForType().getFullName() + ": " + malformed.getMessage());
        }
        return cast(builder.build());
    }

    /** The builder was created from a message of the same class. */
    @SuppressWarnings("unchecked")
    static <M extends Message> M cast(Message message) {
        return (M) message;
    }

    static ParviException foreign(String what) {
        return new ParviException("unexpected response: " + what, Problem.ofSilence(what), "");
    }
}
