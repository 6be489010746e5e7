package dev.parvi.scenarios;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/** Records and checks the answers that clients get. Each command adds one to its entity, so a revision is also a balance. */
final class History {
    private final List<Acknowledgement> acknowledgements = new ArrayList<>();
    private final List<String> undecided = new ArrayList<>();
    private long requestsFailed;

    synchronized void acknowledged(Acknowledgement acknowledgement) {
        acknowledgements.add(acknowledgement);
    }

    /** Records a command with an unknown outcome, which counts as a violation. */
    synchronized void undecided(String entity, String key) {
        undecided.add(entity + " " + key);
    }

    /** Records that a running node did not answer a request with 2xx. The retry may have succeeded. */
    synchronized void requestFailed() {
        requestsFailed++;
    }

    synchronized long requestsFailed() {
        return requestsFailed;
    }

    synchronized int size() {
        return acknowledgements.size();
    }

    /** Returns the longest time between two acknowledgements of one entity, including the time from {@code sinceNanos} to the first. */
    synchronized Duration longestGap(long sinceNanos) {
        var last = new HashMap<String, Long>();
        var longest = 0L;
        for (var acknowledgement : acknowledgements) {
            var before = last.put(acknowledgement.entity(), acknowledgement.atNanos());
            if (acknowledgement.atNanos() < sinceNanos) continue;
            longest = Math.max(longest, acknowledgement.atNanos() - Math.max(sinceNanos, before == null ? 0 : before));
        }
        return Duration.ofNanos(longest);
    }

    /**
     * Returns a description of each violation.
     *
     * @param revisions the revision of each entity at the end, read from the store through a node
     */
    synchronized List<String> violations(Map<String, Long> revisions) {
        var violations = new ArrayList<String>();
        undecided.forEach(command -> violations.add("undecided: " + command));
        var keyOf = new HashMap<String, String>();
        var revisionOf = new HashMap<String, Long>();
        var keys = new HashMap<String, HashSet<String>>();
        for (var ack : acknowledgements) {
            var place = ack.entity() + " revision " + ack.revision();
            var otherKey = keyOf.putIfAbsent(place, ack.key());
            if (otherKey != null && !otherKey.equals(ack.key()))
                violations.add("twice: " + place + " to " + otherKey + " and " + ack.key());
            var otherRevision = revisionOf.putIfAbsent(ack.entity() + " " + ack.key(), ack.revision());
            if (otherRevision != null && otherRevision != ack.revision())
                violations.add("applied twice: " + ack.key() + " at " + otherRevision + " and at " + ack.revision());
            if (ack.balance() != ack.revision())
                violations.add("wrong state: " + place + " with balance " + ack.balance());
            keys.computeIfAbsent(ack.entity(), entity -> new HashSet<>()).add(ack.key());
        }
        keys.forEach((entity, known) -> {
            var revision = revisions.getOrDefault(entity, 0L);
            if (revision < known.size())
                violations.add("lost: " + entity + " is at " + revision + " after " + known.size() + " commands");
            if (revision > known.size())
                violations.add(
                        "applied twice: " + entity + " is at " + revision + " after " + known.size() + " commands");
        });
        return violations;
    }

    /** Returns the number of acknowledged commands beyond these revisions. A missing entity counts as revision 0. */
    synchronized long gone(Map<String, Long> revisions) {
        var keys = new HashMap<String, HashSet<String>>();
        for (var ack : acknowledgements)
            keys.computeIfAbsent(ack.entity(), entity -> new HashSet<>()).add(ack.key());
        return keys.entrySet().stream()
                .mapToLong(known -> Math.max(0, known.getValue().size() - revisions.getOrDefault(known.getKey(), 0L)))
                .sum();
    }

    /** One acknowledged command. */
    record Acknowledgement(String entity, String key, long revision, long balance, long atNanos) {}
}
