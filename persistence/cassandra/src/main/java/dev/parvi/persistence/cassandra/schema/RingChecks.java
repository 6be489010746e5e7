package dev.parvi.persistence.cassandra.schema;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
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
    private static final String PAXOS = "v2";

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
            var variant = setting(node, "paxos_variant", PAXOS);
            if (!variant.equals(PAXOS))
                throw new UnusableStore("Cassandra's node " + node.getEndPoint() + " has paxos_variant: " + variant
                        + " in cassandra.yaml; appends need " + PAXOS + " on every node");
        }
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
        var risks = new ArrayList<>(ring.commitLogs());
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

    /** Returns a node's value of a setting, or {@code unknown} if the node does not respond or denies access. */
    private String setting(Node node, String name, String unknown) {
        var query = SimpleStatement.newInstance("SELECT value FROM system_views.settings WHERE name = ?", name)
                .setNode(node);
        try {
            var row = session.execute(query).one();
            return row == null ? "unknown to it" : String.valueOf(row.getString("value"));
        } catch (InvalidQueryException tooOld) {
            return "unknown to it";
        } catch (UnauthorizedException hidden) {
            LOG.warn("{} of {} cannot be checked: {}", name, node.getEndPoint(), hidden.getMessage());
        } catch (DriverException away) {
            LOG.warn("{} of {} is not checked, it does not answer: {}", name, node.getEndPoint(), away.toString());
        }
        return unknown;
    }
}
