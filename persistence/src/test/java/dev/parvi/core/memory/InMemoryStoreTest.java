package dev.parvi.core.memory;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStoreConformance;
import dev.parvi.persistence.StoreSettings;

/** Runs the conformance suite with the in-memory store. */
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
