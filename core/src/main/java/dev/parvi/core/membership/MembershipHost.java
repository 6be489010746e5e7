package dev.parvi.core.membership;

import dev.parvi.core.logs.Logs;
import dev.parvi.core.time.Moment;
import dev.parvi.protobuf.Eviction;
import dev.parvi.protobuf.StoreMember;
import dev.parvi.protobuf.Suspect;
import java.util.Map;
import java.util.Set;

/** What a {@link StoreMembership} needs from its process. */
public interface MembershipHost {
    /** Thread-safe. */
    Moment now();

    /** Runs the step later, on the one thread of the membership. Thread-safe. */
    void execute(Runnable step);

    Logs logs();

    /** Returns the Pekko cluster as this node currently sees it. Thread-safe. */
    View view();

    /**
     * Asks another node to call its {@link StoreMembership#promise}. If that node agrees, the host calls {@link StoreMembership#onPromised} with the
     * same time.
     */
    void askForPromise(long node, Moment time);

    /** Returns whether it is proven that the process of the given member has ended. */
    boolean hasEnded(StoreMember member);

    /** Returns what the failure detector knows now. */
    default Observations observations() {
        return Observations.NONE;
    }

    /** Called once for each other node that must go. The host removes it from the cluster, and thus from the {@link View}. */
    default void onEvicted(Eviction eviction) {}

    /** Returns the code that is running in this process and is filling the heap, or has been running for too long. */
    default Map<CodeSubject, Suspect.Cause> dangerousCode() {
        return Map.of();
    }

    /** Returns how long the first and each further quarantine of the same code lasts. */
    default Pauses quarantineLengths() {
        return Pauses.DEFAULT;
    }

    /** Called once for each quarantine. */
    default void onQuarantined(Suspect suspect) {}

    /** Called once, before any entity is loaded. */
    void onAdmitted();

    /** Called at most once: the store belongs to other nodes, and this process must end. */
    void onExcluded(String reason);

    /** Reports a request to the store that has failed and will be repeated. */
    void onFailure(Throwable cause);

    /** Reports a request to the store that has succeeded. */
    default void onSuccess() {}

    /**
     * The cluster as this node sees it.
     *
     * @param others the ids of the other nodes, reachable or not, until they are marked as down or have left
     */
    record View(Status status, Set<Long> others) {
        public static final View OUTSIDE = new View(Status.OUTSIDE, Set.of());
    }

    /** The place of this node in its cluster. */
    enum Status {
        OUTSIDE,
        UP,
        DOWN
    }
}
