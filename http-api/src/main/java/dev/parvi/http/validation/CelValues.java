package dev.parvi.http.validation;

import com.google.common.primitives.UnsignedLong;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.cel.common.types.CelType;
import dev.cel.common.types.SimpleType;

/** The types and values that single values of fields have in CEL. */
final class CelValues {
    private CelValues() {}

    static CelType typeOf(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case STRING -> SimpleType.STRING;
            case BOOLEAN -> SimpleType.BOOL;
            case INT, LONG, ENUM -> isUnsigned(field) ? SimpleType.UINT : SimpleType.INT;
            case FLOAT, DOUBLE -> SimpleType.DOUBLE;
            case MESSAGE, BYTE_STRING -> SimpleType.DYN;
        };
    }

    /** @param value as {@link Message#getField} returns it */
    static Object of(FieldDescriptor field, Object value) {
        if (value instanceof EnumValueDescriptor constant) return (long) constant.getNumber();
        if (value instanceof Float number) return number.doubleValue();
        if (value instanceof Integer number)
            return isUnsigned(field)
                    ? UnsignedLong.fromLongBits(Integer.toUnsignedLong(number))
                    : (Object) number.longValue();
        return value instanceof Long number && isUnsigned(field) ? UnsignedLong.fromLongBits(number) : value;
    }

    private static boolean isUnsigned(FieldDescriptor field) {
        return switch (field.getType()) {
            case UINT32, UINT64, FIXED32, FIXED64 -> true;
            default -> false;
        };
    }
}
