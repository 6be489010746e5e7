package dev.parvi.spring;

import static org.springframework.boot.context.properties.source.ConfigurationPropertyState.PRESENT;
import static org.springframework.core.env.StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.PlaceholderResolutionException;

/**
 * Reads the settings of a node from Spring's environment.
 *
 * <p>Each key that has a default in {@code reference.conf} is looked up, so that Spring's relaxed names and order of sources apply. The
 * default shows whether the value is a list, a map or a text. Other keys are passed on as they were written, and the node refuses them.
 */
final class EnvironmentSettings {
    private static final ConfigurationPropertyName PARVI = ConfigurationPropertyName.of("parvi");
    private static final ConfigurationPropertyName PEKKO = ConfigurationPropertyName.of("pekko");
    private static final ConfigurationPropertyName JWT =
            ConfigurationPropertyName.of("spring.security.oauth2.resourceserver.jwt");
    private static final String SECURITY = "parvi.security.";
    private static final List<String> OWN_SIGN_IN = List.of(
            SECURITY + "issuer",
            SECURITY + "tokens",
            "parvi.http.principal-header",
            "parvi.http.tls.client-certificates",
            "parvi.node.management.tls.client-certificates");
    private static final Bindable<Map<String, String>> MAP = Bindable.mapOf(String.class, String.class);
    private static final Bindable<List<Map<String, String>>> MAPS =
            Bindable.of(ResolvableType.forClassWithGenerics(List.class, MAP.getType()));

    private final Binder binder;
    private final List<ConfigurationPropertySource> sources = new ArrayList<>();
    private final Map<ConfigurationPropertyName, Object> defaults = new HashMap<>();
    private final Map<String, Object> settings = new TreeMap<>();

    private EnvironmentSettings(Environment environment, UnaryOperator<String> placeholders) {
        ConfigurationPropertySources.get(environment).forEach(sources::add);
        this.binder = new Binder(sources, value -> value instanceof String text ? placeholders.apply(text) : value);
        var reference = ConfigFactory.parseResources("reference.conf").withOnlyPath("parvi");
        readKnown("parvi", reference.resolve().getObject("parvi").unwrapped());
        readOthers();
        readSignIn();
    }

    /** A port that needs sign-in and has no way of its own accepts the tokens of Spring Security's resource server. */
    private void readSignIn() {
        var issuer = text(JWT.append("issuer-uri"));
        var hasOwnWay = OWN_SIGN_IN.stream()
                .anyMatch(key -> !Set.of("", "off")
                        .contains(settings.getOrDefault(key, "").toString()));
        var isNeeded =
                Stream.of("clients", "operators").anyMatch(port -> "signed-in".equals(settings.get(SECURITY + port)));
        if (issuer == null || hasOwnWay || !isNeeded) return;
        settings.put(SECURITY + "issuer", issuer);
        BiConsumer<String, @Nullable Object> take = (key, value) -> {
            if (value != null) settings.putIfAbsent(SECURITY + key, value);
        };
        take.accept("audience", list(JWT.append("audiences")));
        take.accept("algorithms", list(JWT.append("jws-algorithms")));
        take.accept("keys", text(JWT.append("jwk-set-uri")));
        take.accept("id-claim", text(JWT.append("principal-claim-name")));
        var roles = text(JWT.append("authorities-claim-name"));
        // Splitting the claims that the application has named for Parvi could grant further roles.
        if (settings.containsKey(SECURITY + "role-claims")) return;
        var delimiter = text(JWT.append("authorities-claim-delimiter"));
        take.accept("role-delimiter", delimiter == null && roles != null ? " " : delimiter);
        take.accept("role-claims", roles == null ? List.of("scope", "scp") : List.of(roles));
    }

    /** Refuses a placeholder without a value. Spring would keep it as text, which is a valid name for a folder, a cluster or a topic. */
    static EnvironmentSettings of(Environment environment) {
        try {
            return new EnvironmentSettings(environment, environment::resolveRequiredPlaceholders);
        } catch (BindException failure) {
            if (!(failure.getCause() instanceof PlaceholderResolutionException missing)) throw failure;
            // The rest of the message quotes the value, which may contain a secret.
            var reason = String.valueOf(missing.getMessage()).replaceFirst("(?s) in value .*", "");
            throw new SetupFailure(
                    failure.getName() + ": " + reason + ".", "Set that property or variable, or add a default.");
        }
    }

    /** Reads the settings before any bean exists. Beans may still add the values of placeholders. */
    static EnvironmentSettings preliminary(Environment environment) {
        return new EnvironmentSettings(environment, environment::resolvePlaceholders);
    }

