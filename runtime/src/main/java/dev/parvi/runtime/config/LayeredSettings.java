package dev.parvi.runtime.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import dev.parvi.entity.text.Passwords;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The settings of a node in order of precedence: command line, environment, file, overlay, defaults. Provides the source of each value, and
 * refuses unknown keys.
 */
public final class LayeredSettings {
    private static final String COMMAND_LINE = "command line";
    private static final String APPLICATION = "application";
    private static final Set<String> OVERLAYS = new TreeSet<>(Set.of("local", "production", "test"));
    private static final String OVERLAY_KEY = "parvi.node.overlay";
    private static final String HTTP_ATTEMPT = "parvi.http.attempt-timeout";
    private static final String SHARDING_ATTEMPT = "parvi.sharding.attempt-timeout";
    private static final String URI_BYTES = "parvi.http.uri-bytes-max";
    private static final String ID_BYTES = "parvi.http.id-bytes-max";
    /** The value that Kubernetes gives to {@code NAME_PORT} for each service. */
    private static final Pattern SERVICE_LINK = Pattern.compile("(tcp|udp|sctp)://.*");

    private static final Pattern SUBSTITUTION = Pattern.compile("\\$\\{\\??([^}]+)}");

    private final Given given;
    private final List<Layer> layers;
    private final Config effective;

    private LayeredSettings(Given given, List<Layer> layers) {
        this.given = given;
        this.layers = layers;
        var all = layers.stream().map(Layer::config).reduce(ConfigFactory.empty(), Config::withFallback);
        var asGiven = resolved(all);
        var lists = given.known().listsIn(asGiven);
        this.effective = lists.isEmpty() ? asGiven : resolved(lists.withFallback(all));
    }

    /**
     * Resolves references to system properties, because defaults of libraries contain some. System properties are not settings, so the
     * result does not include them.
     */
    private static Config resolved(Config all) {
        var properties = ConfigFactory.systemProperties();
        var unrelated = new ArrayList<>(properties.root().keySet());
        unrelated.removeAll(all.root().keySet());
        var effective = all;
        for (var name : unrelated)
            effective = effective.withFallback(properties.withOnlyPath(ConfigUtil.quoteString(name)));
        effective = effective.resolve();
        for (var name : unrelated) effective = effective.withoutPath(ConfigUtil.quoteString(name));
        return effective;
    }

    /** Reads all layers. Throws {@link StartFailure} for an unreadable file and for an unknown key. */
    public static LayeredSettings of(
            Map<String, String> environment, List<Path> files, Map<String, String> commandLine) {
        return of(COMMAND_LINE, environment, files, commandLine);
    }

    /** Reads the layers of a node inside an application, whose settings take the place of the command line. */
    public static LayeredSettings embedded(Map<String, String> environment, List<Path> files, Map<String, ?> settings) {
        var layers = of(APPLICATION, environment, files, settings);
        layers.refuseKafka("add the dependency dev.parvi:parvi-kafka");
        if (layers.isChosen("parvi.node.entities"))
            throw StartFailure.usage(
                    "parvi.node.entities has no effect inside an application: pass the entities to the builder.");
        if (layers.hosting().servesOperators()) return layers;
        if (!NodeSettings.reading(() -> FormationSettings.from(layers.effective))
                .isLocal())
            throw StartFailure.usage("With parvi.node.formation, nodes find each other through their management ports:"
                    + " set parvi.node.management.host or parvi.node.management.port.");
        return layers.withFirst(new Layer("default", with("parvi.node.management.port", "0", "default")));
    }

