package dev.parvi.sharding;

import static dev.parvi.entity.LedgerCommands.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.parvi.core.timers.CommandEnvelopes;
import dev.parvi.entity.Amount;
import dev.parvi.entity.CommandOutcome.Completed;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.Ledger;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Origin;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.Total;
import java.io.NotSerializableException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the calls between the nodes of a real cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
@Tag("unit")
class RemoteCallsTest {
    private static final Duration SOON = Duration.ofSeconds(90);
    private static final String SETTINGS = """
            parvi.sharding.shards = 8
            pekko.cluster.sharding.rebalance-interval = 1h
            pekko.cluster { gossip-interval = 100ms, leader-actions-interval = 100ms, sharding.retry-interval = 200ms }
            pekko.actor.serializers.parvi-envelope = "dev.parvi.sharding.RemoteCallsTest$Recording"
            """;

    /** The messages that the caller has sent to other nodes. */
    private static final Queue<Object> SENT = new ConcurrentLinkedQueue<>();

    private final ActorSystem owner = LedgerNodes.system(SETTINGS);
    private final ActorSystem caller = LedgerNodes.system(SETTINGS + "is-recorded = on");
    private final ShardedEntities ofOwner = LedgerNodes.join(owner, owner, List.of(new Ledger()));
    private final ShardedEntities ofCaller = join();

    /** Gives all shards to the first node. */
    @Test
    void the_size_of_a_batch_includes_every_part_of_a_command() {
        var text = "€".repeat(2_000);
        var plain = command("a", "Add", 1, "");
        for (var large : List.of(
                plain.withRoles(List.of(text)),
                plain.withCauseKey(text),
                plain.withOrigin(new Origin(text)),
                plain.withStep(ByteString.copyFromUtf8(text))))
            assertThat(new CallBatch.Item(1, large).bytes())
                    .isGreaterThan(CommandEnvelopes.of(large).getSerializedSize());
    }

    private ShardedEntities join() {
        await().atMost(SOON).until(() -> readAll(ofOwner));
        return LedgerNodes.join(caller, owner, List.of(new Ledger()));
    }

    @BeforeEach
    void learnTheOwner() {
        await().atMost(SOON).until(() -> {
            SENT.clear();
            return readAll(ofCaller) && SENT.stream().noneMatch(EntityCommand.class::isInstance);
        });
        SENT.clear();
    }

    @AfterAll
    void stop() {
        TestKit.shutdownActorSystem(caller);
        TestKit.shutdownActorSystem(owner);
    }

    @Test
    void concurrent_commands_share_messages_and_each_gets_its_own_reply() {
        for (var round = 1; round <= 2; round++) {
            var replies = IntStream.range(0, 1_000)
                    .mapToObj(n -> ofCaller.ask(command("own-" + n, "Add", n, "")))
                    .toList();
            for (var n = 0; n < replies.size(); n++)
                assertThat(replies.get(n).join()).isEqualTo(completed(round, (long) round * n));
        }

        assertThat(SENT).allMatch(CallBatch.class::isInstance).hasSizeLessThan(2_000);
    }

    @Test
    void a_command_that_is_too_long_is_rejected_alone() {
        var replies = IntStream.range(0, 41)
                .mapToObj(n -> ofCaller.ask(
                        command("long-" + n, "Add", 1, "").withTrace("t".repeat(n == 20 ? 300_000 : 20_000))))
                .toList();

        for (var n = 0; n < replies.size(); n++) {
            if (n != 20) assertThat(replies.get(n).join()).isEqualTo(completed(1, 1));
        }
        assertThat(replies.get(20).join())
                .isInstanceOfSatisfying(
                        Rejection.class,
                        tooLong -> assertThat(tooLong.code()).isEqualTo(Rejection.Code.INVALID_ARGUMENT));
    }

