package dev.parvi.core.membership;

import dev.parvi.protobuf.Suspect;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node still owns its entities. Thread-safe. If a future fails, the cause is {@link dev.parvi.entity.NotServing}. Callbacks on the futures
 * must return quickly.
 */
public interface Ownership {
    /** For a process that shares its entities with no other. */
    Ownership ALWAYS = () -> true;

    /** Returns true if no other node can have taken over an entity of this node so far. False means only that a takeover cannot be ruled out. */
    boolean isCertain();

    /** Completes when it is known that no other node had taken over an entity of this node at the time of the call. */
    default CompletableFuture<Void> confirm() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Like {@link #confirm}, but does not count as a use of the lease. A node renews its lease only while the lease is used, because renewals cost
     * messages. Readiness checks call this method, so that they do not cause renewals on an idle node.
     */
    default CompletableFuture<Void> confirmOnce() {
        return confirm();
    }

    /** Returns whether the roster lists the node with this id, which proves that it uses the store of this node. */
    default boolean sharesStoreWith(long node) {
        return true;
    }

    /** Returns why this node must not run the code, in words for clients. Returns null if it may. */
    default @Nullable String refusal(CodeSubject subject) {
        return null;
    }

    /** Begins a quarantine: at once on this node, and on the others as soon as they read it from the store. */
    default void quarantine(CodeSubject subject, Suspect.Cause cause) {}

    /** Returns the number of quarantines of code in the whole cluster. */
    default int quarantines() {
        return 0;
    }

    /**
     * Completes when an entity may use the head that it has just read. A failover or a restore of the database may have lost events. In that case,
     * this node first begins a new generation, which keeps new events apart from the lost events.
     */
    default CompletableFuture<Void> afterLoad() {
        return CompletableFuture.completedFuture(null);
    }

    /** Completes when this node may load an entity: it is a member, and no lost node can still write it or answer for it. */
    default CompletableFuture<Void> awaitTakeOver() {
        return CompletableFuture.completedFuture(null);
    }
}
