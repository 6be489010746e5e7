package dev.parvi.sharding;

import java.util.ArrayList;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Collects the commands and replies for one other node, and sends them in batches. A batch never waits for a timer: it has what was added
 * while the threads of the node were busy with earlier tasks. This class is thread-safe.
 */
final class NodeLink {
    /** Half of the smallest frame that nodes accept. A longer item is sent alone. */
    private static final int BYTES_MAX = 128 * 1024;

    private final Queue<Sized> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isDue = new AtomicBoolean();
    private final String node;
    private final Executor threads;
    private final Consumer<CallBatch> receiver;

    private volatile boolean isClosed;

    NodeLink(String node, Executor threads, Consumer<CallBatch> receiver) {
        this.node = node;
        this.threads = threads;
        this.receiver = receiver;
    }

    /** Returns the name of the node for clients. */
    String node() {
        return node;
    }

    /** Marks the node as one that gets no new commands. Replies are still sent. */
    void close() {
        isClosed = true;
    }

    boolean isClosed() {
        return isClosed;
    }

    void send(CallBatch.Item item) {
        waiting.add(new Sized(item, item.bytes()));
        if (!isDue.get() && isDue.compareAndSet(false, true)) threads.execute(this::flush);
    }

    private synchronized void flush() {
        isDue.set(false);
        var items = new ArrayList<CallBatch.Item>();
        var bytes = 0L;
        for (var next = waiting.poll(); next != null; next = waiting.poll()) {
            if (bytes + next.bytes() > BYTES_MAX && !items.isEmpty()) {
                receiver.accept(new CallBatch(items));
                items = new ArrayList<>();
                bytes = 0;
            }
            items.add(next.item());
            bytes += next.bytes();
        }
        if (!items.isEmpty()) receiver.accept(new CallBatch(items));
    }

    /** The sender's thread measures an item, so that a malformed one fails there and not with its whole batch. */
    private record Sized(CallBatch.Item item, int bytes) {}
}
