package dev.parvi.core.process;

/**
 * The thread of one attempt of a step. It notices if the code catches an interrupt. Such code may return a value that means "failed", so its return
 * value does not count as a result. Code that is blocked on a socket never sees the interrupt, so its late result still counts. Not for applications.
 */
public final class StepThread extends Thread {
    private volatile boolean wasInterrupted;
    private boolean hasRestoredFlag;

    /** Creates a daemon that inherits the class loader, but no thread-local values. */
    public StepThread(String name, Runnable code) {
        super(null, code, name, 0, false);
        setContextClassLoader(Thread.currentThread().getContextClassLoader());
        setDaemon(true);
    }

    /**
     * Returns whether the code on this thread has caught its interrupt. Code that catches an {@link InterruptedException} leaves the flag cleared, or
     * sets it again itself.
     */
    static boolean hasCaughtInterrupt() {
        return Thread.currentThread() instanceof StepThread thread
                && thread.wasInterrupted
                && (thread.hasRestoredFlag || !thread.isInterrupted());
    }

    @Override
    public void interrupt() {
        if (!equals(Thread.currentThread())) wasInterrupted = true;
        else if (wasInterrupted && !isCalledByCompletedWait()) hasRestoredFlag = true;
        super.interrupt();
    }

    /**
     * Returns whether {@code java.util.concurrent} is setting the flag. An uninterruptible wait, such as {@code join} or {@code lock}, sets the flag
     * again, but only after it has got what it waited for. The code has then not caught the interrupt.
     */
    private static boolean isCalledByCompletedWait() {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .dropWhile(StepThread.class.getName()::equals)
                        .findFirst())
                .filter(caller -> caller.startsWith("java.util.concurrent."))
                .isPresent();
    }
}
