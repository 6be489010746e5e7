package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.SharedFeedConformance;
import java.util.List;

final class RingSharedFeedTest extends SharedFeedConformance {
    private final BlockingRing ring = new BlockingRing(50_000);

    @Override
    protected EventStore open() {
        return ring.open();
    }

    @Override
    protected void failDuring(List<Append> appends, Runnable meanwhile) {
        ring.failDuring(appends, meanwhile);
    }
}
