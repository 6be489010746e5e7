package dev.parvi.sharding;

import static dev.parvi.entity.LedgerCommands.command;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandOutcome.Completed;
import dev.parvi.entity.CommandPipeline.Version;
import dev.parvi.entity.Ledger;
import dev.parvi.entity.LedgerState;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Total;
import dev.parvi.tasks.Deadlines;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorRef;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LocalQueriesTest {
    private static final long TIMEOUT = Duration.ofHours(1).toNanos();
    private static final Completed ANSWER =
            new Completed(2, Total.newBuilder().setTotal(5).build(), false);

    private static final Version<?, ?> TWO = new Version<>(
            new Ledger(), "a", 2, LedgerState.newBuilder().setTotal(5).build(), false, 1_000);

    private final NodeEntities node = WithoutConsumers.node(
            ShardingSettings.from(ConfigFactory.load()),
            (entity, key) -> CompletableFuture.completedFuture(Optional.empty()));
    private final LiveEntity entity = node.onStarted("ledger", "ledger/a", ActorRef.noSender());
    private final Deadlines attempts = new Deadlines("test", never -> {});
    private final Queue<Runnable> entityThreads = new ArrayDeque<>();
    private final LocalQueries queries = new LocalQueries(node, attempts, entityThreads::add);

    @Test
    void a_query_is_answered_from_what_is_stored_and_from_nothing_else() {
        entity.onStored(1, TWO, 0, 0);
        assertThat(ask()).isNull();
        entity.onStored(2, TWO, 0, 0);
        var answer = ask();
        entityThreads.remove().run();
        assertThat(answer).isCompletedWithValue(ANSWER);
    }

    @Test
    void the_authors_code_never_runs_on_the_thread_of_the_caller() {
        entity.onStored(2, TWO, 0, 0);
        assertThat(ask()).isNotDone();
        assertThat(entityThreads).hasSize(1);
    }

    @Test
    void an_endless_query_occupies_at_most_one_thread_and_times_out() {
        entity.onStored(2, TWO, 0, 0);
        var endless = ask();

        assertThat(ask()).isNull();
        attempts.endLate(System.nanoTime());
        assertThat(endless).isNotDone();
        attempts.endLate(System.nanoTime() + 2 * TIMEOUT);
        assertThat(endless).isCompletedWithValueMatching(NotServing.class::isInstance);
    }

    private @Nullable CompletableFuture<CommandOutcome> ask() {
        var now = System.nanoTime();
        return queries.ask(command("a", "Read", 0, ""), entity, now, now + TIMEOUT);
    }
}
