package dev.parvi.testkit.history;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The result of checking a history.
 *
 * @param counts the number of operations and events checked
 * @param violations the number of violations by checker; includes every checker
 * @param sentences the first violations of each checker; limited, unlike the counts
 */
public record Verdict(Counts counts, Map<String, Long> violations, List<String> sentences) {
    public Verdict {
        violations = Collections.unmodifiableMap(new LinkedHashMap<>(violations));
        sentences = List.copyOf(sentences);
    }

    /** Returns whether there are no violations. */
    public boolean holds() {
        return violationCount() == 0;
    }

    public long violationCount() {
        return violations.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the number of violations that this checker found. */
    public long violationsOf(String checker) {
        return violations.getOrDefault(checker, 0L);
    }

    /** Returns a summary in one line. */
    @Override
    public String toString() {
        var found = violations.entrySet().stream()
                .filter(entry -> entry.getValue() > 0)
                .map(entry -> entry.getValue() + " " + entry.getKey())
                .collect(Collectors.joining(", "));
        return (found.isEmpty() ? "holds" : "BROKEN: " + found) + " (" + counts + ")";
    }

    /**
     * The number of operations and events checked.
     *
     * @param acknowledged acknowledgements of stored commands, repeated ones included
     * @param replayed acknowledgements that came from the stored outcome of an earlier attempt
     * @param answered queries, and commands that stored nothing
     * @param refused commands and queries that an entity rejected or a node refused
     * @param undecided commands and queries with an unknown outcome
     * @param retried operations with an attempt that went without an answer
     * @param stored commands in the journals of these entities
     * @param unrecorded stored commands whose clients recorded nothing
     * @param deleted entities that ended with a tombstone
     * @param seen events that streams delivered
     */
    public record Counts(
            long entities,
            long acknowledged,
            long replayed,
            long answered,
            long refused,
            long undecided,
            long retried,
            long stored,
            long unrecorded,
            long deleted,
            long streams,
            long seen) {
        /** Returns a summary in one line. */
        @Override
        public String toString() {
            return entities + " entities, " + deleted + " of them deleted; " + acknowledged + " acknowledged, "
                    + replayed + " of them again; " + answered + " answered, " + refused + " refused, " + undecided
                    + " undecided, " + retried + " retried; " + stored + " commands stored, " + unrecorded
                    + " of them by unrecorded clients; " + seen + " events in " + streams + " streams";
        }
    }
}