    @Test
    void a_method_that_the_receiver_lacks_is_rejected_by_the_entity() {
        var newer = new EntityType.Method(
                9, "Audit", "audit", false, Amount.getDefaultInstance(), Total.getDefaultInstance());
        var command = new EntityCommand(
                Ledger.TYPE,
                "newer",
                newer,
                Amount.getDefaultInstance(),
                "",
                false,
                EntityCommand.ANY_REVISION,
                Instant.now().plus(SOON),
                "",
                "");

        assertThat(ofCaller.ask(command).join())
                .isInstanceOfSatisfying(
                        Rejection.class, unknown -> assertThat(unknown.code()).isEqualTo(Rejection.Code.UNIMPLEMENTED));
        assertThat(SENT).hasSize(2);
    }

    @Test
    void a_node_that_has_left_gets_no_more_commands() {
        var first = LedgerNodes.system(SETTINGS);
        var second = LedgerNodes.system(SETTINGS + "is-recorded = on");
        try {
            var leaving = LedgerNodes.join(first, first, List.of(new Ledger()));
            await().atMost(SOON).until(() -> readAll(leaving));
            var staying = LedgerNodes.join(second, first, List.of(new Ledger()));
            await().atMost(SOON).until(() -> readAll(staying) && SENT.stream().anyMatch(CallBatch.class::isInstance));

            CoordinatedShutdown.get(first).runAll(CoordinatedShutdown.unknownReason());
            await().atMost(SOON)
                    .until(() -> Cluster.get(second).state().members().size() == 1);

            SENT.clear();
            await().atMost(SOON).until(() -> readAll(staying));

            assertThat(SENT).isEmpty();
        } finally {
            TestKit.shutdownActorSystem(first);
            TestKit.shutdownActorSystem(second);
        }
    }

    @Test
    void a_node_whose_region_has_stopped_refuses_at_once() {
        var system = LedgerNodes.system(SETTINGS);
        try {
            var entities = LedgerNodes.join(system, system, List.of(new Ledger()));
            await().atMost(SOON).until(() -> readAll(entities));
            var region = ClusterSharding.get(system).shardRegion(Ledger.TYPE.name());
            var watcher = new TestKit(system);
            watcher.watch(region);
            system.stop(region);
            watcher.expectTerminated(SOON, region);

            assertThat(entities.ask(command("late", "Add", 1, "")).join()).isInstanceOf(NotServing.class);
        } finally {
            TestKit.shutdownActorSystem(system);
        }
    }

    @Test
    void a_malformed_command_fails_alone() {
        var first = ofCaller.ask(command("beside-1", "Add", 1, ""));
        assertThatThrownBy(() -> ofCaller.ask(withoutTrace(command("malformed", "Add", 1, ""))))
                .isInstanceOf(NullPointerException.class);
        var second = ofCaller.ask(command("beside-2", "Add", 1, ""));

        assertThat(List.of(first.join(), second.join())).containsOnly(completed(1, 1));
    }

    @SuppressWarnings("NullAway")
    private static EntityCommand withoutTrace(EntityCommand command) {
        return command.withTrace(null);
    }

    private static boolean readAll(ShardedEntities entities) {
        return IntStream.range(0, 64).mapToObj(n -> entities.ask(command("any-" + n, "Read", 0, ""))).toList().stream()
                .allMatch(reply -> reply.join() instanceof Completed);
    }

    private static Completed completed(long revision, long total) {
        return new Completed(revision, Total.newBuilder().setTotal(total).build(), false);
    }

    static final class Recording extends SerializerWithStringManifest {
        private final EnvelopeSerializer real;
        private final boolean isRecorded;

        Recording(ExtendedActorSystem system) {
            this.real = new EnvelopeSerializer(system);
            this.isRecorded = system.settings().config().hasPath("is-recorded");
        }

        @Override
        public int identifier() {
            return real.identifier();
        }

        @Override
        public String manifest(Object message) {
            return real.manifest(message);
        }

        @Override
        public byte[] toBinary(Object message) {
            if (isRecorded) SENT.add(message);
            return real.toBinary(message);
        }

        @Override
        public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
            return real.fromBinary(bytes, manifest);
        }
    }
}