    private static LayeredSettings of(
            String origin, Map<String, String> environment, List<Path> files, Map<String, ?> settings) {
        var known = new KnownSettings();
        var warnings = new ArrayList<String>();
        var own = new ArrayList<Layer>();
        own.add(fromSettings(origin, settings, known));
        own.add(fromEnvironment(environment, known));
        files.forEach(file -> own.add(FileSettings.read(file, warnings::add)));
        var given = new Given(
                origin, Map.copyOf(settings), Map.copyOf(environment), own, known, warnings, new ArrayList<>());

        var stray = given.stray();
        own.forEach(known::refuseUnknown);
        own.forEach(stray::refuseIn);
        warnings.addAll(stray.inVariables(environment));
        warnings.addAll(stray.inApplicationConf(LayeredSettings.class.getClassLoader()));
        // The system properties of an application are its own.
        if (origin.equals(COMMAND_LINE)) {
            warnings.addAll(stray.inSystemProperties(System.getProperties().stringPropertyNames()));
            var usual = System.getProperty("config.file");
            if (usual != null) warnings.addAll(stray.inConfigFile(new File(usual)));
        }
        try {
            var small = withOverlay(given, given.has(OVERLAY_KEY) ? overlayOf(given) : "local");
            for (var key : new Layer("", small.effective).parviKeys())
                if (!known.isKnown(key)) throw known.unknown(key, small.origin(key));
            var isChosen = small.isChosen(ClusterSizeSettings.STABLE_AFTER);
            return (isChosen ? small : small.grown(own.size()))
                    .withTypedSettings()
                    .withAttemptTimeout()
                    .withUriLimit();
        } catch (ConfigException e) {
            throw StartFailure.usage("The settings cannot be resolved: " + e.getMessage() + ".");
        }
    }

    /** Resolves all settings, because the name may be a substitution. */
    private static String overlayOf(Given given) {
        var name = withOverlay(given, "local").effective.getString(OVERLAY_KEY);
        if (OVERLAYS.contains(name)) return name;
        throw StartFailure.usage(
                OVERLAY_KEY + " is \"" + name + "\" but must be one of " + String.join(", ", OVERLAYS) + ".");
    }

    private static LayeredSettings withOverlay(Given given, String name) {
        var layers = new ArrayList<>(given.layers());
        layers.add(new Layer("overlay " + name, KnownSettings.resource("parvi-overlay-" + name + ".conf")));
        layers.add(given.known().defaults());
        return new LayeredSettings(given, List.copyOf(layers));
    }

    /** Returns whether the user has set the key. */
    private boolean isChosen(String key) {
        return given.has(key);
    }

    private static boolean has(Layer layer, String key) {
        try {
            return layer.outline().hasPathOrNull(key) || layer.config().hasPathOrNull(key);
        } catch (ConfigException.NotResolved reference) {
            return true;
        }
    }

    /** Inside an application, a node opens only the ports whose address the application has set. */
    public Hosting hosting() {
        if (!given.origin().equals(APPLICATION)) return Hosting.PROCESS;
        return new Hosting(
                true,
                isChosen("parvi.http.port") || isChosen("parvi.http.host"),
                isChosen("parvi.node.management.port") || isChosen("parvi.node.management.host"));
    }

    /** Throws {@link StartFailure} if there are settings for a connector that is missing. Commands that start no node need none. */
    public LayeredSettings requireConnectors() {
        refuseKafka("set the environment variable PARVI_CONNECTORS=kafka");
        return this;
    }

    private void refuseKafka(String cure) {
        if (given.known().hasKafka()) return;
        for (var layer : given.layers())
            for (var key : layer.parviKeys())
                if (key.startsWith(KnownSettings.KAFKA))
                    throw StartFailure.usage("The setting " + key + " (" + layer.name()
                            + ") needs the connector for Kafka: " + cure + ".");
    }

    /**
     * Returns a setting of the user's code. Only keys with a dot have a variable, because those of others, such as {@code PATH}, exist for other
     * reasons.
     */
    public Optional<Value> own(String key) {
        var set = given.settings().get(key);
        if (set != null) return Optional.of(new Value(set, given.origin()));
        var variable = KnownSettings.variable(key);
        var text = key.contains(".") ? given.environment().get(variable) : null;
        if (text != null
                && !(variable.endsWith("_PORT") && SERVICE_LINK.matcher(text).matches()))
            return Optional.of(new Value(text, "environment " + variable));
        try {
            if (!effective.hasPath(key)) return Optional.empty();
        } catch (ConfigException.BadPath wrong) {
            throw new IllegalArgumentException('"' + key + "\" is not a key", wrong);
        }
        var value = effective.getValue(key).unwrapped();
        // A number keeps its spelling, such as the zeros of 007.
        var isOne = !(value instanceof List || value instanceof Map);
        return Optional.of(new Value(isOne ? effective.getString(key) : value, origin(key)));
    }

    /** Returns the keys in files and on the command line that belong to the user's code. */
    public List<String> ownKeys() {
        return effective.entrySet().stream()
                .map(Map.Entry::getKey)
                .filter(key -> KnownSettings.isOwn(key) && isChosen(key))
                .toList();
    }