    /** Returns the values that the application has set, by their keys in Parvi's spelling. */
    Map<String, Object> values() {
        return settings;
    }

    /** Returns the variables that begin with {@code PARVI_} but are no setting in any spelling. The node warns of them. */
    Map<String, String> unknownVariables() {
        var unknown = new TreeMap<String, String>();
        for (var source : sources)
            if (source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource variables)
                variables.getSource().forEach((name, value) -> {
                    if (name.startsWith("PARVI_") && !isSetting(name)) unknown.put(name, value.toString());
                });
        return unknown;
    }

    private boolean isSetting(String variable) {
        var given = letters(variable);
        return defaults.entrySet().stream().anyMatch(known -> {
            var key = letters(known.getKey().toString());
            var hasParts = known.getValue() instanceof List || known.getValue() instanceof Map;
            return hasParts ? given.startsWith(key) : given.equals(key);
        });
    }

    private static String letters(String name) {
        return name.replaceAll("[._-]", "").toLowerCase(Locale.ROOT);
    }

    private void readKnown(String key, Object byDefault) {
        if (byDefault instanceof Map<?, ?> section && !section.isEmpty()) {
            section.forEach((name, value) -> readKnown(key + "." + name, value));
            return;
        }
        var name = ConfigurationPropertyName.adapt(key, '.');
        defaults.put(name, byDefault);
        var value = byDefault instanceof List ? list(name) : byDefault instanceof Map ? map(name) : text(name);
        if (value != null) settings.put(key, value);
    }

    /** YAML reads {@code off} as false, but some settings have more values than on and off. */
    private @Nullable String text(ConfigurationPropertyName name) {
        return binder.bind(name, Bindable.of(Object.class))
                .map(value -> value instanceof Boolean isOn ? (isOn ? "on" : "off") : value.toString())
                .orElse(null);
    }

    private @Nullable Object map(ConfigurationPropertyName name) {
        return binder.bind(name, MAP).orElse(null);
    }

    private @Nullable Object list(ConfigurationPropertyName name) {
        var first = name.append("[0]");
        if (sources.stream().anyMatch(source -> source.containsDescendantOf(first) == PRESENT))
            return binder.bind(name, MAPS)
                    .map(items ->
                            items.stream().map(EnvironmentSettings::dashed).toList())
                    .orElse(null);
        var items = binder.bind(name, Bindable.listOf(String.class)).orElse(null);
        if (items == null) return null;
        // Variables for a node have lists in HOCON, which Spring has split at the commas.
        var text = String.join(",", items);
        return text.startsWith("[") && text.endsWith("]") ? text : items;
    }

    private static Map<String, String> dashed(Map<String, String> item) {
        var dashed = new TreeMap<String, String>();
        item.forEach((key, value) -> dashed.put(DataObjectPropertyName.toDashedForm(key), value));
        return dashed;
    }

    private void readOthers() {
        for (var source : sources) {
            if (!(source instanceof IterableConfigurationPropertySource names) || isShared(source)) continue;
            for (var name : names) {
                if (!PEKKO.isAncestorOf(name) && (!PARVI.isAncestorOf(name) || isKnown(name))) continue;
                var value = text(name);
                if (value != null && !(value.isEmpty() && isSection(name))) settings.put(asWritten(name), value);
            }
        }
    }

    /** Variables and system properties also belong to other programs, as {@code PARVI_JAVA_OPTS} does. */
    static boolean isShared(ConfigurationPropertySource source) {
        return source.getUnderlyingSource() instanceof PropertySource<?> properties
                && (properties instanceof SystemEnvironmentPropertySource
                        || properties.getName().equals(SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME));
    }

    private boolean isKnown(ConfigurationPropertyName name) {
        if (defaults.containsKey(name)) return true;
        for (var parent = name.getParent(); !parent.isEmpty(); parent = parent.getParent()) {
            var byDefault = defaults.get(parent);
            if (byDefault instanceof Map) return true;
            if (byDefault instanceof List) return name.isNumericIndex(parent.getNumberOfElements());
        }
        return false;
    }

    private boolean isSection(ConfigurationPropertyName name) {
        return defaults.keySet().stream().anyMatch(name::isAncestorOf);
    }

    /** An index becomes a key, because HOCON accepts an object with numeric keys as a list. */
    private static String asWritten(ConfigurationPropertyName name) {
        return IntStream.range(0, name.getNumberOfElements())
                .mapToObj(index -> name.getElement(index, Form.ORIGINAL))
                .collect(Collectors.joining("."));
    }
}
