package dev.parvi.persistence.postgres;

import dev.parvi.persistence.UnusableStore;
import dev.parvi.persistence.sql.ReadOnlyDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.postgresql.ds.PGSimpleDataSource;

/** Connects to the PostgreSQL database of another application. */
public final class ReadOnlyPostgres implements ReadOnlyDatabase.Provider {
    private static final int CONNECT_SECONDS = 10;

    @Override
    public Optional<ReadOnlyDatabase> at(String url, String name, ReadOnlyDatabase.Login login) {
        if (!PostgresUrl.isOne(url)) return Optional.empty();
        // URLs of the JDBC plugin usually have this parameter, which concerns only writes.
        var text = url.replaceAll("(?<=[?&])reWriteBatchedInserts=\\w*", "");
        if (text.matches("(?s).*[?&](currentSchema|schema)=.*"))
            throw new IllegalArgumentException(
                    name + " has a schema: leave it out, or set parvi.pekko-journal.schema instead");
        try {
            return Optional.of(new Database(PostgresUrl.parse(text), login));
        } catch (PostgresUrl.WrongUrl wrong) {
            throw new IllegalArgumentException(name + " " + wrong.fault(), wrong);
        }
    }

    private record Database(PostgresUrl url, ReadOnlyDatabase.Login login) implements ReadOnlyDatabase {
        @Override
        public String name() {
            return url.database();
        }

        @Override
        public Connection connect() {
            try {
                var source = new PGSimpleDataSource();
                source.setConnectTimeout(CONNECT_SECONDS);
                source.setSocketTimeout(CONNECT_SECONDS);
                url.applyTo(source, login.user(), login.password());
                var connection = source.getConnection();
                // A standby may lack the last events.
                PostgresConnections.requirePrimary(connection);
                // A policy then fails a query instead of hiding rows.
                Queries.execute(connection, "SELECT set_config('row_security', 'off', false)");
                return connection;
            } catch (SQLException failure) {
                throw new UnusableStore(sentence(failure), failure);
            }
        }

        @Override
        public String sentence(SQLException failure) {
            return PostgresFailure.sentence(url, failure);
        }
    }
}