    /**
     * Returns a sentence for each thing that looks like a setting but has no effect.
     *
     * @param read the keys that the user's code has read
     */
    public List<String> warnings(Set<String> read) {
        var used = new ArrayList<>(read);
        for (var layer : given.layers())
            SUBSTITUTION
                    .matcher(layer.config().root().render(ConfigRenderOptions.concise()))
                    .results()
                    .forEach(found -> used.add(found.group(1)));
        var stray = given.stray();
        var unread = new TreeMap<String, Set<String>>();
        for (var key : ownKeys())
            if (used.stream().noneMatch(each -> (key + ".").startsWith(each + ".")))
                unread.computeIfAbsent(origin(key), origin -> new TreeSet<>())
                        .add(key
                                + stray.meantBy(key)
                                        .map(meant -> " (did you mean " + meant + "?)")
                                        .orElse(""));
        var warnings = new ArrayList<>(given.warnings());
        warnings.addAll(readings());
        // Consumers that do not run are not created, so the keys that they would read are unknown.
        if (!NodeSettings.runsConsumers(effective())) unread.clear();
        unread.forEach((origin, keys) -> warnings.add("Neither Parvi nor a constructor of your code reads these keys ("
                + origin + "): " + String.join(", ", keys) + "."));
        return warnings;
    }

    /** Returns a sentence for each value that may be read otherwise than it was meant. {@link #warnings} has them too. */
    public List<String> readings() {
        return List.copyOf(given.readings());
    }

    /** The keys are in alphabetical order, so the default of the store follows an expanded data folder. */
    private LayeredSettings withTypedSettings() {
        var keys = new TreeSet<>(given.known().keys());
        given.layers().forEach(layer -> keys.addAll(layer.keys()));
        var defaults = given.known().defaults().config();
        var settings = this;
        for (var key : keys) {
            if (KnownSettings.isOwn(key) || !(isChosen(key) || key.startsWith("parvi."))) continue;
            var read = new TypedSettings(key, origin(key), given.readings()::add).read(settings.effective, defaults);
            if (read.isPresent()) settings = settings.withFirst(new Layer(origin(key), read.get()));
        }
        return settings;
    }

    /** Returns these settings with the defaults for the expected cluster size, which are inserted below the given number of layers. */
    private LayeredSettings grown(int below) {
        var size = ClusterSizeSettings.from(effective);
        if (size.isSmall()) return this;
        var grown = new ArrayList<>(layers);
        grown.add(below, new Layer("default for " + size.nodes() + " nodes", size.grown(effective)));
        return new LayeredSettings(given, List.copyOf(grown));
    }

    /** Raises the default time limit of an HTTP attempt, so that the attempt to reach the entity always ends first. */
    private LayeredSettings withAttemptTimeout() {
        if (!origin(HTTP_ATTEMPT).equals("default")) return this;
        var needed = NodeSettings.reading(() -> effective.getDuration(SHARDING_ATTEMPT))
                .plusSeconds(1);
        if (needed.compareTo(effective.getDuration(HTTP_ATTEMPT)) <= 0) return this;
        return withDerived(HTTP_ATTEMPT, needed.toMillis() + "ms", SHARDING_ATTEMPT);
    }

    /** Raises the default limit of a request target if the longest id, percent-encoded, would not fit. 1 KiB remains for the rest of the target. */
    private LayeredSettings withUriLimit() {
        if (!origin(URI_BYTES).equals("default")) return this;
        var encodedId = 3 * NodeSettings.reading(() -> effective.getBytes(ID_BYTES));
        if (encodedId <= effective.getBytes(URI_BYTES)) return this;
        return withDerived(URI_BYTES, (encodedId + 1024) + "B", ID_BYTES);
    }

    private LayeredSettings withDerived(String key, String value, String source) {
        var name = "derived from " + source;
        return withFirst(new Layer(name, with(key, value, name)));
    }

    private LayeredSettings withFirst(Layer layer) {
        var all = new ArrayList<>(layers);
        all.add(0, layer);
        return new LayeredSettings(given, List.copyOf(all));
    }

    /** Returns the complete configuration for an actor system, including Pekko's keys. */
    public Config effective() {
        return effective;
    }

