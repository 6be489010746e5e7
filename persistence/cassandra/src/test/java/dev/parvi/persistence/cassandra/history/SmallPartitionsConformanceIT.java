package dev.parvi.persistence.cassandra.history;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStoreConformance;
import dev.parvi.persistence.cassandra.OneNode;
import org.junit.jupiter.api.Tag;

/**
 * Runs the conformance suite with partitions so small that almost every append starts one, to test all operations
 * across their boundaries.
 */
@Tag("nightly")
final class SmallPartitionsConformanceIT extends EventStoreConformance {
    @Override
    protected EventStore open() {
        return OneNode.openFast(OneNode.emptyUrl(getClass()), SmallPartitionsIT.SMALL);
    }
}
