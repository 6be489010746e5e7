package dev.parvi.testkit.simulation;

import dev.parvi.core.copy.CopyHost;
import dev.parvi.persistence.EventStore;
import dev.parvi.testkit.simulation.loop.EventLoop;
import dev.parvi.testkit.simulation.loop.Network;
import dev.parvi.testkit.simulation.store.Disk;
import dev.parvi.testkit.simulation.store.StoreRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The process of an export, a backup, a standby or a restore. Their code blocks, so it runs within one task of the loop, and each of its requests runs
 * the other tasks until the answer arrives.
 */
final class Copier implements CopyHost {
    /** One in this many requests kills the process. */
    private static final int KILLED_EVERY = 400;

    private static final int SUSPENDED_EVERY = 50;

    private final EventLoop loop;
    private final Network network;
    private final Runnable onSuspended;

    /** How long its machine was suspended. The monotonic clock does not count this, so a copy cannot rely on how long a round seems. */
    private long suspendedMillis;

    private boolean isKilled;

    Copier(EventLoop loop, Network network, Runnable onSuspended) {
        this.loop = loop;
        this.network = network;
        this.onSuspended = onSuspended;
    }

    /** @param pauseMax the longest time before a request */
    EventStore connect(Disk disk, int pauseMax) {
        return StoreRequest.storeOf(disk, true, request -> {
            isKilled |= network.isFaulty() && loop.below(KILLED_EVERY) == 0;
            if (isKilled) throw new Network.Fault("the copier is killed");
            if (pauseMax > 0 && suspendedMillis == 0 && network.isFaulty() && loop.below(SUSPENDED_EVERY) == 0)
                suspend();
            if (pauseMax > 0) loop.sleep(loop.below(pauseMax));
            return loop.await(disk.execute(request));
        });
    }

    private void suspend() {
        suspendedMillis = 10_000 + loop.below(30_000);
        loop.trace(() -> "the machine of the copier is suspended for " + suspendedMillis + " ms");
        onSuspended.run();
        loop.sleep(suspendedMillis);
    }

    /** Starts the work again until it is not killed. */
    <T> T insist(Callable<T> work) {
        while (true)
            try {
                isKilled = false;
                return work.call();
            } catch (Exception failure) {
                if (!isKilled)
                    throw failure instanceof RuntimeException unchecked
                            ? unchecked
                            : new IllegalStateException(failure);
                loop.trace(() -> "the copier is killed, and starts again");
                loop.sleep(loop.below(3_000));
            }
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(loop.millis());
    }

    @Override
    public long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(loop.now() - suspendedMillis);
    }

    @Override
    public void sleep(Duration time) {
        loop.sleep(time.toMillis());
    }

    /** It gets no threads, and so runs each task in the caller. */
    @Override
    @SuppressWarnings("NullAway")
    public ExecutorService threads(String name, int count) {
        return new ThreadPoolExecutor(
                0,
                1,
                0,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                task -> null,
                new ThreadPoolExecutor.CallerRunsPolicy());
    }
}