    /** Returns Parvi's keys in alphabetical order, each with its value and the layer that defines it. */
    public List<Setting> settings() {
        return effective.getConfig("parvi").entrySet().stream()
                .map(entry -> "parvi." + entry.getKey())
                .sorted()
                .map(key -> new Setting(key, rendered(key), origin(key)))
                .toList();
    }

    /** Masks passwords, because the result appears in terminals and logs. */
    private String rendered(String key) {
        var value = effective.getValue(key);
        if (KnownSettings.isSecret(key)) return value.unwrapped().equals("") ? "" : Passwords.MASK;
        return Passwords.maskedValue(
                value.unwrapped() instanceof String text ? text : value.render(ConfigRenderOptions.concise()));
    }

    private String origin(String key) {
        return layers.stream()
                .filter(layer -> has(layer, key))
                .map(Layer::name)
                .findFirst()
                .orElse("default");
    }

    private static Layer fromSettings(String origin, Map<String, ?> settings, KnownSettings known) {
        var config = ConfigFactory.empty(origin);
        for (var setting : settings.entrySet()) {
            var key = setting.getKey();
            var value = plain(setting.getValue());
            config = config.withFallback(
                    value instanceof String text ? single(key, text, origin, known) : with(key, value, origin));
        }
        return new Layer(origin, config);
    }

    /** Returns a value of an application as texts in lists and maps. */
    private static Object plain(Object value) {
        if (value instanceof Duration time) return text(time);
        if (value instanceof Collection<?> items)
            return items.stream().map(LayeredSettings::plain).toList();
        if (value instanceof Map<?, ?> map)
            return map.entrySet().stream()
                    .collect(Collectors.toMap(
                            entry -> String.valueOf(entry.getKey()), entry -> plain(entry.getValue())));
        return String.valueOf(value);
    }

    /** Returns a time as HOCON writes it. */
    public static String text(Duration time) {
        return time.getNano() % 1_000_000 == 0 ? time.toMillis() + "ms" : time.toNanos() + "ns";
    }

    private static Layer fromEnvironment(Map<String, String> environment, KnownSettings known) {
        var config = ConfigFactory.empty("environment");
        for (var key : known.keys()) {
            var variable = KnownSettings.variable(key);
            var value = environment.get(variable);
            if (value != null) config = config.withFallback(single(key, value, "environment " + variable, known));
        }
        return new Layer("environment", config);
    }

    /** Parses lists and objects. All other values are text, so that a URL needs no quotes. */
    private static Config single(String key, String value, String origin, KnownSettings known) {
        var asText = with(key, value, origin);
        if (known.isText(key) || !(value.startsWith("[") || value.startsWith("{"))) return asText;
        try {
            return ConfigFactory.parseString(key + " = " + value);
        } catch (ConfigException e) {
            // A secret of the user's code or of Kafka's clients may start with a bracket.
            if (KnownSettings.isOwn(key) || key.startsWith(KnownSettings.KAFKA_CLIENT + ".")) return asText;
            var isShown = !KnownSettings.isSecret(key) && !value.contains("password");
            throw StartFailure.usage(
                    "The value of " + key + " cannot be read (" + origin + ")" + (isShown ? ": " + value + "." : "."));
        }
    }

    private static Config with(String key, Object value, String origin) {
        try {
            return ConfigFactory.empty().withValue(key, ConfigValueFactory.fromAnyRef(value, origin));
        } catch (ConfigException.BadPath e) {
            throw StartFailure.usage("\"" + key + "\" is not a key (" + origin + ").");
        }
    }

    /** A key with its effective value and the layer that defines it. */
    public record Setting(String key, String value, String origin) {}

    /** The value of a key of the user's code, as {@link dev.parvi.entity.Settings} reads it. */
    public record Value(Object value, String origin) {}

    /**
     * What the user has set.
     *
     * @param origin the name of the layer of {@code settings}
     * @param layers those of the settings, the environment and the files
     * @param readings the warnings of {@link TypedSettings}
     */
    private record Given(
            String origin,
            Map<String, Object> settings,
            Map<String, String> environment,
            List<Layer> layers,
            KnownSettings known,
            List<String> warnings,
            List<String> readings) {
        boolean has(String key) {
            return layers.stream().anyMatch(layer -> LayeredSettings.has(layer, key));
        }

        StraySettings stray() {
            return new StraySettings(known.keys(), this::has);
        }
    }
}
