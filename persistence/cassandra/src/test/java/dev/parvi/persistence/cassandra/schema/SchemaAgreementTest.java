package dev.parvi.persistence.cassandra.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverTimeoutException;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Metadata;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.NodeState;
import com.datastax.oss.driver.internal.core.metadata.DefaultEndPoint;
import dev.parvi.persistence.cassandra.OneNode;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests the wait for schema agreement with stubbed responses; {@link SchemaDisagreementIT} uses real servers. */
final class SchemaAgreementTest {
    private static final String NO_RESPONSE = "";
    private static final String OLD = new UUID(0, 1).toString();
    private static final String NEW = new UUID(0, 2).toString();

    private final Node prompt = node(1);
    private final Node late = node(2);
    private final Queue<String> lateAnswers = new ArrayDeque<>(List.of(OLD, NO_RESPONSE, NEW));

    @Test
    void a_node_with_an_old_schema_or_without_an_answer_is_waited_for() {
        var settings = CassandraSettings.from(OneNode.config("cassandra://127.0.0.1/any"));
        new CassandraSchema(session(), "any", settings).awaitAgreement();
        assertThat(lateAnswers).isEmpty();
    }

    private CqlSession session() {
        var nodes = Map.of(new UUID(1, 1), prompt, new UUID(1, 2), late);
        var metadata = stub(Metadata.class, Map.of("getNodes", none -> nodes));
        return stub(
                CqlSession.class,
                Map.of(
                        "getMetadata",
                        none -> metadata,
                        "execute",
                        query -> answer(((Statement<?>) query[0]).getNode())));
    }

    private ResultSet answer(Node asked) {
        var version = asked == late ? lateAnswers.remove() : NEW;
        if (version.equals(NO_RESPONSE)) throw new DriverTimeoutException("no answer");
        var row = stub(Row.class, Map.of("getUuid", column -> UUID.fromString(version)));
        return stub(ResultSet.class, Map.of("one", none -> row));
    }

    private static Node node(int number) {
        var address = new DefaultEndPoint(new InetSocketAddress("127.0.0." + number, 9042));
        return stub(
                Node.class,
                Map.of(
                        "getState", none -> NodeState.UP,
                        "getDistance", none -> NodeDistance.LOCAL,
                        "getEndPoint", none -> address));
    }

    /** Creates a stub that implements only the methods with these names. */
    private static <T> T stub(Class<T> type, Map<String, Function<Object[], Object>> answers) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    var answer = answers.get(method.getName());
                    if (answer == null) throw new UnsupportedOperationException(method.getName());
                    return answer.apply(arguments == null ? new Object[0] : arguments);
                }));
    }
}
