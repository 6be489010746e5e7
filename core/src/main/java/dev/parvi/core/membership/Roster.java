package dev.parvi.core.membership;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.protobuf.Eviction;
import dev.parvi.protobuf.MemberList;
import dev.parvi.protobuf.PeerReport;
import dev.parvi.protobuf.StoreMember;
import dev.parvi.protobuf.Suspect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The processes that may write to a store. Each change of this list is an event in the log {@link #LOG}, and an instance holds one such event.
 *
 * @param revision the revision of that event; 0 if the store has no roster yet
 */
public record Roster(long revision, MemberList list) {
    public static final String LOG = DataKind.ROSTER.prefix();
    public static final Roster NONE = new Roster(0, MemberList.getDefaultInstance());

    public static final Duration LEASE_MAX = Duration.ofMillis(Lease.CHALLENGE_MILLIS);

    /** The number of removed ids that the roster keeps. An id is needed only until its node has read of the removal. */
    private static final int REMOVED_MAX = 256;

    /** The number of earlier evictions that remain when new ones are added. */
    private static final int EVICTIONS_KEPT = 16;

    /** Reads the current roster. If the head of the log is still the revision of this roster, returns this roster without reading an event. */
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

    public Optional<Eviction> evictionOf(long id) {
        return list.getEvictionsList().stream()
                .filter(eviction -> eviction.getId() == id)
                .findFirst();
    }

    /** Returns the suspects that are quarantined, which includes the code that a lost node was running. */
    public List<Suspect> quarantines() {
        return list.getSuspectsList().stream()
                .filter(suspect -> suspect.getStage() == Suspect.Stage.QUARANTINED
                        || (suspect.getStage() == Suspect.Stage.RUNNING && !has(suspect.getNode())))
                .toList();
    }

    /** Returns the suspects whose code a member is running. */
    public List<Suspect> runningSuspects() {
        return list.getSuspectsList().stream()
                .filter(suspect -> suspect.getStage() == Suspect.Stage.RUNNING && has(suspect.getNode()))
                .toList();
    }

    /** Returns the reports of the open roll call by observer, or an empty map. */
    Map<Long, PeerReport> rollCall() {
        return list.getRollCallList().stream().collect(Collectors.toMap(PeerReport::getObserver, report -> report));
    }

    /** Returns the store that has taken the place of this one, or an empty string if this one is not sealed. */
    public String successor() {
        return list.getSuccessor();
    }

    /**
     * Removes all members, whether they are alive or not. Returns false if the roster has changed meanwhile. A removed member may still hold a lease,
     * so it may answer requests for another {@link #LEASE_MAX}.
     *
     * @param successor seals the store, so that no process can become a member; empty to open it
     */
    public CompletableFuture<Boolean> removeAll(Logs logs, String successor, long nowMillis) {
        return next(emptied().setSuccessor(successor)).store(logs, nowMillis);
    }

    /**
     * Returns the next roster, which lists these nodes as removed, whether they were members or not. It also clears the flag of a challenge, so
     * storing it answers the challenge.
     */
    Roster without(Collection<Long> ids) {
        var removed = new ArrayList<>(list.getRemovedList());
        removed.addAll(ids);
        return next(MemberList.newBuilder()
                .setCluster(list.getCluster())
                .addAllRollCall(list.getRollCallList())
                .addAllEvictions(list.getEvictionsList())
                .addAllSuspects(list.getSuspectsList())
                .addAllMembers(list.getMembersList().stream()
                        .filter(member -> !ids.contains(member.getId()))
                        .toList())
                .addAllRemoved(removed.subList(Math.max(0, removed.size() - REMOVED_MAX), removed.size())));
    }

    /**
     * Returns the next roster, without a node that leaves. Its leaving does not show that the other members are alive, so an open challenge stays
     * open.
     */
    Roster leftBy(long id) {
        return next(without(List.of(id)).list.toBuilder().setChallenged(list.getChallenged()));
    }

    /**
     * Adds the member. An evicted node counts as replaced if it had the member's address, or if the cluster is again as large as before that
     * eviction.
     */
    Roster with(StoreMember member) {
        var joined = list.toBuilder().clearChallenged().addMembers(member);
        for (var eviction : joined.getEvictionsBuilderList())
            if (eviction.getAddress().equals(member.getAddress())
                    || eviction.getClusterSize() <= joined.getMembersCount()) eviction.setIsReplaced(true);
        return next(joined);
    }

    Roster replacedBy(StoreMember founder, String cluster) {
        return next(emptied().setCluster(cluster).addMembers(founder));
    }

    /**
     * Removes all members. An evicted node that is not replaced puts new nodes on {@link Probation}. That must not delay the next cluster, so all
     * evictions are marked as replaced.
     */
    private MemberList.Builder emptied() {
        var empty = without(ids()).list.toBuilder().clearRollCall();
        empty.getEvictionsBuilderList().forEach(eviction -> eviction.setIsReplaced(true));
        return empty;
    }

    Roster calling(Map<Long, PeerReport> reports) {
        return next(list.toBuilder().clearRollCall().addAllRollCall(new TreeMap<>(reports).values()));
    }

    /**
     * Returns the next roster, which records these evictions and closes the roll call. The evicted nodes stay in the list of members, because they
     * may be removed only after their leases have ended.
     */
    Roster evicting(List<Eviction> evictions, long nowMillis) {
        var earlier = list.getEvictionsList();
        var closed = list.toBuilder()
                .clearRollCall()
                .clearEvictions()
                .addAllEvictions(earlier.subList(Math.max(0, earlier.size() - EVICTIONS_KEPT), earlier.size()));
        var remaining = ids().stream()
                .filter(id -> evictionOf(id).isEmpty() && evictions.stream().noneMatch(each -> each.getId() == id))
                .count();
        for (var eviction : evictions)
            closed.addEvictions(
                    eviction.toBuilder().setTimeMillis(nowMillis).setClusterSize((int) remaining + evictions.size()));
        return next(closed);
    }

    Roster suspecting(List<Suspect> suspects) {
        return next(list.toBuilder().clearSuspects().addAllSuspects(suspects));
    }

    Roster challenged() {
        return next(list.toBuilder().setChallenged(true));
    }

    private Roster next(MemberList.Builder changed) {
        return new Roster(revision + 1, changed.build());
    }

    /** Stores this roster. Returns false if another process has already stored a roster with this revision. */
    CompletableFuture<Boolean> store(Logs logs, long nowMillis) {
        return logs.append(
                LOG,
                revision - 1,
                List.of(Logs.event(list).setTimeMillis(nowMillis).build()));
    }
}
