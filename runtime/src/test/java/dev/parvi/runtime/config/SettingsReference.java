package dev.parvi.runtime.config;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The tables of all settings, written from the comments in the {@code reference.conf} files of the modules. */
final class SettingsReference {
    private static final Pattern COMMENT =
            Pattern.compile("(?<use>.*?)(?: Too low: (?<low>.*?))?(?: Too high: (?<high>.*?))?");
    private static final List<String> SECTIONS = List.of(
            "parvi.node",
            "parvi.http",
            "parvi.security",
            "parvi.sharding",
            "parvi.persistence",
            "parvi.persistence.postgres",
            "parvi.persistence.cassandra",
            "parvi.persistence.s3",
            "parvi.backup",
            "parvi.metrics",
            "parvi.traces",
            "parvi.kafka",
            "parvi.webhooks",
            "parvi.limits",
            "parvi.service",
            "parvi.console",
            "parvi.pekko-journal");

    /** Parts of Pekko's plugins, which users do not need to set. */
    private static final List<String> HIDDEN = List.of("parvi.journal.", "parvi.snapshot-store.");

    /** The settings that most installations set, in the order of their table. */
    private static final List<String> COMMON = keys("""
            node.overlay node.data node.entities node.cluster node.host
            node.formation.contact-points node.formation.dns node.formation.kubernetes node.formation.nodes
            node.management.host node.management.port http.host http.port security.clients security.operators
            persistence.store persistence.postgres.password persistence.cassandra.password backup.to
            node.drain.notice sharding.live-entities-max
            """);

    /** Constants of the implementation, values that follow from other settings, and switches for measurements. */
    private static final List<String> ADVANCED = keys("""
            node.formation.required-contact-points node.failure.heartbeat node.failure.unstable-after
            node.readiness.timeout node.readiness.tolerance
            http.uri-bytes-max http.attempt-timeout http.backoff-min http.backoff-max http.pipelining-max
            http.answer-rate-min http.answers-bytes-max http.bodies-bytes-max http.requests-min http.streams.poll
            http.rates.entries-max http.echo-route security.tokens-max
            sharding.attempt-timeout sharding.quarantine-retry sharding.outcomes-max sharding.outcome-age-max
            persistence.queue-bytes-max persistence.group-max persistence.group-wait-max persistence.readers
            persistence.reader-queue-max persistence.busy-timeout persistence.wal-bytes-max persistence.verify-snapshots
            persistence.postgres.outcome-timeout
            persistence.cassandra.ask-another-after persistence.cassandra.resolve-timeout persistence.cassandra.in-flight-max
            persistence.cassandra.bucket-events-max persistence.cassandra.bucket-bytes-max persistence.cassandra.readers
            persistence.cassandra.breaker.failures persistence.cassandra.breaker.pause
            pekko-journal.parallelism pekko-journal.page-size
            """);

    private static final String HEAD = "| key | default | | too low | too high |\n|---|---|---|---|---|\n";

    private final Map<String, ConfigValue> values = new TreeMap<>();

    private SettingsReference() {}

    static SettingsReference of(Path root) throws IOException {
        var reference = new SettingsReference();
        try (var files = Files.walk(root)) {
            for (var file : files.filter(each -> each.endsWith("src/main/resources/reference.conf"))
                    .toList())
                reference.add("", ConfigFactory.parseFile(file.toFile()).root());
        }
        for (var listed : List.of(COMMON, ADVANCED))
            for (var key : listed)
                if (!reference.values.containsKey(key)) throw new AssertionError(key + " is not a setting");
        return reference;
    }

    /** Returns the common settings, followed by the others that are not advanced. */
    String usual() {
        return "## Common settings\n\n" + table(COMMON) + "\n## Further settings\n\n"
                + sections("###", key -> !COMMON.contains(key) && !ADVANCED.contains(key));
    }

    String advanced() {
        return sections("##", ADVANCED::contains);
    }

    private static List<String> keys(String names) {
        return Stream.of(names.strip().split("\\s+"))
                .map(name -> "parvi." + name)
                .toList();
    }

    private void add(String path, ConfigObject object) {
        object.forEach((name, value) -> {
            var key = path + name;
            if (value instanceof ConfigObject nested && !nested.isEmpty()) add(key + ".", nested);
            else if (key.startsWith("parvi.") && HIDDEN.stream().noneMatch(key::startsWith)) values.put(key, value);
        });
    }

    private String sections(String heading, Predicate<String> isShown) {
        var tables = new StringJoiner("\n");
        for (var section : SECTIONS) {
            var keys = values.entrySet().stream()
                    .filter(entry -> isShown.test(entry.getKey())
                            && section(entry.getKey()).equals(section))
                    .sorted(Comparator.comparingInt(
                            entry -> entry.getValue().origin().lineNumber()))
                    .map(Map.Entry::getKey)
                    .toList();
            if (!keys.isEmpty()) tables.add(heading + " `" + section + "`\n\n" + table(keys));
        }
        return tables.toString();
    }

    private String table(List<String> keys) {
        return keys.stream()
                .map(key -> row(key, Objects.requireNonNull(values.get(key))))
                .collect(Collectors.joining("", HEAD, ""));
    }

    private static String section(String key) {
        return SECTIONS.stream()
                .filter(section -> (key + ".").startsWith(section + "."))
                .max(Comparator.comparingInt(String::length))
                .orElseThrow(() -> new AssertionError(key + " belongs to no section"));
    }

    private static String row(String key, ConfigValue value) {
        var comment = value.origin().comments().stream().map(String::strip).collect(Collectors.joining(" "));
        var parts = COMMENT.matcher(comment);
        if (comment.isEmpty() || !parts.matches()) throw new AssertionError(key + " has no comment of its own");
        return String.join(
                " | ",
                "| `" + key + "`",
                shown(value),
                cell(parts.group("use")),
                cell(parts.group("low")),
                cell(parts.group("high")) + " |\n");
    }

    private static String shown(ConfigValue value) {
        var text = value.unwrapped() instanceof String string ? string : value.render(ConfigRenderOptions.concise());
        return text.isEmpty() ? "" : "`" + text.replace(",", ", ") + "`";
    }

    private static String cell(@Nullable String text) {
        if (text == null) return "";
        return text.replaceFirst("\\.$", "").replace("|", "\\|").replace("<", "&lt;");
    }
}
