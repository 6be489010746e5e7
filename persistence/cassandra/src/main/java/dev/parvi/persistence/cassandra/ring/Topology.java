package dev.parvi.persistence.cassandra.ring;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What decides which servers are the replicas that agree on writes.
 *
 * @param replication their factors, such as {@code {east=3, west=3}}
 * @param servers host ids
 */
public record Topology(String replication, Set<UUID> servers) {
    private static final Pattern FACTOR = Pattern.compile("=(\\d+)");

    public Topology {
        servers = Collections.unmodifiableSet(new TreeSet<>(servers));
    }

    int replicas() {
        return FACTOR.matcher(replication)
                .results()
                .mapToInt(factor -> Integer.parseInt(factor.group(1)))
                .sum();
    }

    /** Returns the server that only one of the two has, if they differ in nothing else. */
    Optional<UUID> onlyDifference(Topology other) {
        var different = Stream.concat(servers.stream(), other.servers.stream())
                .filter(server -> servers.contains(server) != other.servers.contains(server))
                .toList();
        return different.size() == 1 && replication.equals(other.replication)
                ? Optional.of(different.get(0))
                : Optional.empty();
    }
}
