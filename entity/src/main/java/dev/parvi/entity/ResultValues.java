package dev.parvi.entity;

import static java.util.Map.entry;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.ListValue;
import com.google.protobuf.Message;
import com.google.protobuf.NullValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import dev.parvi.protobuf.schema.StoredNames;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.net.URI;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the results of steps to their stored form and back. A scalar is stored as its text, a record by the names of its components, a map as
 * a list of keys and values, and a message as its name and bytes. No stored value names a class: the code that reads it chooses the type. Not for
 * applications.
 */
public final class ResultValues {
    private static final Value NULL =
            Value.newBuilder().setNullValue(NullValue.NULL_VALUE).build();

    private static final Map<Class<?>, Function<String, Object>> SCALARS = Map.ofEntries(
            entry(String.class, text -> text),
            entry(Boolean.class, ResultValues::parseBoolean),
            entry(Integer.class, Integer::valueOf),
            entry(Long.class, Long::valueOf),
            entry(Double.class, Double::valueOf),
            entry(BigDecimal.class, BigDecimal::new),
            entry(UUID.class, UUID::fromString),
            entry(URI.class, URI::create),
            entry(Instant.class, Instant::parse),
            entry(OffsetDateTime.class, OffsetDateTime::parse),
            entry(LocalDate.class, LocalDate::parse),
            entry(Duration.class, Duration::parse));

    private ResultValues() {}

    /** Throws {@link IllegalArgumentException} with the part of the type that cannot be stored. */
    public static void requireSupported(Class<?> type) {
        require(type, type.getSimpleName(), new HashSet<>());
    }

    private static void require(Type type, String path, Set<Type> seen) {
        var raw = raw(type);
        if (!seen.add(type) || raw == Void.class || raw.isEnum() || SCALARS.containsKey(raw) || isMessage(raw)) return;
        if (raw.isRecord())
            for (var part : raw.getRecordComponents())
                require(part.getGenericType(), path + "." + part.getName(), seen);
        else if (type instanceof ParameterizedType generic && (raw == List.class || raw == Map.class))
            for (var argument : generic.getActualTypeArguments()) require(argument, path, seen);
        else
            throw new IllegalArgumentException("the result of a step cannot be recorded, because " + path + " is a "
                    + type.getTypeName() + "; return a Protobuf message, a text, a number, or a record of them");
    }

    private static boolean isMessage(Class<?> type) {
        return Message.class.isAssignableFrom(type)
                && Stream.of(type.getMethods())
                        .anyMatch(method -> method.getName().equals("getDefaultInstance"));
    }

    private static Class<?> raw(Type type) {
        if (type instanceof ParameterizedType generic) return raw(generic.getRawType());
        return type instanceof Class<?> known
                ? MethodType.methodType(known).wrap().returnType()
                : Object.class;
    }

    /** Encodes what a step has returned. */
    public static ByteString encodeResult(@Nullable Object returned) {
        try {
            return encode(returned).toByteString();
        } catch (RuntimeException failure) {
            throw new Unencodable(failure);
        }
    }

    /** The code of a step has succeeded, so this is no failed attempt. */
    public static final class Unencodable extends RuntimeException {
        private Unencodable(RuntimeException cause) {
            super("its result cannot be read: " + cause, cause);
        }
    }

    public static Value encode(@Nullable Object value) {
        if (value == null) return NULL;
        if (value instanceof Record record) return encodeRecord(record);
        if (value instanceof List<?> list) return list(list.stream());
        if (value instanceof Map<?, ?> map)
            return list(map.entrySet().stream().flatMap(entry -> Stream.of(entry.getKey(), entry.getValue())));
        if (value instanceof Message message)
            return list(Stream.of(
                    StoredNames.of(message.getDescriptorForType()).get(0),
                    Base64.getEncoder().encodeToString(message.toByteArray())));
        return Value.newBuilder()
                .setStringValue(value instanceof Enum<?> constant ? constant.name() : value.toString())
                .build();
    }

    private static Value list(Stream<?> values) {
        return Value.newBuilder()
                .setListValue(ListValue.newBuilder()
                        .addAllValues(values.map(ResultValues::encode).toList()))
                .build();
    }

