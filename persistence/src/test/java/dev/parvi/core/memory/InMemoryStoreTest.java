package dev.parvi.core.memory;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStoreConformance;
import dev.parvi.persistence.StoreSettings;
import org.junit.jupiter.api.Tag;

/** Runs the conformance suite with the in-memory store. */
@Tag("unit")
final class InMemoryStoreTest extends EventStoreConformance {
    @Override
    protected EventStore open() {
        return EventStore.open(StoreSettings.config("store = \"memory:\""));
    }

    @Override
    protected long longestSkip() {
        return 1_000;
    }
}
