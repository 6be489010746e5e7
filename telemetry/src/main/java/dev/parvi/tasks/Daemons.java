package dev.parvi.tasks;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates named threads that do not keep the JVM alive. */
public final class Daemons {
    private Daemons() {}

    /** Returns a thread that is not started yet. It inherits no thread-local values, because a pool may grow on a thread of the user's code. */
    public static Thread of(String name, Runnable work) {
        var thread = new Thread(null, work, name, 0, false);
        // Newer JDKs would not pass the class loader on either.
        thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
        thread.setDaemon(true);
        return thread;
    }

    /** Returns a factory whose threads all have this name. */
    public static ThreadFactory named(String name) {
        return work -> of(name, work);
    }

    /** Returns a factory whose threads have this name and a number from 1. */
    public static ThreadFactory numbered(String name) {
        var number = new AtomicInteger();
        return work -> of(name + "-" + number.incrementAndGet(), work);
    }
}
