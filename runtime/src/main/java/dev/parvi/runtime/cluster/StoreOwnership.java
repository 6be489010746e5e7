package dev.parvi.runtime.cluster;

import dev.parvi.persistence.ClusterClaim;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Prevents two clusters from sharing a store by mistake. Fencing would prevent them from overwriting each other's events, but each cluster
 * would constantly stop the entities of the other.
 */
public final class StoreOwnership {
    private static final long TIMEOUT_SECONDS = 30;

    private StoreOwnership() {}

    /**
     * Claims a store that has no owner, and returns the claim. Throws {@link StartFailure} if it belongs to another cluster.
     *
     * @param timeout how long to wait for a store that does not respond yet
     */
    public static ClusterClaim require(
            EventStore store, NodeSettings settings, MemberDirectory directory, Duration timeout) {
        var own = name(settings, directory);
        var claim = claim(store, own, settings.host(), timeout);
        if (claim.cluster().equals(own)) return claim;
        throw StartFailure.of(
                StartFailure.Exit.MACHINE,
                "The store belongs to the cluster \"" + claim.cluster() + "\", which claimed it from "
                        + claim.host()
                        + " on " + claim.since() + "; this node belongs to \"" + own
                        + "\". To join that cluster, set parvi.node.cluster=" + claim.cluster()
                        + ": nodes with separate data folders need the same name."
                        + " Otherwise give this node another store, or, when no node of \"" + claim.cluster()
                        + "\" runs any more, take it over with parvi store take-over.");
    }

    /** Assigns the store to this cluster, regardless of its previous owner. Returns the name of this cluster. */
    public static String takeOver(EventStore store, NodeSettings settings) {
        var own = name(settings, MemberDirectory.in(settings.data()));
        return claim(store, own, settings.host(), true).cluster();
    }

    /** Returns the name of the cluster. */
    public static String name(NodeSettings settings, MemberDirectory directory) {
        return settings.cluster().isEmpty() ? directory.clusterName() : settings.cluster();
    }

    private static ClusterClaim claim(EventStore store, String own, String host, Duration timeout) {
        try {
            return UnusableStore.retryFor(() -> claim(store, own, host, false), timeout);
        } catch (UnusableStore failure) {
            throw StartFailure.of(StartFailure.Exit.MACHINE, NodeSettings.sentence(failure.getMessage()));
        }
    }

    private static ClusterClaim claim(EventStore store, String cluster, String host, boolean takesOver) {
        try {
            return store.claim(cluster, host, takesOver).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException failure) {
            var cause = failure.getCause() == null ? failure : failure.getCause();
            throw new UnusableStore("the owner of the store cannot be read: " + cause.getMessage(), cause);
        } catch (TimeoutException timedOut) {
            throw new UnusableStore("the store did not return its owner within " + TIMEOUT_SECONDS + " s", timedOut);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw StartFailure.of(StartFailure.Exit.FAULT, "The node was stopped while it opened its store.");
        }
    }
}
