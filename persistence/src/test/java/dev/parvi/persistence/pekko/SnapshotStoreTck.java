package dev.parvi.persistence.pekko;

import com.typesafe.config.Config;
import dev.parvi.persistence.StoreClient;
import org.apache.pekko.persistence.CapabilityFlag;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.snapshot.SnapshotStoreSpec;
import scala.collection.immutable.Seq;

/** Pekko's specification of snapshot stores, for all stores. */
public abstract class SnapshotStoreTck extends SnapshotStoreSpec {
    private static final int EVENTS = 100;

    protected SnapshotStoreTck(Config config) {
        super(config);
    }

    /** The specification saves snapshots without events, but our stores require the events. */
    @Override
    public Seq<SnapshotMetadata> writeSnapshots() {
        var records = new String[EVENTS];
        java.util.Arrays.fill(records, "event");
        new StoreClient(EventStoreExtension.of(system()).plainStore()).append(pid(), 0, "writer", records);
        return super.writeSnapshots();
    }

    @Override
    public CapabilityFlag supportsMetadata() {
        return CapabilityFlag.on();
    }
}
