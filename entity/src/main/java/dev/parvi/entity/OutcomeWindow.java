package dev.parvi.entity;

import com.google.protobuf.ByteString;
import dev.parvi.protobuf.OutcomeRecord;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The outcomes that one entity keeps in memory, limited by count and age. The collections are created at first use, because most entities are idle. */
final class OutcomeWindow {
    /** About the number of commands that three nodes together can have waiting for one entity. */
    private static final int RETRIED_MAX = 16_384;

    private static final int BYTES_MAX = 16 << 20;

    private final CommandPipeline.Limits limits;
    private @Nullable PackedOutcomes kept;
    private boolean hasForgotten;
    /** Null if these keys are unknown. */
    private @Nullable KeyFilter forgotten;
    /**
     * The hashes of the latest generated keys whose outcomes were removed, if a retry stored them. The first attempt of such a command may have
     * been sent to a node that was frozen, and be executed when this node continues.
     */
    private @Nullable Set<Long> retried;

    OutcomeWindow(CommandPipeline.Limits limits) {
        this.limits = limits;
    }

    /** Returns the outcome for the command's key in either {@linkplain KeySpelling spelling}, preferring the same spelling. */
    @Nullable
    OutcomeRecord find(EntityCommand command) {
        var key = command.idempotencyKey();
        if (kept == null || key.isEmpty()) return null;
        var hash = KeyFilter.hash(KeySpelling.unquoted(key));
        OutcomeRecord other = null;
        for (var outcome : kept.find(candidate -> candidate == hash)) {
            if (!OutcomeRecords.answers(outcome, command)) continue;
            if (outcome.getIdempotencyKey().equals(key)) return outcome;
            if (KeySpelling.isSame(outcome.getIdempotencyKey(), key)) other = outcome;
        }
        return other;
    }

    void add(OutcomeRecord outcome) {
        if (kept == null) kept = new PackedOutcomes();
        kept.addLast(outcome);
        forget(kept, outcome.getTimeMillis() - limits.outcomeAgeMax().toMillis());
    }

    /** Returns whether outcomes were removed because of the limits. The journal still contains them. */
    boolean hasForgotten() {
        return hasForgotten;
    }

    /** Returns whether this generated key belongs to a removed outcome that a retry stored. */
    boolean hasForgottenRetry(String key) {
        return retried != null && retried.contains(KeyFilter.hash(KeySpelling.unquoted(key)));
    }

    /**
     * Returns whether the key of a retry that is not found here may belong to an outcome that was removed. Of the generated keys, only those of
     * retries are remembered, so any may.
     */
    boolean mayHaveForgotten(String key) {
        if (!hasForgotten || forgotten == null) return hasForgotten;
        var plain = KeySpelling.unquoted(key);
        return KeySpelling.isGenerated(plain) || forgotten.mayContain(plain);
    }

    /** Returns the keys of the removed outcomes for {@link #restoreForgotten}; empty if they are unknown. */
    List<ByteString> forgottenKeys() {
        return forgotten == null ? List.of() : forgotten.layers();
    }

    /** Returns the hashes of the generated keys of removed outcomes that a retry stored. */
    Collection<Long> retriedKeys() {
        return retried == null ? List.of() : retried;
    }

    /** Restores the keys of outcomes that were removed earlier. Must be called before outcomes are added, which may remove others. */
    void restoreForgotten(List<ByteString> keys, List<Long> retriedKeys) {
        hasForgotten = true;
        forgotten = keys.isEmpty() ? null : new KeyFilter(keys);
        retried = retriedKeys.isEmpty() ? null : new LinkedHashSet<>(retriedKeys);
    }

    /** Removes all outcomes permanently, so that the journal is not searched for them either. */
    void clear() {
        kept = null;
        hasForgotten = false;
        forgotten = null;
        retried = null;
    }

    int count() {
        return kept == null ? 0 : kept.count();
    }

    long sizeBytes() {
        return kept == null ? 0 : kept.sizeBytes();
    }

    /** Returns 0 if there are no outcomes. */
    long oldestMillis() {
        return kept == null || kept.count() == 0 ? 0 : kept.first().timeMillis();
    }

    List<OutcomeRecord> toList() {
        return kept == null ? List.of() : kept.find(any -> true);
    }

    /**
     * The age limit applies only to outcomes above half of the maximum count. So a clock that jumps forward does not remove the latest
     * outcomes, and retries still find them.
     */
    private void forget(PackedOutcomes outcomes, long createdBeforeMillis) {
        while (outcomes.count() > limits.outcomesMax()
                || outcomes.sizeBytes() > BYTES_MAX
                || (outcomes.count() > limits.outcomesMax() / 2
                        && outcomes.first().timeMillis() < createdBeforeMillis)) {
            forgetOldest(outcomes);
        }
    }

    /** Removes all outcomes like those beyond the limits. */
    void forgetAll() {
        while (kept != null && kept.count() > 0) forgetOldest(kept);
        kept = null;
    }

    private void forgetOldest(PackedOutcomes outcomes) {
        var oldest = outcomes.first();
        outcomes.removeFirst();
        if (!hasForgotten) forgotten = new KeyFilter();
        hasForgotten = true;
        if (oldest.isRetried()) addRetried(oldest.hash());
        if (forgotten != null && !oldest.isGenerated()) forgotten.add(oldest.hash());
    }

    private void addRetried(long hash) {
        if (retried == null) retried = new LinkedHashSet<>();
        retried.add(hash);
        if (retried.size() > RETRIED_MAX) retried.remove(retried.iterator().next());
    }
}
