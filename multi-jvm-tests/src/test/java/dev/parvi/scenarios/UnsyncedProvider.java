package dev.parvi.scenarios;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.PersistenceSettings;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * The control: the embedded store without durability. {@code unsynced:<url>} opens the real store and configures SQLite
 * not to sync its commits.
 */
public final class UnsyncedProvider implements EventStore.Provider {
    private static final String KEY = "parvi.persistence.store";

    @Override
    public String scheme() {
        return "unsynced:";
    }

    @Override
    public String example() {
        return "unsynced:<url>";
    }

    @Override
    public EventStore open(PersistenceSettings settings, Config config) {
        var url = settings.store().substring(scheme().length());
        var real = EventStore.open(config.withValue(KEY, ConfigValueFactory.fromAnyRef(url)));
        try {
            var connection = (Connection) fieldOf(fieldOf(fieldOf(real, "writer"), "connection"), "connection");
            try (var statement = connection.createStatement()) {
                statement.execute("PRAGMA synchronous = OFF");
            }
            return real;
        } catch (SQLException | ReflectiveOperationException changed) {
            throw new IllegalStateException("this is not the store that this control was written for", changed);
        }
    }

    @Override
    public String migrate(PersistenceSettings settings, Config config) {
        return "a control has no tables of its own";
    }

    private static Object fieldOf(Object object, String name) throws ReflectiveOperationException {
        var field = object.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(object);
    }
}
