package dev.parvi.persistence.cassandra.connection;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.parvi.core.settings.HeapSettings;
import dev.parvi.persistence.SettingsSection;
import dev.parvi.protobuf.text.SavedText;
import java.io.File;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * The settings under {@code parvi.persistence.cassandra}. {@code reference.conf} describes them.
 *
 * @param liveEntitiesMax the entities of one type that a node keeps in memory. The store owns as many
 */
public record CassandraSettings(
        String datacenter,
        String keyspace,
        int replicationFactor,
        Scope scope,
        Login login,
        Tls tls,
        Duration requestTimeout,
        Duration askAnotherAfter,
        Duration connectTimeout,
        Duration resolveTimeout,
        int inFlightMax,
        long appendBytesMax,
        long bucketEventsMax,
        long bucketBytesMax,
        long feedEpochsKept,
        int readers,
        int breakerFailures,
        Duration breakerPause,
        int liveEntitiesMax,
        Growth indexGrowth) {
    private static final SettingsSection KEYS = new SettingsSection("parvi.persistence.cassandra");
    private static final String LIVE_ENTITIES = HeapSettings.LIVE_ENTITIES;
    private static final String TEST_GROWTH = "parvi-test.index-growth";

    public CassandraSettings {
        KEYS.require(
                keyspace.matches("[a-zA-Z]\\w{0,47}"), "keyspace", "must be a word of at most 48 letters and digits");
        KEYS.require(replicationFactor >= 0, "replication-factor", "must not be negative");
        KEYS.require(requestTimeout.toMillis() >= 100, "request-timeout", "must be at least 100ms");
        KEYS.require(askAnotherAfter.toMillis() >= 10, "ask-another-after", "must be at least 10ms");
        KEYS.require(connectTimeout.toMillis() >= 100, "connect-timeout", "must be at least 100ms");
        KEYS.require(
                resolveTimeout.compareTo(requestTimeout) > 0, "resolve-timeout", "must be longer than request-timeout");
        KEYS.require(inFlightMax >= 1, "in-flight-max", "must be at least 1");
        KEYS.require(appendBytesMax >= 1 << 20, "append-bytes-max", "must be at least 1MiB");
        KEYS.require(appendBytesMax <= 8 << 20, "append-bytes-max", "must be at most 8MiB");
        KEYS.require(bucketEventsMax >= 1, "bucket-events-max", "must be at least 1");
        KEYS.require(bucketBytesMax >= 1, "bucket-bytes-max", "must be at least 1");
        KEYS.require(feedEpochsKept >= 60, "feed-epochs-kept", "must be at least 60");
        KEYS.require(readers >= 1 && readers <= 64, "readers", "must be between 1 and 64");
        KEYS.require(breakerFailures >= 1, "breaker.failures", "must be at least 1");
        KEYS.require(breakerPause.toMillis() >= 1, "breaker.pause", "must be at least 1ms");
    }

    /** Reads {@code parvi.persistence.cassandra}. An invalid value throws an {@link IllegalArgumentException} that names its key. */
    public static CassandraSettings from(Config config) {
        return new CassandraSettings(
                KEYS.read(config, "datacenter", Config::getString),
                KEYS.read(config, "keyspace", Config::getString),
                KEYS.read(config, "replication-factor", Config::getInt),
                Scope.of(KEYS.read(config, "scope", Config::getString)),
                login(config),
                new Tls(
                        KEYS.read(config, "tls.enabled", Config::getBoolean),
                        KEYS.read(config, "tls.truststore", Config::getString),
                        KEYS.read(config, "tls.truststore-password", Config::getString),
                        KEYS.read(config, "tls.verify-host", Config::getBoolean)),
                KEYS.read(config, "request-timeout", Config::getDuration),
                KEYS.read(config, "ask-another-after", Config::getDuration),
                KEYS.read(config, "connect-timeout", Config::getDuration),
                KEYS.read(config, "resolve-timeout", Config::getDuration),
                KEYS.read(config, "in-flight-max", Config::getInt),
                KEYS.read(config, "append-bytes-max", Config::getBytes),
                KEYS.read(config, "bucket-events-max", Config::getLong),
                KEYS.read(config, "bucket-bytes-max", Config::getBytes),
                KEYS.read(config, "feed-epochs-kept", Config::getLong),
                KEYS.read(config, "readers", Config::getInt),
                KEYS.read(config, "breaker.failures", Config::getInt),
                KEYS.read(config, "breaker.pause", Config::getDuration),
                liveEntitiesMax(config),
                config.hasPath(TEST_GROWTH)
                        ? new Growth(
                                config.getInt(TEST_GROWTH + ".entries-max"),
                                config.getDuration(TEST_GROWTH + ".interval"))
                        : Growth.USUAL);
    }

    private static int liveEntitiesMax(Config config) {
        try {
            var max = HeapSettings.liveEntitiesMax(config);
            if (max < 1) throw new IllegalArgumentException(LIVE_ENTITIES + " must be at least 1");
            return max;
        } catch (ConfigException wrong) {
            throw new IllegalArgumentException(LIVE_ENTITIES + ": " + wrong.getMessage(), wrong);
        }
    }

    /** The replicas that agree on appends. */
    public enum Scope {
        LOCAL(ConsistencyLevel.LOCAL_SERIAL, ConsistencyLevel.LOCAL_QUORUM),
        GLOBAL(ConsistencyLevel.SERIAL, ConsistencyLevel.QUORUM);

        private final ConsistencyLevel serial;
        private final ConsistencyLevel quorum;

        Scope(ConsistencyLevel serial, ConsistencyLevel quorum) {
            this.serial = serial;
            this.quorum = quorum;
        }

        /** Returns the consistency level of conditions, and of reads that must find every acknowledged append. */
        public ConsistencyLevel serial() {
            return serial;
        }

        /** Returns the consistency level of committed writes, and of reads of rows that are known to exist. */
        public ConsistencyLevel quorum() {
            return quorum;
        }

        private static Scope of(String word) {
            var wanted = List.of(values()).stream()
                    .filter(scope -> scope.name().toLowerCase(Locale.ROOT).equals(word))
                    .findFirst();
            return wanted.orElseThrow(() ->
                    new IllegalArgumentException(KEYS.path() + ".scope is \"" + word + "\": write local or global"));
        }
    }

    /** The credentials. An empty user means no authentication. */
    record Login(String user, String fixedPassword, String file) {
        /** Reads the file each time, if there is one. */
        String password() {
            if (file.isEmpty()) return fixedPassword;
            try {
                return SavedText.read(Path.of(file))
                        .lines()
                        .findFirst()
                        .orElse("")
                        .strip();
            } catch (IOException | InvalidPathException unreadable) {
                throw new IllegalArgumentException(
                        KEYS.path() + ".password-file cannot be read: " + unreadable, unreadable);
            }
        }

        /** Omits the password, because settings are logged. */
        @Override
        public String toString() {
            return user.isEmpty() ? "no user" : user;
        }
    }

    /** The TLS settings of connections. */
    record Tls(boolean enabled, String truststore, String truststorePassword, boolean verifyHost) {
        long changedMillis() {
            return truststore.isEmpty() ? 0 : new File(truststore).lastModified();
        }

        /** Omits the password. */
        @Override
        public String toString() {
            return enabled ? "TLS " + truststore : "no TLS";
        }
    }

    /**
     * When an index is spread over more partitions. All nodes must have the same interval, so only tests change these numbers.
     *
     * @param entriesMax the entries that a partition gets at each width
     */
    public record Growth(int entriesMax, Duration interval) {
        static final Growth USUAL = new Growth(250_000, Duration.ofMinutes(10));
    }

    private static Login login(Config config) {
        var user = KEYS.read(config, "user", Config::getString);
        var password = KEYS.read(config, "password", Config::getString);
        var file = KEYS.read(config, "password-file", Config::getString);
        KEYS.require(file.isEmpty() || password.isEmpty(), "password-file", "and password cannot both be set");
        var login = new Login(user, password, file);
        // Refuses a file that cannot be read.
        var unused = login.password();
        return login;
    }
}
