package dev.parvi.runtime.consumers;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import com.typesafe.config.ConfigFactory;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Rejection;
import dev.parvi.metrics.ConsumerMetrics;
import dev.parvi.node.v1.LookRequest;
import dev.parvi.node.v1.Looked;
import dev.parvi.node.v1.ProbeEntity;
import dev.parvi.node.v1.ProbeEvent;
import dev.parvi.node.v1.ProbeState;
import dev.parvi.node.v1.Seen;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Append;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.TimerStore;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.protobuf.JournalRecord;
import dev.parvi.protobuf.Tombstone;
import dev.parvi.protobuf.TopicMark;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests a worker with its timers, on a store in memory. */
@Execution(ExecutionMode.CONCURRENT)
class ConsumerWorkerTest {
    private static final String TYPE = ProbeEntity.TYPE.name();
    private static final EntityType.Method COMMAND = new EntityType.Method(
            0, "Change", "change", false, LookRequest.getDefaultInstance(), Seen.getDefaultInstance());
    private static final EntityType<?, ?> RECEIVER = EntityType.of(
            TYPE,
            ProbeEntity.TYPE.service(),
            ProbeState.getDefaultInstance(),
            ProbeEvent.getDefaultInstance(),
            List.of(COMMAND));
    private static final CommandOutcome DONE = new CommandOutcome.Completed(1, Seen.getDefaultInstance(), false);
    private static final Slices SLICES = Consumers.workers().stream()
            .filter(slices -> slices.contains(TYPE + "/a"))
            .findFirst()
            .orElseThrow();

    private final EventStore store = EventStore.open(
            ConfigFactory.parseString("parvi.persistence.store = \"memory:\"").withFallback(ConfigFactory.load()));
    private final ConsumerAdmin admin = new ConsumerAdmin(List.of(new Prober()), store);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<ConsumerWorker> workers = new ArrayList<>();
    /** What the consumer does with an event, by id and revision. */
    private final Map<String, Reaction> reactions = new ConcurrentHashMap<>();

    private final List<String> handled = new CopyOnWriteArrayList<>();
    private final List<EntityCommand> sent = new CopyOnWriteArrayList<>();
    private volatile Function<EntityCommand, CompletableFuture<CommandOutcome>> receiver =
            command -> CompletableFuture.completedFuture(DONE);

    @AfterEach
    void close() {
        workers.forEach(ConsumerWorker::stop);
        threads.shutdownNow();
        store.close();
    }

    @Test
    void a_position_is_stored_after_its_events_were_handled() {
        var during = new CopyOnWriteArrayList<String>();
        reactions.put("a/1", context -> during.add(position().getCursor()));
        append("a", Instant.now());
        start();
        await().until(() -> !position().getCursor().isEmpty());
        assertThat(during).containsExactly("");
    }

    @Test
    void a_reset_during_a_slow_delivery_does_not_deliver_two_events_of_an_entity_at_once() {
        var end = new CountDownLatch(1);
        reactions.put("a/1", context -> assertThat(end.await(20, SECONDS)).isTrue());
        append("a", Instant.now());
        append("a", Instant.now());
        start();
        await().until(() -> position().getHeldCount() == 1);
        admin.reset("prober", false);
        append("e", Instant.now());
        await().until(() -> handled.contains("e/1"));
        assertThat(handled).containsExactly("a/1", "e/1");
        end.countDown();
        await().until(() -> handled.size() == 4 && position().getHeldCount() == 0);
        assertThat(handled).containsExactly("a/1", "e/1", "a/1", "a/2");
    }

    @Test
    void an_event_that_was_skipped_during_its_delivery_is_not_repeated() {
        var end = new CountDownLatch(1);
        reactions.put("a/1", context -> {
            assertThat(end.await(20, SECONDS)).isTrue();
            throw new IllegalStateException("failed");
        });
        append("a", Instant.now());
        append("a", Instant.now());
        start();
        await().until(() -> position().getHeldCount() == 1);
        assertThat(admin.retry("prober", TYPE + "/a", 1)).isTrue();
        append("e", Instant.now());
        await().until(() -> handled.contains("e/1"));
        end.countDown();
        await().until(() -> position().getHeldCount() == 0);
        assertThat(handled).containsExactly("a/1", "e/1", "a/2");
    }

