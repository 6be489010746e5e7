package dev.parvi.http.admission;

/** Memory that requests share. A request that has it alone may exceed it, so that each can succeed in the end. Thread-safe. */
public final class ByteBudget {
    private final long bytesMax;
    private long taken;

    public ByteBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public Part part() {
        return new Part();
    }

    /** What one request has taken. */
    public final class Part {
        private long bytes;
        private boolean isReleased;

        /** Returns false, and takes nothing, if there is no room. */
        public boolean tryGrow(long more) {
            synchronized (ByteBudget.this) {
                if (isReleased || (taken + more > bytesMax && taken > bytes)) return false;
                taken += more;
                bytes += more;
                return true;
            }
        }

        /** Repeated calls have no effect. */
        public void release() {
            synchronized (ByteBudget.this) {
                taken -= bytes;
                bytes = 0;
                isReleased = true;
            }
        }
    }
}
