package dev.parvi.http.openapi;

import build.buf.validate.FieldRules;
import build.buf.validate.Ignore;
import build.buf.validate.RepeatedRules;
import build.buf.validate.Rule;
import build.buf.validate.StringRules;
import build.buf.validate.ValidateProto;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Translates the protovalidate rules of a field into JSON Schema. Rules without a keyword become part of the description, such as the
 * bounds of a 64-bit number, which is a string in JSON.
 */
final class Constraints {
    /** Sorted, because the order of {@code Map.of} differs between processes, and so would the version of the document. */
    private static final Map<String, String> NUMBER_KEYWORDS = new TreeMap<>(Map.of(
            "gt", "exclusiveMinimum",
            "gte", "minimum",
            "lt", "exclusiveMaximum",
            "lte", "maximum"));

    private static final Map<String, String> NUMBER_SENTENCES = Map.of(
            "gt", "More than ",
            "gte", "At least ",
            "lt", "Less than ",
            "lte", "At most ");

    private static final Map<StringRules.WellKnownCase, Format> FORMATS = Map.of(
            StringRules.WellKnownCase.EMAIL, new Format("email", "someone@example.org"),
            StringRules.WellKnownCase.HOSTNAME, new Format("hostname", "example.org"),
            StringRules.WellKnownCase.IPV4, new Format("ipv4", "192.0.2.1"),
            StringRules.WellKnownCase.IPV6, new Format("ipv6", "2001:db8::1"),
            StringRules.WellKnownCase.URI, new Format("uri", "https://example.org/"),
            StringRules.WellKnownCase.URI_REF, new Format("uri-reference", "/path"),
            StringRules.WellKnownCase.UUID, new Format("uuid", "0190c5f0-7a9e-7c3b-8f00-000000000001"));

    private Constraints() {}

    /** Returns whether a request without the field violates its rules. */
    static boolean isRequired(FieldDescriptor field) {
        var rules = rules(field);
        if (rules.getRequired()) return true;
        var text = rules.getString();
        return !field.hasPresence()
                && rules.getIgnore() == Ignore.IGNORE_UNSPECIFIED
                && (text.getMinLen() > 0 || text.getLen() > 0);
    }

    /** Adds the keywords for the rules of the field. */
    static void addTo(JsonObject schema, FieldDescriptor field) {
        addTo(schema, rules(field));
    }

    private static void addTo(JsonObject schema, FieldRules rules) {
        switch (rules.getTypeCase()) {
            case STRING -> addText(schema, rules.getString());
            case REPEATED -> addList(schema, rules.getRepeated());
            case MAP -> {
                if (rules.getMap().hasMinPairs())
                    schema.put("minProperties", rules.getMap().getMinPairs());
                if (rules.getMap().hasMaxPairs())
                    schema.put("maxProperties", rules.getMap().getMaxPairs());
            }
            case INT32, SINT32, SFIXED32, UINT32, FIXED32, FLOAT, DOUBLE -> addNumber(schema, kind(rules));
            default -> {}
        }
    }

    private static void addText(JsonObject schema, StringRules rules) {
        if (rules.hasConst()) schema.put("const", rules.getConst());
        if (rules.getInCount() > 0) schema.put("enum", rules.getInList());
        if (rules.hasLen()) schema.put("minLength", rules.getLen()).put("maxLength", rules.getLen());
        if (rules.hasMinLen()) schema.put("minLength", rules.getMinLen());
        if (rules.hasMaxLen()) schema.put("maxLength", rules.getMaxLen());
        // RE2 supports groups with flags; the regular expressions of JSON Schema do not.
        if (rules.hasPattern() && !rules.getPattern().contains("(?")) schema.put("pattern", rules.getPattern());
        var format = FORMATS.get(rules.getWellKnownCase());
        if (format != null) schema.put("format", format.name);
    }

    private static void addList(JsonObject schema, RepeatedRules rules) {
        if (rules.hasMinItems()) schema.put("minItems", rules.getMinItems());
        if (rules.hasMaxItems()) schema.put("maxItems", rules.getMaxItems());
        schema.putIf("uniqueItems", rules.getUnique());
    }

    private static void addNumber(JsonObject schema, Message rules) {
        if (isOutside(rules)) return;
        NUMBER_KEYWORDS.forEach(
                (rule, keyword) -> number(rules, rule).ifPresent(bound -> schema.put(keyword, value(bound))));
        number(rules, "const").ifPresent(only -> schema.put("const", value(only)));
    }

    /** Adds the keywords for the rules of the field's elements to the schema of an element. */
    static void addToElement(JsonObject schema, FieldDescriptor field) {
        var rules = rules(field);
        if (rules.hasRepeated()) addTo(schema, rules.getRepeated().getItems());
        if (rules.hasMap()) addTo(schema, rules.getMap().getValues());
    }

    /** Returns sentences for the rules that have no keyword, or an empty string. */
    static String describe(FieldDescriptor field) {
        var rules = rules(field);
        var sentences = new ArrayList<String>();
        switch (rules.getTypeCase()) {
            case INT64, SINT64, SFIXED64, UINT64, FIXED64 -> addSentences(sentences, kind(rules));
            case REPEATED -> {
                var items = rules.getRepeated().getItems();
                if (items.getTypeCase().name().endsWith("64")) addSentences(sentences, kind(items));
            }
            default -> {}
        }
        for (var rule : rules.getCelList()) sentences.add(sentence(rule));
        return sentences.stream().filter(sentence -> !sentence.isBlank()).collect(Collectors.joining(" "));
    }

