package dev.parvi.sharding;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.parvi.core.settings.HeapSettings;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityType;
import java.time.Duration;

/**
 * The settings of sharding and entities, read from {@code parvi.sharding}. The file {@code reference.conf} explains each key.
 *
 * @param shards the number of shards of each entity type; must be the same on all nodes, and can change only while no node runs
 * @param attemptTimeout the maximum time that one attempt waits for its reply
 * @param passivateAfter the idle time after which an entity is removed from memory
 * @param liveEntitiesMax the maximum number of entities of one type in the memory of a node
 * @param snapshotEvery the number of events between two snapshots
 * @param quarantineRetry the time before an entity that cannot be recovered is loaded again
 * @param slowAfter the duration from which a command is logged as slow
 * @param limits the number of outcomes that an entity keeps, and the maximum length of its replies
 */
public record ShardingSettings(
        int shards,
        Duration attemptTimeout,
        Duration passivateAfter,
        int liveEntitiesMax,
        int snapshotEvery,
        Duration quarantineRetry,
        Duration slowAfter,
        CommandPipeline.Limits limits) {
    private static final String PATH = "parvi.sharding";
    /** The key that must have one value in a whole cluster. */
    public static final String SHARDS = PATH + ".shards";

    /** A process is loaded again for its next turn. Those that wait or have ended would otherwise fill the heap. */
    private static final int LIVE_PROCESSES_MAX = 10_000;

    /** Pekko's scheduler refuses delays of more than 248 days. */
    private static final Duration DELAY_MAX = Duration.ofDays(240);

    public ShardingSettings {
        requirePositive("shards", shards);
        requirePositive("attempt-timeout", attemptTimeout.toMillis());
        requirePositive("passivate-after", passivateAfter.toMillis());
        requirePositive("live-entities-max", liveEntitiesMax);
        requirePositive("snapshot-every", snapshotEvery);
        requirePositive("quarantine-retry", quarantineRetry.toMillis());
        requirePositive("slow-after", slowAfter.toMillis());
    }

    /** Reads the settings from the root of a configuration. Throws an exception that names the key if a value is invalid. */
    public static ShardingSettings from(Config root) {
        var config = root.getConfig(PATH);
        return new ShardingSettings(
                config.getInt("shards"),
                config.getDuration("attempt-timeout"),
                config.getDuration("passivate-after"),
                HeapSettings.liveEntitiesMax(root),
                config.getInt("snapshot-every"),
                config.getDuration("quarantine-retry"),
                config.getDuration("slow-after"),
                limits(config));
    }

    Duration idleCheckEvery() {
        return schedulable(passivateAfter.dividedBy(2));
    }

    /** Shortens the delay of a check or a retry, for which it does no harm to come early. */
    static Duration schedulable(Duration delay) {
        return delay.compareTo(DELAY_MAX) < 0 ? delay : DELAY_MAX;
    }

    int liveEntitiesMax(EntityType<?, ?> type) {
        return type.isProcess() ? Math.min(liveEntitiesMax, LIVE_PROCESSES_MAX) : liveEntitiesMax;
    }

    /** Returns a copy with another maximum length for the replies of entities. */
    public ShardingSettings withReplyBytesMax(int bytes) {
        return new ShardingSettings(
                shards,
                attemptTimeout,
                passivateAfter,
                liveEntitiesMax,
                snapshotEvery,
                quarantineRetry,
                slowAfter,
                new CommandPipeline.Limits(limits.outcomesMax(), limits.outcomeAgeMax(), bytes));
    }

    /** Returns whether nodes with these configurations can run in the same cluster, because they have the same number of shards. */
    public static boolean haveSameShards(Config one, Config other) {
        return one.getInt(SHARDS) == other.getInt(SHARDS);
    }

    private static CommandPipeline.Limits limits(Config config) {
        try {
            return new CommandPipeline.Limits(config.getInt("outcomes-max"), config.getDuration("outcome-age-max"));
        } catch (IllegalArgumentException wrong) {
            throw new ConfigException.BadValue(PATH, String.valueOf(wrong.getMessage()));
        }
    }

    private static void requirePositive(String key, long value) {
        if (value <= 0) throw new ConfigException.BadValue(PATH + "." + key, "must be positive, is " + value);
    }
}
