package dev.parvi.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Timestamps;
import dev.parvi.core.time.Clocks;
import dev.parvi.entity.CommandPipeline.Version;
import dev.parvi.entity.Ledger;
import dev.parvi.entity.LedgerState;
import dev.parvi.protobuf.CommandView;
import dev.parvi.protobuf.Failure;
import dev.parvi.protobuf.LiveView;
import dev.parvi.protobuf.LiveView.Phase;
import dev.parvi.sharding.explain.CommandTimes;
import dev.parvi.sharding.heap.EntityCache;
import java.util.Objects;
import org.apache.pekko.actor.ActorRef;
import org.junit.jupiter.api.Test;

class LiveEntitiesTest {
    private final LiveEntities live = new LiveEntities();

    @Test
    void an_entity_is_recovering_until_its_state_is_read() {
        var entity = begin("account/a");
        assertThat(view("account/a").getPhase()).isEqualTo(Phase.RECOVERING);
        entity.onRestored(100);
        entity.onRead(false);
        entity.onStored(103, ledger(103, 300), 7, 1_000);

        var view = view("account/a");

        assertThat(view.getPhase()).isEqualTo(Phase.LIVE);
        assertThat(view.getRestoredRevision()).isEqualTo(100);
        assertThat(view.getRevision()).isEqualTo(103);
        assertThat(view.getStateBytes()).isEqualTo(3);
        assertThat(view.getOutcomes()).isEqualTo(7);
        assertThat(Timestamps.toMillis(view.getOldestOutcome())).isEqualTo(1_000);
    }

    @Test
    void a_live_entity_is_called_directly_except_once_in_each_interval() {
        var entity = begin("account/a");
        var start = System.nanoTime();
        assertThat(live.direct("account/a", start, 1_000_000_000)).isNull();
        entity.onRead(false);

        assertThat(live.direct("account/a", start + 900_000_000, 1_000_000_000)).isSameAs(entity);
        assertThat(live.direct("account/a", start + 1_100_000_000, 1_000_000_000))
                .isNull();
        assertThat(live.direct("account/a", start + 2_000_000_000, 1_000_000_000))
                .isSameAs(entity);
        assertThat(live.direct("account/b", start, 1_000_000_000)).isNull();

        entity.onLeaving();
        assertThat(live.direct("account/a", start + 2_000_000_000, 1_000_000_000))
                .isNull();
    }

    @Test
    void no_query_is_answered_from_a_state_with_unstored_events() {
        var entity = begin("account/a");
        var times = new CommandTimes("account/a", "Get", "", 0, 0);
        assertThat(entity.beginQuery(times)).isNull();
        var decided = ledger(3, 300);

        entity.onStored(2, decided, 0, 0);
        assertThat(entity.beginQuery(times)).isNull();
        entity.onStored(3, decided, 0, 0);
        assertThat(entity.beginQuery(times)).isSameAs(decided);
        entity.endQuery();
        entity.onStored(4, ledger(5, 300), 0, 0);
        assertThat(entity.beginQuery(times)).isNull();
    }

    @Test
    void the_last_eight_commands_are_shown_latest_first() {
        var entity = begin("account/a");
        for (var n = 0; n < 10; n++) {
            var times = new CommandTimes("account/a", "Deposit" + n, "", 0, 0);
            entity.onTaken(times);
        }

        assertThat(view("account/a").getCommands()).isEqualTo(10);
        assertThat(view("account/a").getLastCommandsList())
                .extracting(CommandView::getMethod)
                .hasSize(8)
                .startsWith("Deposit9", "Deposit8")
                .endsWith("Deposit2");
    }

    @Test
    void a_stopped_entity_is_removed_and_its_successor_stays() {
        var old = begin("account/a");
        live.end(old);
        assertThat(live.view("account/a", Clocks.SYSTEM.now())).isNull();

        var late = begin("account/b");
        begin("account/b");
        live.end(late);

        assertThat(live.view("account/b", Clocks.SYSTEM.now())).isNotNull();
        assertThat(live.size()).isEqualTo(1);
    }

    @Test
    void the_share_of_an_entity_is_relative_to_all_commands_of_its_node() {
        begin("account/a");
        live.onAnswered(answered("account/a"));
        for (var n = 0; n < 3; n++) live.onAnswered(answered("account/other"));

        assertThat(view("account/a").getShare()).isEqualTo(0.25);
    }

    @Test
    void the_latest_failures_of_an_entity_are_kept_the_latest_first() {
        for (var n = 0; n < 300; n++) live.onFailure("account/" + n % 2, "failure " + n);

        assertThat(live.failures("account/0"))
                .extracting(Failure::getWhat)
                .containsExactly("failure 298", "failure 296", "failure 294", "failure 292", "failure 290");
        assertThat(live.failures("account/2")).isEmpty();
    }

    private static CommandTimes answered(String entity) {
        var now = System.nanoTime();
        var times = new CommandTimes(entity, "Deposit", "", now, now);
        times.onAnswered("ok", now);
        return times;
    }

    private LiveView view(String name) {
        return Objects.requireNonNull(live.view(name, Clocks.SYSTEM.now())).build();
    }

    private static Version<?, ?> ledger(long revision, long total) {
        var state = LedgerState.newBuilder().setTotal(total).build();
        return new Version<>(new Ledger(), "a", revision, state, false);
    }

    private LiveEntity begin(String name) {
        return live.begin(name, ActorRef.noSender(), new EntityCache().begin("account", name, () -> {}));
    }
}