    @Test
    void events_that_arrive_during_a_slow_delivery_are_delivered_after_it() {
        var end = new CountDownLatch(1);
        reactions.put("a/1", context -> assertThat(end.await(20, SECONDS)).isTrue());
        append("a", Instant.now());
        start();
        await().until(() -> position().getHeldCount() == 1);
        append("a", Instant.now());
        append("e", Instant.now());
        await().until(() -> handled.contains("e/1"));
        end.countDown();
        await().until(() -> position().getHeldCount() == 0);
        assertThat(handled).containsExactly("a/1", "e/1", "a/2");
    }

    @Test
    void events_after_a_failed_one_are_delivered_when_the_feed_contains_them() {
        var isFailing = new AtomicBoolean(true);
        var isDelayed = new AtomicBoolean();
        reactions.put("a/1", context -> {
            if (isFailing.get()) throw new IllegalStateException("failed");
        });
        append("a", Instant.now());
        start(proxy(
                EventStore.class,
                (method, arguments) -> method.getName().equals("feed") && isDelayed.get()
                        ? CompletableFuture.completedFuture(
                                new FeedPage(List.of(), List.of(), (String) arguments[2], true))
                        : method.invoke(store, arguments)));
        await().until(() -> position().getHeldCount() == 1);
        isDelayed.set(true);
        append("a", Instant.now());
        isFailing.set(false);
        await().until(() -> position().getHeldCount() == 0);
        assertThat(handled).doesNotContain("a/2");
        isDelayed.set(false);
        await().until(() -> handled.contains("a/2"));
        assertThat(handled).containsOnlyOnce("a/2");
    }

    @Test
    void a_scheduled_command_is_not_lost_if_the_store_fails_before_it_is_stored() {
        var failures = new AtomicInteger(1);
        var timers = failing(TimerStore.class, store.timers(), "change", failures);
        reactions.put("a/1", context -> schedule(context.at(context.time()), "x"));
        append("a", Instant.now());
        start(answering(store, timers));
        await().until(() -> !sent.isEmpty());
        assertThat(failures).hasNonPositiveValue();
    }

    @Test
    void a_command_that_was_scheduled_before_a_failure_is_sent_although_the_event_still_fails() {
        reactions.put("a/1", context -> {
            schedule(context.at(context.time()), "x");
            throw new IllegalStateException("failed");
        });
        append("a", Instant.now());
        start();
        await().until(() -> !sent.isEmpty());
    }

    @Test
    void the_deletion_of_an_entity_cancels_its_scheduled_commands() {
        reactions.put("a/1", context -> schedule(context.at(Instant.now().plusSeconds(60)), "x"));
        append("a", Instant.now());
        start();
        await().until(() -> !store.timers().of(owner(), TYPE + "/a").join().isEmpty());
        append("a", Instant.now(), Tombstone.getDefaultInstance());
        await().until(() -> store.timers().of(owner(), TYPE + "/a").join().isEmpty());
    }

    @Test
    void a_scheduled_command_is_not_sent_before_an_old_event_that_cancels_it_was_handled() {
        var old = Instant.now().minus(Duration.ofHours(1));
        reactions.put("a/1", context -> schedule(context.at(old, "end"), "x"));
        reactions.put("a/2", context -> context.cancel("end"));
        reactions.put("e/1", context -> schedule(context.at(old), "y"));
        append("a", old);
        // More than one page, and each page takes longer than the check for timers.
        for (var n = 0; n < 1_200; n++) append("j", old);
        reactions.put("j/400", context -> Thread.sleep(200));
        reactions.put("j/900", context -> Thread.sleep(200));
        append("a", old);
        append("e", old);
        start();
        await().until(() -> !sent.isEmpty());
        assertThat(sent).extracting(EntityCommand::id).containsExactly("y");
    }

    @Test
    void a_scheduled_command_waits_for_events_of_its_entity_that_are_delivered_slowly() {
        var old = Instant.now().minus(Duration.ofHours(1));
        reactions.put("j/1", context -> {
            schedule(context.at(old, "end"), "x");
            Thread.sleep(1_200);
        });
        reactions.put("j/501", context -> {
            Thread.sleep(2_500);
            context.cancel("end");
        });
        reactions.put("e/1", context -> schedule(context.at(old), "y"));
        for (var n = 0; n < 501; n++) append("j", old);
        append("e", old);
        start();
        await().until(() -> !position().getCursor().isEmpty() && position().getHeldCount() == 0);
        await().until(() ->
                store.timers().due(owner(), Long.MAX_VALUE, 1).join().isEmpty());
        assertThat(sent).extracting(EntityCommand::id).containsExactly("y");
    }

