package dev.parvi.sharding;

import static dev.parvi.entity.LedgerCommands.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandOutcome.Completed;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.Ledger;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Total;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests all of sharding in a single-node cluster. */
@Tag("unit")
class ShardedEntitiesTest {
    private static final ActorSystem SYSTEM = LedgerNodes.system("""
            pekko.cluster.sharding.passivation.default-idle-strategy.idle-entity.interval = 100ms
            parvi.sharding { passivate-after = 1s, live-entities-max = 1000 }
            """);
    private static final ShardedEntities ENTITIES = LedgerNodes.join(SYSTEM, SYSTEM, List.of(new Ledger()));

    @BeforeAll
    static void waitUntilItServes() {
        await().atMost(Duration.ofSeconds(90)).until(() -> ask("warm", "Read", 0, "") instanceof Completed);
    }

    @AfterAll
    static void stop() {
        TestKit.shutdownActorSystem(SYSTEM);
    }

    @Test
    void a_command_reaches_its_entity_and_no_other() {
        assertThat(ask("one", "Add", 5, "")).isEqualTo(completed(1, 5));
        assertThat(ask("two", "Read", 0, "")).isEqualTo(completed(0, 0));
        assertThat(ask("one", "Read", 0, "")).isEqualTo(completed(1, 5));
    }

    @Test
    void ids_may_hold_any_character() {
        for (var id : List.of("a/b", "ä ö", "100%", "a+b", "#?&", "..", "日本")) {
            assertThat(ask(id, "Add", 1, "")).isEqualTo(completed(1, 1));
        }
    }

    @Test
    void an_idle_entity_is_passivated_and_recovers_its_state() {
        ask("idle", "Add", 5, "k1");
        await().atMost(Duration.ofSeconds(60)).until(() -> ENTITIES.counts().live() == 0);

        assertThat(ask("idle", "Add", 5, "k1")).isEqualTo(new Completed(1, total(5), true));
    }

    /** Most of its commands bypass the shard, which detects idle entities by the messages that it delivers. */
    @Test
    void a_busy_entity_stays_in_memory() {
        ask("busy", "Read", 0, "");
        var before = ENTITIES.counts().recovered();
        var start = System.nanoTime();
        var pauses = 0;
        for (var last = start; last - start < Duration.ofSeconds(2).toNanos(); ) {
            ask("busy", "Read", 0, "");
            var now = System.nanoTime();
            if (now - last > Duration.ofMillis(300).toNanos()) pauses++;
            last = now;
        }

        assertThat(ENTITIES.counts().recovered() - before).isLessThanOrEqualTo(pauses);
    }

    /** Most queries are answered without the entity's mailbox, in which they would wait behind the commands. */
    @Test
    void a_query_sees_every_command_that_was_answered_before_it() {
        var answered = new AtomicLong();
        var writers = Stream.generate(() -> CompletableFuture.runAsync(() -> {
                    for (var n = 0; n < 2_000; n++)
                        if (ask("seen", "Add", 1, "") instanceof Completed done)
                            answered.accumulateAndGet(done.revision(), Math::max);
                }))
                .limit(2)
                .toList();
        while (!writers.stream().allMatch(CompletableFuture::isDone)) {
            var before = answered.get();
            assertThat(ask("seen", "Read", 0, ""))
                    .isInstanceOfSatisfying(
                            Completed.class, seen -> assertThat(seen.revision()).isGreaterThanOrEqualTo(before));
        }
        assertThat(ask("seen", "Read", 0, "")).isEqualTo(completed(4_000, 4_000));
    }

    @Test
    void the_number_of_live_entities_is_bounded() {
        var asks = new ArrayList<CompletableFuture<CommandOutcome>>();
        for (var n = 0; n < 5_000; n++) asks.add(ENTITIES.ask(command("many-" + n, "Read", 0, "")));
        var served =
                asks.stream().filter(ask -> ask.join() instanceof Completed).count();

        assertThat(served).isEqualTo(5_000);
        await().atMost(Duration.ofSeconds(60)).until(() -> ENTITIES.counts().live() <= 1_000);
    }

    /** The shard does not see direct calls, so it passivates the entity in favour of others. */
    @Test
    void a_busy_entity_that_is_evicted_loses_no_command() {
        var recovered = ENTITIES.counts().recovered();
        var others = CompletableFuture.runAsync(() -> {
            for (var n = 0; n < 1_500; n++) ask("other-" + n, "Read", 0, "");
        });
        var callers = Stream.generate(() -> CompletableFuture.runAsync(() -> {
                    while (!others.isDone())
                        assertThat(ask("hot", "Add", 1, "")).isInstanceOf(Completed.class);
                }))
                .limit(8)
                .toList();

        callers.forEach(CompletableFuture::join);
        others.join();
        assertThat(ENTITIES.counts().recovered() - recovered).isGreaterThan(1_500);
    }

    @Test
    void a_command_whose_deadline_has_passed_is_not_sent() {
        var past = command(
                "late", "Add", 1, "", EntityCommand.ANY_REVISION, Instant.now().minusMillis(1));

        assertThat(ENTITIES.ask(past).join()).isInstanceOf(NotServing.class);
        assertThat(ask("late", "Read", 0, "")).isEqualTo(completed(0, 0));
    }

    @Test
    void ten_thousand_asks_start_no_threads() {
        var threads = ManagementFactory.getThreadMXBean();
        for (var n = 0; n < 500; n++) ask("threads", "Add", 0, "");
        var before = threads.getTotalStartedThreadCount();
        for (var n = 0; n < 10_000; n++) ask("threads", "Add", 0, "");

        assertThat(threads.getTotalStartedThreadCount() - before).isLessThan(50);
    }

    @Test
    void a_type_that_the_node_does_not_run_is_not_served() {
        var empty = LedgerNodes.system("");
        try {
            var entities = LedgerNodes.join(empty, empty, List.of());

            assertThat(entities.ask(command("a", "Add", 1, "")).join()).isInstanceOf(NotServing.class);
        } finally {
            TestKit.shutdownActorSystem(empty);
        }
    }

    @Test
    void entities_may_stay_in_memory_for_years() {
        var system = LedgerNodes.system("parvi.sharding.passivate-after = 3650d");
        try {
            var entities = LedgerNodes.join(system, system, List.of(new Ledger()));

            await().atMost(Duration.ofSeconds(90))
                    .until(() -> entities.ask(command("a", "Read", 0, "")).join() instanceof Completed);
        } finally {
            TestKit.shutdownActorSystem(system);
        }
    }

    private static CommandOutcome ask(String id, String method, long amount, String key) {
        var outcome = ENTITIES.ask(command(id, method, amount, key)).join();
        assertThat(outcome).isNotInstanceOf(OutcomeUnknown.class);
        return outcome;
    }

    private static Completed completed(long revision, long total) {
        return new Completed(revision, total(total), false);
    }

    private static Total total(long total) {
        return Total.newBuilder().setTotal(total).build();
    }
}
