package dev.parvi.persistence.cassandra.ring;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where the servers stand in the ring, and which of them follow from that as the replicas of each token. The driver's token map cannot replace it:
 * it is updated late, and only describes the present ring.
 *
 * @param places empty if only the topology is known
 */
public record Layout(Topology topology, Map<UUID, Place> places) {
    public Layout {
        places = Collections.unmodifiableMap(new TreeMap<>(places));
    }

    public record Place(String datacenter, String rack, Set<Long> tokens) {
        public Place {
            tokens = Collections.unmodifiableSet(new TreeSet<>(tokens));
        }
    }

    static Layout of(Topology topology) {
        return new Layout(topology, Map.of());
    }

    boolean hasTokens() {
        return places.values().stream().anyMatch(place -> !place.tokens.isEmpty());
    }

    /** Without tokens, any server may be a replica. */
    TokenMap<Set<UUID>> replicas() {
        if (!hasTokens()) return TokenMap.of(topology.servers());
        var replicas = TokenMap.of(Set.<UUID>of());
        for (var factor : topology.factors().entrySet())
            replicas = replicas.combine(
                    replicas(factor.getKey(), factor.getValue()),
                    (some, others) -> Set.copyOf(
                            Stream.concat(some.stream(), others.stream()).toList()));
        return replicas;
    }

    private TokenMap<Set<UUID>> replicas(String datacenter, int factor) {
        var isSimple = datacenter.equals(Topology.SIMPLE);
        var racks = new HashMap<UUID, String>();
        var owners = new TreeMap<Long, UUID>();
        places.forEach((server, place) -> {
            if (place.tokens.isEmpty() || !(isSimple || place.datacenter.equals(datacenter))) return;
            racks.put(server, isSimple ? "" : place.rack);
            place.tokens.forEach(token -> owners.put(token, server));
        });
        if (owners.isEmpty()) return TokenMap.of(Set.of());
        var wanted = Math.min(factor, racks.size());
        var repeatsMax = Math.max(0, factor - Set.copyOf(racks.values()).size());
        var byEnd = new TreeMap<Long, Set<UUID>>();
        for (var token : owners.keySet()) byEnd.put(token, nextServers(owners, token, racks, wanted, repeatsMax));
        byEnd.putIfAbsent(Long.MAX_VALUE, byEnd.firstEntry().getValue());
        return new TokenMap<>(byEnd);
    }

    /** Walks the ring as {@code NetworkTopologyStrategy} does: a rack is used again only if there are fewer racks than replicas. */
    private static Set<UUID> nextServers(
            NavigableMap<Long, UUID> owners, long first, Map<UUID, String> racks, int wanted, int repeatsMax) {
        var found = new HashSet<UUID>();
        var usedRacks = new HashSet<String>();
        for (var token = first;
                found.size() < wanted;
                token = Objects.requireNonNullElse(owners.higherKey(token), owners.firstKey())) {
            var server = owners.get(token);
            if (usedRacks.add(racks.get(server)) || found.size() - usedRacks.size() < repeatsMax) found.add(server);
        }
        return found;
    }

    /** Names servers as {@code nodetool status} does. Clients see this text, so it has no addresses. */
    String describe(Collection<UUID> servers) {
        return servers.stream()
                .sorted()
                .map(server ->
                        places.containsKey(server) ? server + " in rack " + places.get(server).rack : server.toString())
                .collect(Collectors.joining(", "));
    }
}
