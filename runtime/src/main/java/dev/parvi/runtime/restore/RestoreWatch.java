package dev.parvi.runtime.restore;

import dev.parvi.core.copy.CopyHost;
import dev.parvi.core.copy.RoleChanges;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.RiskKind;
import dev.parvi.persistence.StoreName;
import dev.parvi.persistence.StoredRole;
import dev.parvi.protobuf.ExportCut;
import dev.parvi.protobuf.Risk;
import dev.parvi.protobuf.StoreRole;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.history.StoreGeneration;
import dev.parvi.sharding.ShardedEntities;
import dev.parvi.tasks.Daemons;
import dev.parvi.tasks.PeriodicTask;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the role of the store, and begins a generation if the store has lost an append of this node. The package description has the design. Thread-safe. */
public final class RestoreWatch implements AutoCloseable {
    /** Names the pause and its end. */
    public static final Risk PAUSE = RiskKind.PAUSED.found(
            "the store was restored and is paused: consumers, processes, scheduled commands, webhooks, Kafka, expiry and erasures wait",
            "Repeat the lost commands, and then run parvi store resume with the nodes' --config, --store or --data.");

    private static final Logger LOG = LoggerFactory.getLogger(RestoreWatch.class);
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** Each read of a ring takes several statements, and no load waits for these. */
    private static final Duration INTERVAL_ON_A_RING = Duration.ofSeconds(2);

    private static final long CURRENT_NANOS = INTERVAL.multipliedBy(2).toNanos();
    private static final long ANSWER_SECONDS_MAX = 30;
    private static final int READS_MAX = 8;

    /** A ring can miss an event for some seconds after a server is replaced, and still have it. So a running node looks for 20 s first. */
    static final int MISSES_ON_A_RING = 11;

    private final EventStore store;
    private final StoreGeneration generation;
    private final Path folder;
    private final Duration interval;
    private final RecentAppends appends;
    private final List<Consumer<StoreRole>> listeners = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final ExecutorService forLoads = Executors.newSingleThreadExecutor(Daemons.named("parvi-load-check"));

    private volatile @Nullable Check passed;
    private volatile @Nullable Risk loss;
    private volatile boolean isPaused;
    private int misses;
    private long reserved;
    private volatile String storeName = "";
    private volatile @Nullable Acknowledged written;

    /** What was known when a check began. */
    private record Check(long nanos, long serverChanges, long unstored) {}

    /** @param folder the data folder of the node */
    public RestoreWatch(EventStore store, StoreGeneration generation, Path folder) {
        this.store = store;
        this.generation = generation;
        this.folder = folder;
        this.interval = store.hasOneServer() ? INTERVAL : INTERVAL_ON_A_RING;
        this.appends = new RecentAppends(interval, store::serverChanges, System::nanoTime);
    }

    /** Returns the listener for the appends of this node. */
    public ShardedEntities.EventListener appends() {
        return appends;
    }

    /**
     * Calls the listener with the store's role whenever this node adopts a later generation. Entities that load from then on already get the new
     * generation.
     */
    public void onGeneration(Consumer<StoreRole> listener) {
        listeners.add(listener);
    }

    /** Completes when a check has found the store without a pause. */
    public CompletableFuture<Void> resumed() {
        return resumed.copy();
    }

    /** Looks for the last append before this start. Call it after the admission, and before entities load. Blocks. */
    public void checkAtStart() {
        storeName = await(new StoreName(store).cursors()).prefix();
        Acknowledged.readFrom(folder, storeName, generation.known()).ifPresent(appends::add);
        check();
    }

    /** Repeats the check until the result is closed. */
    public PeriodicTask start() {
        return PeriodicTask.every(interval, "restore-watch", () -> {
            leaveLast();
            check();
        });
    }

    /** Implements {@link dev.parvi.core.membership.Ownership#afterLoad}. On a ring, a load must not depend on the replicas of other entities. */
    public CompletableFuture<Void> afterLoad() {
        if (!store.hasOneServer()) return Futures.done();
        var load = now();
        if (isChecked(load)) return Futures.done();
        return CompletableFuture.runAsync(
                () -> {
                    if (!isChecked(load)) check();
                },
                forLoads);
    }

    private boolean isChecked(Check load) {
        var last = passed;
        return last != null
                && last.serverChanges >= load.serverChanges
                && last.unstored >= load.unstored
                && load.nanos - last.nanos < CURRENT_NANOS;
    }

    private Check now() {
        var stats = store.stats();
        return new Check(System.nanoTime(), store.serverChanges(), stats.fenced() + stats.failed());
    }