    @Test
    void a_scheduled_command_waits_while_the_store_does_not_answer_because_an_event_may_cancel_it()
            throws InterruptedException {
        cancelDuringOutage((isAway, arguments) -> {
            while (isAway.get()) Thread.sleep(10);
            return store.feed((Slices) arguments[0], (String) arguments[1], (String) arguments[2], (int) arguments[3]);
        });
    }

    @Test
    void a_scheduled_command_waits_while_the_store_delays_events_because_one_may_cancel_it()
            throws InterruptedException {
        cancelDuringOutage((isAway, arguments) -> isAway.get()
                ? CompletableFuture.completedFuture(
                        new FeedPage(List.of(), List.of(), (String) arguments[2], true, 60_000))
                : store.feed((Slices) arguments[0], (String) arguments[1], (String) arguments[2], (int) arguments[3]));
    }

    private void cancelDuringOutage(Feed feed) throws InterruptedException {
        var time = Instant.now().plusSeconds(5);
        reactions.put("a/1", context -> schedule(context.at(time, "end"), "x"));
        reactions.put("a/2", context -> context.cancel("end"));
        append("a", Instant.now());
        var isAway = new AtomicBoolean();
        start(proxy(
                EventStore.class,
                (method, arguments) -> method.getName().equals("feed")
                        ? feed.read(isAway, arguments)
                        : method.invoke(store, arguments)));
        await().until(() -> !store.timers().of(owner(), TYPE + "/a").join().isEmpty());
        isAway.set(true);
        append("a", Instant.now());
        Thread.sleep(Duration.between(Instant.now(), time.plusSeconds(1)).toMillis());
        isAway.set(false);
        await().until(() -> store.timers().of(owner(), TYPE + "/a").join().isEmpty());
        assertThat(sent).isEmpty();
    }

    @Test
    void a_scheduled_command_without_an_outcome_is_sent_by_the_next_worker_with_the_same_key() {
        receiver = command -> new CompletableFuture<>();
        reactions.put("a/1", context -> schedule(context.at(Instant.now()), "x"));
        append("a", Instant.now());
        var first = start();
        await().until(() -> sent.size() == 1 && !position().getCursor().isEmpty());
        first.stop();
        receiver = command -> CompletableFuture.completedFuture(DONE);
        start();
        await().until(() -> sent.size() == 2);
        assertThat(sent.get(1).idempotencyKey()).isEqualTo(sent.get(0).idempotencyKey());
        await().until(() ->
                store.timers().due(owner(), Long.MAX_VALUE, 1).join().isEmpty());
    }

    @Test
    void a_scheduled_command_whose_sending_throws_is_sent_again() {
        receiver = command -> {
            if (sent.size() == 1) throw new IllegalStateException("failed");
            return CompletableFuture.completedFuture(DONE);
        };
        reactions.put("a/1", context -> schedule(context.at(Instant.now()), "x"));
        append("a", Instant.now());
        start();
        await().until(() -> sent.size() == 2);
    }

    @Test
    void a_scheduled_command_is_sent_soon_after_an_outage_has_ended() {
        receiver = command -> CompletableFuture.completedFuture(sent.size() == 1 ? new NotServing("starting") : DONE);
        reactions.put("a/1", context -> schedule(context.at(context.time()), "x"));
        append("a", Instant.now().minus(Duration.ofHours(1)));
        start();
        await().until(() -> sent.size() == 2);
    }

    @Test
    void scheduled_commands_have_the_same_keys_if_a_repeated_delivery_schedules_them_in_another_order() {
        reactions.put("a/1", context -> {
            var client = context.at(context.time());
            schedule(client, sent.isEmpty() ? "x" : "y");
            schedule(client, sent.isEmpty() ? "y" : "x");
            if (sent.isEmpty()) throw new IllegalStateException("failed");
        });
        append("a", Instant.now());
        start();
        await().until(() -> handled.size() == 2 && sent.size() == 4);
        assertThat(sent.stream()
                        .map(command -> command.id() + " " + command.idempotencyKey())
                        .distinct())
                .hasSize(2);
    }