    /** Returns sentences for the rules of a whole message, or an empty string. */
    static String describe(List<Rule> rules) {
        return rules.stream()
                .map(Constraints::sentence)
                .filter(sentence -> !sentence.isBlank())
                .collect(Collectors.joining(" "));
    }

    private static void addSentences(List<String> sentences, Message rules) {
        if (isOutside(rules)) return;
        for (var rule : List.of("gt", "gte", "lt", "lte"))
            number(rules, rule).ifPresent(bound -> sentences.add(NUMBER_SENTENCES.get(rule) + bound + "."));
    }

    private static String sentence(Rule rule) {
        var text = rule.getMessage();
        if (text.isEmpty()) return "";
        var first = Character.toUpperCase(text.charAt(0)) + text.substring(1);
        return first.endsWith(".") ? first : first + ".";
    }

    /**
     * Returns the example from the rules, or a value that satisfies them. Returns an empty result if the default example is valid.
     *
     * @param value the field itself, or the value field of a map
     */
    static Optional<Object> example(FieldDescriptor field, FieldDescriptor value) {
        var rules = rules(field);
        if (field.isMapField()) rules = rules.getMap().getValues();
        else if (field.isRepeated()) rules = rules.getRepeated().getItems();
        return rules.hasString() ? textExample(field, rules.getString()) : numberExample(value, rules);
    }

    private static Optional<Object> textExample(FieldDescriptor field, StringRules rules) {
        if (rules.getExampleCount() > 0) return Optional.of(rules.getExample(0));
        if (rules.hasConst()) return Optional.of(rules.getConst());
        if (rules.getInCount() > 0) return Optional.of(rules.getIn(0));
        var format = FORMATS.get(rules.getWellKnownCase());
        if (format != null) return Optional.of(format.example);
        var name = field.getName().replace('_', '-');
        var least = rules.hasLen() ? rules.getLen() : rules.getMinLen();
        var most = rules.hasLen() ? rules.getLen() : rules.hasMaxLen() ? rules.getMaxLen() : Long.MAX_VALUE;
        if (name.length() < least) return Optional.of(name + "x".repeat((int) least - name.length()));
        return name.length() > most ? Optional.of(name.substring(0, (int) most)) : Optional.empty();
    }

    private static Optional<Object> numberExample(FieldDescriptor field, FieldRules rules) {
        if (rules.getTypeCase() == FieldRules.TypeCase.TYPE_NOT_SET || !isNumber(field)) return Optional.empty();
        var kind = kind(rules);
        var chosen = first(kind, "example")
                .or(() -> number(kind, "const"))
                .or(() -> first(kind, "in"))
                .or(() -> number(kind, "gte"))
                .or(() -> number(kind, "gt").map(bound -> bound.longValue() + 1))
                .or(() -> number(kind, "lte"))
                .or(() -> number(kind, "lt").map(bound -> bound.longValue() - 1));
        return chosen.map(number -> field.getType().name().endsWith("64") ? number.toString() : value(number));
    }

    private static boolean isNumber(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case INT, LONG, FLOAT, DOUBLE -> true;
            default -> false;
        };
    }

    private static FieldRules rules(FieldDescriptor field) {
        return field.getOptions().getExtension(ValidateProto.field);
    }

    /** Returns the rules for the field's value type. */
    private static Message kind(FieldRules rules) {
        var set = rules.getOneofFieldDescriptor(
                FieldRules.getDescriptor().getOneofs().get(0));
        return (Message) rules.getField(set);
    }

    /**
     * Returns whether the upper bound is below the lower one. Such rules exclude the values between the bounds, and JSON Schema has no
     * keyword for that.
     */
    private static boolean isOutside(Message rules) {
        var least = number(rules, "gt").or(() -> number(rules, "gte"));
        var most = number(rules, "lt").or(() -> number(rules, "lte"));
        return least.isPresent()
                && most.isPresent()
                && most.get().doubleValue() < least.get().doubleValue();
    }

    private static Optional<Number> number(Message rules, String name) {
        var rule = rules.getDescriptorForType().findFieldByName(name);
        return rule != null
                        && !rule.isRepeated()
                        && rules.hasField(rule)
                        && rules.getField(rule) instanceof Number number
                ? Optional.of(number)
                : Optional.empty();
    }

    private static Optional<Number> first(Message rules, String name) {
        var rule = rules.getDescriptorForType().findFieldByName(name);
        return rule != null
                        && rules.getRepeatedFieldCount(rule) > 0
                        && rules.getRepeatedField(rule, 0) instanceof Number number
                ? Optional.of(number)
                : Optional.empty();
    }

    /** Returns a whole number without a fraction. A conditional expression would convert both cases to {@code double}. */
    private static Number value(Number number) {
        if (number.doubleValue() == number.longValue()) return number.longValue();
        return number.doubleValue();
    }

    private record Format(String name, String example) {}
}
