package dev.parvi.runtime.cluster;

import dev.parvi.core.logs.Logs;
import dev.parvi.core.membership.FailureDetector;
import dev.parvi.core.membership.FailureTimes;
import dev.parvi.core.membership.PortAnswer;
import dev.parvi.core.membership.Probation;
import dev.parvi.core.membership.Roster;
import dev.parvi.core.membership.WorkCheck;
import dev.parvi.entity.util.Failures;
import dev.parvi.protobuf.StoreMember;
import dev.parvi.runtime.config.JoinProgress;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.tasks.Daemons;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.cluster.Cluster;

/** Runs the {@link Probation} of a node that wants to join. */
public final class JoinCheck {
    /** The kernel repeats a lost request for a connection after a second. Unlike an answer, a handshake does not depend on the load of the node. */
    static final Duration HANDSHAKE_MAX = Duration.ofMillis(900);

    /** After this time, a failed check ends the attempt, so that the node finds out whether the members still live. */
    static final long ATTEMPT_MILLIS = 5_000;

    private final ActorSystem system;
    private final NodeSettings node;
    private final FailureTimes settings;
    private final Logs logs;
    private final WorkCheck work;
    private final JoinProgress progress;

    public JoinCheck(ActorSystem system, NodeSettings node, NodeMembership inStore, JoinProgress progress) {
        this.system = system;
        this.node = node;
        this.settings = FailureSettings.from(system.settings().config());
        this.logs = inStore.logs();
        this.work = inStore.work();
        this.progress = progress;
    }

    /** Returns the roster whose members this node may join, or an empty result if it must ask again. */
    public CompletableFuture<Optional<Roster>> attempt(Roster living) {
        return CompletableFuture.supplyAsync(
                () -> repeat(living),
                checks -> Daemons.of("parvi-join-check", checks).start());
    }

    /** An import has no address. */
    public static List<Address> addressesIn(Roster roster) {
        return roster.list().getMembersList().stream()
                .map(StoreMember::getAddress)
                .filter(address -> !address.isEmpty())
                .map(AddressFromURIString::parse)
                .toList();
    }

    private Optional<Roster> repeat(Roster first) {
        var begun = FailureWatch.now();
        var probation = new Probation(settings, node.formation().giveUpAfter().toMillis(), begun);
        for (var roster = Optional.of(first); roster.isPresent(); roster = next(roster.get())) {
            var millis = probation.millisFor(roster.get(), System.currentTimeMillis());
            var obstacle = millis > 0 ? obstacleOfWork() : "";
            var missed = missed(addressesIn(roster.get()), millis > 0);
            var hasPassed = missed.isEmpty() && obstacle.isEmpty();
            probation.onChecked(hasPassed, FailureWatch.now());
            if (hasPassed && probation.hasLasted(millis)) return roster;
            progress.onSearch(
                    obstacle.isEmpty() ? describe(missed, millis) : "it joins when it can work, but " + obstacle);
            if (!hasPassed && FailureWatch.now() - begun > ATTEMPT_MILLIS) break;
        }
        return Optional.empty();
    }

    private String obstacleOfWork() {
        try {
            work.run().orTimeout(settings.storePause(), TimeUnit.MILLISECONDS).join();
            return "";
        } catch (CompletionException failure) {
            return failure.getCause() instanceof TimeoutException
                    ? "a write to the store takes longer than " + settings.storePause() + " ms"
                    : String.valueOf(Failures.cause(failure).getMessage());
        }
    }

    private Optional<Roster> next(Roster roster) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(FailureDetector.ROUND_MILLIS));
        if (CoordinatedShutdown.get(system).getShutdownReason().isPresent()) return Optional.empty();
        try {
            var current = roster.refresh(logs)
                    .orTimeout(ATTEMPT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
            var isSameCluster = current.ids().stream().anyMatch(roster::has);
            return isSameCluster ? Optional.of(current) : Optional.empty();
        } catch (CompletionException withoutStore) {
            // The next search reports the failure.
            return Optional.empty();
        }
    }

    private Set<String> missed(List<Address> members, boolean triesPorts) {
        var answers = members.stream().map(this::ask).toList();
        var missed = new TreeSet<String>();
        if (triesPorts) missed.addAll(withoutHandshake(members));
        for (var each = 0; each < members.size(); each++)
            if (!answers.get(each).join()) missed.add(members.get(each).toString());
        return missed;
    }

    private CompletableFuture<Boolean> ask(Address member) {
        return system.actorSelection(member + "/user")
                .resolveOne(Duration.ofMillis(Math.min(settings.storePause(), ATTEMPT_MILLIS)))
                .handleAsync((guardian, failure) -> failure == null, Runnable::run)
                .toCompletableFuture();
    }

    private List<String> withoutHandshake(List<Address> members) {
        try {
            var answers = Handshakes.from(node.outboundHost(), HANDSHAKE_MAX)
                    .with(members.stream().map(Handshakes::portOf).toList());
            return members.stream()
                    .filter(member -> answers.get(Handshakes.portOf(member)) != PortAnswer.ACCEPTED)
                    .map(Address::toString)
                    .toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private String describe(Set<String> missed, long millis) {
        if (missed.isEmpty())
            return "a node was removed for its links, delays or work, so this one joins when it has reached all members and the store for "
                    + millis / 1_000 + " s without a failure";
        return "it joins when it reaches all members, but " + String.join(", ", missed)
                + " did not answer in time. They and this node must reach each other at parvi.node.host and parvi.node.port, here "
                + Cluster.get(system).selfAddress();
    }
}
