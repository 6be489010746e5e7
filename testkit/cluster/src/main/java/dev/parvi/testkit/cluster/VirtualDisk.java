package dev.parvi.testkit.cluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * A network block device whose cache can be dropped, to simulate a power loss: {@code kill -9} alone does not show whether a store syncs, because
 * the kernel keeps what the process has written. Written data is safe only after a sync. The device can also fail or be slow. {@code nbdfuse}, a
 * loop device and ext4 make a mounted disk of it. Thread-safe.
 */
final class VirtualDisk implements AutoCloseable {
    private static final int BLOCK = 4_096;
    private static final long POLL_NANOS = 1_000_000;

    private final FileChannel file;
    private final long sizeBytes;
    private final Map<Long, byte[]> unsynced = new HashMap<>();
    private volatile Duration delay = Duration.ZERO;
    private volatile boolean isFailing;
    private volatile boolean isHeld;
    private volatile boolean isOff;

    private VirtualDisk(FileChannel file, long sizeBytes) {
        this.file = file;
        this.sizeBytes = sizeBytes;
    }

    /**
     * @param sizeBytes a multiple of 4 KiB; the file is extended to this size as a sparse file
     */
    static VirtualDisk on(Path file, long sizeBytes) throws IOException {
        var channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
        if (channel.size() < sizeBytes) channel.write(ByteBuffer.allocate(1), sizeBytes - 1);
        return new VirtualDisk(channel, sizeBytes);
    }

    long sizeBytes() {
        return sizeBytes;
    }

    synchronized byte[] read(long offset, int length) throws IOException {
        checkPower();
        var bytes = new byte[length];
        for (var done = 0; done < length; ) {
            var at = offset + done;
            var count = (int) Math.min(length - done, BLOCK - at % BLOCK);
            System.arraycopy(block(at / BLOCK), (int) (at % BLOCK), bytes, done, count);
            done += count;
        }
        return bytes;
    }

    synchronized void write(long offset, byte[] bytes) throws IOException {
        work();
        for (var done = 0; done < bytes.length; ) {
            var at = offset + done;
            var count = (int) Math.min(bytes.length - done, BLOCK - at % BLOCK);
            var block = block(at / BLOCK);
            System.arraycopy(bytes, done, block, (int) (at % BLOCK), count);
            unsynced.put(at / BLOCK, block);
            done += count;
        }
    }

    /** Stores all earlier writes durably. */
    synchronized void sync() throws IOException {
        work();
        save();
    }

    /** Sets the additional time of each write and each sync. */
    void slowDown(Duration each) {
        delay = each;
    }

    /** Sets whether writes and syncs fail. Reads still work. */
    void fail(boolean isToFail) {
        isFailing = isToFail;
    }

    boolean isFailing() {
        return isFailing;
    }

    /** Stops answering requests until the power loss. */
    void hold() {
        isHeld = true;
    }

    /** Discards all data that was not synced. All requests fail until {@link #powerOn}, including those that wait. */
    void losePower() {
        isOff = true;
        synchronized (this) {
            unsynced.clear();
        }
    }

    /** Starts to answer requests again, with the data that was synced. */
    void powerOn() {
        isHeld = false;
        isOff = false;
    }

    @Override
    public synchronized void close() throws IOException {
        if (!isOff) save();
        isOff = true;
        file.close();
    }

    private void save() throws IOException {
        for (var block : unsynced.entrySet()) {
            var from = ByteBuffer.wrap(block.getValue());
            for (var at = block.getKey() * BLOCK; from.hasRemaining(); ) at += file.write(from, at);
        }
        unsynced.clear();
    }

    private byte[] block(long number) throws IOException {
        var cached = unsynced.get(number);
        if (cached != null) return cached;
        var block = ByteBuffer.allocate(BLOCK);
        for (var at = number * BLOCK; block.hasRemaining(); ) {
            var count = file.read(block, at);
            if (count < 0) break;
            at += count;
        }
        return block.array();
    }

    private void work() throws IOException {
        checkPower();
        LockSupport.parkNanos(delay.toNanos());
        checkPower();
        if (isFailing) throw new IOException("the disk fails");
    }

    private void checkPower() throws IOException {
        while (isHeld && !isOff) LockSupport.parkNanos(POLL_NANOS);
        if (isOff) throw new IOException("the disk has no power");
    }
}
