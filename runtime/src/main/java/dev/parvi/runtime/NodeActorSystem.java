package dev.parvi.runtime;

import com.typesafe.config.Config;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.NodeSetup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContext;

/** Creates the actor system of a node, and makes sure that each of the two ends with the other. */
final class NodeActorSystem {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final String NAME = "parvi";
    private static final Duration TERMINATION_MAX = Duration.ofSeconds(10);

    private NodeActorSystem() {}

    static ActorSystem create(Config config, NodeSettings settings, NodeTermination termination) {
        var setup = BootstrapSetup.create(config).withClassloader(NodeActorSystem.class.getClassLoader());
        var system = ActorSystem.create(NAME, setup.and(new NodeSetup(settings)));
        // After a failed start, the system still runs.
        termination.thenRun(() -> {
            if (CoordinatedShutdown.get(system).getShutdownReason().isPresent()) return;
            var ended = new CompletableFuture<Void>();
            system.terminate().onComplete(result -> ended.complete(null), ExecutionContext.parasitic$.MODULE$);
            ended.completeOnTimeout(null, TERMINATION_MAX.toSeconds(), TimeUnit.SECONDS)
                    .join();
        });
        return system;
    }

    /** Releases the node once, when the system has ended or has taken too long to end. */
    static void whenEnded(ActorSystem system, NodeTermination termination, Runnable release) {
        var isLeaving = new AtomicBoolean();
        // The user's code runs at the end, and may block.
        Runnable leave = () -> {
            if (isLeaving.getAndSet(true)) return;
            var thread = new Thread(release, "parvi-stop");
            thread.setDaemon(false);
            thread.start();
        };
        // This is not a termination callback,
        // because these run in reverse order of registration, and one of them closes the store.
        var unused = system.getWhenTerminated().thenRunAsync(leave, Runnable::run);
        leaveAfterTimeout(system, termination, leave);
    }

    /** Pekko waits for its connections before it reports termination, and may wait forever for a connection across a network partition. */
    private static void leaveAfterTimeout(ActorSystem system, NodeTermination termination, Runnable leave) {
        Supplier<CompletionStage<Done>> timed = () -> {
            CompletableFuture.delayedExecutor(TERMINATION_MAX.toSeconds(), TimeUnit.SECONDS)
                    .execute(() -> {
                        if (termination.hasBegun()) return;
                        LOG.warn("The actor system has not ended after {}; the node ends without it", TERMINATION_MAX);
                        leave.run();
                    });
            return CompletableFuture.completedFuture(Done.done());
        };
        CoordinatedShutdown.get(system)
                .addTask(CoordinatedShutdown.PhaseActorSystemTerminate(), "leave-after-timeout", timed);
    }
}
