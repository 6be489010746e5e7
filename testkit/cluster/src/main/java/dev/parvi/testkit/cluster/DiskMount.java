package dev.parvi.testkit.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * Mounts a file system for the nodes of one cluster on a {@link VirtualDisk}: ext4 on a loop device, on a file that {@code nbdfuse}
 * provides from a server in this process. Syncs reach the disk through all layers, and failures reach the application. For use by one
 * thread.
 */
final class DiskMount implements AutoCloseable {
    private static final Pattern DEVICE = Pattern.compile("(?m)^\\S+ (\\S*/parvi-disk-(\\d+)-\\d+/device) ");
    private static final AtomicInteger DISKS = new AtomicInteger();
    private static final long SIZE_BYTES = 1L << 30;
    private static final int BLOCK = 4_096;
    private static final int TRIES_MAX = 500;
    private static final int UNMOUNTS_MAX = 50;
    private static final long PAUSE_NANOS = 20_000_000;

    private final Path folder;
    private final Path layers;
    private final VirtualDisk disk;
    private NbdServer server;
    private boolean isClosed;

    private DiskMount(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder.toAbsolutePath());
        this.layers = this.folder.resolveSibling(
                "parvi-disk-" + ProcessHandle.current().pid() + '-' + DISKS.incrementAndGet());
        Files.createDirectories(deviceFolder());
        this.disk = VirtualDisk.on(layers.resolve("image"), SIZE_BYTES);
        this.server = NbdServer.start(disk, socket());
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /**
     * Mounts a new disk.
     *
     * @param folder the mount point; created if it does not exist
     */
    static DiskMount on(Path folder) {
        removeLeftovers();
        try {
            var mount = new DiskMount(folder);
            try {
                mount.showDevice();
                SystemCommand.run(
                        "mkfs.ext4", "-q", "-F", "-m", "0", mount.device().toString());
                mount.mountFolder();
                return mount;
            } catch (RuntimeException failure) {
                mount.close();
                throw failure;
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot create the disk of the nodes", failure);
        }
    }

    /** Returns what this machine lacks for virtual disks, or an empty string. */
    static String missing() {
        if (!System.getProperty("os.name", "").toLowerCase(Locale.ROOT).contains("linux")) return "Linux";
        if (!Files.isWritable(Path.of("/dev/fuse")) || !Files.isWritable(Path.of("/dev/loop-control")))
            return "root, with FUSE and loop devices";
        var missing = SystemCommand.missing("nbdfuse", "fusermount3", "mkfs.ext4", "fallocate");
        if (missing.isEmpty()) return "";
        return String.join(", ", missing) + ", from Debian's libnbd-bin, fuse3, e2fsprogs and util-linux";
    }

    /** Returns the mount point. */
    Path folder() {
        return folder;
    }

    /** Stops answering requests until the power loss. */
    void hold() {
        disk.hold();
    }

    /** Discards all data that was not synced and refuses all requests. */
    void cutPower() {
        disk.losePower();
    }

    /** Mounts the file system again. No process may have a file of it open. */
    void powerOn() {
        mountAgain();
    }

    /** Makes all writes fail. The file system stops working soon afterwards. */
    void fail() {
        disk.fail(true);
    }

    boolean isFailing() {
        return disk.isFailing();
    }

    /**
     * @param each the additional time of each write and each sync
     */
    void slowDown(Duration each) {
        disk.slowDown(each);
    }

    /** Ends failures and delays. A disk that failed is mounted again, so no process should have a file of it open. */
    void mend() {
        disk.slowDown(Duration.ZERO);
        if (!disk.isFailing()) return;
        unmount(folder);
        disk.fail(false);
        mountAgain();
    }

    /** Fills the file system. */
    void fill() {
        var length = usableBytes();
        for (var part = 0; length >= BLOCK; part++) {
            var name = ballast().resolve("" + part).toString();
            length = SystemCommand.succeeds("fallocate", "-l", "" + length, name) ? usableBytes() : length / 2;
        }
    }

    /** Frees the space again. */
    void clear() {
        SystemCommand.run("rm", "-rf", ballast().toString());
    }

    /** Unmounts the file system, even if it is in use. The image file remains. */
    @Override
    public synchronized void close() {
        if (isClosed) return;
        isClosed = true;
        unmount(folder);
        try {
            hideDevice();
            disk.close();
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot remove the disk of the nodes", failure);
        }
    }

    private void mountAgain() {
        unmount(folder);
        try {
            hideDevice();
            disk.powerOn();
            server = NbdServer.start(disk, socket());
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot mount the disk of the nodes again", failure);
        }
        showDevice();
        mountFolder();
    }

    private void showDevice() {
        try {
            new ProcessBuilder("nbdfuse", device().toString(), "--unix", socket().toString())
                    .redirectErrorStream(true)
                    .redirectOutput(layers.resolve("nbdfuse.log").toFile())
                    .start();
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot start nbdfuse", failure);
        }
        for (var tries = 0; !Files.exists(device()); tries++) {
            if (tries > TRIES_MAX) throw new IllegalStateException("nbdfuse provides no disk; its log is in " + layers);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** The loop device is removed when the file system is unmounted. The file system syncs nothing on its own for ten minutes. */
    private void mountFolder() {
        SystemCommand.run("mount", "-t", "ext4", "-o", "loop,commit=600", device().toString(), folder.toString());
    }

    private void hideDevice() throws IOException {
        unmount(deviceFolder());
        server.close();
        Files.deleteIfExists(socket());
    }

    private long usableBytes() {
        try {
            Files.createDirectories(ballast());
            return Files.getFileStore(folder).getUsableSpace();
        } catch (IOException full) {
            return 0;
        }
    }

    private Path ballast() {
        return folder.resolve("ballast");
    }

    private Path device() {
        return deviceFolder().resolve("disk");
    }

    private Path deviceFolder() {
        return layers.resolve("device");
    }

    private Path socket() {
        return layers.resolve("socket");
    }

    /** Unmounts disks of test processes that were killed. Their requests fail, because no server answers them, so they can be unmounted. */
    private static void removeLeftovers() {
        var devices = DEVICE.matcher(mounts());
        while (devices.find()) {
            if (ProcessHandle.of(Long.parseLong(devices.group(2))).isPresent()) continue;
            var loops = SystemCommand.run("losetup", "-n", "-O", "NAME", "-j", devices.group(1) + "/disk");
            for (var loop : loops.lines().toList())
                mounts().lines()
                        .filter(mount -> mount.startsWith(loop.strip() + ' '))
                        .forEach(mount -> unmount(Path.of(mount.split(" ")[1])));
            unmount(Path.of(devices.group(1)));
        }
    }

    private static String mounts() {
        try {
            return Files.readString(Path.of("/proc/mounts"));
        } catch (IOException unreadable) {
            throw new UncheckedIOException("cannot read /proc/mounts", unreadable);
        }
    }

    /** Forces the operation only if a file is in use for longer than a process needs to end. */
    private static void unmount(Path folder) {
        for (var tries = 0; tries < UNMOUNTS_MAX; tries++) {
            if (!mounts().contains(" " + folder + ' ') || SystemCommand.succeeds("umount", folder.toString())) return;
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        SystemCommand.run("umount", "-l", folder.toString());
    }
}
