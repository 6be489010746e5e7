package dev.parvi.core.membership;

import dev.parvi.core.membership.MembershipHost.Status;
import dev.parvi.core.membership.MembershipHost.View;
import dev.parvi.core.time.Moment;
import dev.parvi.protobuf.Eviction;
import dev.parvi.protobuf.StoreMember;
import dev.parvi.protobuf.Suspect;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the entry of one process in the roster of its store. The package description explains the protocol. {@link #advance}, {@link #promise}
 * and {@link #onPromised} must be called on the thread of the host; the other methods are thread-safe.
 */
public final class StoreMembership implements Ownership {
    /**
     * How often {@link #advance} must be called. Each call looks at the nodes of the cluster, and must not miss a node that joins and disappears
     * again. Joining takes longer than this interval, so no node is missed.
     */
    public static final long TICK_MILLIS = 100;

    private static final long ROUND_MILLIS = 400;
    private static final long IDLE_AFTER_MILLIS = 15_000;

    /**
     * The store counts as unavailable when a read has lasted for this number of rounds. No rounds run while the process is paused, so a pause does
     * not count.
     */
    private static final int AWAY_ROUNDS = 3;

    /**
     * How long a challenger waits for an answer in two special cases. If the challenger or the listed member is an import, the store is busy and
     * answers may be slow. And {@link #findLiving} must not miss slow members. The long wait does no harm, because no client waits in either case.
     */
    private static final long LONG_CHALLENGE_MILLIS = 10_000;

    private static final String REMOVED = "the store has removed it from its members";
    private static final String NO_MEMBER = "this node is not a member of the cluster any more";

    private final MembershipHost host;
    private final StoreMember self;
    private final String cluster;
    private final Quorums quorums;
    private final Lease lease = new Lease();
    private final RollCall rollCall;
    private final Suspects suspects;
    private final Precedence removal = new Precedence();
    private final Waiters confirmations = new Waiters();
    private final Waiters takeOvers = new Waiters();
    private final CompletableFuture<Void> left = new CompletableFuture<>();

    /** The other nodes that have been in the view or in the roster, until the roster has removed them. */
    private final Set<Long> others = new HashSet<>();

    private volatile State state = State.OUTSIDE;
    private volatile Roster roster = Roster.NONE;

    /**
     * Entities may be loaded only after the roster has removed all nodes that the cluster has lost. This field holds the last view of the cluster if
     * that view met the condition, and otherwise null. While the host still has the same view, a load need not wait.
     */
    private volatile @Nullable View settled;

    private @Nullable CompletableFuture<Roster> founding;
    private @Nullable Challenge challenge;

    /** Whether {@link #founding} belongs to a call of {@link #findLiving}, which never replaces the members. */
    private boolean isSearch;

    /** False until the roster is read, and again after an append that did not succeed. */
    private boolean mayAppend;

    private boolean isAppending;
    private boolean isReading;
    private int roundsWithoutStore;
    private long roundAt;
    private long observeAt;
    private volatile long readAt;
    private long resumedAt;
    private long leaseUsedAt;
    private volatile boolean isLeaseUsed;

    /** @param cluster the name of the cluster; empty for an import */
    public StoreMembership(MembershipHost host, StoreMember self, String cluster, Quorums quorums) {
        this.host = host;
        this.self = self;
        this.cluster = cluster;
        this.quorums = quorums;
        this.rollCall = new RollCall(self.getId());
        this.suspects = new Suspects(host, self);
    }

    private enum State {
        OUTSIDE,
        MEMBER,
        LEAVING,
        ENDED
    }

    /** An open challenge: the revision of its roster, and the uptime from which this process has waited for an answer. */
    private record Challenge(long revision, long since) {}

    @Override
    public boolean isCertain() {
        if (!isLeaseUsed) isLeaseUsed = true;
        return lease.isValid(host.now());
    }

    @Override
    public CompletableFuture<Void> confirm() {
        return isCertain() ? CompletableFuture.completedFuture(null) : await(confirmations);
    }

    @Override
    public CompletableFuture<Void> confirmOnce() {
        return lease.isValid(host.now()) ? CompletableFuture.completedFuture(null) : await(confirmations);
    }

    @Override
    public CompletableFuture<Void> awaitTakeOver() {
        return host.view().equals(settled) ? CompletableFuture.completedFuture(null) : await(takeOvers);
    }

    @Override
    public boolean sharesStoreWith(long node) {
        return roster.has(node);
    }

    @Override
    public @Nullable String refusal(CodeSubject subject) {
        return suspects.refusal(subject);
    }

    @Override
    public void quarantine(CodeSubject subject, Suspect.Cause cause) {
        suspects.convict(subject, cause);
    }

    @Override
    public int quarantines() {
        return roster.quarantines().size();
    }

    /**
     * Ends the quarantines of an entity, and of the consumers that handle its events. Completes with false if there is none. The request has no time
     * limit: it waits for the store until the caller gives up by completing the future.
     */
    public CompletableFuture<Boolean> endQuarantine(String entity) {
        var result = new CompletableFuture<Boolean>();
        step(now -> suspects.pardon(entity, roster, result));
        return result;
    }

    private CompletableFuture<Void> await(Waiters waiters) {
        var result = new CompletableFuture<Void>();
        step(now -> waiters.add(result, now.uptime()));
        return result;
    }

    /**
     * Makes this process the only member, unless one of the listed members is still alive. Returns the resulting roster, which lists either this
     * process or the living members.
     */
    public CompletableFuture<Roster> found() {
        var result = new CompletableFuture<Roster>();
        step(now -> {
            if (state == State.OUTSIDE) founding = result;
            else result.complete(roster);
        });
        return result;
    }

    /**
     * Returns the roster if one of its members answers through the store, and otherwise {@link Roster#NONE}. Unlike {@link #found}, it removes no
     * member. Calls of the two methods must not overlap.
     */
    public CompletableFuture<Roster> findLiving() {
        var result = new CompletableFuture<Roster>();
        step(now -> {
            if (state == State.OUTSIDE) {
                founding = result;
                isSearch = true;
                mayAppend = false;
            } else result.complete(state == State.MEMBER ? roster : Roster.NONE);
        });
        return result;
    }

    /** Gives up all entities. Completes when the roster no longer lists this process, so that the next process need not wait for a challenge. */
    public CompletableFuture<Void> leave() {
        step(now -> {
            if (state == State.MEMBER) state = State.LEAVING;
            else if (state == State.OUTSIDE) end();
        });
        return left;
    }

    /** Returns the last roster that was read. */
    public Roster roster() {
        return roster;
    }

    /**
     * Returns the milliseconds since the last successful read of the roster. Only a member reads it regularly, so the result is empty for any other
     * process.
     */
    public OptionalLong storeSilence() {
        return state == State.MEMBER ? OptionalLong.of(host.now().uptime() - readAt) : OptionalLong.empty();
    }

    /** Evicts a node whose process has ended for certain. */
    public void evict(Eviction proven) {
        step(now -> {
            rollCall.onProven(proven);
            observeAt = now.uptime();
        });
    }

    /**
     * Promises not to remove the node for the time of a lease. Returns false instead if the node is not in the view, its removal has begun, or this
     * membership has ended.
     */
    public boolean promise(long node) {
        var view = host.view();
        return state != State.ENDED && view.others().contains(node) && lease.give(node, host.now());
    }

    /** @param requested the time that {@link MembershipHost#askForPromise} got */
    public void onPromised(long node, Moment requested) {
        lease.onReceived(node, requested);
        advance();
    }

    /** Runs the steps that are due: reads or changes the roster, renews the lease, and completes the futures of waiting callers. */
    public void advance() {
        var now = host.now();
        var observes = state != State.ENDED && now.uptime() >= observeAt;
        if (observes) observe(now);
        var view = host.view();
        others.addAll(view.others());
        others.removeIf(roster::hasRemoved);
        if (state == State.OUTSIDE && founding == null && view.status() != Status.UP) mayAppend = false;
        else if (state != State.ENDED) request(view, now);
        if (state == State.MEMBER) {
            if (observes && mayAppend && !isAppending && view.status() != Status.DOWN)
                rollCall.next(roster, now)
                        .or(() -> suspects.next(roster, rank(view), now))
                        .ifPresent(next -> append(next, now));
            var hasQuorum = others.size() + 1 >= quorums.withoutStore();
            lease.renew(others, roundsWithoutStore < AWAY_ROUNDS || !hasQuorum, now);
        } else lease.end();
        var isSettled = state == State.MEMBER
                && view.status() != Status.DOWN
                && view.others().containsAll(others);
        settled = isSettled ? view : null;
        answerWaiters(isSettled, now);
    }

    private void observe(Moment now) {
        observeAt = now.uptime() + TICK_MILLIS / 2;
        // Until this node is a member, its roster may be old or belong to another cluster, so it is ignored.
        var known = state == State.OUTSIDE ? Roster.NONE : roster;
        rollCall.observe(host.observations(), known);
        rollCall.takeNews(known).forEach(host::onEvicted);
    }

    private void answerWaiters(boolean isSettled, Moment now) {
        if (lease.isValid(now)) confirmations.completeUpTo(confirmations.mark());
        if (isSettled) takeOvers.completeUpTo(takeOvers.mark());
        if (state == State.LEAVING || state == State.ENDED) {
            confirmations.failAll(NO_MEMBER);
            takeOvers.failAll(NO_MEMBER);
        }
        confirmations.failLate(
                now.uptime(), "neither the store nor all other nodes confirm that this node is a member");
        takeOvers.failLate(now.uptime(), "the store has not recorded the last change of the cluster yet");
    }

    private void request(View view, Moment now) {
        var isRound = now.uptime() >= roundAt;
        if (isRound) {
            // A round that is this late means that the process was paused. What it knew about the store may be
            // outdated.
            if (now.uptime() - roundAt > AWAY_ROUNDS * ROUND_MILLIS) {
                resumedAt = now.uptime();
                roundsWithoutStore = 0;
            }
            roundAt = now.uptime() + ROUND_MILLIS;
            if (isReading) roundsWithoutStore = Math.min(AWAY_ROUNDS, roundsWithoutStore + 1);
            // The members cannot answer a challenge while the store is unavailable, so the wait begins again.
            if (roundsWithoutStore == AWAY_ROUNDS && challenge != null)
                challenge = new Challenge(challenge.revision, now.uptime());
            lease.forgetAllBut(others);
            if (state == State.MEMBER && needsLease(now)) others.forEach(node -> host.askForPromise(node, now));
        }
        var isAsked = state == State.MEMBER && !confirmations.isEmpty() && roundsWithoutStore == 0;
        if (!isReading && (isRound || isAsked)) read(now);
        if (isAppending || !mayAppend) return;
        if (state == State.OUTSIDE) enter(view, now);
        else if (state == State.LEAVING)
            append(suspects.next(roster, rank(view), now).orElseGet(() -> roster.leftBy(self.getId())), now);
        else if (view.status() != Status.DOWN) maintain(view, now);
    }

    /** A lease costs a message to every other node in each round. An idle node therefore keeps no lease while the store can confirm its answers. */
    private boolean needsLease(Moment now) {
        if (isLeaseUsed) leaseUsedAt = now.uptime();
        isLeaseUsed = false;
        return now.uptime() - leaseUsedAt < IDLE_AFTER_MILLIS || roundsWithoutStore > 0;
    }

    private void enter(View view, Moment now) {
        if (!roster.successor().isEmpty()) exclude(sealed());
        else if (view.status() == Status.UP && roster.ids().stream().anyMatch(view.others()::contains))
            append(roster.with(self), now);
        else if (roster.list().getMembersList().stream().allMatch(host::hasEnded)) onAbandoned(now);
        // Members that cannot reach the store cannot answer a challenge, but they may keep their leases. A small group
        // of other nodes must therefore not be able to replace them. So this node challenges the roster only if its
        // cluster has the founding quorum, or if found() or findLiving() was called.
        else if (founding != null || view.others().size() + 1 >= quorums.founding()) challenge(now);
    }

    private void challenge(Moment now) {
        if (isUnanswered(now)) onAbandoned(now);
        else if (roster.list().getChallenged()) {
            if (challenge == null || challenge.revision != roster.revision())
                challenge = new Challenge(roster.revision(), now.uptime());
        } else if (challenge == null) append(roster.challenged(), now);
        else onAnswered();
    }

    private boolean isUnanswered(Moment now) {
        var isImport = cluster.isEmpty() || roster.list().getCluster().isEmpty();
        return challenge != null
                && challenge.revision == roster.revision()
                && now.uptime() - challenge.since
                        >= (isImport || isSearch ? LONG_CHALLENGE_MILLIS : Lease.CHALLENGE_MILLIS);
    }

    /** Called when no member of the roster is alive. Replaces the members, unless this process only searches for them. */
    private void onAbandoned(Moment now) {
        if (isSearch) {
            challenge = null;
            endFounding(Roster.NONE);
        } else append(roster.replacedBy(self, cluster), now);
    }

    private void onAnswered() {
        challenge = null;
        if (founding == null) exclude("another cluster uses the store");
        else endFounding(roster);
    }

    private void endFounding(Roster result) {
        if (founding != null) founding.complete(result);
        founding = null;
        isSearch = false;
    }

    /** Removes lost nodes, and answers a challenge. */
    private void maintain(View view, Moment now) {
        var lost = others.stream()
                .filter(node -> !view.others().contains(node))
                .filter(node -> lease.condemn(node, now) || hasEnded(node))
                .sorted()
                .toList();
        if (lost.isEmpty()) removal.reset();
        if (roster.list().getChallenged() || (!lost.isEmpty() && removal.isTurnOf(rank(view), now.uptime())))
            append(roster.without(lost), now);
    }

    /** Returns the number of living members that were admitted before this one. */
    private long rank(View view) {
        return roster.ids().stream()
                .takeWhile(node -> node != self.getId())
                .filter(view.others()::contains)
                .count();
    }

    private boolean hasEnded(long node) {
        return roster.list().getMembersList().stream().anyMatch(each -> each.getId() == node && host.hasEnded(each));
    }

    private void read(Moment begun) {
        isReading = true;
        var known = roster;
        var mark = confirmations.mark();
        when(known.refresh(host.logs()), (read, now) -> {
            isReading = false;
            roundsWithoutStore = read == null && begun.uptime() >= resumedAt ? AWAY_ROUNDS : 0;
            // A read can return an older roster for two reasons. If an append of this node has overtaken the read, the
            // result is ignored. Otherwise the store was restored, and the result counts.
            if (read == null || read.revision() < roster.revision() && !known.equals(roster)) return;
            mayAppend = true;
            rollCall.onRead(read, now.uptime() - readAt);
            readAt = now.uptime();
            adopt(read, begun, now);
            if (state == State.MEMBER) confirmations.completeUpTo(mark);
        });
    }

    private void append(Roster next, Moment begun) {
        isAppending = true;
        when(next.store(host.logs(), begun.millis()), (isStored, now) -> {
            isAppending = false;
            mayAppend = Boolean.TRUE.equals(isStored);
            if (mayAppend && next.revision() > roster.revision()) adopt(next, begun, now);
            // Another node was faster, so its roster is read at once.
            if (Boolean.FALSE.equals(isStored) && !isReading) read(now);
        });
    }

    private void adopt(Roster current, Moment begun, Moment now) {
        var before = state == State.OUTSIDE ? Roster.NONE : roster;
        roster = current;
        suspects.onRoster(current, now);
        var eviction = current.evictionOf(self.getId());
        if (eviction.isPresent() && (state == State.MEMBER || state == State.OUTSIDE))
            exclude(REMOVED + ". " + EvictionText.of(eviction.get()));
        else if (current.has(self.getId())) onListed(before, begun, now);
        else if (state == State.LEAVING) end();
        else if (state == State.MEMBER || state == State.OUTSIDE && current.hasRemoved(self.getId()))
            exclude(current.successor().isEmpty() ? REMOVED : sealed());
    }

    private String sealed() {
        return "the store is sealed, and its data has moved to " + roster.successor();
    }

    private void onListed(Roster before, Moment begun, Moment now) {
        for (var node : roster.ids()) {
            if (node == self.getId() || before.has(node)) continue;
            others.add(node);
            lease.onListed(node, now);
        }
        if (!roster.list().getChallenged()) lease.onUnchallenged(begun);
        if (state != State.OUTSIDE) return;
        state = State.MEMBER;
        roundAt = now.uptime();
        rollCall.onAdmitted(roster, host.view().others());
        host.onAdmitted();
        endFounding(roster);
    }

    private void exclude(String reason) {
        end();
        host.onExcluded(reason);
    }

    private void end() {
        state = State.ENDED;
        lease.end();
        endFounding(isSearch ? Roster.NONE : roster);
        left.complete(null);
    }

    /** Continues on the thread of the host with the result, which is null after a failure. */
    private <T> void when(CompletableFuture<T> request, BiConsumer<@Nullable T, Moment> then) {
        var unused = request.whenComplete((result, failure) -> step(now -> {
            if (failure == null) host.onSuccess();
            else if (state != State.ENDED) host.onFailure(failure);
            then.accept(result, now);
        }));
    }

    private void step(Consumer<Moment> change) {
        host.execute(() -> {
            change.accept(host.now());
            advance();
        });
    }
}