    @Test
    void scheduled_commands_of_different_entities_have_different_keys_whatever_their_names_are() {
        reactions.put("a/1", context -> schedule(context.at(context.time(), "a/at/=end"), "x"));
        reactions.put("a/at/=a/1", context -> schedule(context.at(context.time(), "end"), "x"));
        append("a", Instant.now());
        append("a/at/=a", Instant.now());
        start();
        await().until(() -> sent.size() == 2);
        assertThat(sent).extracting(EntityCommand::idempotencyKey).doesNotHaveDuplicates();
    }

    @Test
    void a_command_that_was_scheduled_for_later_is_sent_in_time_after_others() {
        var later = Instant.now().plusSeconds(6);
        reactions.put("a/1", context -> {
            schedule(context.at(later), "x");
            schedule(context.at(context.time()), "y");
        });
        append("a", Instant.now());
        start();
        await().until(() -> sent.size() == 2);
        assertThat(Instant.now()).isBetween(later, later.plusSeconds(3));
        assertThat(sent).extracting(EntityCommand::id).containsExactly("y", "x");
    }

    @Test
    void an_unpaired_surrogate_in_a_name_is_replaced() {
        reactions.put("a/1", context -> schedule(context.at(Instant.now().plusSeconds(60), "\ud83d"), "x"));
        append("a", Instant.now());
        start();
        await().until(() -> !store.timers().of(owner(), TYPE + "/a").join().isEmpty());
        assertThat(store.timers().of(owner(), TYPE + "/a").join().get(0).name()).isEqualTo("=\ufffd");
    }

    @Test
    void an_attempt_that_was_planned_by_a_wrong_clock_is_made_now() {
        var held = new HeldEntities();
        var now = System.currentTimeMillis();
        held.put(HeldEntities.waiting("x/a", 1).toBuilder()
                .setRetryMillis(now + 200_000)
                .build());
        held.put(HeldEntities.waiting("x/b", 1).toBuilder()
                .setRetryMillis(now + 3_600_000)
                .build());
        assertThat(held.due(now)).extracting(HeldEntity::getEntity).containsExactly("x/b");
    }

    @Test
    void a_delivery_sends_no_commands_after_another_worker_has_taken_over() {
        var end = new CountDownLatch(1);
        var deliveries = new AtomicInteger();
        reactions.put("a/1", context -> {
            var number = deliveries.incrementAndGet();
            if (number == 1) assertThat(end.await(20, SECONDS)).isTrue();
            var unused = context.ask(command("receiver-" + number));
        });
        append("a", Instant.now());
        start();
        await().until(() -> deliveries.get() == 1);
        var other = new PositionLog(store, "prober", SLICES);
        other.read();
        assertThat(other.remember("x/b", "key", Rejection.of(Rejection.Code.FAILED_PRECONDITION, "refused")))
                .isTrue();
        // The worker asks the store only if its last answer is older than a second.
        await().pollDelay(Duration.ofMillis(1_100)).until(() -> true);
        end.countDown();

        await().until(() -> !sent.isEmpty());
        assertThat(sent).extracting(EntityCommand::id).containsExactly("receiver-2");
    }

    @Test
    void a_session_continues_from_the_stored_mark_unless_the_consumer_was_reset() {
        var marker = new Marker();
        var first = start(store, marker);
        append("a", Instant.now());
        await().until(() -> position().getMark().getTopic().equals("later"));
        first.stop();
        start(store, marker);
        await().until(() -> marker.resumed.equals(List.of("", "later")));
        await().until(() -> position().getMark().getTopic().equals("first"));
        admin.reset("prober", false);
        append("a", Instant.now());
        await().until(() -> marker.resumed.equals(List.of("", "later", "")));
    }

    private ConsumerWorker start() {
        return start(store);
    }

    private ConsumerWorker start(EventStore store) {
        return start(store, new Prober());
    }

