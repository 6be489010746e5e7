package dev.parvi.core.lists;

import dev.parvi.protobuf.schema.ListIndex;
import java.util.List;

/**
 * A condition on a field of the state.
 *
 * @param values the wanted values, as {@link com.google.protobuf.Message#getField} returns them. Only {@link Operator#EQUAL} permits several:
 *     the field has one of them. A repeated field has an element with one of them
 */
public record ListFilter(ListIndex.Field field, Operator operator, List<Object> values) {
    public ListFilter {
        values = List.copyOf(values);
        if (values.isEmpty() || values.size() > 1 && operator != Operator.EQUAL)
            throw new IllegalArgumentException(field.name() + " has " + values.size() + " values");
    }

    /** A comparison with a value. Apart from {@link #EQUAL}, none is true for a missing value. */
    public enum Operator {
        EQUAL(""),
        FROM("from"),
        AFTER("after"),
        TO("to"),
        BEFORE("before"),
        /** Only for texts. */
        STARTS_WITH("startsWith");

        private final String word;

        Operator(String word) {
            this.word = word;
        }

        /** Returns the last part of the parameter's name, such as {@code before} in {@code endsAt.before}; empty for {@link #EQUAL}. */
        public String word() {
            return word;
        }
    }
}
