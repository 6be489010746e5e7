package dev.parvi.persistence.cassandra.ring;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the store remembers of its ring.
 *
 * @param sinceMillis no earlier than the last change, or 0 if the stored record could not be read
 * @param version the timestamp of its write. A change wins against the repair of an earlier ring
 */
record RingRecord(Topology topology, long sinceMillis, boolean isRepaired, long version) {
    private static final String REPAIRED = "repaired";

    /** Returns the record for a ring that is seen for the first time, or has changed in any way. */
    static RingRecord of(RingSource.View view, long newestServerMillis) {
        return new RingRecord(
                view.topology(), Math.max(view.nowMillis(), newestServerMillis), false, view.nowMillis() * 1_000);
    }

    static RingRecord unknown(Topology topology) {
        return new RingRecord(topology, 0, false, 0);
    }

    static RingRecord parse(String text, long version) {
        var parts = text.split(" ", 4);
        var servers = Stream.of(parts[2].split(",")).map(UUID::fromString).collect(Collectors.toSet());
        return new RingRecord(
                new Topology(parts[3], servers), Long.parseLong(parts[1]), parts[0].equals(REPAIRED), version);
    }

    String text() {
        var servers = topology.servers().stream().map(UUID::toString).collect(Collectors.joining(","));
        return (isRepaired ? REPAIRED : "changed") + " " + sinceMillis + " " + servers + " " + topology.replication();
    }

    boolean isUnknown() {
        return sinceMillis == 0;
    }

    /** Returns this record if the ring is the same. */
    RingRecord after(RingSource.View view, long newestServerMillis) {
        var hasSameServers = topology.servers().equals(view.topology().servers()) && newestServerMillis <= sinceMillis;
        if (hasSameServers && topology.equals(view.topology())) return this;
        var changed = of(view, newestServerMillis);
        // Only a change of the replication has a time, so only its repair counts even before a node has noticed it.
        var since = Math.max(sinceMillis + 1, hasSameServers ? view.alteredMillis() : changed.sinceMillis);
        return new RingRecord(view.topology(), since, false, Math.max(version + 2, changed.version));
    }

    RingRecord repaired() {
        return new RingRecord(topology, sinceMillis, true, version + 1);
    }

    /** Names this change, so that an operator's confirmation applies to no later one. */
    String changeId() {
        return UUID.nameUUIDFromBytes(text().getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(0, 8);
    }
}
