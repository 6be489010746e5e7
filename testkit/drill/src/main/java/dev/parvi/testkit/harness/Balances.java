package dev.parvi.testkit.harness;

import com.google.protobuf.ByteString;
import com.google.protobuf.Int64Value;
import dev.parvi.testkit.history.Checker;
import dev.parvi.testkit.history.Journal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks {@link DepositLoad} by what clients saw, and does not read the store. Each deposit adds 1, so the revision of an account, its balance
 * and the number of its acknowledged deposits are equal. Thread-safe.
 */
final class Balances implements Checker {
    private final Map<String, Long> deposits = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();
    private int acknowledged;

    synchronized void onAcknowledged(String id, long revision, ByteString reply) {
        acknowledged++;
        deposits.merge(id, 1L, Long::sum);
        // The sample's message Balance has the same binary form.
        if (!reply.equals(Int64Value.of(revision).toByteString()))
            violations.add("wrong state: " + id + " has another balance at revision " + revision);
    }

    synchronized void onFailed(String id) {
        violations.add("not acknowledged: a deposit into " + id);
    }

    /** @param revisions what one node shows after the last deposit; a missing account counts as revision 0 */
    synchronized void onEnd(Map<String, Long> revisions) {
        deposits.forEach((id, count) -> {
            long revision = revisions.getOrDefault(id, 0L);
            if (revision != count)
                violations.add((revision < count ? "lost: " : "applied twice: ") + id + " is at " + revision + " after "
                        + count + " deposits");
        });
    }

    synchronized int acknowledged() {
        return acknowledged;
    }

    /** Returns the number of acknowledged deposits beyond these revisions. */
    synchronized long missing(Map<String, Long> revisions) {
        return deposits.entrySet().stream()
                .mapToLong(each -> Math.max(0, each.getValue() - revisions.getOrDefault(each.getKey(), 0L)))
                .sum();
    }

    @Override
    public String name() {
        return "balance";
    }

    @Override
    public synchronized void checkAll(Journal journal, Consumer<String> onViolation) {
        violations.forEach(onViolation);
    }
}
