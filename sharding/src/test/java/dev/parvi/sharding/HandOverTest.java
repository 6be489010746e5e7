package dev.parvi.sharding;

import static dev.parvi.entity.LedgerCommands.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandOutcome.Completed;
import dev.parvi.entity.Ledger;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a real cluster whose nodes are replaced. */
@NullMarked
@Tag("unit")
class HandOverTest {
    private static final Duration SOON = Duration.ofSeconds(90);
    private static final String SETTINGS = """
            parvi.sharding.shards = 8
            pekko.cluster.sharding.rebalance-interval = 200ms
            pekko.cluster { gossip-interval = 100ms, leader-actions-interval = 100ms, sharding.retry-interval = 200ms }
            pekko.coordinated-shutdown.phases.cluster-exiting.timeout = 3s
            """;

    private final ActorSystem oldest = LedgerNodes.system(SETTINGS);
    private final ActorSystem successor = LedgerNodes.system(SETTINGS);
    private final ActorSystem third = LedgerNodes.system(SETTINGS);

    @AfterEach
    void stop() {
        List.of(third, successor, oldest).forEach(TestKit::shutdownActorSystem);
    }

    @Test
    void a_node_finds_the_shards_that_have_moved_without_the_next_coordinator() {
        var ofOldest = join(oldest);
        var ofSuccessor = join(successor);
        var ofThird = join(third);
        ofOldest.beginLeaving();
        await().atMost(SOON).until(() -> ofOldest.counts().live() == 0 && serves(ofSuccessor));
        assertThat(ofSuccessor.counts().live()).isPositive();

        // Without its singleton manager, the successor never starts a coordinator.
        successor.actorSelection("/system/sharding/*Coordinator").tell(PoisonPill.getInstance(), ActorRef.noSender());
        CoordinatedShutdown.get(oldest)
                .runAll(CoordinatedShutdown.unknownReason())
                .toCompletableFuture()
                .join();

        await().atMost(SOON).until(() -> serves(ofThird));
    }

    @Test
    void a_node_gets_its_share_only_after_its_warm_up() {
        var ofOldest = join(oldest);
        var isCold = new AtomicBoolean(true);
        var ofSuccessor = LedgerNodes.join(successor, oldest, List.of(new Ledger()));
        ofSuccessor.beginWarmUp(isCold::get);
        await().atMost(SOON).until(() -> serves(ofSuccessor));

        // Shards are rebalanced every nine seconds.
        await().during(Duration.ofSeconds(11))
                .atMost(SOON)
                .failFast(() -> ofSuccessor.counts().recovered() > 0)
                .until(() -> serves(ofOldest));
        isCold.set(false);

        await().atMost(SOON)
                .until(() -> serves(ofOldest) && ofSuccessor.counts().live() > 0);
    }

    private ShardedEntities join(ActorSystem system) {
        var entities = LedgerNodes.join(system, oldest, List.of(new Ledger()));
        await().atMost(SOON).until(() -> serves(entities));
        return entities;
    }

    private static boolean serves(ShardedEntities entities) {
        List<CompletableFuture<CommandOutcome>> replies = entities.idsOfAllShards("e").stream()
                .map(id -> entities.askThroughShard(command(id, "Read", 0, "")))
                .toList();
        return replies.stream().allMatch(reply -> reply.join() instanceof Completed);
    }
}
