package dev.parvi.persistence.cassandra.history;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverTimeoutException;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventLog.Fenced;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.cassandra.InterceptedSession;
import dev.parvi.persistence.cassandra.InterceptedStore;
import dev.parvi.persistence.cassandra.OneNode;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.schema.CassandraSchema;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * Tests requests whose responses are lost. They are executed, not executed, or executed after the caller has stopped
 * waiting.
 */
final class LostAnswersIT {
    private static final String LONG_RESOLVE_TIMEOUT = "cassandra.resolve-timeout = 5m";
    private static final Duration PROMPT = Duration.ofSeconds(60);

    private String url = OneNode.emptyUrl(getClass());

    @Test
    void a_start_repeats_requests_without_an_answer() {
        url = OneNode.freshUrl();
        var faults = new Faults(Fate.EXECUTED);
        faults.losesStarts = true;
        try (var store = faults.open(url)) {
            assertThat(faults.startsLost).as("conditional changes").hasSizeGreaterThan(CassandraSchema.VERSION);
            assertThat(new StoreClient(store).append("a", 0, "w", "one")).isEqualTo(new Appended(1));
        }
    }

    @Test
    void an_executed_append_succeeds_although_its_response_was_lost() {
        var faults = new Faults(Fate.EXECUTED);
        try (var store = faults.open(url)) {
            assertThat(get(store.append(appendOf("a", 0, "w", "one")))).isEqualTo(new Appended(1));
            assertThat(new StoreClient(store).records("a")).containsExactly("one");
        }
    }

    @Test
    void an_append_that_got_lost_is_sent_again() {
        var faults = new Faults(Fate.LOST);
        try (var store = faults.open(url)) {
            assertThat(get(store.append(appendOf("a", 0, "w", "one")))).isEqualTo(new Appended(1));
            assertThat(new StoreClient(store).records("a")).containsExactly("one");
        }
    }

    @Test
    void an_intervening_writer_fences_the_lost_append() {
        var faults = new Faults(Fate.LOST);
        try (var store = faults.open(url);
                var other = OneNode.open(url)) {
            faults.whenLost = () -> new StoreClient(other).append("a", 0, "rival", "two");
            assertThat(get(store.append(appendOf("a", 0, "w", "one")))).isEqualTo(new Fenced(1));
            assertThat(new StoreClient(store).records("a")).containsExactly("two");
        }
    }

    @Test
    void a_request_that_is_executed_late_is_not_executed_twice() {
        var random = new Random(7);
        var faults = new Faults(Fate.EXECUTED);
        try (var store = faults.open(url)) {
            for (var revision = 0; revision < 60; revision++) {
                faults.next = Fate.values()[random.nextInt(Fate.values().length)];
                assertThat(get(store.append(appendOf("a", revision, "w", "event " + revision))))
                        .isEqualTo(new Appended(revision + 1));
            }
            assertThat(new StoreClient(store).replay("a"))
                    .hasSize(60)
                    .allSatisfy(event ->
                            assertThat(event.record().toStringUtf8()).isEqualTo("event " + (event.revision() - 1)));
        }
    }

    @Test
    void an_append_succeeds_if_the_answer_to_the_seal_before_it_is_lost() {
        var faults = new Faults(Fate.EXECUTED);
        try (var store = faults.open(url, "cassandra.bucket-events-max = 2")) {
            get(store.append(appendOf("a", 0, "w", "one", "two")));
            faults.sealsLost = 1;
            assertThat(get(store.append(appendOf("a", 2, "w", "three")))).isEqualTo(new Appended(3));
            assertThat(faults.sealsLost).isZero();
            assertThat(new StoreClient(store).records("a")).containsExactly("one", "two", "three");
        }
    }

    @Test
    void an_append_that_was_sent_and_never_answered_is_reported_as_unknown() {
        var faults = new Faults(Fate.LOST);
        try (var store = faults.open(url, "cassandra.request-timeout = 5s", "cassandra.resolve-timeout = 6s")) {
            faults.whenLost = () -> faults.isSilent = true;
            assertThat(StoreClient.failureOf(store.append(appendOf("a", 0, "w", "one"))))
                    .isInstanceOf(OutcomeUnknown.class)
                    .hasCauseInstanceOf(DriverTimeoutException.class);
        }
    }

    /** Damage is a definite result: retries until the timeout would only hide it. */
    @Test
    void a_damaged_event_is_reported_while_an_outcome_is_resolved() {
        var faults = new Faults(Fate.EXECUTED);
        try (var store = faults.open(url, LONG_RESOLVE_TIMEOUT)) {
            faults.whenExecuted = () -> OneNode.execute("UPDATE " + keyspace() + ".event SET checksum = 0"
                    + " WHERE entity = 'a' AND bucket = 0 AND kind = 0 AND number = 1 AND revision = 0 IF EXISTS");
            assertThat(failureWithin(PROMPT, store.append(appendOf("a", 0, "w", "one"))))
                    .isInstanceOf(DamagedRecord.class)
                    .hasMessageContaining("checksum");
        }
    }

    @Test
    void a_request_that_the_cluster_refuses_while_an_outcome_is_resolved_is_not_repeated() {
        url = OneNode.freshUrl();
        var faults = new Faults(Fate.LOST);
        try (var store = faults.open(url, LONG_RESOLVE_TIMEOUT)) {
            faults.whenLost = () -> OneNode.execute("DROP TABLE " + keyspace() + ".event");
            assertThat(failureWithin(PROMPT, store.append(appendOf("a", 0, "w", "one"))))
                    .isInstanceOf(OutcomeUnknown.class)
                    .hasCauseInstanceOf(QueryValidationException.class);
        }
    }

