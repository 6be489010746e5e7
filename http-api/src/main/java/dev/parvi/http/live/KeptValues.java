package dev.parvi.http.live;

import java.util.IdentityHashMap;
import java.util.Map;
import org.apache.pekko.util.ByteString;

/** Bounds the memory of the values that streams keep to notice a change. Streams that share a read pay for it once. Thread-safe. */
final class KeptValues {
    private final long bytesMax;
    private final Map<ByteString, Integer> users = new IdentityHashMap<>();
    private long bytes;

    KeptValues(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns false if there is no room. A value alone always has room. */
    synchronized boolean tryKeep(ByteString value) {
        if (!users.containsKey(value)) {
            if (bytes > 0 && bytes + value.size() > bytesMax) return false;
            bytes += value.size();
        }
        users.merge(value, 1, Integer::sum);
        return true;
    }

    synchronized void release(ByteString value) {
        if (users.merge(value, -1, (count, less) -> count == 1 ? null : count + less) == null) bytes -= value.size();
    }
}
