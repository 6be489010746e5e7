package dev.parvi.http.admission;

import java.util.HashMap;
import java.util.Map;

/**
 * Bytes or places that callers share. The more a caller holds, the more must be free for it to get more, so some room is left for other callers.
 * These are the dynamic thresholds that Choudhury and Hahne have described for the buffers of switches. Thread-safe.
 */
public final class SharedBudget {
    /** One caller alone gets eight ninths. */
    private static final int HELD_PER_FREE = 8;

    private final long max;
    private final Map<Object, Long> held = new HashMap<>();
    private long taken;

    public SharedBudget(long max) {
        this.max = max;
    }

    private boolean hasRoom(Object caller, long more) {
        return taken + more <= max && held.getOrDefault(caller, 0L) / HELD_PER_FREE < max - taken;
    }

    public Part part(Object caller) {
        return new Part(caller);
    }

    /** What one request has taken. */
    public final class Part {
        private final Object caller;
        private long size;
        private boolean isReleased;

        private Part(Object caller) {
            this.caller = caller;
        }

        /** Returns false, and takes nothing, if there is no room. A request that has the budget alone may exceed it, so each can succeed in the end. */
        public boolean tryGrow(long more) {
            synchronized (SharedBudget.this) {
                if (isReleased || (taken > size && !hasRoom(caller, more))) return false;
                taken += more;
                size += more;
                held.merge(caller, more, Long::sum);
                return true;
            }
        }

        /** Gives back some of what the request has taken. */
        public void shrink(long less) {
            synchronized (SharedBudget.this) {
                var freed = Math.min(less, size);
                taken -= freed;
                size -= freed;
                held.computeIfPresent(caller, (same, before) -> before == freed ? null : before - freed);
            }
        }

        /** Repeated calls have no effect. */
        public void release() {
            synchronized (SharedBudget.this) {
                shrink(size);
                isReleased = true;
            }
        }
    }
}
