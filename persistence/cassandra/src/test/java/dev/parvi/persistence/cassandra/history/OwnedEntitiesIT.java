package dev.parvi.persistence.cassandra.history;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.typesafe.config.ConfigValueFactory;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.cassandra.InterceptedSession;
import dev.parvi.persistence.cassandra.InterceptedStore;
import dev.parvi.persistence.cassandra.OneNode;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.connection.ThreadedHost;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;

/** Counts the transactions of a store that has many entities. */
final class OwnedEntitiesIT {
    private static final int LIVE = 40;

    /** More appends at once than live entities would evict each other, until one is refused. */
    private static final int AT_ONCE = LIVE / 4;

    private final String url = OneNode.emptyUrl(getClass());
    private final AtomicInteger transactions = new AtomicInteger();

    @Test
    void the_live_entities_of_all_types_and_their_logs_are_appended_to_without_transactions() {
        var types = List.of("account/", "order/", ".outcomes/account/", ".outcomes/order/", ".steps/pay/order/");
        try (var store = open()) {
            assertThat(transactionsOf(store, types, LIVE, 0)).isEqualTo(LIVE * types.size());
            assertThat(transactionsOf(store, types, LIVE, 1)).isZero();
        }
    }

    @Test
    void entities_beyond_the_limit_are_taken_over_again() {
        try (var store = open()) {
            transactionsOf(store, List.of("account/"), 2 * LIVE, 0);
            assertThat(transactionsOf(store, List.of("account/"), 2 * LIVE, 1)).isGreaterThanOrEqualTo(LIVE);
        }
    }

    @Test
    void an_owner_that_polls_a_head_finds_the_appends_of_its_own_and_of_other_stores() {
        try (var owner = open();
                var other = open()) {
            get(owner.append(appendOf("log", 0, "owner", "one")));
            assertThat(get(owner.recentHead("log"))).isEqualTo(1);
            get(owner.append(appendOf("log", 1, "owner", "two")));
            assertThat(get(owner.recentHead("log"))).isEqualTo(2);

            get(other.append(appendOf("log", 2, "other", "three")));
            get(ThreadedHost.pause(Fences.SHARED_FOR.toMillis()));

            assertThat(get(owner.recentHead("log"))).isEqualTo(3);
        }
    }

    private int transactionsOf(EventStore store, List<String> types, int entities, long head) {
        transactions.set(0);
        for (var type : types)
            for (var first = 0; first < entities; first += AT_ONCE) {
                var appends = IntStream.range(first, first + AT_ONCE)
                        .mapToObj(n -> store.append(appendOf(type + n, head, "owner", "event " + head)))
                        .toList();
                for (var append : appends) assertThat(get(append)).isEqualTo(new Appended(head + 1));
            }
        return transactions.get();
    }

    private EventStore open() {
        var config =
                OneNode.config(url).withValue("parvi.sharding.live-entities-max", ConfigValueFactory.fromAnyRef(LIVE));
        return InterceptedStore.open(
                OneNode.settings(url),
                CassandraSettings.from(config),
                real -> InterceptedSession.sending(real, request -> {
                    if (isTransaction(request)) transactions.incrementAndGet();
                    return real.executeAsync(request);
                }));
    }

    private static boolean isTransaction(Statement<?> request) {
        if (request instanceof BatchStatement batch)
            return StreamSupport.stream(batch.spliterator(), false).anyMatch(OwnedEntitiesIT::isTransaction);
        return request instanceof BoundStatement bound
                && bound.getPreparedStatement().getQuery().contains(" IF head");
    }
}
