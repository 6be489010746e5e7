package dev.parvi.persistence.cassandra;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.get;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverTimeoutException;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Several stores write and read the same few entities, while any request may be lost, delayed or left unanswered.
 * Acknowledged events must remain, and readers must see only events that are part of the final history.
 */
final class RandomFaultsIT {
    private static final int STORES = 3;
    private static final int ENTITIES = 3;
    private static final Duration LOAD = Duration.ofSeconds(10);
    /** One in this number of requests fails. */
    private static final int FAILS = 40;

    private static final int LIFE_MILLIS_MAX = 2_000;
    private static final int LATE_MILLIS_MAX = 400;
    private static final Executor THREADS = Executors.newCachedThreadPool();

    private final String url = OneNode.freshUrl();
    private final Map<Place, String> acknowledged = new ConcurrentHashMap<>();
    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    private final Map<Place, String> shown = new ConcurrentHashMap<>();
    private final Map<Place, String> delivered = new ConcurrentHashMap<>();
    private final Queue<String> contradictions = new ConcurrentLinkedQueue<>();
    private volatile boolean isOver;

    @Test
    void acknowledged_events_remain_and_readers_see_only_the_final_history() throws InterruptedException {
        OneNode.openFast(url).close();
        var lives = IntStream.range(0, STORES)
                .mapToObj(n -> CompletableFuture.runAsync(() -> live(n), THREADS))
                .toList();
        Thread.sleep(LOAD.toMillis());
        isOver = true;
        get(CompletableFuture.allOf(lives.toArray(CompletableFuture[]::new)));
        try (var witness = OneNode.openFast(url)) {
            verify(witness);
        }
    }

    /** Runs one store after the other. Each of them dies in the middle of its work. */
    private void live(int number) {
        for (var life = 0; !isOver; life++) {
            var faults = new Faults();
            try (var store = faults.open(url)) {
                var name = "w" + number + "." + life;
                var work = new ArrayList<CompletableFuture<Void>>();
                for (var e = 0; e < ENTITIES; e++) {
                    var entity = "e" + e;
                    work.add(CompletableFuture.runAsync(() -> write(store, faults, entity, name), THREADS));
                    work.add(CompletableFuture.runAsync(() -> read(store, faults, entity), THREADS));
                }
                work.add(CompletableFuture.runAsync(() -> follow(store, faults), THREADS));
                pause(LIFE_MILLIS_MAX);
                faults.isDead = true;
                get(CompletableFuture.allOf(work.toArray(CompletableFuture[]::new)));
            }
        }
    }

    private void write(EventStore store, Faults faults, String entity, String name) {
        var head = 0L;
        for (var n = 0; !faults.isDead; n++) {
            var event = entity + " " + name + "." + n;
            try {
                var known = head;
                head = get(store.append(appendOf(entity, head, name, event)))
                        .<Long>fold(
                                stored -> {
                                    note(acknowledged, new Place(entity, stored.revision()), event);
                                    return stored.revision();
                                },
                                fenced -> {
                                    refused.add(event);
                                    return Math.max(known, fenced.headRevision());
                                });
            } catch (CompletionException failure) {
                if (Failures.cause(failure) instanceof NotServing) refused.add(event);
            }
            if (ThreadLocalRandom.current().nextInt(5) == 0) pause(50);
        }
    }

    private void read(EventStore store, Faults faults, String entity) {
        while (!faults.isDead) {
            pause(100);
            try {
                var from = Math.max(1, get(store.head(entity)) - 3);
                var events = new ArrayList<StoredEvent>();
                get(store.replay(entity, from, Long.MAX_VALUE, 100, events::add));
                events.forEach(event -> show(shown, event));
            } catch (CompletionException unanswered) {
                // The store may refuse a read; the next one is sufficient.
            }
        }
    }

    private void follow(EventStore store, Faults faults) {
        var cursor = "";
        while (!faults.isDead) {
            pause(200);
            try {
                cursor = follow(store, cursor);
            } catch (CompletionException unanswered) {
                // The same page is requested again.
            }
        }
    }