    private static Value encodeRecord(Record record) {
        var fields = Struct.newBuilder();
        try {
            for (var part : record.getClass().getRecordComponents()) {
                part.getAccessor().trySetAccessible();
                fields.putFields(part.getName(), encode(part.getAccessor().invoke(record)));
            }
        } catch (ReflectiveOperationException failure) {
            throw new IllegalArgumentException(
                    "cannot read a " + record.getClass().getName(), failure);
        }
        return Value.newBuilder().setStructValue(fields).build();
    }

    /** Throws {@link IllegalArgumentException} if the value does not fit the type. Its message does not contain the value, which may be private. */
    public static @Nullable Object decode(Value value, Type type) {
        var raw = raw(type);
        if (raw == Void.class || value.hasNullValue() && !(type instanceof Class<?> plain && plain.isPrimitive()))
            return null;
        try {
            if (value.hasStructValue() && raw.isRecord())
                return decodeRecord(value.getStructValue().getFieldsMap(), raw);
            if (value.hasListValue()) return decodeList(value.getListValue().getValuesList(), type);
            if (value.hasStringValue()) return decodeScalar(value.getStringValue(), raw);
        } catch (ReflectiveOperationException | InvalidProtocolBufferException unfit) {
            throw unfit(raw);
        }
        throw unfit(raw);
    }

    private static Object decodeScalar(String text, Class<?> type) {
        var parser = SCALARS.get(type);
        if (parser == null)
            return Stream.of(type.isEnum() ? type.getEnumConstants() : new Object[0])
                    .filter(constant -> ((Enum<?>) constant).name().equals(text))
                    .findFirst()
                    .orElseThrow(() -> unfit(type));
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException | DateTimeException other) {
            throw unfit(type);
        }
    }

    private static Boolean parseBoolean(String text) {
        if (!text.equals("true") && !text.equals("false")) throw unfit(Boolean.class);
        return text.equals("true");
    }

    private static Object decodeList(List<Value> values, Type type)
            throws ReflectiveOperationException, InvalidProtocolBufferException {
        var raw = raw(type);
        if (isMessage(raw) && values.size() == 2) {
            var prototype = (Message) raw.getMethod("getDefaultInstance").invoke(null);
            if (!StoredNames.of(prototype.getDescriptorForType())
                    .contains(values.get(0).getStringValue())) throw unfit(raw);
            return MessageBytes.parse(
                    prototype,
                    ByteString.copyFrom(Base64.getDecoder().decode(values.get(1).getStringValue())));
        }
        if (!(type instanceof ParameterizedType generic) || raw.isRecord()) throw unfit(raw);
        var types = generic.getActualTypeArguments();
        var parts = new ArrayList<@Nullable Object>();
        for (var value : values) parts.add(decode(value, types[parts.size() % types.length]));
        if (raw == List.class) return parts;
        var map = new LinkedHashMap<@Nullable Object, @Nullable Object>();
        for (var n = 0; n + 1 < parts.size(); n += 2) map.put(parts.get(n), parts.get(n + 1));
        return map;
    }

    /** A new component is null, zero or false. If another one is gone at the same time, it may have been renamed, and that value would be wrong. */
    private static Object decodeRecord(Map<String, Value> fields, Class<?> type) throws ReflectiveOperationException {
        var parts = type.getRecordComponents();
        var found = Stream.of(parts)
                .filter(part -> fields.containsKey(part.getName()))
                .count();
        var arguments = new @Nullable Object[parts.length];
        for (var n = 0; n < parts.length; n++) {
            var stored = fields.get(parts[n].getName());
            if (stored == null && found < fields.size())
                throw new IllegalArgumentException("it has no " + type.getSimpleName() + "." + parts[n].getName());
            arguments[n] = stored == null
                    ? Array.get(Array.newInstance(parts[n].getType(), 1), 0)
                    : decode(stored, parts[n].getGenericType());
        }
        var constructor = type.getDeclaredConstructor(
                Stream.of(parts).map(RecordComponent::getType).toArray(Class<?>[]::new));
        constructor.trySetAccessible();
        return constructor.newInstance(arguments);
    }

    private static IllegalArgumentException unfit(Class<?> type) {
        return new IllegalArgumentException("it has a value that is not a " + type.getSimpleName());
    }
}
