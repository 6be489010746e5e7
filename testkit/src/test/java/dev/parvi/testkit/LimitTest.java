package dev.parvi.testkit;

import static dev.parvi.testkit.errands.Jar.note;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.entity.EventContext;
import dev.parvi.entity.Limit;
import dev.parvi.entity.Retry;
import dev.parvi.entity.RetryAfter;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.testkit.errands.JarClient;
import dev.parvi.testkit.errands.JarConsumer;
import dev.parvi.testkit.errands.Note;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits of steps in virtual time. */
@Tag("unit")
final class LimitTest extends ErrandFixture {
    private static final Limit SINGLE = Limit.named("provider").atOnce(1);
    private static final Retry ALONE = Retry.forever().limitedBy(SINGLE);

    @Test
    void a_backlog_uses_nine_tenths_of_the_rate_and_never_more_than_all() {
        var times = new ArrayList<Instant>();
        var retry = Retry.forever().limitedBy(Limit.named("provider").perSecond(20));
        release(process -> process.step("charge", 1, retry, key -> times.add(entities.now())));
        IntStream.range(0, 200).forEach(n -> start("e" + n));
        entities.advance(ofSeconds(11));

        assertThat(times).hasSize(200);
        for (var n = 20; n < times.size(); n++)
            assertThat(times.get(n)).isAfter(times.get(n - 20).plusSeconds(1));
    }

    @Test
    void requests_that_arrive_late_crowd_no_later_second() {
        var arrivals = new ArrayList<Instant>();
        var retry = Retry.forever().limitedBy(Limit.named("provider").perSecond(20));
        entities.stepTakes("prompt", ofMillis(150)).stepTakes("late", ofMillis(550));
        release(process -> {
            var isLate = process.id().endsWith("77");
            process.step(
                    isLate ? "late" : "prompt",
                    1,
                    retry,
                    key -> arrivals.add(entities.now().plusMillis(isLate ? 400 : 0)));
        });
        IntStream.range(0, 200).forEach(n -> start("e" + n));
        entities.advance(ofMillis(11_500));

        arrivals.sort(null);
        assertThat(arrivals).hasSize(200);
        for (var n = 20; n < arrivals.size(); n++)
            assertThat(arrivals.get(n)).isAfter(arrivals.get(n - 20).plusSeconds(1));
    }

    @Test
    void long_steps_beside_quick_ones_leave_half_of_the_rate() {
        var retry = Retry.forever().limitedBy(Limit.named("provider").perSecond(10));
        entities.stepTakes("quick", ofMillis(10)).stepTakes("long", ofSeconds(25));
        release(process -> process.step(process.id().equals("e0") ? "quick" : "long", 1, retry, key -> mark("begun")));
        IntStream.range(0, 50).forEach(n -> start("e" + n));
        entities.advance(ofSeconds(10));

        assertThat(log).hasSize(50);
    }

    @Test
    void an_urgent_step_goes_first_and_keys_take_turns() {
        entities.stepTakes("charge", ofSeconds(1));
        release(process -> {
            var limit = process.id().equals("card")
                    ? SINGLE.urgent()
                    : SINGLE.forKey(process.id().substring(0, 3));
            process.step("charge", 1, Retry.forever().limitedBy(limit), key -> mark(process.id()));
        });
        IntStream.range(0, 100).forEach(n -> start("big" + n));
        start("small0", "small1", "card");
        assertThat(errands.get("big99").getWaitsFor())
                .isEqualTo("the step \"charge\": attempt 1 is queued, under the limit provider");
        entities.advance(ofSeconds(6));

        assertThat(log)
                .containsExactly(
                        "big0 at 0", "card at 1", "big1 at 2", "small0 at 3", "big2 at 4", "small1 at 5", "big3 at 6");
    }

    @Test
    void retry_after_pauses_all_steps_of_the_limit_and_is_no_attempt() {
        release(process ->
                process.step("charge", 1, Retry.times(1).limitedBy(SINGLE), key -> refuseOnce(process.id())));
        start("a", "b");
        entities.advance(ofMinutes(1));

        assertThat(log).containsExactlyInAnyOrder("a at 0", "a at 30", "b at 30");
        assertThat(statusOf("a")).isEqualTo(Status.COMPLETED);
    }

