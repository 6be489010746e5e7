package dev.parvi.runtime.outputs;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.parvi.entity.EntityType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * An object in a list of the settings. Its methods throw an {@link IllegalArgumentException} that names the wrong key.
 *
 * @param at the key of this object, for messages
 */
public record ItemSettings(Config config, String at) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]+");

    public static List<ItemSettings> of(Config config, String key) {
        var items = new ArrayList<ItemSettings>();
        for (var each : config.getConfigList(key)) items.add(new ItemSettings(each, key + "[" + items.size() + "]"));
        return items;
    }

    /** Returns the type that the key {@code entity} of an object names. */
    public static EntityType<?, ?> findType(List<EntityType<?, ?>> types, String name, String at) {
        return types.stream()
                .filter(type -> type.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(at + ".entity: this node has no entity type \"" + name
                        + "\"; there is "
                        + String.join(", ", types.stream().map(EntityType::name).toList())));
    }

    /** Refuses other keys, and returns the object with these spellings. Variables give keys without hyphens, or with dots in their place. */
    public ItemSettings withKeys(Set<String> known) {
        var spelled = ConfigFactory.empty();
        for (var entry : config.root().entrySet()) {
            var key = known.stream()
                    .filter(each -> letters(each).equals(letters(entry.getKey())))
                    .findFirst()
                    .orElseThrow(() ->
                            new IllegalArgumentException(at + " has no setting \"" + entry.getKey() + "\"; there is "
                                    + String.join(", ", known.stream().sorted().toList())));
            if (spelled.root().containsKey(key))
                throw new IllegalArgumentException(at + "." + key + " is set twice, in different spellings");
            spelled = spelled.withValue(key, entry.getValue());
        }
        return new ItemSettings(spelled, at);
    }

    private static String letters(String key) {
        return key.replaceAll("[._-]", "").toLowerCase(Locale.ROOT);
    }

    public int count(String key, int otherwise) {
        var text = text(key, Integer.toString(otherwise)).strip();
        if (!text.matches("[1-9]\\d{0,5}"))
            throw new IllegalArgumentException(at + "." + key + " must be a whole number from 1 to 999999");
        return Integer.parseInt(text);
    }

    public boolean has(String key) {
        return config.hasPath(key);
    }

    public String text(String key) {
        if (!has(key)) throw new IllegalArgumentException(at + "." + key + " is missing");
        var text = text(key, "");
        if (text.isBlank()) throw new IllegalArgumentException(at + "." + key + " must not be empty");
        return text;
    }

    public String text(String key, String otherwise) {
        return has(key) ? config.getString(key) : otherwise;
    }

    /** Returns the name of the consumer, under which the store keeps its position. */
    public String name(String otherwise) {
        var name = text("name", otherwise);
        if (!NAME.matcher(name).matches())
            throw new IllegalArgumentException(
                    at + ".name must have letters, digits, dots, hyphens and underscores only");
        return name;
    }

    public boolean isOn(String key, boolean otherwise) {
        try {
            return has(key) ? config.getBoolean(key) : otherwise;
        } catch (ConfigException.WrongType wrong) {
            throw new IllegalArgumentException(at + "." + key + " must be on or off", wrong);
        }
    }
}
