package dev.parvi.scenarios;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.cassandra.KeyspaceAndTableStatements;
import org.apache.pekko.persistence.cassandra.PluginSettings;

/** The control: Pekko's journal and snapshot store for Cassandra with their defaults, except for three replicas instead of one. */
final class StockJournal {
    static final String PLUGIN = "pekko.persistence.cassandra";

    private final CassandraServers ring;
    private final String keyspace;

    StockJournal(CassandraServers ring, String keyspace) {
        this.ring = ring;
        this.keyspace = keyspace;
    }

    /** Creates the tables with the plugin's statements. This is a separate step, because nodes would race to create them. */
    void createTables() {
        var replicas = ConfigFactory.parseString(PLUGIN
                + " { journal { replication-factor = 3, keyspace = " + keyspace
                + " }, snapshot { replication-factor = 3, keyspace = " + keyspace + "_snapshot } }");
        var system = ActorSystem.create("tables", replicas.withFallback(ConfigFactory.load()));
        try (var session = CqlSession.builder()
                .addContactPoint(ring.contactPoint())
                .withLocalDatacenter(ring.datacenter())
                .build()) {
            var plugin = new KeyspaceAndTableStatements(system, PLUGIN, PluginSettings.apply(system));
            var statements = new ArrayList<String>();
            statements.add(plugin.createJournalKeyspaceStatement());
            statements.addAll(plugin.getCreateJournalTablesStatements());
            statements.add(plugin.createSnapshotKeyspaceStatement());
            statements.addAll(plugin.getCreateSnapshotTablesStatements());
            for (var statement : statements)
                session.execute(SimpleStatement.newInstance(statement).setTimeout(Duration.ofSeconds(30)));
        } finally {
            system.terminate();
        }
    }

    /**
     * Returns the settings of a node with this journal. The node must keep all outcomes that clients may request in
     * memory: it would look them up in Parvi's store, which does not have this journal's events.
     */
    List<String> settings() {
        return List.of(
                "parvi.journal.class=" + ForwardingJournal.class.getName(),
                "pekko.persistence.snapshot-store.plugin=" + PLUGIN + ".snapshot",
                PLUGIN + ".journal.keyspace=" + keyspace,
                PLUGIN + ".snapshot.keyspace=" + keyspace + "_snapshot",
                "datastax-java-driver.basic.contact-points=[\""
                        + ring.contactPoint().getHostString() + ":"
                        + ring.contactPoint().getPort() + "\"]",
                "datastax-java-driver.basic.load-balancing-policy.local-datacenter=" + ring.datacenter(),
                "parvi.sharding.outcomes-max=100000");
    }
}
