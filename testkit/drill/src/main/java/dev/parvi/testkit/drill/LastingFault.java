package dev.parvi.testkit.drill;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Judges a fault of one node or link before it is repaired. A cluster that only waits for the repair would pass all other checks. */
final class LastingFault {
    static final Duration SERVED_WITHIN = Duration.ofSeconds(30);

    /** How long the clients are watched afterwards. */
    static final Duration OBSERVED = Duration.ofSeconds(20);

    /** Long enough for one attempt at the sick node, and one at a healthy node. */
    static final Duration WAIT_MAX = Duration.ofSeconds(15);

    private LastingFault() {}

    /**
     * Returns a sentence for each violation.
     *
     * @param ended the nodes that have ended since the fault began
     * @param longestWait the longest time for which a command was open while the clients were watched
     */
    static List<String> violations(FaultKind kind, List<String> sick, Collection<String> ended, Duration longestWait) {
        var violations = new ArrayList<String>();
        var fault = kind.option() + " at " + String.join(" and ", sick);
        var healthy =
                ended.stream().filter(node -> !sick.contains(node)).sorted().toList();
        if (!healthy.isEmpty()) violations.add(fault + " has ended a healthy node: " + String.join(", ", healthy));
        else if (ended.size() > 1) violations.add(fault + " has ended more than one node");
        if (longestWait.compareTo(WAIT_MAX) > 0)
            violations.add("after " + SERVED_WITHIN.toSeconds() + " s of " + fault + ", a command was not served for "
                    + longestWait.toSeconds() + " s more");
        return violations;
    }
}
