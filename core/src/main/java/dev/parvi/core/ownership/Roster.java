package dev.parvi.core.ownership;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.protobuf.MemberList;
import dev.parvi.protobuf.StoreMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The processes that may write to a store, as of one event of their log.
 *
 * @param revision 0 if no release with a roster has used the store
 */
public record Roster(long revision, MemberList list) {
    public static final String LOG = DataKind.ROSTER.prefix();
    public static final Roster NONE = new Roster(0, MemberList.getDefaultInstance());

    public static final Duration LEASE_MAX = Duration.ofMillis(Lease.CHALLENGE_MILLIS);

    /** A removed node matters only until it has learned of its removal. */
    private static final int REMOVED_MAX = 256;

    /** Reads the current roster. Only its revision is read if it is still this one. */
    public CompletableFuture<Roster> refresh(Logs logs) {
        return logs.head(LOG).thenCompose(head -> {
            if (head == revision || head == 0) return CompletableFuture.completedFuture(head == 0 ? NONE : this);
            return logs.read(LOG, head, head, 1).thenApply(last -> of(last.get(0)));
        });
    }

    public static Roster of(Logs.Entry event) {
        return new Roster(event.revision(), event.payload(MemberList.getDefaultInstance()));
    }

    public List<Long> ids() {
        return list.getMembersList().stream().map(StoreMember::getId).toList();
    }

    public boolean has(long id) {
        return ids().contains(id);
    }

    public boolean hasRemoved(long id) {
        return list.getRemovedList().contains(id);
    }

    /** Returns the store that has taken the place of this one, or an empty string if this one is not sealed. */
    public String successor() {
        return list.getSuccessor();
    }

    /**
     * Removes all members, whether they are alive or not. Returns false if the roster has changed meanwhile. A removed member may answer for
     * {@link #LEASE_MAX} more.
     *
     * @param successor seals the store, so that no process can become a member; empty to open it
     */
    public CompletableFuture<Boolean> removeAll(Logs logs, String successor, long nowMillis) {
        return next(without(ids()).list.toBuilder().setSuccessor(successor)).store(logs, nowMillis);
    }

    /** Returns the next roster, in which a challenge is answered and these nodes are removed, whether they were members or not. */
    Roster without(Collection<Long> ids) {
        var removed = new ArrayList<>(list.getRemovedList());
        removed.addAll(ids);
        return next(MemberList.newBuilder()
                .setCluster(list.getCluster())
                .addAllMembers(list.getMembersList().stream()
                        .filter(member -> !ids.contains(member.getId()))
                        .toList())
                .addAllRemoved(removed.subList(Math.max(0, removed.size() - REMOVED_MAX), removed.size())));
    }

    /** A node that leaves is no sign that the others are alive, so a challenge remains. */
    Roster leftBy(long id) {
        return next(without(List.of(id)).list.toBuilder().setChallenged(list.getChallenged()));
    }

    Roster with(StoreMember member) {
        return next(list.toBuilder().clearChallenged().addMembers(member));
    }

    Roster replacedBy(StoreMember founder, String cluster) {
        return next(without(ids()).list.toBuilder().setCluster(cluster).addMembers(founder));
    }

    Roster challenged() {
        return next(list.toBuilder().setChallenged(true));
    }

    private Roster next(MemberList.Builder changed) {
        return new Roster(revision + 1, changed.build());
    }

    /** Stores this roster. Returns false if another one has its revision. */
    CompletableFuture<Boolean> store(Logs logs, long nowMillis) {
        return logs.append(
                LOG,
                revision - 1,
                List.of(Logs.event(list).setTimeMillis(nowMillis).build()));
    }
}
