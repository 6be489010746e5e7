package dev.parvi.core.lists;

import com.google.protobuf.ByteString;
import dev.parvi.core.lists.ListFilter.Operator;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.Rejection;
import dev.parvi.protobuf.schema.ListIndex;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of an index that contains exactly the entities of a list, in its order.
 *
 * @param ranges disjoint ranges, at least one
 * @param isDescending whether the greatest key is the first
 */
public record ListPlan(ListIndex index, List<ListRange> ranges, boolean isDescending) {
    private static final int RANGES_MAX = 50;
    /** The start of all values that are not missing. */
    private static final ByteString PRESENT = ByteString.copyFrom(new byte[] {1});
    /** Greater than the first byte of the next value, and less than what continues a text with a zero. */
    static final ByteString AFTER_VALUE = ByteString.copyFrom(new byte[] {2});
    /** Greater than all bytes that can continue a text. */
    private static final ByteString AFTER_START = ByteString.copyFrom(new byte[] {(byte) 0xFF});

    public ListPlan {
        ranges = List.copyOf(ranges);
    }

    /**
     * Finds an index for a list. Throws a {@link Rejection} that names a field, and the line that is missing in the {@code .proto} file if
     * there is no suitable index.
     *
     * @param filters at most one {@link Operator#EQUAL} for each field. At least one, if there is no order
     * @param orderBy the field that determines the order; null for any order
     */
    public static ListPlan of(
            EntityType<?, ?> type, List<ListFilter> filters, ListIndex.@Nullable Field orderBy, boolean isDescending) {
        if (filters.isEmpty() && orderBy == null) throw new IllegalArgumentException("neither a filter nor an order");
        return of(type, filters, orderBy, isDescending, List.of());
    }

    /** Like {@link #of}, for an index that also contains these fields. Without filters, it is the whole index. */
    static ListPlan of(
            EntityType<?, ?> type,
            List<ListFilter> filters,
            ListIndex.@Nullable Field orderBy,
            boolean isDescending,
            List<ListIndex.Field> contained) {
        var equal = new LinkedHashMap<ListIndex.Field, ListFilter>();
        var bounds = new ArrayList<ListFilter>();
        for (var filter : filters) {
            if (filter.operator() == Operator.STARTS_WITH && !(filter.values().get(0) instanceof String))
                throw invalid(filter.field(), "is not a text, so it has no start");
            if (filter.operator() != Operator.EQUAL) bounds.add(filter);
            else if (equal.putIfAbsent(filter.field(), filter) != null) throw invalid(filter.field(), "is there twice");
        }
        var sorted = sorted(bounds, orderBy);
        var several = sorted == null ? null : equal.get(sorted);
        if (several != null) {
            if (!bounds.isEmpty()) throw invalid(several.field(), "has a value and a range");
            if (several.values().size() == 1) {
                // A single value determines no order.
                several = null;
                sorted = null;
            } else {
                equal.remove(several.field());
            }
        }
        if (sorted != null && sorted.isRepeated())
            throw invalid(sorted, "is repeated, and has therefore no order and no range");
        var index = find(type, equal, sorted, contained);
        var ranges = new ArrayList<ListRange>();
        for (var prefix : prefixes(index, equal))
            if (several == null) ranges.add(range(prefix, bounds));
            else
                for (var key : keys(several, List.of(prefix)))
                    ranges.add(new ListRange(prefix, key, key.concat(AFTER_VALUE)));
        if (ranges.size() > RANGES_MAX) throw tooMany(index.fields().get(0));
        return new ListPlan(index, ranges, isDescending);
    }

    private static ListIndex.@Nullable Field sorted(List<ListFilter> bounds, ListIndex.@Nullable Field orderBy) {
        var sorted = orderBy;
        for (var bound : bounds) {
            if (sorted != null && !sorted.equals(bound.field()))
                throw invalid(
                        bound.field(),
                        "has a range, but " + sorted.jsonName()
                                + (sorted.equals(orderBy) ? " determines the order" : " has one too")
                                + ": this must be the same field");
            sorted = bound.field();
        }
        return sorted;
    }

    private static ListIndex find(
            EntityType<?, ?> type,
            Map<ListIndex.Field, ListFilter> equal,
            ListIndex.@Nullable Field sorted,
            List<ListIndex.Field> contained) {
        return type.indexes().stream()
                .filter(index ->
                        index.fields().containsAll(contained) && isSuitable(index.fields(), equal, sorted, contained))
                .findFirst()
                .orElseThrow(() -> missing(type, equal, sorted, contained));
    }

    private static boolean isSuitable(
            List<ListIndex.Field> fields,
            Map<ListIndex.Field, ListFilter> equal,
            ListIndex.@Nullable Field sorted,
            List<ListIndex.Field> contained) {
        if (fields.size() < equal.size() + (sorted == null ? 0 : 1)) return false;
        if (!equal.keySet().containsAll(fields.subList(0, equal.size()))) return false;
        if (sorted != null && !fields.get(equal.size()).equals(sorted)) return false;
        // An entity has no entry, or several, for a repeated field that the list does not mention.
        return fields.stream().skip(equal.size()).noneMatch(field -> field.isRepeated() && !contained.contains(field));
    }

