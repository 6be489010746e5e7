package dev.parvi.entity.results;

import com.google.protobuf.Message;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The types that the results and inputs of steps can have. */
final class ResultTypes {
    /**
     * A type that is stored as its text.
     *
     * @param kind is stored and is part of digests, so it never changes
     * @param reads the other kinds that keep their meaning in this type, if their text can be parsed
     */
    record Scalar(Class<?> type, String kind, Function<String, Object> parser, List<String> reads) {}

    private static final List<Scalar> SCALARS = List.of(
            scalar(String.class, "text", text -> text, "enum", "uuid", "uri", "currency", "zone"),
            scalar(Boolean.class, "boolean", text -> named(text, true, false)),
            scalar(Byte.class, "integer", Byte::valueOf, "decimal"),
            scalar(Short.class, "integer", Short::valueOf, "decimal"),
            scalar(Integer.class, "integer", Integer::valueOf, "decimal"),
            scalar(Long.class, "integer", Long::valueOf, "decimal"),
            scalar(BigInteger.class, "integer", BigInteger::new, "decimal"),
            scalar(Float.class, "float", Float::valueOf),
            scalar(Double.class, "double", ResultTypes::parseDouble, "integer", "float"),
            scalar(BigDecimal.class, "decimal", BigDecimal::new, "integer", "float", "double"),
            scalar(UUID.class, "uuid", UUID::fromString, "text"),
            scalar(URI.class, "uri", URI::create, "text"),
            scalar(Currency.class, "currency", Currency::getInstance, "text"),
            scalar(Instant.class, "instant", Instant::parse, "text", "offset date-time"),
            scalar(OffsetDateTime.class, "offset date-time", OffsetDateTime::parse, "text"),
            scalar(ZonedDateTime.class, "zoned date-time", ZonedDateTime::parse, "text", "offset date-time"),
            scalar(LocalDateTime.class, "date-time", LocalDateTime::parse, "text"),
            scalar(LocalDate.class, "date", LocalDate::parse, "text"),
            scalar(LocalTime.class, "time", LocalTime::parse, "text"),
            scalar(OffsetTime.class, "offset time", OffsetTime::parse, "text"),
            scalar(YearMonth.class, "month", YearMonth::parse, "text"),
            scalar(ZoneId.class, "zone", ZoneId::of, "text"),
            scalar(Duration.class, "duration", Duration::parse, "text"),
            scalar(Period.class, "period", Period::parse, "text"));

    static final String ACCEPTED = "a Protobuf message, an enum, a "
            + SCALARS.stream().map(scalar -> scalar.type().getSimpleName()).collect(Collectors.joining(", "))
            + ", a record (in Kotlin, a data class with @JvmRecord) of these and of lists, sets and maps of them,"
            + " or a sealed interface of records with distinct names";

    private ResultTypes() {}

    private static Scalar scalar(Class<?> type, String kind, Function<String, Object> parser, String... reads) {
        return new Scalar(type, kind, parser, List.of(reads));
    }

    static Optional<Scalar> scalar(Class<?> type) {
        return type.isEnum()
                ? Optional.of(scalar(type, "enum", text -> named(text, (Object[]) type.getEnumConstants()), "text"))
                : SCALARS.stream().filter(scalar -> scalar.type() == type).findFirst();
    }

    /** Throws {@link IllegalArgumentException} if the value is no scalar. */
    static String kindOf(Object value) {
        if (value instanceof Enum) return "enum";
        for (var scalar : SCALARS) if (scalar.type().isInstance(value)) return scalar.kind();
        throw new IllegalArgumentException(
                "a step cannot record a " + value.getClass().getTypeName() + "; use " + ACCEPTED);
    }

    static String textOf(Object scalar) {
        return scalar instanceof Enum<?> constant ? constant.name() : scalar.toString();
    }

    private static Object named(String text, Object... constants) {
        for (var constant : constants) if (textOf(constant).equals(text)) return constant;
        throw new IllegalArgumentException("no such constant");
    }

    private static Double parseDouble(String text) {
        var number = Double.valueOf(text);
        if (!text.contains(".")
                && text.matches("-?\\d+")
                && new BigDecimal(text).compareTo(new BigDecimal(number)) != 0)
            throw new IllegalArgumentException("the integer would be rounded");
        return number;
    }

    static void require(Type type, String path, Set<Type> seen) {
        var raw = raw(type);
        if (!seen.add(type) || raw == Void.class || scalar(raw).isPresent() || isMessage(raw)) return;
        if (raw.isRecord())
            for (var part : raw.getRecordComponents())
                require(part.getGenericType(), path + "." + part.getName(), seen);
        else if (type instanceof ParameterizedType generic
                && (raw == List.class || raw == Set.class || raw == Map.class))
            for (var argument : generic.getActualTypeArguments()) require(argument, path, seen);
        else if (cases(raw).allMatch(Class::isRecord)
                && cases(raw).map(Class::getSimpleName).distinct().count()
                        == cases(raw).count())
            cases(raw).forEach(each -> require(each, path + "." + each.getSimpleName(), seen));
        else
            throw new IllegalArgumentException("the result of a step cannot be recorded, because " + path + " is a "
                    + type.getTypeName() + "; return " + ACCEPTED);
    }

    /** Returns the classes that a sealed interface permits, also indirectly, and any other type as it is. */
    static Stream<Class<?>> cases(Class<?> type) {
        return type.isInterface() && type.isSealed()
                ? Stream.of(type.getPermittedSubclasses())
                        .flatMap(ResultTypes::cases)
                        .distinct()
                : Stream.of(type);
    }

    /** Returns the name of a record of a sealed interface, which is part of its value like the name of an enum constant. Empty for other records. */
    static String caseOf(Record record) {
        var type = record.getClass();
        return Stream.of(type.getInterfaces()).anyMatch(Class::isSealed) ? type.getSimpleName() : "";
    }

    static Map<String, @Nullable Object> componentsOf(Record record) {
        var components = new LinkedHashMap<String, @Nullable Object>();
        try {
            for (var part : record.getClass().getRecordComponents()) {
                part.getAccessor().trySetAccessible();
                components.put(part.getName(), part.getAccessor().invoke(record));
            }
        } catch (ReflectiveOperationException failure) {
            throw new IllegalArgumentException(
                    "cannot read a " + record.getClass().getName(), failure);
        }
        return components;
    }

    static boolean isMessage(Class<?> type) {
        return Message.class.isAssignableFrom(type)
                && Stream.of(type.getMethods())
                        .anyMatch(method -> method.getName().equals("getDefaultInstance"));
    }

    static Class<?> raw(Type type) {
        if (type instanceof ParameterizedType generic) return raw(generic.getRawType());
        return type instanceof Class<?> known
                ? MethodType.methodType(known).wrap().returnType()
                : Object.class;
    }
}
