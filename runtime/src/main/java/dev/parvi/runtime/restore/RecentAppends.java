package dev.parvi.runtime.restore;

import dev.parvi.protobuf.EventRecord;
import dev.parvi.sharding.ShardedEntities;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the appends of this node that would show a loss. A database loses its newest commits, and acknowledges nothing while it is replaced. So the
 * last append before each silence is chosen. Concurrent appends can be acknowledged in another order than they were committed, so all of the latest
 * ones are chosen when another server answers.
 *
 * <p>A quick restore on the same server causes no silence, and later appends succeed. But its copy is older than the previous check, so the
 * last append of that check is chosen once more. Thread-safe.
 */
final class RecentAppends implements ShardedEntities.EventListener {
    private static final int LATEST_MAX = 1_024;
    private static final int DUE_MAX = 4 * LATEST_MAX;

    private final long silenceNanos;
    private final LongSupplier serverChanges;
    private final LongSupplier nanos;
    private final ArrayDeque<Acknowledged> latest = new ArrayDeque<>();
    private final Set<Acknowledged> due = new LinkedHashSet<>();
    private @Nullable Acknowledged lastOfPreviousCheck;
    private long server;
    private long lastNanos;

    /** @param silence each longer pause between two appends costs a read */
    RecentAppends(Duration silence, LongSupplier serverChanges, LongSupplier nanos) {
        this.silenceNanos = silence.toNanos();
        this.serverChanges = serverChanges;
        this.nanos = nanos;
    }

    @Override
    public void onStored(String type, String entity, long revision, EventRecord event) {
        add(new Acknowledged(entity, revision, event.getTimeMillis()));
    }

    synchronized void add(Acknowledged append) {
        noticeServer();
        var now = nanos.getAsLong();
        if (now - lastNanos > silenceNanos) chooseLast();
        lastNanos = now;
        if (latest.size() == LATEST_MAX) latest.removeFirst();
        latest.addLast(append);
    }

    /** Returns the appends to look for now. They remain due until {@link #onFound}. */
    synchronized List<Acknowledged> due() {
        noticeServer();
        if (lastOfPreviousCheck != null) choose(lastOfPreviousCheck);
        lastOfPreviousCheck = latest.peekLast();
        chooseLast();
        return List.copyOf(due);
    }

    /** @param serverChanges the number before the search. If it has changed, the append may have been found on the old server */
    synchronized void onFound(Acknowledged found, long serverChanges) {
        if (this.serverChanges.getAsLong() == serverChanges) due.remove(found);
    }

    synchronized @Nullable Acknowledged last() {
        return latest.peekLast();
    }

    synchronized void clear() {
        latest.clear();
        due.clear();
        lastOfPreviousCheck = null;
    }

    private void noticeServer() {
        var current = serverChanges.getAsLong();
        if (current != server) latest.forEach(this::choose);
        server = current;
    }

    private void chooseLast() {
        if (!latest.isEmpty()) choose(latest.getLast());
    }

    private void choose(Acknowledged append) {
        if (due.size() < DUE_MAX) due.add(append);
    }
}
