package dev.parvi.http.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;

/**
 * Parses a scalar from a JSON string or number, a query parameter or a map key. Stricter than Java's parsers: no hexadecimal floats,
 * spaces, silent overflows, or fractions in integers.
 */
final class ScalarText {
    private static final BigInteger UINT64_MAX = BigInteger.ONE.shiftLeft(64).subtract(BigInteger.ONE);
    private static final int INTEGER_DIGITS_MAX = 20;
    private static final int NAMES_SHOWN_MAX = 12;

    private ScalarText() {}

    /** Returns the value for protobuf's reflection. Throws {@link BadValue}. */
    static Object parse(FieldDescriptor field, String text) {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> (int) signed(text, Integer.MIN_VALUE, Integer.MAX_VALUE);
            case UINT32, FIXED32 -> (int) signed(text, 0, 0xFFFF_FFFFL);
            case INT64, SINT64, SFIXED64 -> signed(text, Long.MIN_VALUE, Long.MAX_VALUE);
            case UINT64, FIXED64 -> unsigned(text);
            case DOUBLE -> floating(text);
            case FLOAT -> narrowed(floating(text));
            case BOOL -> bool(text);
            case STRING -> string(text);
            case BYTES -> bytes(text);
            case ENUM -> enumeration(field.getEnumType(), text);
            case MESSAGE, GROUP -> throw new BadValue("a message cannot be written as a plain value");
        };
    }

    /** Converts a number that the JSON parser has read as an integer. */
    static Object ofLong(FieldDescriptor field, long value) {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> (int) within(value, Integer.MIN_VALUE, Integer.MAX_VALUE);
            case UINT32, FIXED32 -> (int) within(value, 0, 0xFFFF_FFFFL);
            case INT64, SINT64, SFIXED64 -> value;
            case UINT64, FIXED64 -> value >= 0 ? value : unsigned(Long.toString(value));
            case DOUBLE -> (double) value;
            case FLOAT -> (float) value;
            case ENUM -> enumeration(field.getEnumType(), (int) within(value, Integer.MIN_VALUE, Integer.MAX_VALUE));
            case BOOL, STRING, BYTES, MESSAGE, GROUP ->
                throw new BadValue("expected " + expected(field) + ", not a number");
        };
    }

    /** Describes the valid values of this field. */
    static String expected(FieldDescriptor field) {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> "a whole number from -2147483648 to 2147483647";
            case UINT32, FIXED32 -> "a whole number from 0 to 4294967295";
            case INT64, SINT64, SFIXED64 -> "a whole number from -9223372036854775808 to 9223372036854775807";
            case UINT64, FIXED64 -> "a whole number from 0 to 18446744073709551615";
            case DOUBLE, FLOAT -> "a number";
            case BOOL -> "true or false";
            case STRING -> "a string";
            case BYTES -> "a base64 string";
            case ENUM -> "one of " + names(field.getEnumType());
            case MESSAGE, GROUP -> "an object";
        };
    }

    private static long signed(String text, long min, long max) {
        if (!isShortInteger(text))
            return within(exact(text), BigInteger.valueOf(min), BigInteger.valueOf(max))
                    .longValue();
        return within(Long.parseLong(text), min, max);
    }

    private static long unsigned(String text) {
        return isShortInteger(text) && !text.startsWith("-")
                ? Long.parseLong(text)
                : within(exact(text), BigInteger.ZERO, UINT64_MAX).longValue();
    }

    private static long within(long value, long min, long max) {
        if (value < min || value > max) throw new BadValue(outside(Long.toString(value), min, max));
        return value;
    }

    private static BigInteger within(BigInteger value, BigInteger min, BigInteger max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0)
            throw new BadValue(outside(value.toString(), min, max));
        return value;
    }

    private static String outside(String value, Object min, Object max) {
        return Text.shortened(value) + " is out of range: expected a whole number from " + min + " to " + max;
    }

    /** Returns whether the text has only digits and fits into a long, which applies to nearly every number. */
    private static boolean isShortInteger(String text) {
        var first = text.startsWith("-") ? 1 : 0;
        if (text.length() == first || text.length() - first > 18) return false;
        for (var i = first; i < text.length(); i++) if (!Text.isDigit(text.charAt(i))) return false;
        return text.charAt(first) != '0' || text.length() == first + 1;
    }

    /** Also accepts 1e3 and 12.0, as protobuf JSON does. The exponent is checked before the number is expanded. */
    private static BigInteger exact(String text) {
        requireJsonNumber(text);
        try {
            var number = new BigDecimal(text).stripTrailingZeros();
            if (number.scale() > 0) throw new BadValue(Text.shortened(text) + " is not a whole number");
            if ((long) number.precision() - number.scale() > INTEGER_DIGITS_MAX)
                throw new BadValue(Text.shortened(text) + " is out of range");
            return number.toBigIntegerExact();
        } catch (ArithmeticException | NumberFormatException tooLarge) {
            throw new BadValue(Text.shortened(text) + " is out of range");
        }
    }

    /** Parses a finite JSON number, or one of protobuf's names for other values. */
    static double floating(String text) {
        switch (text) {
            case "NaN":
                return Double.NaN;
            case "Infinity":
                return Double.POSITIVE_INFINITY;
            case "-Infinity":
                return Double.NEGATIVE_INFINITY;
            default:
                requireJsonNumber(text);
                var value = Double.parseDouble(text);
                if (Double.isInfinite(value)) throw new BadValue(Text.shortened(text) + " is out of range");
                return value;
        }
    }

    private static float narrowed(double value) {
        var narrow = (float) value;
        if (Float.isInfinite(narrow) && !Double.isInfinite(value)) throw new BadValue(value + " is out of range");
        return narrow;
    }

    private static boolean bool(String text) {
        if (text.equals("true")) return true;
        if (text.equals("false")) return false;
        throw new BadValue("expected true or false");
    }

    static String string(String text) {
        if (!Text.isWellFormed(text)) throw new BadValue("half a surrogate pair is not a character");
        return text;
    }

    private static ByteString bytes(String text) {
        try {
            var urlSafe = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
            return ByteString.copyFrom((urlSafe ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text));
        } catch (IllegalArgumentException notBase64) {
            throw new BadValue("expected a base64 string");
        }
    }

    private static Object enumeration(EnumDescriptor type, String text) {
        var value = type.findValueByName(text);
        if (value != null) return value;
        if (isShortInteger(text)) return enumeration(type, (int) signed(text, Integer.MIN_VALUE, Integer.MAX_VALUE));
        throw new BadValue(Text.shortened(text) + " is not one of " + names(type));
    }

    /** Open enums keep numbers that this release does not know. */
    private static Object enumeration(EnumDescriptor type, int number) {
        var value = type.findValueByNumber(number);
        if (value == null && !type.isClosed()) value = type.findValueByNumberCreatingIfUnknown(number);
        if (value == null) throw new BadValue(number + " is not one of " + names(type));
        return value;
    }

    private static String names(EnumDescriptor type) {
        var names = new StringBuilder();
        for (var value : type.getValues()) {
            if (value.getIndex() == NAMES_SHOWN_MAX) return names.append(", …").toString();
            names.append(names.isEmpty() ? "" : ", ").append(value.getName());
        }
        return names.toString();
    }

    /** Applies JSON's number grammar. Refuses other numbers that Java accepts, such as {@code 0x1p3} or {@code 1d}. */
    private static void requireJsonNumber(String text) {
        var at = digits(text, text.startsWith("-") ? 1 : 0, true);
        if (at > 0 && at < text.length() && text.charAt(at) == '.') at = digits(text, at + 1, false);
        if (at > 0 && at < text.length() && (text.charAt(at) | 0x20) == 'e') {
            var sign = at + 1 < text.length() && (text.charAt(at + 1) == '+' || text.charAt(at + 1) == '-');
            at = digits(text, at + (sign ? 2 : 1), false);
        }
        if (at != text.length() || text.isEmpty()) throw new BadValue("expected a number");
    }

    /** Returns the index after a sequence of digits, or -1 if there is none or the first sequence has a leading zero. */
    private static int digits(String text, int from, boolean isFirstRun) {
        var at = from;
        while (at < text.length() && Text.isDigit(text.charAt(at))) at++;
        if (at == from) return -1;
        return isFirstRun && at - from > 1 && text.charAt(from) == '0' ? -1 : at;
    }

    /** A value that does not match its field. The caller adds the field's path. */
    static final class BadValue extends RuntimeException {
        private final String place;

        BadValue(String message) {
            this(message, "");
        }

        private BadValue(String message, String place) {
            super(message, null, false, false);
            this.place = place;
        }

        String message() {
            return String.valueOf(getMessage());
        }

        /**
         * Returns the same error for a message packed in a field.
         *
         * @param path the path within the packed message
         */
        BadValue inside(String path) {
            return new BadValue(message(), under(path));
        }

        /** Returns the path of the invalid field, relative to the caller's position. */
        String under(String path) {
            return path.isEmpty() || place.isEmpty() ? path + place : path + "." + place;
        }
    }
}