    @Test
    void retry_after_without_a_limit_pauses_only_its_step() {
        release(process -> process.step("charge", 1, Retry.times(1), key -> refuseOnce(process.id())));
        start("a", "b");
        entities.advance(ofMinutes(1));

        assertThat(log).containsExactly("a at 0", "b at 0", "a at 30");
    }

    @Test
    void consumers_share_the_limit_and_keep_the_order_of_their_events() {
        entities.stepTakes("charge", ofSeconds(10)).with(charging(ALONE));
        release(process -> process.step("charge", 1, ALONE, key -> mark("process")));
        start("e");
        for (var text : List.of("first", "second")) JarClient.blocking(entities).add("jar", note(text, 1));
        entities.advance(ofMinutes(1));

        assertThat(log).containsExactly("process at 0", "first at 10", "second at 20");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_consumer_waits_after_retry_after_without_using_an_attempt(boolean hasLimit) {
        entities.with(charging(hasLimit ? Retry.times(1).limitedBy(SINGLE) : Retry.times(1)));
        JarClient.blocking(entities).add("jar", note("jar", 1));
        entities.advance(ofMinutes(1));

        assertThat(log).containsExactly("jar at 0", "jar at 30");
    }

    @Test
    void a_consumer_has_no_long_steps() {
        entities.with(charging(PATIENT));

        assertThatThrownBy(() -> JarClient.blocking(entities).add("jar", note("", 1)))
                .hasMessageContaining("at most 50 seconds in a consumer");
    }

    @Test
    void a_cancelled_step_that_has_only_waited_neither_runs_nor_is_undone() {
        entities.stepTakes("charge", ofSeconds(10));
        release(process -> process.step("charge", 1, ALONE, key -> mark(process.id()), step -> mark("undo")));
        IntStream.range(0, 30).forEach(n -> start("e" + n));
        IntStream.range(1, 30).forEach(n -> errands.cancel("e" + n));
        assertThat(List.of(statusOf("e1"), statusOf("e29"))).containsOnly(Status.CANCELLED);
        entities.advance(ofHours(1));

        assertThat(log).containsExactly("e0 at 0");
    }

    @Test
    void a_release_adds_renames_and_removes_a_limit_without_a_marker_or_a_new_key() {
        var keys = new HashSet<String>();
        var policies =
                List.of(Retry.forever(), ALONE, Retry.forever().limitedBy(Limit.named("other")), Retry.forever());
        for (var retry : policies) {
            release(process -> process.step("charge", 1, retry, key -> {
                keys.add(key);
                throw new IOException("down");
            }));
            start("e");
            entities.advance(ofMinutes(10));
            assertThat(errands.get("e").getWaitsFor())
                    .matches(retry.limit()
                            .map(limit -> ".* limit " + limit.name())
                            .orElse("(?!.*limit).*"));
        }
        release(process -> process.step("charge", 1, keys::add));
        entities.advance(ofMinutes(10));

        assertThat(keys).hasSize(1);
        assertThat(statusOf("e")).isEqualTo(Status.COMPLETED);
    }

    @Test
    void a_step_that_waits_does_not_run_under_code_that_differs() {
        entities.stepTakes("charge", ofSeconds(10));
        release(process -> process.step("charge", "ann", ALONE, key -> mark("ann")));
        start("a", "b");
        release(process -> process.step("charge", process.id().equals("a") ? "ann" : "bob", ALONE, key -> mark("bob")));

        assertThatThrownBy(() -> entities.advance(ofMinutes(1))).hasMessageContaining("with another input");
        assertThat(errands.get("b").getHeld()).isEqualTo(HoldReason.CODE_DIFFERS);
        assertThat(log).containsExactly("ann at 0");
    }

    @Test
    void a_name_for_each_tenant_is_refused() {
        release(process -> process.step("charge", 1, Retry.forever().limitedBy(Limit.named(process.id())), log::add));
        IntStream.range(0, 100).forEach(n -> start("t" + n));

        assertThatThrownBy(() -> start("last")).hasMessageContaining("use one limit with forKey");
    }

    private JarConsumer charging(Retry retry) {
        return new JarConsumer() {
            @Override
            protected void added(Note event, EventContext context) {
                context.once("charge", String.class, retry, () -> refuseOnce(event.getText()));
            }
        };
    }

    private String refuseOnce(String text) {
        mark(text);
        if (log.size() == 1) throw new RetryAfter(ofSeconds(30));
        return text;
    }
}
