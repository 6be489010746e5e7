package dev.parvi.persistence.postgres;

import com.typesafe.config.Config;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.ExactFeedConformance;

final class PostgresExactFeedIT extends ExactFeedConformance {
    private final Config config = Stores.emptied(Stores.shared(), "exact_feed");

    @Override
    protected EventStore open() {
        return EventStore.open(config);
    }
}