    private static Rejection missing(
            EntityType<?, ?> type,
            Map<ListIndex.Field, ListFilter> equal,
            ListIndex.@Nullable Field sorted,
            List<ListIndex.Field> contained) {
        var fields = Stream.of(equal.keySet().stream(), Optional.ofNullable(sorted).stream(), contained.stream())
                .flatMap(each -> each)
                .distinct()
                .toList();
        if (fields.isEmpty())
            return FieldConditions.invalid(
                    "groupBy", type + " has no index without a repeated field, so its entities cannot be counted");
        var line = fields.stream().map(ListIndex.Field::name).collect(Collectors.joining(", "));
        var state = type.initialState().getDescriptorForType();
        if (type.isProcess()) {
            var own = fields.stream()
                    .filter(field -> !field.name().equals("status"))
                    .toList();
            if (own.isEmpty() || !own.stream().allMatch(ListIndex.Field::isInStatus))
                return invalid(
                        fields.get(0),
                        "processes are listed by status and startedAt, by status and the fields of customStatus, or by unsettled.succeeded and startedAt");
            fields = own;
            state = own.get(0).path().get(1).getContainingType();
            line = own.stream().map(field -> field.name().split("\\.", 2)[1]).collect(Collectors.joining(", "));
        }
        try {
            ListIndex.parse(state, line);
        } catch (IllegalArgumentException impossible) {
            return invalid(fields.get(0), "no index can answer this: " + impossible.getMessage());
        }
        return invalid(
                fields.get(0),
                "there is no index for this list: add option (parvi.v1.index) = \"" + line + "\"; to the message "
                        + state.getName());
    }

    /** Returns the encoded values of the first fields, in each wanted combination. */
    private static List<ByteString> prefixes(ListIndex index, Map<ListIndex.Field, ListFilter> equal) {
        List<ByteString> prefixes = List.of(ByteString.EMPTY);
        for (var field : index.fields().subList(0, equal.size()))
            prefixes = keys(Objects.requireNonNull(equal.get(field)), prefixes);
        return prefixes;
    }

    private static List<ByteString> keys(ListFilter filter, List<ByteString> prefixes) {
        if (filter.values().size() * prefixes.size() > RANGES_MAX) throw tooMany(filter.field());
        return filter.values().stream()
                .map(value -> KeyBytes.of(filter.field().last(), value))
                .distinct()
                .flatMap(key -> prefixes.stream().map(prefix -> prefix.concat(key)))
                .toList();
    }

    private static Rejection tooMany(ListIndex.Field field) {
        return invalid(field, "has too many values: a list may have at most " + RANGES_MAX + " combinations");
    }

    private static ListRange range(ByteString prefix, List<ListFilter> bounds) {
        var from = bounds.isEmpty() ? prefix : prefix.concat(PRESENT);
        var to = prefix.concat(AFTER_VALUE);
        for (var bound : bounds) {
            var value = bound.values().get(0);
            requireExact(bound.field(), value);
            var key = prefix.concat(
                    bound.operator() == Operator.STARTS_WITH
                            ? KeyBytes.startOf((String) value)
                            : KeyBytes.of(bound.field().last(), value));
            // NaN is sorted after infinity, and is in no range.
            if (value instanceof Double || value instanceof Float) {
                var infinity = KeyBytes.of(bound.field().last(), Double.POSITIVE_INFINITY);
                var isNumber = !Double.isNaN(((Number) value).doubleValue());
                if (!isNumber) throw invalid(bound.field(), "has NaN as the end of a range");
                to = earlier(to, prefix.concat(infinity).concat(AFTER_VALUE));
            }
            switch (bound.operator()) {
                case FROM -> from = later(from, key);
                case AFTER -> from = later(from, key.concat(AFTER_VALUE));
                case TO -> to = earlier(to, key.concat(AFTER_VALUE));
                case BEFORE -> to = earlier(to, key);
                case STARTS_WITH -> {
                    from = later(from, key);
                    to = earlier(to, key.concat(AFTER_START));
                }
                case EQUAL -> throw new IllegalStateException("no range: " + bound);
            }
        }
        return new ListRange(prefix, from, to);
    }

    private static void requireExact(ListIndex.Field field, Object value) {
        if (value instanceof String text && !KeyBytes.isExact(text))
            throw invalid(
                    field,
                    "has a value of more than " + KeyBytes.TEXT_BYTES_MAX + " bytes, which is too long for a range");
    }

    private static ByteString later(ByteString one, ByteString other) {
        return ByteString.unsignedLexicographicalComparator().compare(one, other) > 0 ? one : other;
    }

    private static ByteString earlier(ByteString one, ByteString other) {
        return ByteString.unsignedLexicographicalComparator().compare(one, other) < 0 ? one : other;
    }

    private static Rejection invalid(ListIndex.Field field, String why) {
        return Rejection.ofField(Rejection.Code.INVALID_ARGUMENT, field.jsonName(), why);
    }
}
