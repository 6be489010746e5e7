package dev.parvi.persistence.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.ServiceLoader;

/** A SQL database of another application. It is only read, and no setting of the event store applies to it. */
public interface ReadOnlyDatabase {
    /** Returns the name of the database, without its server. */
    String name();

    /** Opens a connection that sees all committed rows. Throws {@link dev.parvi.persistence.UnusableStore} with one sentence if that fails. */
    Connection connect();

    /** Returns a failure of a query in one sentence. */
    String sentence(SQLException failure);

    /** Applies unless the URL has a user or a password. Each part may be empty. */
    record Login(String user, String password) {
        @Override
        public String toString() {
            return user;
        }
    }

    /** Implemented by the module of a database. */
    interface Provider {
        /**
         * Returns an empty result for the URL of another kind of database.
         *
         * @param name the name of the URL in the message of an {@link IllegalArgumentException}
         */
        Optional<ReadOnlyDatabase> at(String url, String name, Login login);
    }

    /** Asks the providers on the class path. */
    static Optional<ReadOnlyDatabase> at(String url, String name, Login login) {
        return ServiceLoader.load(Provider.class, Provider.class.getClassLoader()).stream()
                .flatMap(provider -> provider.get().at(url, name, login).stream())
                .findFirst();
    }
}
