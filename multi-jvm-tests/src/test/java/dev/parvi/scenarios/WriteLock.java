package dev.parvi.scenarios;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;

/** The lock of the SQLite file that all nodes share. A node that is frozen inside a transaction keeps it. */
final class WriteLock {
    private static final int TRIES_MAX = 500;
    private static final int SQLITE_BUSY = 5;

    private WriteLock() {}

    /** Freezes and thaws a writing node until it is frozen inside or outside a transaction, as requested. */
    static void freeze(boolean isInside, Path file, Runnable freeze, Runnable thaw) {
        for (var tries = 0; tries < TRIES_MAX; tries++) {
            freeze.run();
            if (isHeld(file) == isInside) return;
            thaw.run();
        }
        throw new IllegalStateException("the node was never frozen at the requested point");
    }

    /** Returns whether writes are blocked for longer than a transaction of a running node takes. */
    private static boolean isHeld(Path file) {
        if (!Files.exists(file)) return false;
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                var statement = connection.createStatement()) {
            statement.execute("PRAGMA busy_timeout = 400");
            statement.execute("BEGIN IMMEDIATE");
            statement.execute("ROLLBACK");
            return false;
        } catch (SQLException failure) {
            if (failure.getErrorCode() == SQLITE_BUSY) return true;
            throw new IllegalStateException(failure);
        }
    }
}
