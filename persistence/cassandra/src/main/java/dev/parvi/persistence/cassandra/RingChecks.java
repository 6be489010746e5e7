package dev.parvi.persistence.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import dev.parvi.persistence.UnusableStore;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether the cluster can provide the guarantees of the store, before the store serves requests. Refuses the cluster or logs
 * warnings.
 */
final class RingChecks {
    private static final Logger LOG = LoggerFactory.getLogger(RingChecks.class);
    private static final String PAXOS = "v2";
    private static final int REPLICAS = 3;

    private final CqlSession session;
    private final String keyspace;
    private final CassandraSettings.Scope scope;

    RingChecks(CqlSession session, String keyspace, CassandraSettings.Scope scope) {
        this.session = session;
        this.keyspace = keyspace;
        this.scope = scope;
    }

    /**
     * Refuses a cluster whose Paxos version could return less than what was committed, or does not report whether a request was proposed
     * before it failed. Checks every node of this datacenter, because each node has its own setting.
     */
    void requirePaxos() {
        for (var node : nodes()) {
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
    void requireSameVotingReplicas() {
        var ours = votingReplicas();
        var theirs = new MetaTable(session, keyspace, scope).establish("electorate", ours);
        if (theirs.equals(ours)) return;
        throw new UnusableStore("appends to the keyspace " + keyspace + " are agreed on by \"" + theirs
                + "\", and this node would ask \"" + ours
                + "\": set parvi.persistence.cassandra.scope and .datacenter as on the other nodes");
    }

    /** Logs settings that could lose acknowledged events although the store works correctly. Operators decide about them. */
    void warnOfRisks() {
        var nodes = nodes();
        var periodic = nodes.stream()
                .filter(node -> setting(node, "commitlog_sync", "").equals("periodic"))
                .map(node -> String.valueOf(node.getEndPoint()))
                .collect(Collectors.toCollection(TreeSet::new));
        if (!periodic.isEmpty())
            LOG.warn(
                    "commitlog_sync: periodic at {}. A server that is killed or loses its power may forget what it"
                            + " acknowledged in the last ten seconds. It forgets nothing with commitlog_sync: group and"
                            + " commitlog_sync_group_window: 10ms",
                    periodic);
        var replicas = session.getMetadata().getKeyspace(keyspace).stream()
                .flatMap(found -> found.getReplication().entrySet().stream())
                .filter(each -> each.getValue().matches("\\d+"))
                .mapToInt(each -> Integer.parseInt(each.getValue()))
                .min()
                .orElse(REPLICAS);
        if (replicas < Math.min(REPLICAS, nodes.size()))
            LOG.warn(
                    "the keyspace {} has {} replicas on {} nodes; three survive the loss of one",
                    keyspace,
                    replicas,
                    nodes.size());
    }

    /** Returns the nodes that can be queried. The driver has no connections to other datacenters. */
    private List<Node> nodes() {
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
