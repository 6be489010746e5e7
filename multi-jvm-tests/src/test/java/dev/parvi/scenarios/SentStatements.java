package dev.parvi.scenarios;

import com.datastax.oss.driver.api.core.config.DriverExecutionProfile;
import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.session.Request;
import com.datastax.oss.driver.api.core.tracker.RequestTracker;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Counts the statements that Cassandra has answered for this JVM. The driver creates its instances if {@link #PROPERTY} names this class. */
@NullMarked
public final class SentStatements implements RequestTracker {
    static final String PROPERTY = "datastax-java-driver.advanced.request-tracker.classes.0";

    private static final Pattern TABLE = Pattern.compile("^(\\w+).*? \\w+\\.(\\w+).*", Pattern.DOTALL);
    private static final Map<String, LongAdder> COUNTS = new ConcurrentHashMap<>();

    public SentStatements(DriverContext context) {}

    /** A kind is the verb and the table, the first part of the name of a log, and whether the statement needs Paxos. */
    static Map<String, Long> byKind() {
        var counts = new TreeMap<String, Long>();
        COUNTS.forEach((kind, count) -> counts.put(kind, count.sum()));
        return counts;
    }

    @Override
    public void onSuccess(Request request, long nanos, DriverExecutionProfile profile, Node node, String prefix) {
        var kind = request instanceof BoundStatement bound ? kindOf(bound) : "other";
        COUNTS.computeIfAbsent(kind, any -> new LongAdder()).increment();
    }

    private static String kindOf(BoundStatement bound) {
        var prepared = bound.getPreparedStatement();
        var kind = TABLE.matcher(prepared.getQuery()).replaceFirst("$1 $2");
        if (prepared.getVariableDefinitions().contains("entity"))
            kind += " " + String.valueOf(bound.getObject("entity")).replaceFirst("(?<=.)[^a-z-].*", "");
        var level = bound.getConsistencyLevel();
        return kind
                + (prepared.getQuery().contains(" IF ") ? " LWT" : level != null && level.isSerial() ? " serial" : "");
    }

    @Override
    public void close() {}
}
