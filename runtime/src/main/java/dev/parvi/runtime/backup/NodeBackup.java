package dev.parvi.runtime.backup;

import com.typesafe.config.Config;
import dev.parvi.core.backup.Backup;
import dev.parvi.core.backup.BackupPlace;
import dev.parvi.core.backup.BackupSettings;
import dev.parvi.core.copy.CopyHost;
import dev.parvi.core.copy.Progress;
import dev.parvi.core.copy.TransferFailure;
import dev.parvi.entity.text.Passwords;
import dev.parvi.metrics.BackupMetrics;
import dev.parvi.persistence.EventStore;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import dev.parvi.sharding.allocation.Seniority;
import dev.parvi.tasks.BackgroundTask;
import dev.parvi.tasks.Daemons;
import dev.parvi.tasks.TaskFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.cluster.Cluster;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the continuous backup while this node is the oldest one with {@code parvi.backup.to}. Two nodes may be chosen for a moment, which does no
 * harm: the slower one fails and tries again. Thread-safe.
 */
public final class NodeBackup implements AutoCloseable {
    /** The cluster role by which a node announces that it can write the backup. */
    public static final String ROLE = "backup";

    private static final Logger LOG = LoggerFactory.getLogger(NodeBackup.class);
    private static final Duration CHOICE_PAUSE = Duration.ofMillis(500);
    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(5);

    /** Enough for the current cut and another one on Cassandra, and shorter than the phase of the shutdown that waits for it. */
    private static final Duration LAST_CUT_MAX = Duration.ofSeconds(18);

    private final BackupPlace place;
    private final BackupSettings settings;
    private final BackupMetrics metrics = new BackupMetrics();
    private final CountDownLatch finishing = new CountDownLatch(1);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile @Nullable Thread thread;

    /** Null while another node writes the backup. */
    private volatile @Nullable Instant chosenAt;

    private volatile @Nullable Instant lastCut;

    private NodeBackup(BackupPlace place, BackupSettings settings) {
        this.place = place;
        this.settings = settings;
    }

    /** Returns an empty result if no backup is set. Throws {@link StartFailure} if the location is invalid, but does not access it. */
    public static Optional<NodeBackup> of(BackupSettings settings, Config config) {
        if (settings.to().isEmpty()) return Optional.empty();
        try {
            return Optional.of(new NodeBackup(BackupPlace.open(settings.to(), config), settings));
        } catch (TransferFailure | IllegalArgumentException invalid) {
            throw StartFailure.usage(
                    BackupSettings.TO + " cannot be used: " + NodeSettings.sentence(invalid.getMessage()));
        }
    }

    /** Call it once, when the roster has admitted the node. */
    public void start(Cluster cluster, EventStore store) {
        var started = Daemons.of("parvi-backup", () -> run(cluster, store));
        thread = started;
        started.start();
    }

    private void run(Cluster cluster, EventStore store) {
        try (var task = BackgroundTask.occasional("backup")) {
            var pause = Duration.ZERO;
            while (!isFinishingWithin(pause)) {
                var hasWorked = task.attempt(() -> writeWhileChosen(cluster, store, task));
                pause = hasWorked ? CHOICE_PAUSE : FAILURE_PAUSE;
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } finally {
            ended.complete(null);
        }
    }

    private void writeWhileChosen(Cluster cluster, EventStore store, BackgroundTask task) throws InterruptedException {
        if (!isChosen(cluster)) return;
        try (var backup = new Backup(store, place, settings, Progress.silent(), CopyHost.SYSTEM)) {
            var isLast = false;
            while (isChosen(cluster)) {
                var cut = backup.advance();
                cut.ifPresent(time -> lastCut = time);
                if (backup.isBroken()) onBroken(task);
                else task.onSuccess();
                if (isLast) return;
                isLast = isFinishingWithin(cut.isPresent() ? backup.pause() : Duration.ZERO);
            }
        } catch (TransferFailure failure) {
            if (Thread.interrupted()) throw new InterruptedException();
            throw new TaskFailure(Passwords.masked(failure.sentence()));
        }
    }

    private void onBroken(BackgroundTask task) {
        lastCut = null;
        task.onLoggedFailure(
                "The backup in " + place + " has lost a file, and cannot be restored until its new base is complete");
    }

    private boolean isFinishingWithin(Duration pause) throws InterruptedException {
        return finishing.await(pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Also records the answer for {@link #age}. */
    private boolean isChosen(Cluster cluster) {
        var isOldest = Seniority.choosesSelf(cluster, member -> member.hasRole(ROLE));
        if (!isOldest) {
            chosenAt = null;
            lastCut = null;
        } else if (chosenAt == null) {
            chosenAt = Instant.now();
            LOG.info("This node writes the backup in {}", place);
        }
        return isOldest;
    }

    /** Returns the location, without secrets. */
    public String location() {
        return place.toString();
    }

    public BackupPlace place() {
        return place;
    }

    public boolean isWrittenHere() {
        return chosenAt != null;
    }

    /** Returns a time before which all acknowledged commands are in the backup, if this node has written a cut. */
    public Optional<Instant> lastCut() {
        return Optional.ofNullable(lastCut);
    }

    private Optional<Duration> age() {
        return lastCut().or(() -> Optional.ofNullable(chosenAt)).map(time -> Duration.between(time, Instant.now()));
    }

    /** Must be called by another thread than that of the backup, which may hang. */
    public void updateMetrics() {
        metrics.showConfigured();
        age().ifPresentOrElse(metrics::showAge, metrics::hideAge);
    }

    /** Ends after one more cut. Completes when that is written, or at the time limit. */
    public CompletableFuture<Void> finish() {
        finishing.countDown();
        if (thread == null) return CompletableFuture.completedFuture(null);
        return ended.copy()
                .orTimeout(LAST_CUT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(late -> {
                    LOG.warn("The backup in {} lacks the last commands until a node continues it", place);
                    return null;
                });
    }

    @Override
    public void close() {
        finishing.countDown();
        var running = thread;
        if (running != null) running.interrupt();
        metrics.close();
        place.close();
    }
}
