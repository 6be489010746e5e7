package dev.parvi.persistence.cassandra.ring;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.connection.Requests.RequestFailure;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds out from Cassandra's records whether repairs have covered all tokens of all tables. The record of a session keeps only one of its ranges,
 * so it only leads to the record of the whole repair.
 */
final class RepairHistory {
    private static final Pattern RANGE = Pattern.compile("\\((-?\\d+),(-?\\d+)]");

    /** Each of these leaves out some replicas or some data. */
    private static final List<String> PARTIAL = List.of("incremental", "forceRepair", "pullRepair", "paxosOnly");

    private final CqlSession session;
    private final String keyspace;
    private final Map<UUID, Row> finished = new ConcurrentHashMap<>();

    RepairHistory(CqlSession session, String keyspace) {
        this.session = session;
        this.keyspace = keyspace;
    }

    /** @param datacenter the only one whose replicas matter */
    CompletableFuture<Boolean> isCompleteSince(long millis, Optional<String> datacenter) {
        var tables = session.getMetadata().getKeyspace(keyspace).stream()
                .flatMap(found -> found.getTables().keySet().stream())
                .toList();
        var isComplete = CompletableFuture.completedFuture(!tables.isEmpty());
        for (var table : tables)
            isComplete = isComplete.thenCompose(soFar -> soFar
                    ? covers(table.asInternal(), Instant.ofEpochMilli(millis), datacenter)
                    : CompletableFuture.completedFuture(false));
        return isComplete.handle((result, failure) -> {
            // The risk says how to confirm a repair without this permission.
            if (failure != null && Failures.cause(failure) instanceof UnauthorizedException) return false;
            if (failure != null) throw RequestFailure.toContract(failure);
            if (result) finished.clear();
            return result;
        });
    }

    private CompletableFuture<Boolean> covers(String table, Instant since, Optional<String> datacenter) {
        return find(
                        "parent_id FROM system_distributed.repair_history WHERE keyspace_name = ? AND columnfamily_name = ? AND id > maxTimeuuid(?)",
                        keyspace,
                        table,
                        since)
                .thenCompose(sessions -> Requests.forEach(
                        sessions.stream()
                                .flatMap(row -> Stream.ofNullable(row.getUuid(0)))
                                .distinct()
                                .toList(),
                        this::repair))
                .thenApply(repairs -> coverAllTokens(repairs.stream()
                        .flatMap(Optional::stream)
                        .filter(repair -> since.isBefore(Objects.requireNonNull(repair.getInstant("started_at"))))
                        .filter(repair -> isFull(
                                Objects.requireNonNull(repair.getMap("options", String.class, String.class)),
                                datacenter))
                        .flatMap(repair ->
                                Objects.requireNonNull(repair.getSet("successful_ranges", String.class)).stream())
                        .toList()));
    }

    private CompletableFuture<Optional<Row>> repair(UUID id) {
        var known = finished.get(id);
        if (known != null) return CompletableFuture.completedFuture(Optional.of(known));
        return find(
                        "started_at, finished_at, options, successful_ranges FROM system_distributed.parent_repair_history WHERE parent_id = ?",
                        id)
                .thenApply(rows -> {
                    var ended = rows.stream()
                            .filter(row -> !row.isNull("started_at") && !row.isNull("finished_at"))
                            .findAny();
                    ended.ifPresent(row -> finished.put(id, row));
                    return ended;
                });
    }

    static boolean isFull(Map<String, String> options, Optional<String> datacenter) {
        var datacenters = options.getOrDefault("dataCenters", "");
        return PARTIAL.stream().allMatch(option -> "false".equals(options.get(option)))
                && options.getOrDefault("hosts", "").isEmpty()
                && (datacenters.isEmpty()
                        || datacenter
                                .filter(List.of(datacenters.split(","))::contains)
                                .isPresent());
    }

    /** A range whose end is not after its start wraps around. */
    static boolean coverAllTokens(List<String> ranges) {
        var ends = new TreeMap<Long, Long>();
        for (var text : ranges) {
            var range = RANGE.matcher(text);
            if (!range.matches()) continue;
            var start = Long.parseLong(range.group(1));
            var end = Long.parseLong(range.group(2));
            ends.merge(start, start < end ? end : Long.MAX_VALUE, Math::max);
            if (start >= end) ends.merge(Long.MIN_VALUE, end, Math::max);
        }
        var reached = Long.MIN_VALUE;
        for (var range : ends.entrySet()) if (range.getKey() <= reached) reached = Math.max(reached, range.getValue());
        return reached == Long.MAX_VALUE;
    }

    private CompletableFuture<List<Row>> find(String query, Object... values) {
        return SystemTables.rowsOf(
                session,
                SimpleStatement.newInstance("SELECT " + query, values)
                        .setConsistencyLevel(ConsistencyLevel.ONE)
                        .setIdempotent(true));
    }
}
