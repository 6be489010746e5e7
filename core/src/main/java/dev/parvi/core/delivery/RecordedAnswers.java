package dev.parvi.core.delivery;

import com.google.protobuf.StringValue;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.protobuf.StepResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The answers to the queries and lists of one delivery. Later deliveries of the event get the recorded answers instead of asking again. Only
 * {@link #count} is thread-safe.
 *
 * <p>An answer is recorded as late as possible: just before anything that may depend on it takes effect. Suppose that a consumer queries another
 * entity, and throws until that entity is ready. If the answer were recorded at once, each retry would get the same answer, and the consumer would
 * never succeed.
 */
final class RecordedAnswers {
    private final ActionLog actions;
    private final Map<String, Integer> asked = new HashMap<>();

    /** The answers that were not taken from the log, in the order in which the consumer got them. */
    private final List<StepResult> given = new ArrayList<>();

    private volatile int count;

    /** The number of answers at the start of {@link #given} that are known to be in the log. */
    private int stored;

    private boolean replacesRecorded;

    RecordedAnswers(ActionLog actions) {
        this.actions = actions;
    }

    /** Returns the name of the answer. A query with another request gets a new answer. */
    String nameOf(EntityCommand query) {
        return nameOf(List.of(
                query.entity(),
                query.method().name(),
                hex(OutcomeRecords.digest(query.request()).toByteArray()),
                query.principal(),
                query.expectedRevision()));
    }

    /**
     * Returns the name of the answer to a list. A request for a whole list must find its answer even if the log has only the first page of the list.
     * That request therefore gets the same name as a request for the first page.
     */
    String nameOf(ListQuery.Request list) {
        var parts = new ArrayList<Object>(List.of(list.type().name(), list.orderBy(), list.cursor(), list.pageLimit()));
        for (var condition : list.conditions())
            parts.add(condition.name()
                    + condition.values().stream().map(String::valueOf).sorted().toList());
        return nameOf(parts);
    }

    /** Returns a digest of the parts, followed by how often they were asked before. Names are stored, so their format must never change. */
    private String nameOf(List<?> parts) {
        var text = StringValue.of(
                String.join("\n", parts.stream().map(String::valueOf).toList()));
        var digest = hex(OutcomeRecords.digest(text).toByteArray());
        return digest + "/" + (asked.merge(digest, 1, Integer::sum) - 1);
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    void replaceRecorded() {
        replacesRecorded = true;
    }

    /** Returns the answer of an earlier delivery that this one must get, or null. The log must be ready. */
    @Nullable
    StepResult recorded(String name) {
        return replacesRecorded ? null : last(name);
    }

    private @Nullable StepResult last(String name) {
        var results = actions.resultsOf(name);
        return results.isEmpty() ? null : results.get(results.size() - 1);
    }

    /** Takes a new answer, before the consumer gets it. */
    void onGiven(StepResult.Builder answer) {
        given.add(answer.build());
        count = given.size();
    }

    /** Returns the number of new answers so far. */
    int count() {
        return count;
    }

    /**
     * Returns the answers that are not in the log yet, among the {@code first} new answers. The log must be ready. Throws if another delivery has
     * stored a different answer under the same name.
     */
    List<StepResult> unstored(int first) {
        var unstored = new ArrayList<StepResult>();
        for (var n = stored; n < first; n++) {
            var own = given.get(n);
            var other = last(own.getName());
            if (other == null || replacesRecorded && !other.equals(own)) unstored.add(own);
            else if (!other.equals(own))
                throw new IllegalStateException(
                        "another worker has delivered the event, with another answer to a query");
            else if (unstored.isEmpty()) stored = n + 1;
        }
        return unstored;
    }
}
