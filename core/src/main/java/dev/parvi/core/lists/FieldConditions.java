package dev.parvi.core.lists;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import dev.parvi.core.lists.ListFilter.Operator;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.Rejection;
import dev.parvi.protobuf.schema.ListIndex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the conditions on fields in a request for a list, such as {@code endsAt.before=2026-12-24T00:00:00Z}. Errors are {@link
 * Rejection}s that name the invalid parameter.
 */
public final class FieldConditions {
    private static final Set<JavaType> NUMBERS = Set.of(JavaType.INT, JavaType.LONG, JavaType.FLOAT, JavaType.DOUBLE);

    private final EntityType<?, ?> type;
    private final ListIndex.Root root;
    private final Map<Condition, List<Object>> values = new LinkedHashMap<>();
    /** The names of parameters as they were sent, by the JSON names of their fields. */
    private final Map<String, String> parameters = new HashMap<>();

    private ListIndex.@Nullable Field order;
    private boolean isDescending;

    /** Follows the message about an unknown field. */
    private final String hint;

    public FieldConditions(EntityType<?, ?> type, String hint) {
        this.type = type;
        this.root = ListIndex.Root.of(type.service(), type.initialState().getDescriptorForType());
        this.hint = hint;
    }

    /** Returns the plan for a request in Java. */
    public static ListPlan planOf(ListQuery.Request request) {
        var conditions = of(request);
        if (!request.orderBy().isEmpty()) conditions.orderBy(request.orderBy());
        var plan = conditions.toPlan();
        if (plan == null) throw invalid("where", "a list needs a condition or an order");
        return plan;
    }

    public static FieldConditions of(ListQuery.Request request) {
        var conditions = new FieldConditions(request.type(), "");
        for (var condition : request.conditions())
            for (var value : condition.values())
                conditions.add(condition.name(), field -> FieldValues.of(condition.name(), value, field));
        return conditions;
    }

    /** @param value returns the value for the field, as {@link com.google.protobuf.Message#getField} does */
    public void add(String name, Function<FieldDescriptor, Object> value) {
        var condition = condition(name);
        var wanted = values.computeIfAbsent(condition, first -> new ArrayList<>());
        if (!wanted.isEmpty() && condition.operator != Operator.EQUAL) throw invalid(name, "is set twice");
        wanted.add(value.apply(condition.field.last()));
        parameters.putIfAbsent(condition.field.jsonName(), name);
    }

    /**
     * Sets the order.
     *
     * @param name the name of a field, after a minus for the descending order
     */
    public void orderBy(String name) {
        isDescending = name.startsWith("-");
        order = field("orderBy", isDescending ? name.substring(1) : name);
        parameters.putIfAbsent(order.jsonName(), "orderBy");
    }

    /** Returns the plan for the list, or null if there are neither conditions nor an order. */
    public @Nullable ListPlan toPlan() {
        return values.isEmpty() && order == null ? null : plan(List.of());
    }

    public List<ListFilter> filters() {
        return values.entrySet().stream()
                .map(entry -> new ListFilter(entry.getKey().field, entry.getKey().operator, entry.getValue()))
                .toList();
    }

    /**
     * Returns the plan for totals over the list.
     *
     * @param groupBy the name of a field, or an empty string
     */
    public TotalsPlan toTotals(List<String> sums, String groupBy) {
        var summed = sums.stream().map(name -> field("sum", name)).distinct().toList();
        for (var field : summed) {
            if (field.isRepeated() || !NUMBERS.contains(field.last().getJavaType()))
                throw invalid("sum", "the field " + field.jsonName() + " is not a single number");
            parameters.putIfAbsent(field.jsonName(), "sum");
        }
        var group = groupBy.isEmpty() ? null : field("groupBy", groupBy);
        if (group != null) parameters.putIfAbsent(group.jsonName(), "groupBy");
        return new TotalsPlan(
                plan(Stream.concat(Stream.ofNullable(group), summed.stream()).toList()), summed, group);
    }

    private ListPlan plan(List<ListIndex.Field> contained) {
        try {
            return ListPlan.of(type, withStatus(filters(), contained), order, isDescending, contained);
        } catch (Rejection rejection) {
            throw invalid(parameters.getOrDefault(rejection.field(), rejection.field()), rejection.message());
        }
    }

    /** The indexes of a custom status begin with the status of the process, which a request need not name. */
    private List<ListFilter> withStatus(List<ListFilter> filters, List<ListIndex.Field> contained) {
        var named = Stream.of(filters.stream().map(ListFilter::field), Stream.ofNullable(order), contained.stream())
                .flatMap(each -> each);
        if (named.noneMatch(ListIndex.Field::isInStatus)) return filters;
        var status = root.field("status");
        if (filters.stream().anyMatch(filter -> filter.field().equals(status))) return filters;
        var all = status.last().getEnumType().getValues();
        return Stream.concat(
                        Stream.of(new ListFilter(status, Operator.EQUAL, List.copyOf(all.subList(1, all.size())))),
                        filters.stream())
                .toList();
    }

    private Condition condition(String name) {
        var dot = name.lastIndexOf('.');
        // Messages may have fields with the names of operators.
        return Stream.of(Operator.values())
                .filter(operator -> dot > 0 && operator.word().equals(name.substring(dot + 1)) && !isField(name))
                .findFirst()
                .map(operator -> new Condition(field(name, name.substring(0, dot)), operator))
                .orElseGet(() -> new Condition(field(name, name), Operator.EQUAL));
    }

    private boolean isField(String name) {
        try {
            root.field(name);
            return true;
        } catch (IllegalArgumentException unsuitable) {
            return false;
        }
    }

    private ListIndex.Field field(String parameter, String name) {
        try {
            return root.field(name);
        } catch (IllegalArgumentException unsuitable) {
            throw invalid(parameter, unsuitable.getMessage() + hint);
        }
    }

    static Rejection invalid(String name, String what) {
        return Rejection.ofField(Rejection.Code.INVALID_ARGUMENT, name, what);
    }

    private record Condition(ListIndex.Field field, Operator operator) {}
}
