package dev.parvi.testkit;

import static dev.parvi.testkit.purses.Purses.NOTHING;
import static dev.parvi.testkit.purses.Purses.booking;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.entity.EventContext;
import dev.parvi.entity.KeyTimes;
import dev.parvi.entity.Rejection;
import dev.parvi.testkit.purses.Booked;
import dev.parvi.testkit.purses.Purse;
import dev.parvi.testkit.purses.PurseClient;
import dev.parvi.testkit.purses.PurseConsumer;
import dev.parvi.testkit.purses.PurseEvent;
import dev.parvi.testkit.purses.PurseState;
import dev.parvi.testkit.purses.Remittance;
import dev.parvi.testkit.purses.Scrubbed;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the testkit moves time over retention, expiry and erasure. A purse keeps events for 2 s, and expires after 20 s. */
final class RetentionScenarioTest {
    private final EntityScenario<PurseState, PurseEvent> purse = EntityScenario.of(new Purse());

    @Test
    void old_events_go_and_the_state_remains() {
        purse.when("Book", booking("first", 1)).after(ofSeconds(1));
        purse.when("Book", booking("second", 2)).after(ofSeconds(1));
        purse.when("Book", booking("third", 4)).thenStored(booked("first", 1), booked("second", 2), booked("third", 4));

        purse.after(ofSeconds(1)).thenStored(booked("second", 2), booked("third", 4));
        purse.after(ofSeconds(1)).thenStored().thenRevision(4).thenState(state(7, "third"));
    }

    @Test
    void a_retry_is_recognised_within_keep_and_refused_after_it() {
        var key = KeyTimes.newKey(EntityScenario.START);
        purse.withKey(key).when("Book", booking("x", 1)).withKey("plain").when("Book", booking("y", 1));

        purse.after(ofSeconds(1))
                .withKey(key)
                .when("Book", booking("x", 1))
                .thenNoEvents()
                .thenReply(state(1, "x"));
        purse.after(ofSeconds(1)).withKey(key).when("Book", booking("x", 1)).thenRejected(Rejection.Code.KEY_EXPIRED);
        purse.withKey("plain").when("Book", booking("y", 1)).thenRejected(Rejection.Code.KEY_EXPIRED);
        purse.withKey("new").when("Book", booking("y", 1)).thenState(state(3, "y"));
    }

    @Test
    void an_idle_entity_expires_and_its_id_continues_with_later_revisions() {
        purse.when("Book", booking("x", 5)).after(ofSeconds(19)).thenState(state(5, "x"));

        purse.after(ofSeconds(1)).thenExpired().thenState(state(0, "")).thenRevision(3);
        purse.ifRevision(0)
                .when("Book", booking("y", 1))
                .thenState(state(1, "y"))
                .thenRevision(4);
        purse.ifRevision(0).when("Book", booking("z", 1)).thenRejected(Rejection.Code.REVISION_MISMATCH);
    }

    @Test
    void an_erasure_leaves_the_cleaned_state_and_refuses_earlier_keys() {
        purse.withKey("plain").when("Book", booking("secret", 5));

        purse.when("Scrub", NOTHING)
                .thenState(state(5, ""))
                .thenStored(PurseEvent.newBuilder()
                        .setScrubbed(Scrubbed.getDefaultInstance())
                        .build());
        purse.withKey("plain").when("Book", booking("secret", 5)).thenRejected(Rejection.Code.KEY_EXPIRED);
        purse.after(ofSeconds(60))
                .withKey("plain")
                .when("Book", booking("secret", 5))
                .thenRejected(Rejection.Code.KEY_EXPIRED);
    }

    @Test
    void an_erasure_needs_retention() {
        var rejection = EntityScenario.of(new Remittance())
                .when("Scrub", NOTHING)
                .thenNoEvents()
                .rejection();

        assertThat(rejection.message()).contains("thenForget() needs the option keep of remittance");
    }

    @Test
    void consumers_get_the_expiry_after_the_last_timer_and_lists_lose_the_entity() {
        var seen = new ArrayList<String>();
        var entities = InMemoryEntities.of(Clock.fixed(EntityScenario.START, ZoneOffset.UTC), new Purse())
                .with(new PurseConsumer() {
                    @Override
                    public String name() {
                        return "watch";
                    }

                    @Override
                    protected void booked(Booked event, EventContext context) {
                        PurseClient.of(context.at(context.time().plusSeconds(30)))
                                .book(context.id(), booking("too much", -99));
                    }

                    @Override
                    protected void entityExpired(EventContext context) {
                        seen.add(context.id() + " after "
                                + Duration.between(EntityScenario.START, context.time())
                                        .toSeconds());
                    }
                });
        var purses = PurseClient.of(entities);
        purses.book("a", booking("x", 1)).join();

        entities.advance(ofSeconds(29));
        assertThat(purses.list().where("balance", 1).ids().join()).containsExactly("a");
        entities.advance(ofSeconds(60));

        assertThat(seen).containsExactly("a after 30");
        assertThat(purses.list().where("balance", 0).ids().join()).isEmpty();
    }

    @Test
    void a_consumer_is_tested_with_an_expiry_and_with_a_start_from_the_state() {
        var scenario = ConsumerScenario.of(
                new PurseConsumer() {
                    @Override
                    public String name() {
                        return "mirror";
                    }

                    @Override
                    protected void startedFromState(EventContext context) {
                        PurseClient.of(context)
                                .book(
                                        "mirror",
                                        booking(
                                                "start",
                                                context.state(PurseState.class).getBalance()));
                    }

                    @Override
                    protected void entityExpired(EventContext context) {
                        PurseClient.of(context).scrub("mirror", NOTHING);
                    }
                },
                "a");

        scenario.whenStartedFrom(state(7, ""))
                .thenSent(client -> PurseClient.of(client).book("mirror", booking("start", 7)));
        scenario.whenExpired().thenSent(client -> PurseClient.of(client).scrub("mirror", NOTHING));
    }

    @Test
    void a_consumer_that_would_skip_removed_events_fails_as_on_a_node_also_behind_a_proxy() {
        for (var consumer : List.of(new Unprepared(), new Unprepared$$Proxy()))
            assertThatThrownBy(() -> ConsumerScenario.of(consumer, "a").whenStartedFrom(state(7, "")))
                    .hasMessageContaining("override startedFromState");
    }

    private static class Unprepared extends PurseConsumer {}

    /** Spring names its proxies in this way. */
    @SuppressWarnings("checkstyle:TypeName")
    private static final class Unprepared$$Proxy extends Unprepared {
        @Override
        protected void startedFromState(EventContext context) {}
    }

    private static PurseEvent booked(String reason, long amount) {
        return PurseEvent.newBuilder()
                .setBooked(Booked.newBuilder().setReason(reason).setAmount(amount))
                .build();
    }

    private static PurseState state(long balance, String reason) {
        return PurseState.newBuilder().setBalance(balance).setLastReason(reason).build();
    }
}
