package dev.parvi.runtime;

import dev.parvi.runtime.management.ManagementServer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;

/** Requests the termination of a node, and reports it. */
final class NodeTermination {
    private final ActorSystem system;
    private final ManagementServer management;
    private final CompletableFuture<Optional<StartFailure>> terminated = new CompletableFuture<>();

    NodeTermination(ActorSystem system, ManagementServer management) {
        this.system = system;
        this.management = management;
    }

    /** Starts the coordinated shutdown. Completes when the node has ended and its management port is closed. */
    CompletableFuture<Void> drain() {
        CoordinatedShutdown.get(system).run(CoordinatedShutdown.jvmExitReason());
        return terminated.thenAccept(reason -> management.close());
    }

    /** Records that the node has ended. */
    void complete() {
        var reason = CoordinatedShutdown.get(system).getShutdownReason();
        terminated.complete(reason.flatMap(ShutdownFailures::of));
    }

    boolean isDone() {
        return terminated.isDone();
    }

    /** Runs the action when the node has ended. */
    void thenRun(Runnable action) {
        terminated.thenRun(action);
    }

    /** Waits until the node has ended. Returns the reason, or an empty result if the node was asked to stop. */
    Optional<StartFailure> join() {
        return terminated.join();
    }

    /** Waits until the node has ended or this thread is interrupted. Returns false after the timeout. */
    boolean await(Duration timeout) {
        try {
            terminated.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }
}
