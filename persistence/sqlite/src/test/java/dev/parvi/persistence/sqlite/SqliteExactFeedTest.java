package dev.parvi.persistence.sqlite;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.ExactFeedConformance;
import dev.parvi.persistence.StoreSettings;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

final class SqliteExactFeedTest extends ExactFeedConformance {
    @TempDir
    Path folder = Path.of("");

    @Override
    protected EventStore open() {
        return EventStore.open(StoreSettings.configOn(folder.resolve("store.db")));
    }
}
