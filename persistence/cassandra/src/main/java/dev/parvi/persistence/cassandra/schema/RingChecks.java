package dev.parvi.persistence.cassandra.schema;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Node;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether the cluster can provide the guarantees of the store, before the store serves requests. Refuses the cluster or logs
 * warnings.
 */
public final class RingChecks {
    private static final Logger LOG = LoggerFactory.getLogger("dev.parvi.persistence.cassandra.RingChecks");

    private final CqlSession session;
    private final String keyspace;
    private final CassandraSettings.Scope scope;

    public RingChecks(CqlSession session, String keyspace, CassandraSettings.Scope scope) {
        this.session = session;
        this.keyspace = keyspace;
        this.scope = scope;
    }

    /**
     * Refuses a cluster whose Paxos version could return less than what was committed, or does not report whether a request was proposed
     * before it failed. Checks every node of this datacenter, because each node has its own setting.
     */
    public void requirePaxos() {
        for (var node : nodes(session)) {
            try {
                var wrong = new RingRisks(session, keyspace, scope).wrongPaxos(node);
                if (wrong.isPresent()) throw new UnusableStore(wrong.get());
            } catch (DriverException unknown) {
                LOG.debug("the variant of Paxos at {} is reported as a risk", node.getEndPoint(), unknown);
            }
        }
    }

    /** Refuses a guardrail under which consumers and backups would never get an event from the feed. */
    public void requireReadableFeed() {
        var violation = new Guardrails(session, keyspace).againstFeed();
        if (violation.isPresent())
            throw new UnusableStore(
                    "Cassandra refuses the reads of the change feed, see docs/cassandra.md: " + violation.get());
    }

    /**
     * Refuses a scope that differs from that of earlier nodes: two parts of a cluster that use different replicas would not fence each
     * other. The first node stores its choice with a transaction of all datacenters.
     */
    public void requireSameVotingReplicas() {
        var ours = votingReplicas();
        var theirs = new MetaTable(session, keyspace, scope).establish("electorate", ours);
        if (theirs.equals(ours)) return;
        throw new UnusableStore("appends to the keyspace " + keyspace + " are agreed on by \"" + theirs
                + "\", and this node would ask \"" + ours
                + "\": set parvi.persistence.cassandra.scope and .datacenter as on the other nodes");
    }

    /** Logs settings that could lose acknowledged events although the store works correctly. Operators decide about them. */
    public void warnOfRisks() {
        var ring = new RingRisks(session, keyspace, scope);
        var risks = new ArrayList<>(ring.ofSettings());
        if (ring.replicas() < nodes(session).size()) risks.add(ring.replication());
        for (var risk : risks) if (!risk.getRemedy().isEmpty()) LOG.warn("{}. {}", risk.getWhat(), risk.getRemedy());
    }

    /** Returns the nodes that can be queried. The driver has no connections to other datacenters. */
    static List<Node> nodes(CqlSession session) {
        return session.getMetadata().getNodes().values().stream()
                .filter(node -> node.getDistance() != NodeDistance.IGNORED)
                .toList();
    }

    private String votingReplicas() {
        if (scope == CassandraSettings.Scope.GLOBAL) return "all datacenters";
        return session.getMetadata().getNodes().values().stream()
                .filter(node -> node.getDistance() == NodeDistance.LOCAL)
                .map(node -> "datacenter " + node.getDatacenter())
                .findFirst()
                .orElseThrow(() -> new UnusableStore("no node of Cassandra is in the datacenter of this node"));
    }
}
