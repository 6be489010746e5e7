package dev.parvi.client;

import static dev.parvi.client.HostileServer.cut;
import static dev.parvi.client.HostileServer.event;
import static dev.parvi.client.HostileServer.openStream;
import static dev.parvi.client.HostileServer.page;
import static dev.parvi.client.HostileServer.problem;
import static dev.parvi.client.HostileServer.silence;
import static dev.parvi.client.HostileServer.stream;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.client.HostileServer.Act;
import dev.parvi.client.bank.AccountEvent;
import dev.parvi.client.bank.AccountHttpClient;
import dev.parvi.client.bank.Deposited;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
final class EventsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final String SOON = "retry: 20\n\n";

    @Test
    void an_event_has_all_of_its_metadata() {
        try (var server = HostileServer.playing(openStream(SOON, event(6)));
                var parvi = ParviClient.connect(server.url())) {
            var seen = follow(parvi, 5);

            await().until(() -> seen.size() == 1);
            assertThat(seen.items().get(0))
                    .isEqualTo(new Event<>(
                            "alice",
                            6,
                            Instant.parse("2026-07-01T09:30:00Z"),
                            "Deposit",
                            HostileServer.TRACE,
                            AccountEvent.newBuilder()
                                    .setDeposited(Deposited.newBuilder().setAmount(10))
                                    .build(),
                            false,
                            false,
                            ""));
            var request = server.received().get(0);
            assertThat(request.line()).isEqualTo("GET /account/alice/events");
            assertThat(request.header("Last-event-id")).isEqualTo("5");
            assertThat(request.header("Accept")).isEqualTo("text/event-stream, application/problem+json");
        }
    }

    @Test
    void a_broken_stream_continues_after_the_last_event() {
        var half = event(4).substring(0, 30);
        try (var server = HostileServer.playing(
                        stream(SOON, event(1), event(2)),
                        stream(SOON, event(3) + half),
                        stream(SOON),
                        cut(),
                        problem(503, "not-serving", true),
                        openStream(SOON, ":\n\n", event(4), event(5)));
                var parvi = ParviClient.connect(server.url())) {
            var seen = follow(parvi, 0);

            await().atMost(TIMEOUT).until(() -> seen.size() == 5);
            assertThat(revisions(seen)).containsExactly(1L, 2L, 3L, 4L, 5L);
            assertThat(server.headers("Last-event-id")).containsExactly("0", "2", "3", "3", "3", "3");
            assertThat(seen.failure()).isNotDone();
        }
    }

    @Test
    void the_node_determines_the_reconnection_time() {
        try (var server = HostileServer.playing(stream("retry: 2000\n\n", event(1)), openStream(SOON, event(2)));
                var parvi = ParviClient.connect(server.url())) {
            var seen = follow(parvi, 0);

            await().atMost(TIMEOUT).until(() -> seen.size() == 2);
            var gap =
                    server.received().get(1).nanos() - server.received().get(0).nanos();
            // Without a reconnection time from the server, the client would wait for one second.
            assertThat(Duration.ofNanos(gap)).isGreaterThanOrEqualTo(Duration.ofSeconds(2));
        }
    }

    @Test
    void a_gap_is_an_error() {
        try (var server = HostileServer.playing(stream(SOON, event(1)), openStream(SOON, event(3)));
                var parvi = ParviClient.connect(server.url())) {
            var seen = follow(parvi, 0);

            assertThat(seen.failure().join())
                    .isInstanceOf(ParviException.class)
                    .hasMessageContaining("revision 3 of alice came after 1");
            assertThat(revisions(seen)).containsExactly(1L);
        }
    }

    @Test
    void revisions_may_jump_after_a_restore_unless_events_are_missing() {
        var second = 500_000_000_000_002L;
        var fourth = 600_000_000_000_004L;
        try (var server = HostileServer.playing(
                        stream(SOON, event(1)), stream(SOON, event(second)), openStream(SOON, event(fourth)));
                var parvi = ParviClient.connect(server.url())) {
            var seen = follow(parvi, 0);

            assertThat(seen.failure().join()).hasMessageContaining(fourth + " of alice came after " + second);
            assertThat(revisions(seen)).containsExactly(1L, second);
        }
    }

    @Test
    void events_before_a_deletion_may_be_missing() {
        var tombstone =
                "id: 9\ndata: {\"revision\":\"9\",\"time\":\"2026-07-01T09:30:00Z\",\"method\":\".Delete\",\"deleted\":true}\n\n";
        try (var server = HostileServer.playing(stream(SOON, event(1)), openStream(SOON, tombstone));
                var parvi = ParviClient.connect(server.url())) {
            var seen = follow(parvi, 0);

            await().until(() -> revisions(seen).equals(List.of(1L, 9L)));
            assertThat(seen.items()).extracting(Event::isDeleted).containsExactly(false, true);
        }
    }

    @Test
    void a_repeated_event_is_an_error() {
        try (var server = HostileServer.playing(stream(SOON, event(1), event(2)), openStream(SOON, event(2)));
                var parvi = ParviClient.connect(server.url())) {
            var seen = follow(parvi, 0);

            assertThat(seen.failure().join()).hasMessageContaining("revision 2 of alice came after 2");
            assertThat(revisions(seen)).containsExactly(1L, 2L);
        }
    }

    @Test
    void a_history_may_start_with_the_first_existing_event() {
        try (var server = HostileServer.playing(openStream(SOON, event(51), event(52)));
                var parvi = ParviClient.connect(server.url())) {
            var seen = follow(parvi, 0);

            await().until(() -> revisions(seen).equals(List.of(51L, 52L)));
        }
    }

    @Test
    void a_silent_connection_is_replaced() {
        Act beats = exchange -> {
            HostileServer.open(exchange);
            HostileServer.write(exchange, SOON + event(1));
            for (var n = 0; n < 35; n++) {
                Thread.sleep(100);
                HostileServer.write(exchange, ":\n\n");
            }
            Thread.sleep(60_000);
        };
        try (var server = HostileServer.playing(beats, silence(), openStream(SOON, event(2)));
                var parvi = ParviClient.connect(ClientOptions.of(server.url()).withSilenceMax(Duration.ofSeconds(3)))) {
            var seen = follow(parvi, 0);

            await().atMost(TIMEOUT).until(() -> revisions(seen).equals(List.of(1L, 2L)));
            var gap =
                    server.received().get(1).nanos() - server.received().get(0).nanos();
            assertThat(Duration.ofNanos(gap)).isGreaterThan(Duration.ofMillis(35 * 100 + 2_500));
        }
    }

    @Test
    void unrequested_events_are_not_read() throws InterruptedException {
        var sent = new AtomicLong();
        Act flood = exchange -> {
            HostileServer.open(exchange);
            for (var n = 1L; n < 2_000_000; n++) {
                HostileServer.write(exchange, event(n));
                sent.set(n);
            }
        };
        try (var server = HostileServer.playing(flood);
                var parvi = ParviClient.connect(server.url())) {
            var seen = new Collecting<Event<AccountEvent>>(10);
            AccountHttpClient.of(parvi, "alice").eventsAfter(0).subscribe(seen);
            var before = -1L;
            while (before != sent.get() || before == 0) {
                before = sent.get();
                Thread.sleep(1000);
            }

            assertThat(revisions(seen)).hasSize(10);
            assertThat(sent.get() * event(100_000).length()).isLessThan(16L << 20);

            // More than is in transit.
            var all = sent.get() + 10;
            seen.subscription().request(all - 10);
            await().atMost(TIMEOUT).until(() -> seen.size() == all);
            assertThat(revisions(seen))
                    .isEqualTo(LongStream.rangeClosed(1, all).boxed().toList());
            assertThat(server.received()).hasSize(1);
        }
    }

    @Test
    void cancelling_closes_the_connection() {
        var cut = new CompletableFuture<IOException>();
        Act beats = exchange -> {
            HostileServer.open(exchange);
            HostileServer.write(exchange, SOON + event(1));
            try {
                while (true) {
                    Thread.sleep(20);
                    HostileServer.write(exchange, ":\n\n");
                }
            } catch (IOException broken) {
                cut.complete(broken);
            }
        };
        try (var server = HostileServer.playing(beats);
                var parvi = ParviClient.connect(server.url())) {
            var seen = follow(parvi, 0);
            await().until(() -> seen.size() == 1);
            seen.subscription().cancel();

            assertThat(cut).succeedsWithin(TIMEOUT);
            assertThat(server.received()).hasSize(1);
        }
    }

    @Test
    void a_refused_stream_is_an_error() {
        for (var refusal : List.of(problem(404, "unknown-type", false), problem(500, "quarantined", false), page(200)))
            try (var server = HostileServer.playing(refusal);
                    var parvi = ParviClient.connect(server.url())) {
                assertThat(follow(parvi, 0).failure().join()).isInstanceOf(RejectedException.class);
                assertThat(server.received()).hasSize(1);
            }
    }

    @Test
    void closing_the_client_ends_its_streams() {
        try (var server = HostileServer.playing(openStream(SOON, event(1)));
                var parvi = ParviClient.connect(server.url())) {
            var seen = follow(parvi, 0);
            await().until(() -> seen.size() == 1);
            parvi.close();

            assertThat(seen.failure().join()).hasMessageContaining("closed");
            assertThat(follow(parvi, 0).failure().join()).hasMessageContaining("closed");
        }
    }

    @Test
    void a_subscriber_that_throws_is_cancelled() {
        try (var server = HostileServer.playing(openStream(SOON, event(1), event(2)));
                var parvi = ParviClient.connect(server.url())) {
            var calls = new AtomicLong();
            var thrown = new CompletableFuture<Throwable>();
            AccountHttpClient.of(parvi, "alice").eventsAfter(0).subscribe(new Flow.Subscriber<>() {
                @Override
                public void onSubscribe(Flow.Subscription subscription) {
                    subscription.request(Long.MAX_VALUE);
                }

                @Override
                public void onNext(Event<AccountEvent> event) {
                    calls.incrementAndGet();
                    Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> thrown.complete(failure));
                    throw new AssertionError("thrown by the test");
                }

                @Override
                public void onError(Throwable failure) {
                    calls.addAndGet(100);
                }

                @Override
                public void onComplete() {}
            });

            assertThat(thrown).succeedsWithin(TIMEOUT);
            await().during(Duration.ofMillis(300)).until(() -> calls.get() <= 1);
            assertThat(calls).hasValue(1);
            assertThat(thrown.join()).hasMessage("thrown by the test");
        }
    }

    @Test
    void a_feed_continues_after_its_cursor() {
        var named = change("alice", 1, "") + change("bob", 1, "id: at 2é\n");
        try (var server = HostileServer.playing(
                        stream(SOON, named, change("alice", 2, "")),
                        openStream(SOON, change("alice", 2, ""), change("bob", 2, "id: at 4\n")));
                var parvi = ParviClient.connect(server.url())) {
            var seen = new Collecting<Event<AccountEvent>>(Long.MAX_VALUE);
            AccountHttpClient.changes(parvi, "").subscribe(seen);

            await().until(() -> seen.size() == 5);
            assertThat(seen.items().stream().map(event -> event.id() + event.revision()))
                    .containsExactly("alice1", "bob1", "alice2", "alice2", "bob2");
            assertThat(seen.items().stream().map(Event::cursor)).containsExactly("", "at 2é", "", "", "at 4");
            assertThat(server.received().stream().map(HostileServer.Received::line))
                    .containsExactly("GET /account/events", "GET /account/events?cursor=at%202%C3%A9");
        }
    }

    private static Collecting<Event<AccountEvent>> follow(ParviClient parvi, long after) {
        var seen = new Collecting<Event<AccountEvent>>(Long.MAX_VALUE);
        AccountHttpClient.of(parvi, "alice").eventsAfter(after).subscribe(seen);
        return seen;
    }

    private static List<Long> revisions(Collecting<Event<AccountEvent>> seen) {
        return seen.items().stream().map(Event::revision).toList();
    }

    private static String change(String id, long revision, String cursor) {
        return cursor + "data: {\"id\":\"" + id + "\",\"revision\":\"" + revision
                + "\",\"time\":\"2026-07-01T09:30:00Z\",\"hidden\":true}\n\n";
    }
}
