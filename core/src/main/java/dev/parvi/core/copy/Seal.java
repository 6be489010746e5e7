package dev.parvi.core.copy;

import dev.parvi.core.membership.Roster;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.persistence.EventStore;
import java.util.function.Predicate;

/**
 * Closes a store for all nodes, including frozen nodes, by removing them from its {@link Roster}.
 *
 * <p>A seal is a write, so a frozen node that holds the lock of a SQLite file delays it until that node is killed. Nodes that cannot reach the sealed
 * store do not see the seal. They keep answering queries from memory until they reach the store.
 */
public final class Seal {
    /** Recorded as the successor if an operator seals a store by hand, so that no particular store takes over. */
    public static final String UNNAMED = "another store";

    private Seal() {}

    /** Returns the store that has replaced this one, or an empty string if it is not sealed. */
    public static String successorOf(EventStore store) {
        return roster(store).successor();
    }

    public static void requireOpen(EventStore store) {
        var successor = successorOf(store);
        if (!successor.isEmpty())
            throw new ContinuousCopy.Conflict("The store is sealed, and its data has moved to " + successor);
    }

    /** Seals the store, unless it is already sealed. Waits until the leases of its nodes have ended, and returns its successor. */
    public static String apply(EventStore store, String successor, CopyHost host) {
        var before = removeAll(store, roster -> roster.successor().isEmpty(), successor, host);
        awaitLeases(host);
        return before.successor().isEmpty() ? successor : before.successor();
    }

    /** Opens a sealed store for nodes again. */
    static void remove(EventStore store, CopyHost host) {
        removeAll(store, roster -> !roster.successor().isEmpty(), "", host);
    }

    /** Stops the process that copies into the store, even if it is frozen. Nodes are not affected. */
    static void removeCopier(EventStore store, CopyHost host) {
        Predicate<Roster> hasCopier =
                roster -> !roster.ids().isEmpty() && roster.list().getCluster().isEmpty();
        if (hasCopier.test(removeAll(store, hasCopier, "", host))) awaitLeases(host);
    }

    /** Removes all members if {@code isNeeded} accepts the current roster. Returns the roster as it was before. */
    private static Roster removeAll(EventStore store, Predicate<Roster> isNeeded, String successor, CopyHost host) {
        while (true) {
            var roster = roster(store);
            if (!isNeeded.test(roster)
                    || StoreRetries.get(() -> roster.removeAll(new StoreAdapter(store), successor, host.millis())))
                return roster;
        }
    }

    private static Roster roster(EventStore store) {
        return StoreRetries.get(() -> Roster.NONE.refresh(new StoreAdapter(store)));
    }

    private static void awaitLeases(CopyHost host) {
        try {
            host.sleep(Roster.LEASE_MAX);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new TransferFailure("It was interrupted", interrupted);
        }
    }
}
