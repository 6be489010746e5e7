package dev.parvi.persistence.cassandra;

import static dev.parvi.persistence.StoreClient.get;

import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.ExactFeedConformance;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import java.util.List;
import org.junit.jupiter.api.Order;

/** Uses the real length of epochs. With shorter ones, a busy machine would look like a failed node. */
@Order(2)
final class CassandraExactFeedIT extends ExactFeedConformance {
    private final String url = OneNode.emptyUrl(getClass());

    @Override
    protected EventStore open() {
        return OneNode.open(url);
    }

    @Override
    protected void failDuring(List<Append> appends, Runnable meanwhile) {
        var failing = new FailingWriter();
        try (var writer =
                InterceptedStore.open(OneNode.settings(url), CassandraSettings.from(OneNode.config(url)), failing)) {
            get(failing.send(writer, appends));
            meanwhile.run();
            get(failing.land());
        }
    }
}
