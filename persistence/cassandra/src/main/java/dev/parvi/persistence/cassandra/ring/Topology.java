package dev.parvi.persistence.cassandra.ring;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The part of a {@link Layout} that is cheap enough to check after a read.
 *
 * @param replication the factors of the replicas that agree on writes, such as {@code {east=3, west=3}}
 * @param servers host ids
 */
public record Topology(String replication, Set<UUID> servers) {
    /** The name of the factor of {@code SimpleStrategy}. */
    static final String SIMPLE = "replication_factor";

    private static final Pattern FACTOR = Pattern.compile("(?:\\{|, )([^=]+)=(\\d+)");

    public Topology {
        servers = Collections.unmodifiableSet(new TreeSet<>(servers));
    }

    /** Returns the factors by datacenter. */
    Map<String, Integer> factors() {
        return FACTOR.matcher(replication)
                .results()
                .collect(Collectors.toMap(factor -> factor.group(1), factor -> Integer.parseInt(factor.group(2))));
    }

    int replicas() {
        return factors().values().stream().mapToInt(factor -> factor).sum();
    }
}
