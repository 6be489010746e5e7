package dev.parvi.runtime.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.parvi.core.workers.Worker;
import dev.parvi.entity.EntityType;
import dev.parvi.http.tls.TlsFolder;
import dev.parvi.http.tls.TlsSettings;
import dev.parvi.protobuf.schema.Retention;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings under {@code parvi.node}. This module's {@code reference.conf} describes the keys, and the effects of values that are too
 * low or too high.
 *
 * @param outboundHost the local address for connections to other nodes; if it is empty, the machine chooses one
 * @param peerTls the certificates for TLS between nodes; null if this traffic is not encrypted
 * @param managementNames the host names by which the management port may be called, in addition to addresses and {@code localhost}
 */
public record NodeSettings(
        String name,
        String cluster,
        Path data,
        List<Path> entityFolders,
        List<String> acceptedChanges,
        List<String> removedConsumers,
        LogStyle log,
        String host,
        int port,
        BindSettings bound,
        String restoredStore,
        String outboundHost,
        String managementHost,
        int managementPort,
        List<String> managementNames,
        TlsSettings managementTls,
        @Nullable TlsFolder peerTls,
        FormationSettings formation,
        Duration readinessTimeout,
        Duration readinessTolerance,
        Duration starvedAfter,
        Duration drainNotice,
        Duration drainRequests,
        boolean runsConsumers,
        int consumerWorkers,
        ServiceSettings service) {

    static final String AT = "parvi.node.";

    public static final String SHORTENED_KEEP = AT + "shortened-keep";

    private static final String ROLES = "pekko.cluster.roles";
    private static final String ARTERY = "pekko.remote.artery.";
    private static final String FRAME_SIZE = ARTERY + "advanced.maximum-frame-size";
    private static final int FRAMES_IN_MEMORY = 16;

    public NodeSettings {
        requirePort("port", port);
        requirePort("management.port", managementPort);
        require(!data.toString().isBlank(), "data", "must name a folder");
        require(!host.isBlank(), "host", "must not be empty");
        require(
                isUrlHost(host),
                "host",
                "must be an address, or a name of letters, digits, hyphens and dots, but is \"" + host + '"');
        require(!managementHost.isBlank(), "management.host", "must not be empty");
        requirePositive("readiness.timeout", readinessTimeout);
        requirePositive("readiness.tolerance", readinessTolerance);
        requirePositive("liveness.starved-after", starvedAfter);
        requirePositive("drain.requests", drainRequests);
        require(!drainNotice.isNegative(), "drain.notice", "must not be negative");
        require(consumerWorkers == 4 || consumerWorkers == 16, "consumer-workers", "must be 4 or 16");
        managementNames = List.copyOf(managementNames);
        entityFolders = List.copyOf(entityFolders);
        acceptedChanges = List.copyOf(acceptedChanges);
        removedConsumers = List.copyOf(removedConsumers);
    }

    /** Reads the settings. Throws {@link StartFailure} that names the invalid key. */
    public static NodeSettings from(Config config) {
        return reading(() -> new NodeSettings(
                config.getString(AT + "name"),
                config.getString(AT + "cluster"),
                Path.of(config.getString(AT + "data")),
                config.getStringList(AT + "entities").stream().map(Path::of).toList(),
                config.getStringList(AT + "accepted-changes"),
                removedConsumers(config),
                LogStyle.of(config.getString(AT + "log")),
                config.getString(AT + "host"),
                config.getInt(AT + "port"),
                BindSettings.from(config),
                config.getString(AT + "restored-store"),
                config.getString("pekko.remote.artery.advanced.tcp.outbound-client-hostname"),
                config.getString(AT + "management.host"),
                config.getInt(AT + "management.port"),
                config.getStringList(AT + "management.names"),
                TlsSettings.from(config, AT + "management.tls"),
                // Also checks the files, because the actor system would only log a mistake.
                openPeerTls(config),
                FormationSettings.from(config),
                config.getDuration(AT + "readiness.timeout"),
                config.getDuration(AT + "readiness.tolerance"),
                config.getDuration(AT + "liveness.starved-after"),
                config.getDuration(AT + "drain.notice"),
                config.getDuration(AT + "drain.requests"),
                runsConsumers(config),
                config.getInt(AT + "consumer-workers"),
                ServiceSettings.from(config)));
    }

    /** Returns the certificates for the traffic between nodes. Throws an exception that names the setting and the wrong file. */
    private static @Nullable TlsFolder openPeerTls(Config config) {
        var key = AT + "tls.folder";
        var folder = config.getString(key);
        if (folder.isEmpty()) return null;
        try {
            return TlsFolder.openWithAuthorities(Path.of(folder));
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(key + ": " + wrong.getMessage(), wrong);
        }
    }

    /** Returns the time limit of the warm-up, which is zero if there is none. */
    public static Duration warmUp(Config config) {
        return reading(() -> {
            var limit = config.getDuration(AT + "warm-up");
            require(!limit.isNegative(), "warm-up", "must not be negative");
            return limit;
        });
    }

    /** Reads this setting alone, for commands that start no node. */
    public static List<String> removedConsumers(Config config) {
        return reading(() -> config.getStringList(AT + "removed-consumers"));
    }

    /** Returns the retention of the types whose {@code keep} a test has shortened, by their names. */
    public static Map<String, Retention> shortenedKeep(Config config, List<EntityType<?, ?>> types) {
        var shortened = new HashMap<String, Retention>();
        for (var each : reading(() -> config.getStringList(SHORTENED_KEEP)))
            try {
                var parts = each.split("\\s*=\\s*", 2);
                var type = types.stream()
                        .filter(known -> parts.length == 2 && known.name().equals(parts[0]))
                        .findFirst()
                        .orElseThrow(() ->
                                new IllegalArgumentException("write an entity type and a time, such as \"car=2s\""));
                shortened.put(
                        type.name(),
                        type.retention()
                                .shortened(
                                        Objects.requireNonNullElse(Retention.parse("keep", parts[1]), Duration.ZERO)));
            } catch (IllegalArgumentException wrong) {
                throw StartFailure.usage(
                        SHORTENED_KEEP + " cannot have \"" + each + "\": " + sentence(wrong.getMessage()));
            }
        return shortened;
    }

    public static boolean runsConsumers(Config config) {
        return reading(() -> config.getBoolean(AT + "consumers"));
    }

    /** Reads the settings of any module. Throws {@link StartFailure} instead of the exception of the module for an invalid value. */
    public static <T> T reading(Supplier<T> settings) {
        try {
            return settings.get();
        } catch (ConfigException | IllegalArgumentException e) {
            throw StartFailure.usage("A setting is wrong: " + sentence(e.getMessage()));
        }
    }

    /**
     * Returns the configuration for the actor system: the given one, and the settings for Pekko that are derived from it.
     *
     * @param frameBytes the maximum length of a message to another node. Pekko keeps buffers of this length outside the heap, about one for
     *     each thread that sends, so a small heap limits it
     */
    public Config forActorSystem(Config config, long frameBytes) {
        var derived = formation.derived();
        derived.put(
                "pekko.coordinated-shutdown.phases.before-service-unbind.timeout",
                drainNotice.plus(Worker.STOP_MAX).plusSeconds(5));
        derived.put("pekko.coordinated-shutdown.phases.service-unbind.timeout", drainRequests.plusSeconds(5));
        var affordable = Math.min(frameBytes, Runtime.getRuntime().maxMemory() / FRAMES_IN_MEMORY);
        derived.put(FRAME_SIZE, Math.max(affordable, config.getBytes(FRAME_SIZE)));
        if (peerTls != null) {
            derived.put(ARTERY + "transport", "tls-tcp");
            derived.put(ARTERY + "ssl.ssl-engine-provider", PeerTls.class.getName());
        }
        return ConfigFactory.parseMap(derived, "derived from parvi.node").withFallback(config);
    }

    /** Returns the configuration with additional roles of the node in the cluster. */
    public static Config withRoles(Config config, List<String> roles) {
        var all = new ArrayList<>(config.getStringList(ROLES));
        all.addAll(roles);
        return config.withValue(ROLES, ConfigValueFactory.fromIterable(all));
    }

    /** Returns the first line of a message, with one full stop at its end. */
    public static String sentence(@Nullable String message) {
        var line = String.valueOf(message)
                .lines()
                .findFirst()
                .orElse("no reason was given")
                .strip();
        return line.endsWith(".") ? line : line + ".";
    }

    /**
     * Returns whether the host can be part of a URI, because the other nodes find this one by a URI. Java refuses hosts with an underscore.
     */
    private static boolean isUrlHost(String host) {
        try {
            return new URI("pekko://parvi@" + Ports.hostAndPort(host, 1)).getHost() != null;
        } catch (URISyntaxException | IllegalArgumentException e) {
            return false;
        }
    }

    private static void requirePort(String key, int port) {
        require(port >= 0 && port <= 65535, key, "must be a port between 0 and 65535, but is " + port);
    }

    static void requirePositive(String key, Duration value) {
        require(!value.isNegative() && !value.isZero(), key, "must be longer than zero");
    }

    static void require(boolean holds, String key, String rule) {
        if (!holds) throw StartFailure.usage(AT + key + " " + rule + ".");
    }

    /** The format of log lines. */
    public enum LogStyle {
        AUTO,
        HUMAN,
        JSON;

        static LogStyle of(String name) {
            for (var style : values()) {
                if (style.name().toLowerCase(Locale.ROOT).equals(name)) return style;
            }
            throw StartFailure.usage(AT + "log must be auto, human or json, but is \"" + name + "\".");
        }
    }

    /** Returns the settings of a node for samples or tests, which serves batches unless they are turned off. */
    public static Config withBatches(Config config) {
        var key = "parvi.http.batches";
        return config.getString(key).equals("auto")
                ? config.withValue(key, ConfigValueFactory.fromAnyRef("on"))
                : config;
    }
}
