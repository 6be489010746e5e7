package dev.parvi.kafka;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import dev.parvi.http.ExternalMessages.Format;
import dev.parvi.runtime.outputs.ItemSettings;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The settings under {@code parvi.kafka}. The file {@code reference.conf} explains them.
 *
 * @param node the name of the node, for Kafka's logs and metrics
 * @param client the settings of Kafka's own clients, which may be secret
 */
record KafkaSettings(
        String servers, List<Out> out, List<In> in, String group, String node, Map<String, String> client) {
    static final String AT = "parvi.kafka.";
    static final String PROVIDERS = "config.providers";

    private static final Pattern SERVERS = Pattern.compile("[^,\\s]+:\\d+(\\s*,\\s*[^,\\s]+:\\d+)*");
    private static final Pattern PROVIDER = Pattern.compile("config\\.providers\\.([^.]+)\\.class");
    /**
     * Events of an entity type that are written to a topic.
     *
     * @param at the key of this object, for messages
     * @param name the name of the consumer, under which the store keeps its position
     * @param source the value of {@code ce_source}
     */
    record Out(
            String at,
            String entity,
            String topic,
            Format format,
            String name,
            String source,
            boolean receivesOldEvents,
            boolean isExactlyOnce) {}

    /**
     * A topic whose records are commands, which either a method receives or a class of the user sends.
     *
     * @param at the key of this object, for messages
     * @param id the field of the request with the id of the entity, or {@code key} for the key of the record
     * @param handler the name of a {@link RecordHandler}, or empty
     */
    record In(
            String at,
            String topic,
            String entity,
            String method,
            String id,
            Format format,
            String handler,
            String deadLetters) {
        static final String KEY = "key";
    }

    /** Reads the settings. Throws an exception that names the wrong key. */
    static KafkaSettings from(Config config) {
        var settings = new KafkaSettings(
                config.getString(AT + "servers"),
                ItemSettings.of(config, AT + "out").stream()
                        .map(KafkaSettings::out)
                        .toList(),
                ItemSettings.of(config, AT + "in").stream()
                        .map(KafkaSettings::in)
                        .toList(),
                config.getString(AT + "group"),
                config.getString("parvi.node.name"),
                client(config.getConfig(AT + "client")));
        settings.check();
        for (var each : settings.out)
            if (each.isExactlyOnce
                    && config.getString("parvi.persistence.store").startsWith("cassandra:"))
                throw new IllegalArgumentException(each.at
                        + ".exactly-once needs SQLite or PostgreSQL, because the feed of Cassandra can repeat events");
        return settings;
    }

    static Path dataFolder(Config config) {
        return Path.of(config.getString("parvi.node.data"));
    }

    /** Returns whether there is anything to do. */
    boolean isUsed() {
        return !out.isEmpty() || !in.isEmpty();
    }

    /** Returns whether the dead letters of a topic would return to it, directly or through other inputs. */
    boolean isInCircle(String topic) {
        var targets = in.stream().collect(Collectors.toMap(In::topic, In::deadLetters));
        var next = targets.get(topic);
        for (var steps = 0; steps < in.size() && next != null && !next.equals(topic); steps++) next = targets.get(next);
        return topic.equals(next);
    }

    private void check() {
        if (isUsed() && !SERVERS.matcher(servers).matches())
            throw new IllegalArgumentException(
                    AT + "servers must be \"host:port\" or \"host:port,host:port\", but is \"" + servers + "\"");
        var topics = new HashSet<String>();
        for (var each : in)
            if (!topics.add(each.topic))
                throw new IllegalArgumentException(each.at + ".topic: " + each.topic + " is in the list twice");
    }

    private static Map<String, String> client(Config config) {
        var all = new TreeMap<String, String>();
        for (var entry : config.entrySet()) {
            var value = entry.getValue().unwrapped();
            all.put(
                    String.join(".", ConfigUtil.splitPath(entry.getKey())),
                    value instanceof List<?> list
                            ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
                            : String.valueOf(value));
        }
        addProviders(all);
        return all;
    }

    /** In HOCON, {@code config.providers} and {@code config.providers.file.class} replace each other, so the first follows from the second. */
    private static void addProviders(Map<String, String> client) {
        var names = client.keySet().stream()
                .map(PROVIDER::matcher)
                .filter(Matcher::matches)
                .map(found -> found.group(1))
                .toList();
        if (!names.isEmpty()) client.putIfAbsent(PROVIDERS, String.join(",", names));
        for (var name : client.getOrDefault(PROVIDERS, "").split(",", -1))
            if (!name.isBlank() && !names.contains(name.strip()))
                throw new IllegalArgumentException(AT + "client." + PROVIDERS + "." + name.strip()
                        + ".class is missing, or " + PROVIDERS + " has replaced it: set only the class");
    }

    private static Out out(ItemSettings given) {
        var item = given.withKeys(Set.of("entity", "topic", "format", "name", "source", "old-events", "exactly-once"));
        var entity = item.text("entity");
        var topic = item.text("topic");
        return new Out(
                item.at(),
                entity,
                topic,
                format(item),
                item.name(entity + "-to-" + topic),
                item.text("source", "/" + entity),
                item.isOn("old-events", true),
                item.isOn("exactly-once", false));
    }

    private static In in(ItemSettings given) {
        var isOwn = given.has("handler");
        var item = given.withKeys(
                isOwn
                        ? Set.of("topic", "handler", "dead-letters")
                        : Set.of("topic", "entity", "method", "id", "format", "dead-letters"));
        var topic = item.text("topic");
        return new In(
                item.at(),
                topic,
                isOwn ? "" : item.text("entity"),
                isOwn ? "" : item.text("method"),
                item.text("id", In.KEY),
                format(item),
                item.text("handler", ""),
                item.text("dead-letters", topic + ".dead-letters"));
    }

    private static Format format(ItemSettings item) {
        var name = item.text("format", "json");
        for (var format : Format.values())
            if (format.name().toLowerCase(Locale.ROOT).equals(name)) return format;
        throw new IllegalArgumentException(item.at() + ".format must be json or protobuf, but is \"" + name + "\"");
    }
}
