package dev.parvi.persistence.cassandra;

import com.typesafe.config.Config;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.PersistenceSettings;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.connection.CassandraUrl;

/** Provides the store for {@link EventStore#open} if the URL has the scheme {@code cassandra:}. */
public final class CassandraProvider implements EventStore.Provider {
    @Override
    public String scheme() {
        return CassandraUrl.SCHEME;
    }

    @Override
    public String example() {
        return "cassandra://<host>:<port>/<keyspace>";
    }

    @Override
    public EventStore open(PersistenceSettings settings, Config config) {
        return CassandraStore.open(settings, CassandraSettings.from(config));
    }

    @Override
    public String migrate(PersistenceSettings settings, Config config) {
        return CassandraStore.migrate(settings, CassandraSettings.from(config));
    }
}
