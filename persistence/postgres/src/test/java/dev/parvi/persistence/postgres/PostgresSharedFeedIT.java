package dev.parvi.persistence.postgres;

import com.typesafe.config.Config;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.SharedFeedConformance;

final class PostgresSharedFeedIT extends SharedFeedConformance {
    private final Config config = Stores.emptied(Stores.shared(), "shared_feed");

    @Override
    protected EventStore open() {
        return EventStore.open(config);
    }
}
