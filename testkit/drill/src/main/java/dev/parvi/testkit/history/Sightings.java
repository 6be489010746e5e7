package dev.parvi.testkit.history;

import dev.parvi.entity.util.ShownRevision;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The revisions that one subscriber received, in order. For use by one writing thread. An event takes eight bytes, and as much again if its
 * key is known. A stream that is resumed after a failure continues the same record.
 */
public final class Sightings {
    private final String reader;
    private final String entity;
    private final long firstRevision;
    private long[] revisions = new long[16];
    private int size;
    private final List<String> keys = new ArrayList<>(0);
    private boolean ranToTheEnd;

    Sightings(String reader, String entity, long firstRevision) {
        if (firstRevision < 1) throw new IllegalArgumentException("a stream begins at revision 1 at the earliest");
        this.reader = reader;
        this.entity = entity;
        this.firstRevision = new ShownRevision(firstRevision).place();
    }

    /** Records the next event. */
    public synchronized void saw(long revision) {
        if (size == revisions.length) revisions = Arrays.copyOf(revisions, 2 * size);
        revisions[size++] = new ShownRevision(revision).place();
    }

    /** Records the next event with the idempotency key of its command. */
    public synchronized void saw(long revision, String key) {
        while (keys.size() < size) keys.add("");
        keys.add(key);
        saw(revision);
    }

    /** Records that the stream ran until all stored events should have arrived. Later ones count as missing only after this call. */
    public synchronized void ranToTheEnd() {
        ranToTheEnd = true;
    }

    public String reader() {
        return reader;
    }

    /** Returns the entity's type and id, joined by a slash, as in the store. */
    public String entity() {
        return entity;
    }

    public long firstRevision() {
        return firstRevision;
    }

    /** Returns the revisions in the order of their arrival. */
    public synchronized long[] revisions() {
        return Arrays.copyOf(revisions, size);
    }

    synchronized int size() {
        return size;
    }

    /** Returns the key of the event at this index, or an empty string if it is unknown. */
    public synchronized String key(int index) {
        return index < keys.size() ? keys.get(index) : "";
    }

    /** Returns whether the stream ran until all stored events should have arrived. */
    public synchronized boolean isComplete() {
        return ranToTheEnd;
    }

    @Override
    public String toString() {
        return "the stream of " + entity + " to " + reader;
    }
}