    private ConsumerWorker start(EventStore store, EventConsumer<?> consumer) {
        var positions = new PositionLog(store, "prober", SLICES);
        var metrics = ConsumerMetrics.of("prober", "0-15");
        var timers = new TimerSender(owner(), store.timers(), this::receive, name -> RECEIVER, metrics, threads);
        var deliverer = new Deliverer(consumer, this::receive, positions, metrics, threads, threads);
        var worker = new ConsumerWorker(deliverer, SLICES, store, timers);
        workers.add(worker);
        threads.execute(worker);
        threads.execute(timers);
        return worker;
    }

    private CompletableFuture<CommandOutcome> receive(EntityCommand command) {
        sent.add(command);
        return receiver.apply(command);
    }

    private String owner() {
        return new PositionLog(store, "prober", SLICES).entity();
    }

    private ConsumerPosition position() {
        return new PositionLog(store, "prober", SLICES).read().orElse(ConsumerPosition.getDefaultInstance());
    }

    private void append(String id, Instant time) {
        append(
                id,
                time,
                ProbeEvent.newBuilder().setLooked(Looked.getDefaultInstance()).build());
    }

    /** Stores an event of an entity in the slices of the worker. */
    private void append(String id, Instant time, Message message) {
        var event = EventRecord.newBuilder()
                .setType(message.getDescriptorForType().getFullName())
                .setTimeMillis(time.toEpochMilli())
                .setPayload(message.toByteString());
        var record =
                new Record(JournalRecord.newBuilder().setEvent(event).build().toByteString(), "");
        var entity = TYPE + "/" + id;
        store.append(new Append(entity, store.head(entity).join(), "writer", List.of(record)))
                .join();
    }

    /** Returns a store with other timers. */
    private static EventStore answering(EventStore store, TimerStore timers) {
        return proxy(
                EventStore.class,
                (method, arguments) -> method.getName().equals("timers") ? timers : method.invoke(store, arguments));
    }

    /** Returns an object whose method fails the given number of times, without any effect. */
    private static <T> T failing(Class<T> type, T target, String name, AtomicInteger failures) {
        return proxy(
                type,
                (method, arguments) -> method.getName().equals(name) && failures.getAndDecrement() > 0
                        ? CompletableFuture.failedFuture(new NotServing("failed"))
                        : method.invoke(target, arguments));
    }

    private static <T> T proxy(Class<T> type, Call call) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> call.to(method, arguments)));
    }

    private static EntityCommand command(String receiver) {
        return new EntityCommand(
                RECEIVER,
                receiver,
                COMMAND,
                LookRequest.getDefaultInstance(),
                "",
                true,
                EntityCommand.ANY_REVISION,
                Instant.now(),
                "",
                "");
    }

    private static void schedule(EntityClient client, String receiver) {
        assertThat(client.ask(command(receiver))).isCompletedWithValueMatching(NotServing.class::isInstance);
    }

    private interface Call {
        Object to(Method method, Object[] arguments) throws Exception;
    }

    private interface Feed {
        Object read(AtomicBoolean isAway, Object[] arguments) throws Exception;
    }

    private interface Reaction {
        void to(EventContext context) throws Exception;
    }

    /** A consumer that records the marks from which its sessions continue. */
    private final class Marker extends Prober implements TransactionalConsumer {
        private final List<String> resumed = new CopyOnWriteArrayList<>();

        @Override
        public Session begin(String worker) {
            return new Session() {
                @Override
                public EventConsumer<?> consumer() {
                    return Marker.this;
                }

                @Override
                public TopicMark resume(TopicMark mark) {
                    resumed.add(mark.getTopic());
                    return TopicMark.newBuilder().setTopic("first").build();
                }

                @Override
                public TopicMark mark(Collection<HeldEntity> held) {
                    return TopicMark.newBuilder().setTopic("later").build();
                }

                @Override
                public void close() {}
            };
        }
    }

    private class Prober extends EventConsumer<ProbeEvent> {
        @Override
        public String name() {
            return "prober";
        }

        @Override
        public EntityType<?, ProbeEvent> type() {
            return ProbeEntity.TYPE;
        }

        @Override
        protected void accept(ProbeEvent event, EventContext context) throws Exception {
            var name = context.id() + "/" + context.revision();
            if (!context.id().equals("j")) handled.add(name);
            reactions.getOrDefault(name, done -> {}).to(context);
        }
    }
}
