package dev.parvi.runtime.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The keys of Parvi with their defaults, which decide whether a key exists and whether its value is a list. */
public final class KnownSettings {
    /** The roots of the keys of Parvi and its libraries. All others belong to the user's code. */
    static final Set<String> ROOTS = Set.of("parvi", "pekko", "kamon", "kanela", "datastax-java-driver");

    static final String KAFKA = "parvi.kafka.";
    /** The settings of Kafka's own clients. Only Kafka knows their keys, and which values are secret. */
    static final String KAFKA_CLIENT = "parvi.kafka.client";

    /** Their URLs may contain keys. */
    private static final String WEBHOOKS = "parvi.webhooks";

    private final Layer defaults;
    private final SortedSet<String> keys;
    private final List<String> lists;

    /** Reads only {@code reference.conf} of the libraries, and never an {@code application.conf}. */
    KnownSettings() {
        var ofLibraries = ConfigFactory.defaultReferenceUnresolved(KnownSettings.class.getClassLoader());
        this.defaults = new Layer("default", resource("parvi-base.conf").withFallback(ofLibraries));
        this.keys = new TreeSet<>(defaults.parviKeys());
        this.lists = keys.stream().filter(this::isList).toList();
    }

    static Config resource(String name) {
        return ConfigFactory.parseResources(KnownSettings.class.getClassLoader(), name);
    }

    static boolean isOwn(String key) {
        return !ROOTS.contains(ConfigUtil.splitPath(key).get(0));
    }

    public static boolean isSecret(String key) {
        return key.endsWith("password") || key.startsWith(KAFKA_CLIENT) || key.startsWith(WEBHOOKS);
    }

    /** Returns the variable of a key, such as {@code PARVI_HTTP_PORT} for {@code parvi.http.port}. */
    static String variable(String key) {
        return key.replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT);
    }

    Layer defaults() {
        return defaults;
    }

    SortedSet<String> keys() {
        return keys;
    }

    boolean hasKafka() {
        return keys.contains(KAFKA_CLIENT);
    }

    /** Returns whether the value is a text even if it begins with a bracket, as an IPv6 address or a password may. */
    boolean isText(String key) {
        if (key.equals(KAFKA_CLIENT)) return false;
        return key.endsWith("password") || (keys.contains(key) && !lists.contains(key));
    }

    private boolean isList(String key) {
        try {
            return defaults.config().getValue(key) instanceof ConfigList;
        } catch (ConfigException.NotResolved reference) {
            return false;
        }
    }

    /** Throws {@link StartFailure} for a key under {@code parvi} that is no setting. */
    void refuseUnknown(Layer layer) {
        for (var key : layer.parviKeys())
            if (!isKnown(key) && !mayBecomeObject(layer, key)) throw unknown(key, layer.name());
    }

    StartFailure unknown(String key, String origin) {
        return StartFailure.usage(
                "There is no setting " + key + " (" + origin + "); did you mean " + Spelling.nearest(key, keys) + "?");
    }

    boolean isKnown(String key) {
        // Without the connector, its keys are not known.
        if (key.startsWith(KAFKA) && !hasKafka()) return true;
        return keys.contains(key) || lists.contains(key.replaceFirst("\\.\"?\\d+\"?(\\..*)?$", ""));
    }

    /** The keys that a substitution adds are checked when it has been resolved. */
    private boolean mayBecomeObject(Layer layer, String key) {
        if (!(key + ".").equals(KAFKA) && keys.stream().noneMatch(known -> known.startsWith(key + "."))) return false;
        return !layer.config().withOnlyPath(key).isResolved();
    }

    /** Returns real lists for those that are given as {@code [a, b]} in a text, as {@code a, b}, or as {@code key.0} and {@code key.1}. */
    Config listsIn(Config resolved) {
        var converted = ConfigFactory.empty();
        for (var key : lists) {
            var value = resolved.hasPath(key) ? resolved.getValue(key) : null;
            if (value == null || value.valueType() == ConfigValueType.LIST) continue;
            var list = value instanceof ConfigObject ? resolved.getList(key) : list(key, resolved.getString(key));
            converted = converted.withValue(key, list);
        }
        return converted;
    }

    private static ConfigList list(String key, String text) {
        if (text.strip().startsWith("["))
            try {
                return ConfigFactory.parseString("list = " + text).getList("list");
            } catch (ConfigException malformed) {
                throw StartFailure.usage("The value of " + key + " is not a list: " + text + ".");
            }
        var items = Stream.of(text.split(",")).map(String::strip).filter(item -> !item.isEmpty());
        return ConfigValueFactory.fromIterable(items.toList());
    }
}