    private String follow(EventStore store, String cursor) {
        var page = get(store.feed(Slices.ALL, "", cursor, 100));
        assertThat(page.damaged()).isEmpty();
        page.events().forEach(event -> show(delivered, event));
        return page.next();
    }

    private void show(Map<Place, String> where, StoredEvent event) {
        note(where, new Place(event.entity(), event.revision()), event.record().toStringUtf8());
    }

    private void note(Map<Place, String> where, Place place, String event) {
        var other = where.putIfAbsent(place, event);
        if (other != null && !other.equals(event)) contradictions.add(place + ": " + other + ", then " + event);
    }

    private void verify(EventStore witness) {
        assertThat(contradictions).isEmpty();
        var history = new ConcurrentHashMap<Place, String>();
        for (var e = 0; e < ENTITIES; e++) {
            get(witness.recover("e" + e));
            new StoreClient(witness).replay("e" + e).forEach(event -> show(history, event));
        }
        assertThat(history).as("acknowledged events").containsAllEntriesOf(acknowledged);
        assertThat(history).as("events returned to readers").containsAllEntriesOf(shown);
        assertThat(history).as("events delivered by feeds").containsAllEntriesOf(delivered);
        assertThat(history.values()).doesNotHaveDuplicates().doesNotContainAnyElementsOf(refused);
        var cursor = new String[] {""};
        delivered.clear();
        await().atMost(WAIT_MAX).untilAsserted(() -> {
            cursor[0] = follow(witness, cursor[0]);
            assertThat(delivered).containsAllEntriesOf(acknowledged);
        });
        System.out.println("random faults: " + acknowledged.size() + " appends acknowledged, " + refused.size()
                + " refused, " + (history.size() - acknowledged.size()) + " stored without an answer, " + shown.size()
                + " seen by readers");
    }

    private static void pause(int millisMax) {
        try {
            Thread.sleep(ThreadLocalRandom.current().nextInt(millisMax));
        } catch (InterruptedException unexpected) {
            throw new AssertionError(unexpected);
        }
    }

    /** Injects faults between a store and its cluster. */
    private static final class Faults {
        volatile boolean isDead;

        EventStore open(String url) {
            var config = OneNode.config(
                    url,
                    "cassandra.breaker.failures = 1000",
                    "cassandra.request-timeout = 2s",
                    "cassandra.resolve-timeout = 3s");
            return InterceptedStore.open(
                    OneNode.settings(url), CassandraSettings.from(config), this::session, OneNode.FAST);
        }

        private CqlSession session(CqlSession real) {
            return InterceptedSession.sending(real, request -> send(real, request));
        }

        private CompletionStage<AsyncResultSet> send(CqlSession real, Statement<?> request) {
            var random = ThreadLocalRandom.current();
            var noResponse = CompletableFuture.<AsyncResultSet>failedFuture(new DriverTimeoutException("no answer"));
            if (isDead) return noResponse;
            var late =
                    CompletableFuture.delayedExecutor(random.nextInt(LATE_MILLIS_MAX), TimeUnit.MILLISECONDS, THREADS);
            return switch (random.nextInt(FAILS)) {
                // The request is lost.
                case 0 -> noResponse;
                // The request is executed, and the response is lost.
                case 1 -> real.executeAsync(request).thenCompose(lost -> noResponse);
                // The request is executed after the caller has stopped waiting.
                case 2 -> {
                    late.execute(() -> real.executeAsync(request));
                    yield noResponse;
                }
                // The request or the response is delayed.
                case 3 -> CompletableFuture.supplyAsync(() -> request, late).thenCompose(real::executeAsync);
                case 4 -> real.executeAsync(request).thenApplyAsync(answer -> answer, late);
                default -> real.executeAsync(request);
            };
        }
    }

    private record Place(String entity, long revision) {}
}
