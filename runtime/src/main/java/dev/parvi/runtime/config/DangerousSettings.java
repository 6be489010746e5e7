package dev.parvi.runtime.config;

import com.typesafe.config.Config;
import dev.parvi.sharding.ShardingSettings;
import java.util.List;
import java.util.function.Predicate;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.Invalid;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.apache.pekko.cluster.Valid;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Combinations of settings that look harmless but cause a loss of availability or data. A node refuses to start with any of them and
 * reports the reason. Each of them has been observed to fail.
 */
public final class DangerousSettings {
    private static final String CLUSTER = "pekko.cluster.";

    private static final List<Danger> DANGERS = List.of(
            new Danger(
                    CLUSTER + "min-nr-of-members",
                    config -> config.getInt(CLUSTER + "min-nr-of-members") != 1,
                    "must stay 1: with more, shards of a crashed oldest node may never be allocated again"),
            new Danger(
                    "pekko.remote.artery.propagate-harmless-quarantine-events",
                    config -> config.getBoolean("pekko.remote.artery.propagate-harmless-quarantine-events"),
                    "must be off: one unhealthy node can take the whole cluster down"),
            new Danger(
                    CLUSTER + "sharding.remember-entities",
                    config -> config.getBoolean(CLUSTER + "sharding.remember-entities"),
                    "must be off: after a failover every entity would start at once"),
            new Danger(
                    CLUSTER + "sharding.state-store-mode",
                    config -> !config.getString(CLUSTER + "sharding.state-store-mode")
                            .equals("ddata"),
                    "must be ddata: the coordinator's state must not depend on the entity store"),
            new Danger(
                    CLUSTER + "distributed-data.durable.keys",
                    config -> !config.getList(CLUSTER + "distributed-data.durable.keys")
                            .isEmpty(),
                    "must be empty: durable replicated data would be stale after a restart"),
            new Danger(
                    "pekko.actor.allow-java-serialization",
                    config -> config.getBoolean("pekko.actor.allow-java-serialization"),
                    "must be off: anyone who reaches the cluster port could run code"),
            new Danger(
                    CLUSTER + "downing-provider-class",
                    config -> !config.getString(CLUSTER + "downing-provider-class")
                            .equals("org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"),
                    "must name the split-brain resolver: without it, dead nodes are not removed"),
            new Danger(
                    CLUSTER + "split-brain-resolver.active-strategy",
                    config -> !List.of("keep-majority", "static-quorum")
                            .contains(config.getString(CLUSTER + "split-brain-resolver.active-strategy")),
                    "must be keep-majority or static-quorum: the others keep both sides, or stop the healthy one"),
            new Danger(
                    CLUSTER + "down-removal-margin",
                    config -> config.getString(CLUSTER + "down-removal-margin").equals("off"),
                    "must be a time such as 1ms: off means the value of stable-after, not zero"),
            new Danger(
                    CLUSTER + "run-coordinated-shutdown-when-down",
                    config -> !config.getBoolean(CLUSTER + "run-coordinated-shutdown-when-down"),
                    "must be on: a removed node would continue without a cluster"),
            new Danger(
                    CLUSTER + "configuration-compatibility-check.enforce-on-join",
                    config -> !config.getBoolean(CLUSTER + "configuration-compatibility-check.enforce-on-join"),
                    "must be on: nodes with different split-brain settings decide differently"),
            new Danger(
                    CLUSTER + "sharding.use-lease",
                    config -> !config.getString(CLUSTER + "sharding.use-lease").isEmpty(),
                    "must be empty: leases per shard block shard handoff, and the store already provides fencing"),
            new Danger(
                    CLUSTER + "singleton.use-lease",
                    config -> !config.getString(CLUSTER + "singleton.use-lease").isEmpty(),
                    "must be empty: the store already provides fencing, and a lost lease stops every shard"),
            new Danger(
                    "pekko.persistence.journal.plugin",
                    config -> !config.getString("pekko.persistence.journal.plugin")
                            .equals("parvi.journal"),
                    "must be parvi.journal: other journals let two owners of an entity both acknowledge commands"),
            new Danger(
                    "parvi.journal.replay-filter.mode",
                    config -> config.hasPath("parvi.journal.replay-filter.mode")
                            && !config.getString("parvi.journal.replay-filter.mode")
                                    .equals("fail"),
                    "must be fail: every other mode silently drops acknowledged events"),
            new Danger(
                    "parvi.node.failure.unstable-after",
                    config -> config.getDuration("parvi.node.failure.unstable-after")
                                    .compareTo(config.getDuration("parvi.node.failure.stable-after")
                                            .plusSeconds(10))
                            < 0,
                    "must be at least 10s longer than parvi.node.failure.stable-after:"
                            + " the resolver would decide before the store can"),
            new Danger(
                    "parvi.node.failure.acceptable-pause",
                    config -> config.getDuration("parvi.node.failure.acceptable-pause")
                                    .compareTo(config.getDuration("parvi.node.failure.heartbeat")
                                            .multipliedBy(3))
                            < 0,
                    "must be at least three times parvi.node.failure.heartbeat: two late heartbeats must not count as a crash"));

    private DangerousSettings() {}

    /** Throws {@link StartFailure} that names the first dangerous setting and the reason. */
    public static void refuse(Config config) {
        for (var danger : DANGERS) {
            if (danger.isPresent().test(config)) throw StartFailure.usage(danger.key() + " " + danger.reason() + ".");
        }
    }

    /** Returns the checked keys, for the documentation test. */
    static List<String> keys() {
        return DANGERS.stream().map(Danger::key).toList();
    }

    private record Danger(String key, Predicate<Config> isPresent, String reason) {}

    /**
     * Refuses a joining node whose number of shards differs from that of the cluster. Only a comparison of both configurations can detect
     * this. Two such nodes would forward the same command to each other endlessly. Pekko creates this class by its name in the
     * configuration.
     */
    static final class SameShards extends JoinConfigCompatChecker {
        private static final Seq<String> KEYS = seq(ShardingSettings.SHARDS);

        @Override
        public Seq<String> requiredKeys() {
            return KEYS;
        }

        @Override
        public ConfigValidation check(Config joining, Config cluster) {
            return ShardingSettings.haveSameShards(joining, cluster)
                    ? (ConfigValidation) Valid.getInstance()
                    : new Invalid(seq(ShardingSettings.SHARDS + " differs"));
        }

        private static Seq<String> seq(String only) {
            return CollectionConverters.asScala(List.of(only)).toList();
        }
    }
}
