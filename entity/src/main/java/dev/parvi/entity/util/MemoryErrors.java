package dev.parvi.entity.util;

/**
 * Records which thread has got an {@link OutOfMemoryError} from the code of an author. The engine turns that error into an outcome long before the
 * call returns to the node, which decides on a quarantine.
 */
public final class MemoryErrors {
    private static final int CAUSES_MAX = 8;
    private static final ThreadLocal<boolean[]> HAS_FAILED = ThreadLocal.withInitial(() -> new boolean[1]);

    private MemoryErrors() {}

    /** Call it with each failure of such code, on the thread that has run it. After a {@link #take} on that thread, it allocates nothing. */
    public static void note(Throwable failure) {
        var cause = failure;
        for (var depth = 0; cause != null && depth < CAUSES_MAX; depth++, cause = cause.getCause())
            if (cause instanceof OutOfMemoryError) HAS_FAILED.get()[0] = true;
    }

    /** Returns whether this thread has got such an error since its last call of this method. */
    public static boolean take() {
        var flag = HAS_FAILED.get();
        var hasFailed = flag[0];
        flag[0] = false;
        return hasFailed;
    }
}
