package dev.parvi.runtime.risks;

import com.typesafe.config.Config;
import dev.parvi.persistence.RiskKind;
import dev.parvi.runtime.config.ClusterSizeSettings;
import dev.parvi.runtime.config.NodeSettings;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What the tests need of a node's settings.
 *
 * @param shared the digests of the settings that must be equal on all nodes, by key
 * @param temporary the keys that are set although they are meant for a test or for one start
 * @param nodes the configured number of nodes, or 0
 */
public record RiskSettings(Set<String> accepted, Map<String, String> shared, List<String> temporary, int nodes) {
    private static final String ACCEPTED = "parvi.node.accepted-risks";
    private static final List<String> TEMPORARY = List.of(NodeSettings.SHORTENED_KEEP, "parvi.node.accepted-changes");
    private static final List<String> SHARED = List.of(
            ACCEPTED,
            "parvi.http.body-bytes-max",
            "parvi.http.principal-header",
            "parvi.kafka.in",
            "parvi.kafka.out",
            "parvi.node.consumer-workers",
            "parvi.node.failure.acceptable-pause",
            "parvi.security.audience",
            "parvi.security.clients",
            "parvi.security.id-claim",
            "parvi.security.issuer",
            "parvi.security.operators",
            "parvi.security.role-claims",
            "parvi.webhooks");

    /** Throws an {@link IllegalArgumentException} for a name that no risk has. */
    public static RiskSettings from(Config config) {
        var names = Stream.of(RiskKind.values()).map(RiskKind::text).toList();
        var accepted = Set.copyOf(config.getStringList(ACCEPTED));
        for (var name : accepted)
            if (!names.contains(name))
                throw new IllegalArgumentException(
                        ACCEPTED + " has \"" + name + "\", which is no risk; there is " + String.join(", ", names));
        var nodes = ClusterSizeSettings.from(config).nodes();
        var shared = new TreeMap<String, String>();
        for (var key : SHARED) if (config.hasPath(key)) shared.put(key, digest(config.getAnyRef(key)));

        var temporary = TEMPORARY.stream().filter(key -> !config.getList(key).isEmpty());
        return new RiskSettings(accepted, shared, temporary.toList(), nodes);
    }

    /** A value may have a secret. Its text counts, because variables give only texts. */
    private static String digest(Object value) {
        return UUID.nameUUIDFromBytes(text(value).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private static String text(Object value) {
        if (value instanceof Map<?, ?> object) return text(List.copyOf(object.entrySet()));
        if (value instanceof Map.Entry<?, ?> entry) return entry.getKey() + "=" + text(entry.getValue());
        if (value instanceof List<?> list)
            return list.stream().map(RiskSettings::text).sorted().toList().toString();
        return String.valueOf(value);
    }
}
