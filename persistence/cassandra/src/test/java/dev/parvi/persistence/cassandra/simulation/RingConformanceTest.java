package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStoreConformance;
import org.junit.jupiter.api.Tag;

/** The conformance suite on the simulated ring. {@code CassandraStoreIT} runs the same suite on a real server. */
@Tag("unit")
final class RingConformanceTest extends EventStoreConformance {
    private final BlockingRing ring = new BlockingRing(50_000);

    @Override
    protected EventStore open() {
        return ring.open();
    }
}
