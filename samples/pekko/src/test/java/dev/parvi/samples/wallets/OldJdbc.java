package dev.parvi.samples.wallets;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.parvi.servers.postgres.PostgresServer;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.jdbc.testkit.javadsl.SchemaUtils;

/** Sets up a Pekko application on the stock JDBC plugin. */
public final class OldJdbc {
    private OldJdbc() {}

    public static Config config(PostgresServer server) {
        return ConfigFactory.parseString("""
                pekko.persistence.journal.plugin = jdbc-journal
                pekko.persistence.snapshot-store.plugin = jdbc-snapshot-store
                pekko.persistence.journal-plugin-fallback { recovery-event-timeout = 2m, circuit-breaker.call-timeout = 2m }
                pekko-persistence-jdbc.shared-databases.slick {
                  profile = "slick.jdbc.PostgresProfile$"
                  db { url = "jdbc:postgresql://127.0.0.1:%d/postgres", user = %s, password = %s, numThreads = 4, maxConnections = 4 }
                }
                jdbc-journal.use-shared-db = slick
                jdbc-snapshot-store.use-shared-db = slick
                jdbc-read-journal.use-shared-db = slick
                pekko.projection.jdbc { dialect = postgres-dialect, blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 3 }
                """.formatted(server.port(), PostgresServer.USER, PostgresServer.PASSWORD));
    }

    /** Runs the plugin's own script. */
    public static void createTables(ActorSystem system) {
        SchemaUtils.createIfNotExists(system).toCompletableFuture().join();
    }
}
