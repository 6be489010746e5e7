package dev.parvi.runtime.config;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.discovery.Lookup;

/**
 * How a node finds the other nodes, read from {@code parvi.node.formation}: by contact points, by DNS, by the Kubernetes API or, if none of
 * them is set, in the data folder.
 *
 * @param contactPoints the management addresses of the nodes, as {@code host:port}; an IPv6 address is in brackets
 * @param dns the name of SRV records that list these addresses; empty for none
 * @param kubernetes the labels of pods that are nodes, as {@code name=value,name=value}; empty for none
 * @param required the number of contact points that must respond before a cluster is founded, at least 1
 * @param giveUpAfter the time without progress after which a starting node gives up
 */
public record FormationSettings(
        List<String> contactPoints, String dns, String kubernetes, int required, Duration giveUpAfter) {
    private static final String AT = "formation.";
    private static final String BOOTSTRAP = "pekko.management.cluster.bootstrap.";
    private static final String SEED_NODES = "pekko.cluster.seed-nodes";
    private static final Pattern CONTACT_POINT = Pattern.compile("([^\\s:]+|\\[[0-9A-Fa-f:.]+]):\\d{1,5}");

    private static final Pattern LABELS = Pattern.compile("[\\w./-]+=[\\w.-]+(,[\\w./-]+=[\\w.-]+)*");

    /** The time for which a list of nodes must remain unchanged. DNS and Kubernetes may not list all new nodes at the same moment. */
    private static final Duration LIST_MARGIN = Duration.ofSeconds(5);

    /** The API is called less often than DNS, because its responses are not cached and all starting nodes call it. */
    private static final Duration API_INTERVAL = Duration.ofSeconds(1);

    public FormationSettings {
        for (var contactPoint : contactPoints)
            NodeSettings.require(
                    CONTACT_POINT.matcher(contactPoint).matches(),
                    AT + "contact-points",
                    "must be a list of \"host:port\", but holds \"" + contactPoint + "\"");
        NodeSettings.require(
                dns.isEmpty() || Lookup.isValidSrv(dns),
                AT + "dns",
                "must be the name of SRV records, such as _management._tcp.parvi-nodes, but is \"" + dns + '"');
        NodeSettings.require(
                kubernetes.isEmpty() || LABELS.matcher(kubernetes).matches(),
                AT + "kubernetes",
                "must be labels of pods, such as app.kubernetes.io/instance=parvi, but is \"" + kubernetes + '"');
        var sources = sources(contactPoints, dns, kubernetes);
        NodeSettings.require(
                sources.size() < 2,
                String.join(" and " + NodeSettings.AT, sources),
                "each specify where the other nodes are: set one of them");
        NodeSettings.require(required >= 1, AT + "required-contact-points", "must be at least 1");
        NodeSettings.requirePositive(AT + "give-up-after", giveUpAfter);
        contactPoints = List.copyOf(contactPoints);
    }

    static FormationSettings from(Config config) {
        var at = NodeSettings.AT + AT;
        var contactPoints = config.getStringList(at + "contact-points");
        var dns = config.getString(at + "dns");
        var kubernetes = config.getString(at + "kubernetes");
        var isListed = isListed(dns, kubernetes);
        var nodes = isListed ? config.getInt(at + "nodes") : contactPoints.size();
        NodeSettings.require(
                !isListed || nodes >= 1,
                AT + "nodes",
                "must specify how many nodes are expected, because " + at + (dns.isEmpty() ? "kubernetes" : "dns")
                        + " does not");
        var required = config.getInt(at + "required-contact-points");
        NodeSettings.require(
                required >= 0 && required <= Math.max(1, nodes),
                AT + "required-contact-points",
                "must be between 0 and " + Math.max(1, nodes) + ", "
                        + (isListed ? "as many as " + at + "nodes says" : "the number of contact points"));
        return new FormationSettings(
                contactPoints,
                dns,
                kubernetes,
                required == 0 ? nodes / 2 + 1 : required,
                config.getDuration(at + "give-up-after"));
    }

    /** Returns the seed nodes in Pekko's own settings. If there are any, they replace the other ways to find nodes. */
    public static List<Address> seedNodes(Config config) {
        return config.getStringList(SEED_NODES).stream()
                .map(AddressFromURIString::parse)
                .toList();
    }

    /** Returns whether an external system lists the existing nodes. It does not provide the expected number of nodes. */
    private static boolean isListed(String dns, String kubernetes) {
        return !dns.isEmpty() || !kubernetes.isEmpty();
    }

    /** Returns the keys that specify where the other nodes are. */
    private static List<String> sources(List<String> contactPoints, String dns, String kubernetes) {
        var sources = new ArrayList<String>();
        if (!contactPoints.isEmpty()) sources.add(AT + "contact-points");
        if (!dns.isEmpty()) sources.add(AT + "dns");
        if (!kubernetes.isEmpty()) sources.add(AT + "kubernetes");
        return sources;
    }

    /** Returns whether the nodes find each other in the data folder. */
    public boolean isLocal() {
        return sources(contactPoints, dns, kubernetes).isEmpty();
    }

    /** Returns the settings for Pekko that follow from these settings. */
    Map<String, Object> derived() {
        var discovery = BOOTSTRAP + "contact-point-discovery.";
        var derived = new TreeMap<String, Object>(Map.of(discovery + "required-contact-point-nr", required));
        derived.put(BOOTSTRAP + "join-decider.class", "dev.parvi.runtime.cluster.RosterDecider");
        // Pekko would join them before the store is open.
        derived.put(SEED_NODES, List.of());
        if (isListed(dns, kubernetes)) derived.put(discovery + "stable-margin", LIST_MARGIN);
        if (!kubernetes.isEmpty()) derived.put(discovery + "interval", API_INTERVAL);
        return derived;
    }
}
