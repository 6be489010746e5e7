package dev.parvi.persistence;

import com.typesafe.config.Config;
import dev.parvi.core.settings.HeapSettings;
import java.time.Duration;

/** The settings under {@code parvi.persistence}. {@code reference.conf} describes them. */
public record PersistenceSettings(
        String store,
        boolean autoMigrate,
        Duration giveUpAfter,
        int queueMax,
        long queueBytesMax,
        int groupMax,
        Duration groupWaitMax,
        int readers,
        int readerQueueMax,
        Duration busyTimeout,
        long walBytesMax,
        boolean verifySnapshots,
        int snapshotsKept) {
    private static final SettingsSection KEYS = new SettingsSection("parvi.persistence");

    public PersistenceSettings {
        KEYS.require(!store.isBlank(), "store", "must name a store, such as sqlite:parvi.db");
        KEYS.require(!giveUpAfter.isNegative(), "give-up-after", "must not be negative");
        KEYS.require(queueMax >= 1, "queue-max", "must be at least 1");
        KEYS.require(queueBytesMax >= 1 << 20, "queue-bytes-max", "must be at least 1MiB");
        KEYS.require(queueBytesMax <= 1 << 29, "queue-bytes-max", "must be at most 512MiB");
        KEYS.require(groupMax >= 1, "group-max", "must be at least 1");
        KEYS.require(!groupWaitMax.isNegative(), "group-wait-max", "must not be negative");
        KEYS.require(groupWaitMax.compareTo(Duration.ofSeconds(1)) <= 0, "group-wait-max", "must be at most 1s");
        KEYS.require(readers >= 1 && readers <= 64, "readers", "must be between 1 and 64");
        KEYS.require(readerQueueMax >= 1, "reader-queue-max", "must be at least 1");
        KEYS.require(busyTimeout.toMillis() >= 1, "busy-timeout", "must be at least 1ms");
        KEYS.require(walBytesMax >= 1 << 20, "wal-bytes-max", "must be at least 1MiB");
        KEYS.require(snapshotsKept >= 1, "snapshots-kept", "must be at least 1");
    }

    /** Reads {@code parvi.persistence}. An invalid value throws an {@link IllegalArgumentException} that names its key. */
    public static PersistenceSettings from(Config config) {
        return new PersistenceSettings(
                KEYS.read(config, "store", Config::getString),
                KEYS.read(config, "auto-migrate", Config::getBoolean),
                KEYS.read(config, "give-up-after", Config::getDuration),
                KEYS.read(config, "queue-max", Config::getInt),
                KEYS.read(
                        config,
                        "queue-bytes-max",
                        (section, key) -> HeapSettings.bytes(section, key, 8, 16 << 20, 64 << 20)),
                KEYS.read(config, "group-max", Config::getInt),
                KEYS.read(config, "group-wait-max", Config::getDuration),
                KEYS.read(config, "readers", Config::getInt),
                KEYS.read(config, "reader-queue-max", Config::getInt),
                KEYS.read(config, "busy-timeout", Config::getDuration),
                KEYS.read(config, "wal-bytes-max", Config::getBytes),
                KEYS.read(config, "verify-snapshots", Config::getBoolean),
                KEYS.read(config, "snapshots-kept", Config::getInt));
    }
}
