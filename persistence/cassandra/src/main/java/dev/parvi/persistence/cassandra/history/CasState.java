package dev.parvi.persistence.cassandra.history;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The columns of a partition that conditional writes depend on, exactly as they were read. The next conditional write requires that {@code head},
 * {@code term} and {@code plain} are unchanged, which proves that no other write came in between.
 *
 * @param head the last revision that was committed by a conditional write; null if the partition does not exist
 * @param plain the head after the owner's last plain append, an insert without a condition; valid only if it was written in the current term
 * @param owner the store that may append plainly
 */
public record CasState(
        @Nullable Long head,
        Term term,
        PlainHead plain,
        @Nullable UUID owner) {
    static final CasState NOTHING = new CasState(null, Term.NONE, PlainHead.NONE, null);

    /** Returns whether the last append was a plain one, which may or may not have reached a quorum. */
    public boolean isPlain() {
        return term.number() > 0 && plain.isOf(term);
    }

    /** Returns the state after a conditional write by this store. */
    CasState committed(long newHead, UUID self) {
        return new CasState(newHead, term.next(), plain, self);
    }

    /** Returns the state after a plain append by the owner. */
    CasState added(PlainHead newHead) {
        return new CasState(head, term, newHead, owner);
    }
}