    synchronized void check() {
        var begun = now();
        var known = await(generation.role());
        var unreadable = new ConcurrentLinkedQueue<Acknowledged>();
        misses = isAnyLost(begun, unreadable) ? misses + 1 : 0;
        // A generation would end all running nodes of a ring, and would not repair the feed of a restored keyspace.
        if (misses > 0 && passed == null && !store.hasOneServer())
            throw StartFailure.of(
                    StartFailure.Exit.MACHINE,
                    "Cassandra lacks the last event that this node has acknowledged."
                            + " If the keyspace was restored or has lost data, stop all nodes, and run parvi promote --force.");
        var isLost = misses >= (store.hasOneServer() ? 1 : MISSES_ON_A_RING);
        var stored = await(StoredRole.read(store));
        // Another node may have begun the generation. An earlier generation is a loss too.
        while (stored.role().getGeneration() < known.getGeneration() + (isLost ? 1 : 0)) {
            var unused = await(stored.replace(store, next(stored.role(), known)));
            stored = await(StoredRole.read(store));
        }
        if (stored.role().getGeneration() > known.getGeneration()) adopt(stored.role());
        // The role could be read, so these have not merely met an outage of the whole store.
        if (misses == 0) unreadable.forEach(append -> appends.onFound(append, begun.serverChanges));
        passed = begun;
        onPause(stored.isPaused());
    }

    /** Loads wait for this search, which can be long after a failover. So what it has found stays found if it fails or times out. */
    private boolean isAnyLost(Check begun, Queue<Acknowledged> unreadable) {
        var isLost = new AtomicBoolean();
        var logs = new StoreAdapter(store);
        await(Futures.atOnce(
                appends.due(),
                READS_MAX,
                append -> append.isLostIn(logs)
                        .thenAccept(lacks -> {
                            if (lacks) isLost.set(true);
                            else appends.onFound(append, begun.serverChanges);
                        })
                        .exceptionallyCompose(failure -> {
                            var cause = Failures.cause(failure);
                            if (store.hasOneServer() && !(cause instanceof DamagedRecord))
                                return CompletableFuture.failedFuture(failure);
                            // The owner on a ring remembers the head, so a lost event looks like a gap.
                            if (!store.hasOneServer()
                                    && cause instanceof DamagedRecord damage
                                    && damage.what().equals(DamagedRecord.MISSING)) isLost.set(true);
                            else unreadable.add(append);
                            return Futures.done();
                        })));
        return isLost.get();
    }

    /**
     * It is not known since when commands are lost, so the role no longer has the cut of an earlier restore. All attempts share one reservation.
     * Otherwise a store that refuses writes would drive the generations ahead of the clock, and a later restore could get a lower one.
     */
    private StoreRole next(StoreRole stored, StoreRole known) {
        if (reserved == 0)
            reserved = RoleChanges.nextGeneration(known, ExportCut.getDefaultInstance(), CopyHost.SYSTEM);
        return stored.toBuilder()
                .setGeneration(reserved)
                .clearCut()
                .clearLostSinceMillis()
                .clearRestoredFile()
                .build();
    }

    private void adopt(StoreRole role) {
        appends.clear();
        misses = 0;
        reserved = 0;
        generation.replace(role);
        listeners.forEach(listener -> listener.accept(role));
        var found = RiskKind.RESTORED_STORE.found(
                "the store has lost acknowledged commands in a failover or a restore, so the nodes have dropped their entities and begun generation "
                        + role.getGeneration(),
                "Repeat the lost commands, and rebuild read models and standbys. A restart of this node ends the report.");
        loss = found;
        LOG.error("Commands must be repeated, because {}. {}", found.getWhat(), found.getRemedy());
    }

    private void onPause(boolean isStored) {
        if (resumed.isDone() || isStored && isPaused) return;
        if (isStored) LOG.warn("This node runs no consumers, because {}. {}", PAUSE.getWhat(), PAUSE.getRemedy());
        else if (isPaused) LOG.info("The pause of the restored store has ended");
        isPaused = isStored;
        if (!isStored) resumed.complete(null);
    }

    /** Returns whether this node waits for {@code parvi store resume}. */
    public boolean isPaused() {
        return isPaused;
    }

    /** Returns the result for {@code restored-store}. */
    public Risk loss() {
        var found = loss;
        return found != null ? found : RiskKind.RESTORED_STORE.absent("the store has what the nodes have acknowledged");
    }

    private void leaveLast() {
        // Entities store nothing before the first check, so the generation is known after it.
        if (passed == null) return;
        var known = generation.known();
        var last = appends.last();
        if (last == null || last.equals(written)) return;
        try {
            last.writeTo(folder, storeName, known);
            written = last;
        } catch (IOException failure) {
            LOG.debug("The last append cannot be left in {}", folder, failure);
        }
    }

    private static <T> T await(CompletableFuture<T> request) {
        return Failures.await(request.copy().orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS));
    }

    @Override
    public void close() {
        forLoads.shutdownNow();
        leaveLast();
    }
}
