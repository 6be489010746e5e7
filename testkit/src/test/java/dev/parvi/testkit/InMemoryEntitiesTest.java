package dev.parvi.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Rejection;
import dev.parvi.testkit.purses.PurseClient;
import dev.parvi.testkit.purses.Purses;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class InMemoryEntitiesTest {
    private static final Clock CLOCK = Clock.systemUTC();

    private final CounterClient counters = CounterClient.of(InMemoryEntities.of(CLOCK, new Counter()));

    @Test
    void each_id_is_a_separate_entity() {
        assertThat(counters.add("a", add(1)).join().getTotal()).isEqualTo(1);
        assertThat(counters.add("a", add(2)).join().getTotal()).isEqualTo(3);
        assertThat(counters.add("b", add(5)).join().getTotal()).isEqualTo(5);
        assertThat(counters.get("a", GetRequest.getDefaultInstance()).join().getTotal())
                .isEqualTo(3);
    }

    @Test
    void commands_with_the_same_key_are_executed_once() {
        var once = counters.withKey("k1");

        assertThat(once.add("a", add(1)).join().getTotal()).isEqualTo(1);
        assertThat(once.add("a", add(1)).join().getTotal()).isEqualTo(1);
        assertThat(counters.add("a", add(1)).join().getTotal()).isEqualTo(2);
    }

    @Test
    void a_future_fails_with_the_outcome_itself() {
        assertThat(failure(counters.add("a", add(13))))
                .isInstanceOfSatisfying(
                        Rejection.class,
                        rejection -> assertThat(rejection.code()).isEqualTo(Rejection.Code.INVALID_ARGUMENT));
        assertThat(failure(counters.ifRevision(7).add("a", add(1))))
                .isInstanceOfSatisfying(
                        Rejection.class,
                        rejection -> assertThat(rejection.code()).isEqualTo(Rejection.Code.REVISION_MISMATCH));
        assertThat(failure(counters.within(Duration.ofHours(-1)).add("a", add(1))))
                .isInstanceOf(NotServing.class);
        assertThat(failure(CounterClient.of(InMemoryEntities.of(CLOCK)).add("a", add(1))))
                .isInstanceOf(NotServing.class)
                .hasMessage("no entity serves the type counter");
    }

    @Test
    void a_consumer_does_not_take_a_missing_entity_type_for_a_rejection() {
        var entities = InMemoryEntities.of(CLOCK, new Counter()).with(new CounterConsumer() {
            @Override
            protected void added(Added event, EventContext context) {
                context.await(PurseClient.of(context).scrub("a", Purses.NOTHING).handle((reply, rejection) -> null));
            }
        });

        assertThatThrownBy(() -> CounterClient.of(entities).add("a", add(1)).join())
                .hasMessageContaining("no entity serves the type purse");
    }

    @Test
    void the_principal_and_the_time_reach_the_entity() {
        var noon = Instant.parse("2030-06-01T12:00:00Z");
        var entities = InMemoryEntities.of(Clock.fixed(noon, ZoneOffset.UTC), new Counter());

        var total = CounterClient.of(entities).as("alice").add("a", add(1)).join();

        assertThat(total.getCaller()).isEqualTo("alice");
        assertThat(total.getTimeMillis()).isEqualTo(noon.toEpochMilli());
    }

    @Test
    void a_consumer_cannot_schedule_what_a_node_refuses() {
        assertThatThrownBy(() -> deliver(context ->
                        CounterClient.of(context.at(context.time())).get("b", GetRequest.getDefaultInstance())))
                .hasMessage("Get is a query, which cannot be scheduled");
        assertThatThrownBy(() -> deliver(context -> context.cancel("n".repeat(201))))
                .hasMessageContaining("longer than 200 characters");
        assertThatThrownBy(() -> deliver(
                        context -> CounterClient.of(context.at(context.time())).add("INV/7", add(1))))
                .hasMessageContaining("has a slash");
    }

    private static void deliver(Consumer<EventContext> reaction) {
        var entities = InMemoryEntities.of(CLOCK, new Counter()).with(new EventConsumer<CounterEvent>() {
            @Override
            public EntityType<?, CounterEvent> type() {
                return CounterEntity.TYPE;
            }

            @Override
            protected void accept(CounterEvent event, EventContext context) {
                reaction.accept(context);
            }
        });
        var unused = CounterClient.of(entities).add("a", add(1));
    }

    /** Returns the exception as a callback gets it, without the wrapper of {@code join}. */
    private static Throwable failure(CompletableFuture<?> future) {
        var seen = new AtomicReference<Throwable>(new AssertionError("it did not fail"));
        future.whenComplete((reply, failure) -> seen.set(failure));
        return Objects.requireNonNull(seen.get());
    }

    private static AddRequest add(long amount) {
        return AddRequest.newBuilder().setAmount(amount).build();
    }
}
