package dev.parvi.persistence.cassandra.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.DriverTimeoutException;
import com.datastax.oss.driver.api.core.NodeUnavailableException;
import com.datastax.oss.driver.api.core.connection.BusyConnectionException;
import com.datastax.oss.driver.api.core.metadata.Node;
import dev.parvi.persistence.cassandra.connection.Requests.RequestFailure;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RequestFailureTest {
    private static final Node NODE = (Node) Proxy.newProxyInstance(
            Node.class.getClassLoader(),
            new Class<?>[] {Node.class},
            (self, method, arguments) -> method.getName().equals("hashCode") ? 1 : method.getName());

    @Test
    void an_append_for_which_no_connection_was_free_was_never_sent() {
        assertThat(RequestFailure.of(failed(new NodeUnavailableException(NODE))))
                .isEqualTo(RequestFailure.NOTHING_DONE);
        assertThat(RequestFailure.of(failed(new BusyConnectionException(1)))).isEqualTo(RequestFailure.NOTHING_DONE);
    }

    @Test
    void an_append_without_an_answer_may_be_stored() {
        assertThat(RequestFailure.of(failed(new BusyConnectionException(1), new DriverTimeoutException("no answer"))))
                .isEqualTo(RequestFailure.UNCERTAIN);
    }

    private static AllNodesFailedException failed(Throwable... causes) {
        return AllNodesFailedException.fromErrors(
                Stream.of(causes).map(cause -> Map.entry(NODE, cause)).toList());
    }
}
