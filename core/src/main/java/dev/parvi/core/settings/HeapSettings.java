package dev.parvi.core.settings;

import com.typesafe.config.Config;

/** Reads the settings whose value {@code auto} follows from the size of the heap. */
public final class HeapSettings {
    public static final String LIVE_ENTITIES = "parvi.sharding.live-entities-max";

    /** Entities get at most half of the heap, so it is full before there are this many. */
    private static final int HEAP_BYTES_PER_ENTITY = 4 << 10;

    private HeapSettings() {}

    /** A store can be opened without the settings of sharding. */
    public static int liveEntitiesMax(Config root) {
        return !root.hasPath(LIVE_ENTITIES) || isAuto(root, LIVE_ENTITIES)
                ? Math.clamp(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_ENTITY, 1, Integer.MAX_VALUE)
                : root.getInt(LIVE_ENTITIES);
    }

    /** Returns a size, which for {@code auto} is a part of the heap within these bounds. The lower bound counts first. */
    public static long bytes(Config config, String key, int heapDivisor, long min, long max) {
        return isAuto(config, key)
                ? Math.max(min, Math.min(max, Runtime.getRuntime().maxMemory() / heapDivisor))
                : config.getBytes(key);
    }

    private static boolean isAuto(Config config, String key) {
        return config.getValue(key).unwrapped().equals("auto");
    }
}