    @Test
    void an_append_that_was_never_sent_is_known_not_to_be_stored() {
        var faults = new Faults(Fate.LOST);
        try (var store = faults.open(url)) {
            faults.isSilent = true;
            assertThat(StoreClient.failureOf(store.append(appendOf("a", 0, "w", "one"))))
                    .isInstanceOf(NotServing.class);
        }
    }

    /** A proxy or a later protocol may send such a response, and the driver treats it as a success. */
    @Test
    void a_response_without_the_result_of_the_condition_counts_as_lost() {
        var faults = new Faults(Fate.EMPTY_RESPONSE);
        try (var store = faults.open(url)) {
            assertThat(get(store.append(appendOf("a", 0, "w", "one")))).isEqualTo(new Appended(1));
            assertThat(new StoreClient(store).records("a")).containsExactly("one");
        }
    }

    @Test
    void an_event_that_has_not_reached_a_quorum_is_read_at_serial_consistency() {
        var faults = new Faults(Fate.EXECUTED);
        try (var store = faults.open(url)) {
            var client = new StoreClient(store);
            client.append("a", 0, "w", "one", "two", "three");
            faults.quorumSeesUpTo = 1;
            assertThat(client.records("a")).containsExactly("one", "two", "three");
            assertThat(faults.shortened).as("reads at quorum").isPositive();
        }
    }

    private String keyspace() {
        return url.substring(url.lastIndexOf('/') + 1);
    }

    private static Throwable failureWithin(Duration limit, CompletableFuture<?> answer) {
        await().atMost(limit).until(answer::isDone);
        return StoreClient.failureOf(answer);
    }

    private enum Fate {
        EMPTY_RESPONSE,
        EXECUTED,
        LOST,
        LATE
    }

    /** Drops the response to the first attempt of each append. */
    private static final class Faults {
        volatile Fate next;
        volatile boolean isSilent;
        volatile Runnable whenLost = () -> {};
        volatile Runnable whenExecuted = () -> {};
        volatile long quorumSeesUpTo = Long.MAX_VALUE;
        volatile int shortened;
        volatile int sealsLost;
        volatile boolean losesStarts;
        final Set<String> startsLost = new LinkedHashSet<>();
        private boolean isSecond;

        Faults(Fate next) {
            this.next = next;
        }

        EventStore open(String url, String... changes) {
            var config = OneNode.config(url, changes);
            return InterceptedStore.open(OneNode.settings(url), CassandraSettings.from(config), this::session);
        }

        private CqlSession session(CqlSession real) {
            var losing = InterceptedSession.calling(real, "execute", request -> {
                var change = (Statement<?>) request;
                if (!losesAnswer(change)) return real.execute(change);
                if (startsLost.size() % 2 == 0) real.execute(change);
                throw new DriverTimeoutException("no answer");
            });
            return InterceptedSession.sending(losing, request -> execute(request, real::executeAsync));
        }

        /** The first attempt of each conditional change. */
        private boolean losesAnswer(Statement<?> request) {
            return losesStarts
                    && request instanceof SimpleStatement change
                    && change.getQuery().matches("(?s)(INSERT|UPDATE).* IF .*")
                    && startsLost.add(change.getQuery() + change.getPositionalValues());
        }

        private synchronized CompletionStage<AsyncResultSet> execute(
                Statement<?> statement, Function<Statement<?>, CompletionStage<AsyncResultSet>> real) {
            var noResponse = CompletableFuture.<AsyncResultSet>failedFuture(new DriverTimeoutException("no answer"));
            if (isSilent) return noResponse;
            if (statement instanceof BoundStatement read && readsEventsAtQuorum(read)) return real.apply(behind(read));
            if (sealsLost > 0 && statement instanceof BoundStatement seal && seals(seal)) {
                sealsLost--;
                return noResponse;
            }
            var isPlain = statement instanceof BoundStatement add && addsPlainly(add);
            if (!isPlain && !(statement instanceof BatchStatement)) return real.apply(statement);
            isSecond = !isSecond;
            if (!isSecond || isPlain && next == Fate.EMPTY_RESPONSE) return real.apply(statement);
            return switch (next) {
                case EXECUTED ->
                    real.apply(statement).thenRunAsync(whenExecuted).thenCompose(lost -> noResponse);
                case LATE -> {
                    CompletableFuture.delayedExecutor(30, TimeUnit.MILLISECONDS).execute(() -> {
                        var unused = real.apply(statement);
                    });
                    yield noResponse;
                }
                case LOST -> CompletableFuture.runAsync(whenLost).thenCompose(done -> noResponse);
                case EMPTY_RESPONSE ->
                    real.apply(SimpleStatement.newInstance("SELECT release_version FROM system.local"));
            };
        }

        private static boolean seals(BoundStatement statement) {
            return statement.getPreparedStatement().getQuery().contains("SET head = ?");
        }

        private static boolean addsPlainly(BoundStatement statement) {
            return statement.getPreparedStatement().getQuery().contains("epoch, plain) VALUES");
        }

        private static boolean readsEventsAtQuorum(BoundStatement statement) {
            return statement.getPreparedStatement().getQuery().contains("kind = 0 AND number >= ?")
                    && ConsistencyLevel.LOCAL_QUORUM.equals(statement.getConsistencyLevel());
        }

        /** Simulates the same read from replicas that do not have the newest events yet. */
        private BoundStatement behind(BoundStatement read) {
            if (read.getLong(3) <= quorumSeesUpTo) return read;
            shortened++;
            return read.setLong(3, quorumSeesUpTo);
        }
    }
}
