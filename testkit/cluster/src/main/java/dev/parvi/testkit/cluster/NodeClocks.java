package dev.parvi.testkit.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Changes the time of day of single nodes. Libfaketime, preloaded into each node, reads the time from a file once a second. Monotonic time,
 * and so timers, are not affected.
 */
final class NodeClocks implements AutoCloseable {
    private static final Path LIBRARIES = Path.of("/usr/lib");
    private static final long TICK_MILLIS = 500;

    private final Path folder;
    private final Map<String, Setting> settings = new TreeMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        var thread = new Thread(task, "node-clocks");
        thread.setDaemon(true);
        return thread;
    });

    /**
     * @param folder the folder for the files
     */
    NodeClocks(Path folder) {
        this.folder = folder.toAbsolutePath();
        timer.scheduleAtFixedRate(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns what this machine lacks for this, or an empty string. */
    static String missing() {
        return library().isPresent() ? "" : "libfaketime, from Debian's faketime";
    }

    /** Returns the environment variables that the node needs when it starts. */
    synchronized Map<String, String> environmentOf(String node) {
        var library = library().orElseThrow(() -> new IllegalStateException("missing: " + missing()));
        write(node, settings.getOrDefault(node, Setting.RIGHT));
        return Map.of(
                "LD_PRELOAD", library.toString(),
                "FAKETIME_TIMESTAMP_FILE", file(node).toString(),
                "FAKETIME_CACHE_DURATION", "1",
                "DONT_FAKE_MONOTONIC", "1",
                "FAKETIME_FORCE_MONOTONIC_FIX", "0",
                "NO_FAKE_STAT", "1");
    }

    synchronized void jump(String node, Duration by) {
        var now = Instant.now();
        var before = settings.getOrDefault(node, Setting.RIGHT);
        set(node, new Setting(now, before.ahead(now).plus(by), before.factor));
    }

    /** Changes the speed of the node's clock. */
    synchronized void drift(String node, double factor) {
        var now = Instant.now();
        set(node, new Setting(now, settings.getOrDefault(node, Setting.RIGHT).ahead(now), factor));
    }

    synchronized void setRight(String node) {
        set(node, Setting.RIGHT);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }

    /** Libfaketime could apply a drift itself, but nodes then make almost no progress. */
    private synchronized void tick() {
        settings.forEach((node, setting) -> {
            if (setting.factor != 1) write(node, setting);
        });
    }

    private void set(String node, Setting setting) {
        settings.put(node, setting);
        write(node, setting);
    }

    private void write(String node, Setting setting) {
        var ahead = setting.ahead(Instant.now()).toMillis() / 1e3;
        var whole = folder.resolve("clock-" + node + ".new");
        try {
            Files.writeString(whole, String.format(Locale.ROOT, "%+.3f%n", ahead));
            Files.move(whole, file(node), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot set the clock of " + node, failure);
        }
    }

    private Path file(String node) {
        return folder.resolve("clock-" + node);
    }

    private static Optional<Path> library() {
        try (var found = Files.find(LIBRARIES, 3, (path, attributes) -> path.endsWith("faketime/libfaketimeMT.so.1"))) {
            return found.findFirst();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** The offset of a clock at one moment, and its speed since then. */
    private record Setting(Instant since, Duration aheadThen, double factor) {
        static final Setting RIGHT = new Setting(Instant.EPOCH, Duration.ZERO, 1);

        Duration ahead(Instant at) {
            var millis = Duration.between(since, at).toMillis() * (factor - 1);
            return aheadThen.plusMillis(Math.round(millis));
        }
    }
}
