package dev.parvi.persistence.cassandra.history;

import dev.parvi.core.membership.Ownership;
import dev.parvi.core.membership.Roster;
import java.util.concurrent.CompletableFuture;

/**
 * Stops the writes of a node that was removed from the {@link Roster}, the stored list of members. Cassandra cannot read the roster in the
 * transaction of a write. A node therefore reads the entity, then checks the roster, and then makes its conditional write. Another node, the
 * successor, takes over the entity only after the first node is removed from the roster. That leaves two cases:
 *
 * <ul>
 *   <li>The successor took over before the node's read. The removal then preceded the check, so the check fails.
 *   <li>The successor takes over after the node's read. Then either the condition of the node's write fails, or the successor finds that write.
 * </ul>
 */
public final class WritePermit {
    private volatile Ownership ownership = Ownership.ALWAYS;

    public void require(Ownership ofNode) {
        ownership = ofNode;
    }

    /**
     * Fails with {@link dev.parvi.entity.NotServing} if this node must not write. Writes to the roster itself are always permitted, because their
     * expected revision already fences them.
     */
    public CompletableFuture<Void> check(String entity) {
        return entity.equals(Roster.LOG) ? CompletableFuture.completedFuture(null) : ownership.confirm();
    }
}
