package dev.parvi.sharding.explain;

import static dev.parvi.sharding.explain.Commands.MILLI;
import static dev.parvi.sharding.explain.Commands.answered;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import dev.parvi.core.time.Clocks;
import dev.parvi.protobuf.CommandView.Stage;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.Explanation;
import dev.parvi.protobuf.Failure;
import dev.parvi.protobuf.HeldView;
import dev.parvi.protobuf.LiveView;
import dev.parvi.protobuf.LiveView.Phase;
import dev.parvi.protobuf.NodeName;
import dev.parvi.protobuf.NodeView;
import dev.parvi.protobuf.PendingEvents;
import dev.parvi.protobuf.StoredEntity;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiagnosisTest {
    private final Explanation.Builder known = Explanation.newBuilder()
            .setEntityType("account")
            .setEntityId("alice")
            .setShard("17")
            .setStored(StoredEntity.newBuilder().setRevision(3));

    @Test
    void an_entity_without_a_state_is_not_shown_as_healthy() {
        known.getStoredBuilder().setDeleted(true);
        assertThat(first().getWhat()).isEqualTo("It was deleted.");

        known.setStored(StoredEntity.getDefaultInstance());
        assertThat(first().getWhat()).isEqualTo("It has no events.");
    }

    @Test
    void a_healthy_or_passivated_entity_has_no_findings() {
        assertThat(codes()).isEmpty();
        known.addNodes(owner(live(answered("account/alice", 1, 0, 1, 20))));
        assertThat(codes()).isEmpty();
    }

    @Test
    void code_that_is_slow_each_time_is_found() {
        known.addNodes(owner(live(
                answered("account/alice", 400, 0, 150, 2),
                answered("account/alice", 400, 0, 120, 2),
                answered("account/alice", 400, 0, 135, 2))));

        assertThat(codes()).containsExactly("slow-code");
        assertThat(first().getWhat()).isEqualTo("Its own code takes 0.135 s a command.");
    }

    @Test
    void code_that_hangs_is_found() {
        known.addNodes(owner(live(stuck(Stage.CODE))));

        assertThat(codes()).containsExactly("slow-code");
        assertThat(first().getWhat()).matches("Its own code takes 3\\.\\d s so far \\(Deposit\\)\\.");
    }

    @Test
    void a_slow_store_is_distinguished_from_slow_code() {
        known.addNodes(owner(live(thrice(900, 1, 300))));

        assertThat(codes()).containsExactly("slow-store");
    }

    @Test
    void a_store_that_hangs_is_found() {
        known.addNodes(owner(live(stuck(Stage.STORE))));

        assertThat(codes()).containsExactly("slow-store");
    }

    @Test
    void a_look_up_that_hangs_is_found() {
        known.addNodes(owner(live(stuck(Stage.LOOK_UP))));

        assertThat(codes()).containsExactly("slow-look-up");
    }

    @Test
    void an_event_that_a_consumer_cannot_handle_is_found() {
        known.addPending(PendingEvents.newBuilder()
                .setConsumer("mails")
                .setRevision(2)
                .setHeld(HeldView.newBuilder().setAttempts(4).setFailure("no address")));

        assertThat(codes()).containsExactly("consumer-failed");
        assertThat(first().getWhat()).isEqualTo("The consumer mails fails to handle its event 2: no address.");
        assertThat(first().getRemedy()).contains("parvi consumers mails --retry account/alice");
    }

    @Test
    void a_consumer_is_late_only_after_some_seconds() {
        var now = System.currentTimeMillis();
        known.addPending(waiting("orders", now));
        assertThat(codes()).isEmpty();
        known.addPending(waiting("mails", now - 60_000));
        assertThat(codes()).containsExactly("consumer-behind");
    }

    private static PendingEvents waiting(String consumer, long sinceMillis) {
        return PendingEvents.newBuilder()
                .setConsumer(consumer)
                .setRevision(3)
                .setWaitingSince(Timestamps.fromMillis(sinceMillis))
                .build();
    }

    @Test
    void an_entity_is_hot_if_commands_wait_only_in_its_mailbox() {
        known.addNodes(owner(live(thrice(60, 1, 5))));

        assertThat(codes()).containsExactly("hot-entity");
    }

    @Test
    void commands_that_waited_for_the_recovery_do_not_make_an_entity_hot() {
        var read = System.currentTimeMillis() + 1_000;
        known.addNodes(owner(live(thrice(60, 1, 5)).setSince(Timestamps.fromMillis(read))));

        assertThat(codes()).isEmpty();
    }

    @Test
    void one_or_two_slow_commands_may_have_been_the_first_ones() {
        known.addNodes(
                owner(live(answered("account/alice", 400, 0, 400, 400), answered("account/alice", 400, 0, 400, 400))));

        assertThat(codes()).isEmpty();
    }

    @Test
    void an_entity_is_hot_if_it_gets_most_commands_of_a_busy_node() {
        known.addNodes(owner(live(answered("account/alice", 0, 0, 0, 5))
                .setShare(0.6)
                .setCommandsPerSecond(500)
                .setMailbox(7)));

        assertThat(codes()).containsExactly("hot-entity");
        assertThat(first().getWhat())
                .isEqualTo(
                        "It takes 500 commands a second, 60 % of its node; they wait 0.000 s for their turn, 7 wait now.");
    }

    @Test
    void an_entity_alone_on_an_idle_node_is_not_hot() {
        known.addNodes(
                owner(live(answered("account/alice", 0, 0, 0, 5)).setShare(1).setCommandsPerSecond(3)));

        assertThat(codes()).isEmpty();
    }

    @Test
    void the_reason_of_a_quarantine_is_reported() {
        known.addNodes(owner(live().setPhase(Phase.QUARANTINED)).setQuarantined("revision 2 cannot be applied"));

        assertThat(codes()).containsExactly("quarantined-history");
        assertThat(first().getWhat()).contains("revision 2 cannot be applied");
        assertThat(first().getRemedy()).contains("node-1", "parvi history account/alice");
    }

    @Test
    void a_shard_without_an_owner_is_a_finding_only_if_a_node_is_missing() {
        assertThat(codes()).isEmpty();
        known.addSilent("pekko://parvi@127.0.0.1:25522");

        assertThat(codes()).containsExactly("shard-without-owner");
        assertThat(first().getWhat()).contains("shard 17").contains("127.0.0.1:25522 does not answer");
    }

    @Test
    void an_unresponsive_node_may_own_the_shard() {
        known.addSilent("pekko://parvi@127.0.0.1:25522")
                .addNodes(NodeView.newBuilder().setShardsUnknown(true));

        assertThat(codes()).isEmpty();
    }

    @Test
    void missing_nodes_do_not_matter_if_the_shard_has_an_owner() {
        known.addSilent("pekko://parvi@127.0.0.1:25522").addNodes(owner(live()));

        assertThat(codes()).isEmpty();
    }

    @Test
    void two_owners_are_named() {
        known.addNodes(owner(live()))
                .addNodes(owner(live()).setNode(NodeName.newBuilder().setName("node-2")));

        assertThat(codes()).containsExactly("two-owners");
        assertThat(first().getWhat()).contains("node-1 and node-2");
    }

    @Test
    void a_stopping_entity_is_not_a_second_owner() {
        known.addNodes(owner(live())).addNodes(owner(live().setPhase(Phase.LEAVING)));

        assertThat(codes()).isEmpty();
    }

    @Test
    void a_long_recovery_is_found() {
        known.addNodes(owner(live().setPhase(Phase.RECOVERING).setRecovery(Durations.fromSeconds(4))));

        assertThat(codes()).containsExactly("slow-recovery");
    }

    @Test
    void only_recent_failed_writes_are_reported() {
        known.addNodes(owner(live()).addFailures(failure(3_600)));
        assertThat(codes()).isEmpty();
        known.addNodes(NodeView.newBuilder()
                .setNode(NodeName.newBuilder().setName("node-2"))
                .addFailures(failure(60)));

        assertThat(codes()).containsExactly("write-failed");
        assertThat(first().getWhat()).contains("node-2", "refused at revision 3");
    }

    @Test
    void an_unresponsive_store_and_a_large_state_are_found() {
        known.addNodes(owner(live().setStateBytes(2 << 20)))
                .setStored(StoredEntity.newBuilder().setProblem("no answer within 3 s"));

        assertThat(codes()).containsExactly("store-silent", "large-state");
    }

    private static NodeView.Builder owner(LiveView.Builder live) {
        return NodeView.newBuilder()
                .setNode(NodeName.newBuilder().setName("node-1"))
                .setRunsShard(true)
                .setLive(live);
    }

    private static CommandTimes[] thrice(long mailbox, long code, long store) {
        var one = answered("account/alice", mailbox, 0, code, store);
        return new CommandTimes[] {one, one, one};
    }

    private static LiveView.Builder live(CommandTimes... commands) {
        var live = LiveView.newBuilder().setPhase(Phase.LIVE);
        for (var times : commands) live.addLastCommands(times.view(Clocks.SYSTEM.now()));
        return live;
    }

    /** The command entered this stage three seconds ago. */
    private static CommandTimes stuck(Stage stage) {
        var then = System.nanoTime() - 3_000 * MILLI;
        var times = new CommandTimes("account/alice", "Deposit", "", then, then);
        if (stage != Stage.LOOK_UP) times.onDeciding(then);
        if (stage == Stage.STORE) times.onDecided(then);
        return times;
    }

    private static Failure failure(long secondsAgo) {
        return Failure.newBuilder()
                .setTime(Timestamps.fromMillis(System.currentTimeMillis() - 1_000 * secondsAgo))
                .setWhat("refused at revision 3")
                .build();
    }

    private List<String> codes() {
        return Diagnosis.of(known).stream().map(Condition::getName).toList();
    }

    private Condition first() {
        return Diagnosis.of(known).get(0);
    }
}
