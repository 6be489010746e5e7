package dev.parvi.sharding.threads;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;

/** The settings of the pools, which Pekko creates before anything else reads the configuration. */
final class ThreadSettings {
    private static final String THREADS_MAX = "parvi.sharding.threads-max";

    private ThreadSettings() {}

    /** Returns the maximum number of entity threads, including those that long calls occupy. */
    static int threadsMax(Config root) {
        var threads = root.getInt(THREADS_MAX);
        if (threads <= 0) throw new ConfigException.BadValue(THREADS_MAX, "must be positive, is " + threads);
        return threads;
    }
}
