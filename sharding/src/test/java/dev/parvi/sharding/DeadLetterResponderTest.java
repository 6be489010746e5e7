package dev.parvi.sharding;

import static dev.parvi.entity.LedgerCommands.command;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.parvi.core.store.ShownReason;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.Ledger;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeKinds;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.Total;
import dev.parvi.entity.util.EntityName;
import dev.parvi.tasks.Deadlines;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Dropped;
import org.apache.pekko.actor.Props;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeadLetterResponderTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final ActorSystem SYSTEM = ActorSystem.create(
            "undelivered",
            ConfigFactory.parseString("""
                            pekko {
                              loglevel = WARNING
                              log-dead-letters = off
                              actor { provider = cluster, allow-java-serialization = off }
                              remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                              cluster.jmx.enabled = off
                            }
                            """)
                    .withFallback(ConfigFactory.defaultReference())
                    .resolve());

    private final Deadlines attempts = new Deadlines("test", never -> {});
    private final TestKit asker = new TestKit(SYSTEM);

    @BeforeAll
    static void start() {
        var listens = new TestKit(SYSTEM);
        SYSTEM.actorOf(DeadLetterResponder.props(new Deadlines("test", never -> {})));
        // The actor has subscribed once it has answered the first message.
        listens.awaitAssert(SOON, () -> {
            SYSTEM.deadLetters().tell(command("warm", "Add", 1, "k"), listens.getRef());
            listens.expectMsgClass(Duration.ofMillis(200), EntityReply.class);
            return null;
        });
    }

    @AfterAll
    static void stop() {
        TestKit.shutdownActorSystem(SYSTEM);
    }

    @Test
    void a_command_to_a_stopped_actor_is_answered_as_not_executed() {
        var gone = SYSTEM.actorOf(Props.create(Silent.class, Silent::new));
        asker.watch(gone);
        SYSTEM.stop(gone);
        asker.expectTerminated(SOON, gone);
        gone.tell(command("a", "Add", 1, "k"), asker.getRef());
        requireNotServing();

        gone.tell(PendingCommands.delivered(command("a", "Add", 1, "k")), asker.getRef());
        requireNotServing();

        var direct = new CompletableFuture<CommandOutcome>();
        gone.tell(
                new TimedCommand(command("a", "Add", 1, "k"), System.nanoTime(), direct::complete),
                ActorRef.noSender());
        assertThat(direct).succeedsWithin(SOON).isSameAs(EntityMoves.REFUSAL);
    }

    @ParameterizedTest
    @CsvSource({"false, ''", "true, ': a server is down'"})
    void a_command_that_has_waited_for_a_failed_load_learns_no_more_than_the_store_lets_it(
            boolean isShown, String reason) {
        var secret = new NotServing("db.example does not answer");
        var cause = isShown ? ShownReason.refusal("a server is down", secret) : secret;
        var direct = new CompletableFuture<CommandOutcome>();
        var waiting = new TimedCommand(command("unread", "Add", 1, "k"), System.nanoTime(), direct::complete);

        SYSTEM.eventStream().publish(new DeadLetterResponder.FailedLoad(new EntityName("ledger", "unread"), cause));
        SYSTEM.deadLetters().tell(waiting, ActorRef.noSender());

        assertThat(direct.thenApply(outcome -> ((NotServing) outcome).reason()))
                .succeedsWithin(SOON)
                .isEqualTo("the entity could not be read from the store" + reason);
    }

    @Test
    void a_command_to_a_shard_during_handoff_is_answered() {
        SYSTEM.actorOf(Props.create(Silent.class, Silent::new)).tell(command("a", "Add", 1, "k"), asker.getRef());

        requireNotServing();
    }

    @Test
    void a_command_in_a_dropped_shard_buffer_is_answered() {
        var dropped = new Dropped(command("a", "Add", 1, "k"), "for no reason", asker.getRef(), ActorRef.noSender());
        SYSTEM.deadLetters().tell(dropped, ActorRef.noSender());

        requireNotServing();
    }

    @Test
    void a_request_that_is_too_long_for_other_nodes_gets_a_final_answer() {
        publishOversized(command("a", "Add", 1, "k"), asker.getRef(), ActorRef.noSender());

        var rejection = (Rejection) expectOutcome();
        assertThat(rejection.code()).isEqualTo(Rejection.Code.INVALID_ARGUMENT);
        assertThat(rejection).matches(OutcomeKinds::isRequestTooLong);
    }

    @Test
    void a_reply_that_is_too_long_for_other_nodes_is_replaced_by_a_shorter_one() {
        EntityRegistry.ID.get(SYSTEM).add(Ledger.TYPE);
        var done = new CommandOutcome.Completed(1, Total.getDefaultInstance(), false);
        publishOversized(new EntityReply("ledger", "a", "Add", done), ActorRef.noSender(), asker.getRef());
        assertThat(expectOutcome()).isSameAs(DeadLetterResponder.REPLY_TOO_LONG);

        publishOversized(new EntityReply("ledger", "a", "Read", done), ActorRef.noSender(), asker.getRef());
        assertThat(code(expectOutcome())).isEqualTo(Rejection.Code.ENTITY_FAILED);

        var wordy = Rejection.of(Rejection.Code.NOT_FOUND, "no".repeat(1_000_000));
        publishOversized(new EntityReply("ledger", "a", "Add", wordy), ActorRef.noSender(), asker.getRef());
        var rejection = (Rejection) expectOutcome();
        assertThat(rejection.code()).isEqualTo(Rejection.Code.NOT_FOUND);
        assertThat(rejection.message()).hasSize(1_000);
    }

    @Test
    void each_command_of_a_lost_batch_is_answered_as_not_executed() {
        var reply = new EntityReply("ledger", "b", "Add", EntityMoves.REFUSAL);
        var lost = List.of(new CallBatch.Item(1, reply), new CallBatch.Item(2, command("a", "Add", 1, "k")));
        SYSTEM.deadLetters().tell(new CallBatch(lost), asker.getRef());

        assertThat(asker.expectMsgClass(SOON, CallBatch.class).items())
                .containsExactly(new CallBatch.Item(2, new EntityReply("ledger", "a", "Add", EntityMoves.REFUSAL)));
    }

    @Test
    void a_reply_in_a_batch_that_is_too_long_is_replaced_by_a_shorter_one() {
        var done = new CommandOutcome.Completed(1, Total.getDefaultInstance(), false);
        var item = new CallBatch.Item(7, new EntityReply("ledger", "a", "Add", done));
        publishOversized(new CallBatch(List.of(item)), ActorRef.noSender(), asker.getRef());

        assertThat(asker.expectMsgClass(SOON, CallBatch.class).items())
                .containsExactly(new CallBatch.Item(
                        7, new EntityReply("ledger", "a", "Add", DeadLetterResponder.REPLY_TOO_LONG)));
    }

    private static void publishOversized(Object message, ActorRef sender, ActorRef recipient) {
        SYSTEM.eventStream()
                .publish(new Dropped(message, "Discarding oversized payload sent to x: max 1", sender, recipient));
    }

    private CommandOutcome expectOutcome() {
        return asker.expectMsgClass(SOON, EntityReply.class).outcome();
    }

    private static Rejection.Code code(CommandOutcome outcome) {
        return ((Rejection) outcome).code();
    }

    @Test
    void a_watch_of_a_stopped_entity_is_answered_with_the_known_revision() {
        SYSTEM.deadLetters().tell(new HeadWatch("ledger", "a", 7, 0), asker.getRef());

        assertThat(asker.expectMsgClass(SOON, HeadWatch.Reply.class)).isEqualTo(new HeadWatch.Reply("ledger", "a", 7));
    }

    @Test
    void an_attempt_of_a_command_ends_as_unknown_and_a_query_as_not_served() {
        var add = Attempt.begin(attempts, command("a", "Add", 1, "k"), System.nanoTime());
        var read = Attempt.begin(attempts, command("a", "Read", 0, ""), System.nanoTime());
        var answered = Attempt.begin(attempts, command("b", "Add", 1, "k"), System.nanoTime());
        answered.complete(new NotServing("told before"));
        attempts.endAll("node x is gone");

        assertThat(add.answer().join()).isInstanceOf(OutcomeUnknown.class);
        assertThat(read.answer().join()).isInstanceOf(NotServing.class);
        assertThat(((NotServing) answered.answer().join()).reason()).isEqualTo("told before");
    }

    private void requireNotServing() {
        var reply = asker.expectMsgClass(SOON, EntityReply.class);
        assertThat(reply.id()).isEqualTo("a");
        assertThat(reply.outcome()).isInstanceOf(NotServing.class);
    }

    /** Handles nothing, like a shard that stops. */
    private static final class Silent extends AbstractActor {
        @Override
        public Receive createReceive() {
            return receiveBuilder().build();
        }
    }
}
