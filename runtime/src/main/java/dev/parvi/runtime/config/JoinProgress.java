package dev.parvi.runtime.config;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What the search for the cluster passes on to the start of its node. Thread-safe. */
public final class JoinProgress {
    private static final String NO_CONTACT =
            "it has found no contact point yet; if that lasts, check parvi.node.formation";

    private volatile int membersNeeded;
    private volatile @Nullable String obstacle;
    private volatile String search = NO_CONTACT;

    /** Returns what the search for the cluster waits for. */
    public String search() {
        return search;
    }

    public void onContact() {
        if (search.equals(NO_CONTACT))
            search =
                    "it has found other nodes, and asks them through the store; if that lasts, check that it can write to the store";
    }

    public void onSearch(String state) {
        search = state;
    }

    /** Returns how many nodes the roster must list before this one serves. It is 0 unless this node founds the cluster. */
    public int membersNeeded() {
        return membersNeeded;
    }

    public void needMembers(int count) {
        membersNeeded = count;
    }

    /** Returns why nodes that have answered are not in one cluster with this node. It names the store, so it is only for operators. */
    public Optional<String> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    public void onObstacle(String reason) {
        obstacle = reason;
    }

    public void clearObstacle() {
        obstacle = null;
    }
}
