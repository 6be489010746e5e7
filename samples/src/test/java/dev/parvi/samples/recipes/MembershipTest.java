package dev.parvi.samples.recipes;

import static dev.parvi.samples.recipes.Membership.plan;
import static java.time.Duration.ofDays;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import dev.parvi.testkit.InMemoryEntities;
import dev.parvi.testkit.simulation.memory.MemoryNode;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
final class MembershipTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final Plan PLAN = plan(START.plus(ofDays(1)), 500);

    private final Map<String, Long> charges = new LinkedHashMap<>();
    private final InMemoryEntities entities = InMemoryEntities.of(Clock.fixed(START, ZoneOffset.UTC))
            .with(new Membership(charges::put))
            .failingOnUnsettled();
    private final MembershipClient.BlockingMembershipClient members = MembershipClient.blocking(entities);

    @Test
    void each_period_is_charged_under_its_own_key_and_the_first_caller_gets_the_last_result() {
        members.start("ann", PLAN);
        entities.advance(ofDays(45));
        assertThat(members.get("ann").getWaitsFor()).isEqualTo("the signal ChangeFee or Leave");
        members.changeFee("ann", Fee.newBuilder().setCents(700).build());
        entities.advance(ofDays(30));
        members.leave("ann", Empty.getDefaultInstance());

        assertThat(charges.values()).containsExactly(500L, 500L, 700L);
        assertThat(members.run("ann", PLAN)).isEqualTo(plan(START.plus(ofDays(91)), 700));
        assertThatThrownBy(() -> members.run("ann", plan(START.plus(ofDays(91)), 700)))
                .hasMessageContaining("another request");
    }

    @Test
    void a_signal_that_a_restore_moves_before_a_charge_does_not_change_its_key() {
        var restored = InMemoryEntities.of(Clock.fixed(START, ZoneOffset.UTC)).with(new Membership(charges::put));
        members.start("ann", PLAN);
        entities.advance(ofDays(45));
        MembershipClient.blocking(restored).start("ann", PLAN);
        MembershipClient.blocking(restored)
                .changeFee("ann", Fee.newBuilder().setCents(700).build());
        restored.advance(ofDays(45));

        assertThat(charges.values()).containsExactly(700L, 700L);
    }

    @Test
    void the_stored_events_level_off() {
        var node = new MemoryNode(Clock.fixed(START, ZoneOffset.UTC), List.of(), event -> {});
        node.add(new Membership(charges::put));
        MembershipClient.of(node).within(ofDays(100_000)).blocking().start("ann", PLAN);
        node.advanceTo(START.plus(ofDays(90)));
        var early = node.storedOf("membership/ann").size();
        node.advanceTo(START.plus(ofDays(3_600)));

        assertThat(charges).hasSize(120);
        assertThat(node.storedOf("membership/ann")).hasSize(early);
    }

    @Test
    void a_replay_repeats_no_line_of_the_log() {
        var lines = new ArrayList<String>();
        var log = Logger.getLogger(Membership.class.getName());
        log.setFilter(line -> !lines.add(line.getMessage()));
        try {
            members.start("logged", PLAN);
            entities.advance(ofDays(2));
        } finally {
            log.setFilter(null);
        }

        assertThat(lines).containsOnlyOnce("membership/logged: charges the fee of 2026-01-02T00:00:00Z");
    }
}
