package dev.parvi.persistence.cassandra.ring;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Node;
import dev.parvi.core.ownership.MembershipHost.View;
import dev.parvi.entity.NotServing;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.connection.Requests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads the ring from the system tables of single servers. Every role may read those on which safety depends. */
public final class SystemTables implements RingSource {
    /** A look at the ring waits for each frozen server. */
    private static final Duration IDENTITY_TIMEOUT = Duration.ofSeconds(3);

    private static final String SIMPLE_FACTOR = "replication_factor";

    private final CqlSession session;
    private final String keyspace;
    private final boolean isGlobal;
    private final RepairHistory repairs;
    private final PreparedStatement findKeyspace;
    private final PreparedStatement findPeers;

    public SystemTables(CqlSession session, String keyspace, CassandraSettings.Scope scope) {
        this.session = session;
        this.keyspace = keyspace.toLowerCase(Locale.ROOT);
        this.isGlobal = scope == CassandraSettings.Scope.GLOBAL;
        this.repairs = new RepairHistory(session, this.keyspace);
        findKeyspace =
                session.prepare("SELECT replication, WRITETIME(replication) AS altered, toUnixTimestamp(now()) AS time"
                        + " FROM system_schema.keyspaces WHERE keyspace_name = ?");
        // A server writes the id of a peer again whenever that peer starts or stops.
        findPeers = session.prepare("SELECT host_id, data_center, WRITETIME(host_id) AS news FROM system.peers_v2");
    }

    /** A server writes its own id only once, also if it takes it from the server that it replaces. */
    @Override
    public CompletableFuture<List<Identity>> identities(Predicate<UUID> isAsked) {
        var query = SimpleStatement.newInstance(
                        "SELECT host_id, WRITETIME(host_id) FROM system.local WHERE key = 'local'")
                .setTimeout(IDENTITY_TIMEOUT)
                // A guardrail against large pages must not look like a silent server.
                .setPageSize(2);
        return Requests.forEach(
                        localServers()
                                .filter(server -> server.getHostId() != null && isAsked.test(server.getHostId()))
                                .toList(),
                        server -> ask(server, query)
                                .handle((rows, failure) -> failure != null
                                        ? Stream.<Identity>empty()
                                        : rows.stream()
                                                .map(row -> new Identity(
                                                        server,
                                                        Objects.requireNonNull(row.getUuid(0)),
                                                        row.getLong(1) / 1_000))))
                .thenApply(answers -> answers.stream()
                        .flatMap(answer -> answer)
                        // The driver may not know yet that another server has this address.
                        .filter(each -> each.hostId().equals(each.server().getHostId()))
                        .toList());
    }

    @Override
    public CompletableFuture<View> view(Node server) {
        return keyspaceAt(server)
                .thenCombine(ask(server, findPeers.bind()), (found, peers) -> view(server, found, peers));
    }

    private View view(Node server, Row found, List<Row> peers) {
        var factors = factors(server, found);
        var now = found.getLong("time");
        var news = new HashMap<>(Map.of(Objects.requireNonNull(server.getHostId()), Duration.ZERO));
        var servers = new HashSet<>(news.keySet());
        for (var peer : peers) {
            var id = peer.getUuid("host_id");
            var datacenter = peer.getString("data_center");
            if (id == null || datacenter == null) continue;
            var isLocal = datacenter.equals(server.getDatacenter());
            if (isLocal) news.put(id, Duration.ofMillis(now - peer.getLong("news") / 1_000));
            if (isLocal || isGlobal || factors.containsKey(SIMPLE_FACTOR)) servers.add(id);
        }
        return new View(new Topology(factors.toString(), servers), now, found.getLong("altered") / 1_000, news);
    }

    @Override
    public CompletableFuture<String> replication(Node server) {
        return keyspaceAt(server).thenApply(found -> factors(server, found).toString());
    }

    private Map<String, String> factors(Node server, Row found) {
        var factors = new TreeMap<>(Objects.requireNonNull(found.getMap("replication", String.class, String.class)));
        factors.remove("class");
        if (!isGlobal)
            factors.keySet().removeIf(key -> !key.equals(SIMPLE_FACTOR) && !key.equals(server.getDatacenter()));
        return factors;
    }

    private CompletableFuture<Row> keyspaceAt(Node server) {
        return ask(server, findKeyspace.bind(keyspace))
                .thenApply(rows -> rows.stream()
                        .findAny()
                        .orElseThrow(() -> new NotServing(
                                "Cassandra's server " + server.getEndPoint() + " has no keyspace " + keyspace)));
    }

    @Override
    public CompletableFuture<Boolean> hasBootstrapped(Node server) {
        return ask(
                        server,
                        SimpleStatement.newInstance(
                                "SELECT keyspace_name FROM system.available_ranges_v2 WHERE keyspace_name = ?",
                                keyspace))
                .handle((rows, failure) -> failure == null && !rows.isEmpty());
    }

    @Override
    public CompletableFuture<Boolean> isRepairedSince(long millis) {
        return repairs.isCompleteSince(
                millis, isGlobal ? Optional.empty() : localServers().findAny().map(Node::getDatacenter));
    }

    private Stream<Node> localServers() {
        return session.getMetadata().getNodes().values().stream()
                .filter(server -> server.getDistance() != NodeDistance.IGNORED);
    }

    private CompletableFuture<List<Row>> ask(Node server, Statement<?> query) {
        return rowsOf(session, query.setNode(server));
    }

    /** These results fit into one page, or are bounded by the repairs of a month. */
    static CompletableFuture<List<Row>> rowsOf(CqlSession session, Statement<?> query) {
        return session.executeAsync(query)
                .thenComposeAsync(first -> withRest(first, new ArrayList<>()), Runnable::run)
                .toCompletableFuture();
    }

    private static CompletableFuture<List<Row>> withRest(AsyncResultSet page, List<Row> rows) {
        page.currentPage().forEach(rows::add);
        return page.hasMorePages()
                ? page.fetchNextPage()
                        .thenComposeAsync(next -> withRest(next, rows), Runnable::run)
                        .toCompletableFuture()
                : CompletableFuture.completedFuture(rows);
    }
}
