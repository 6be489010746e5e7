package dev.parvi.http.streams;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.parvi.core.lists.FieldConditions;
import dev.parvi.core.lists.ListFilter;
import dev.parvi.core.lists.ListPlan;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.Rejection;
import dev.parvi.http.json.Codecs;
import dev.parvi.http.json.UnreadableMessage;
import dev.parvi.protobuf.schema.ListIndex;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a request for a list of entities.
 *
 * @param prefix the prefix of the ids; empty for all entities
 * @param plan the entities that match the conditions on fields, in the requested order; null without conditions and order
 * @param filters the conditions of the plan
 * @param with the path of the query whose replies are requested; empty for none
 * @param cursor the cursor of the previous page; empty for the first page
 * @param limit the maximum number of entities on the page
 */
public record EntityQuery(
        String prefix, @Nullable ListPlan plan, List<ListFilter> filters, String with, String cursor, int limit) {
    /** The name of the parameter {@link #with}. */
    public static final String WITH = "with";

    /**
     * Parses the parameters of a request. Throws a {@link Rejection} that names an invalid parameter.
     *
     * @param query the raw query string; empty if there is none
     */
    public static EntityQuery of(EntityType<?, ?> type, String query) {
        var conditions = new FieldConditions(
                type, "; the other parameters of a list are " + Parameters.sorted(ListIndex.PARAMETERS));
        var parameters = Parameters.of(
                query, ListIndex.PARAMETERS, (name, text) -> conditions.add(name, field -> value(name, text, field)));
        var orderBy = parameters.text("orderBy");
        if (!orderBy.isEmpty()) conditions.orderBy(orderBy);
        var plan = conditions.toPlan();
        var prefix = text(parameters, "prefix");
        if (plan != null && !prefix.isEmpty())
            throw Parameters.invalid("prefix", "cannot be combined with conditions on fields or an order");
        return new EntityQuery(
                prefix,
                plan,
                conditions.filters(),
                parameters.text(WITH),
                text(parameters, "cursor"),
                parameters.limit());
    }

    static Object value(String name, String text, FieldDescriptor field) {
        try {
            return Codecs.parse(name, text, field);
        } catch (UnreadableMessage unreadable) {
            throw Parameters.invalid(unreadable.path(), unreadable.message());
        }
    }

    /** Ids cannot contain these characters, and some stores fail on them. */
    private static String text(Parameters parameters, String name) {
        var text = parameters.text(name);
        if (text.codePoints().anyMatch(EntityQuery::isForeign))
            throw Parameters.invalid(name, "contains a character that ids cannot have");
        return text;
    }

    private static boolean isForeign(int c) {
        return Character.isISOControl(c) || c == '\uFFFD' || Character.getType(c) == Character.SURROGATE;
    }
}
