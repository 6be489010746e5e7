package dev.parvi.runtime.consumers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.parvi.core.workers.Worker;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.InvalidActorNameException;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;

/** Delays a worker until its predecessor has stored its last position. The package explains the protocol. Not thread-safe. */
final class Handover implements AutoCloseable {
    /** The predecessor's node must also learn of the change of members, and store the position. */
    static final Duration WAIT_MAX = Worker.STOP_MAX.plusSeconds(10);

    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);
    private static final long PAUSE_MILLIS = 50;
    private static final Set<MemberStatus> ENDED = Set.of(MemberStatus.exiting(), MemberStatus.down());

    private final Cluster cluster;
    private final String name;

    /** By member, whether it has no claim. */
    private final Map<Address, CompletableFuture<Boolean>> answers = new HashMap<>();

    private @Nullable ActorRef claim;

    Handover(Cluster cluster, String worker) {
        this.cluster = cluster;
        this.name = "parvi-worker-" + URLEncoder.encode(worker, UTF_8);
    }

    /** Claims the worker, and blocks until no other claim is left or the worker is stopped. Returns false after the time limit. */
    boolean await(Duration limit, BooleanSupplier isStopped) throws InterruptedException {
        var begun = System.nanoTime();
        while (!isStopped.getAsBoolean() && !(tryClaim() && isFreeElsewhere())) {
            if (System.nanoTime() - begun > limit.toNanos()) return false;
            Thread.sleep(PAUSE_MILLIS);
        }
        return true;
    }

    /** Returns false while a predecessor on this node has the claim, and while the actor system ends. */
    private boolean tryClaim() {
        try {
            if (claim == null) claim = cluster.system().actorOf(Props.empty(), name);
            return true;
        } catch (InvalidActorNameException | IllegalStateException refused) {
            return false;
        }
    }

    /** A member that has had no claim is not asked again, because its next worker finds the claim of this one. */
    private boolean isFreeElsewhere() {
        var isFree = true;
        for (var member : others()) {
            var answer = answers.get(member);
            var isDue = answer == null || answer.isDone();
            if (answer != null && answer.getNow(false)) continue;
            if (isDue) answers.put(member, ask(member));
            isFree = false;
        }
        return isFree;
    }

    /** Members that are joining count, because they may know already that they are up. */
    private Set<Address> others() {
        var state = cluster.state();
        var others = new HashSet<Address>();
        for (var member : state.getMembers()) if (!ENDED.contains(member.status())) others.add(member.address());
        for (var member : state.getUnreachable()) others.remove(member.address());
        others.remove(cluster.selfAddress());
        return others;
    }

    private CompletableFuture<Boolean> ask(Address member) {
        var there = cluster.system()
                .actorSelection(new RootActorPath(member, "/").child("user").child(name));
        return Patterns.ask(there, new Identify(name), ANSWER_MAX)
                .handleAsync(
                        (answer, failure) -> answer instanceof ActorIdentity identity
                                && identity.getActorRef().isEmpty(),
                        Runnable::run)
                .toCompletableFuture();
    }

    /** Gives up the claim. Repeated calls have no effect. */
    @Override
    public void close() {
        if (claim != null) claim.tell(PoisonPill.getInstance(), ActorRef.noSender());
        claim = null;
    }
}
