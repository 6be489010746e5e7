package dev.parvi.testkit;

import com.google.protobuf.Message;
import dev.parvi.core.delivery.DeliveryContext;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Rejection;
import dev.parvi.protobuf.EventCheckpoint;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.EventsRemoved;
import dev.parvi.protobuf.Expiry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tests one consumer without the entities that it calls: {@code when} an event arrives, {@code then} check the commands. Expected commands are
 * written with the generated client: {@code thenSent(client -> AccountClient.of(client).deposit("bob", request))}.
 *
 * <p>Each command gets an empty reply, unless {@link #replying} or {@link #rejecting} says otherwise. To test a consumer together with its
 * entities, use {@link InMemoryEntities}.
 *
 * <p>Each event is delivered twice, as after the failure of a node, and both deliveries must have the same commands. The second one gets the
 * recorded results of steps; other code runs again.
 *
 * @param <E> the event message
 */
public final class ConsumerScenario<E extends Message> {
    private final EventConsumer<E> consumer;
    private final String id;
    private final Map<String, CommandOutcome> outcomes = new HashMap<>();
    /** The scheduled commands, by the names of their timers. */
    private final Map<String, EntityCommand> timers = new LinkedHashMap<>();

    private final List<EntityCommand> sent = Collections.synchronizedList(new ArrayList<>());
    private final Map<String, List<String>> listed = new HashMap<>();
    private @Nullable Message state;
    private boolean repeats = true;
    private Instant now = EntityScenario.START;
    private long revision;

    private ConsumerScenario(EventConsumer<E> consumer, String id) {
        this.consumer = consumer;
        this.id = id;
    }

    /** Creates a scenario for the events of the entity with this id. */
    public static <E extends Message> ConsumerScenario<E> of(EventConsumer<E> consumer, String id) {
        return new ConsumerScenario<>(consumer, id);
    }

    /** Moves the time of the following events forward. It starts in 2026. */
    public ConsumerScenario<E> after(Duration pause) {
        now = now.plus(pause);
        return this;
    }

    /** Sets the time of the following events. */
    public ConsumerScenario<E> at(Instant time) {
        now = time;
        return this;
    }

    /** Sets the reply to the following commands of this rpc. */
    public ConsumerScenario<E> replying(String rpc, Message reply) {
        outcomes.put(rpc, new CommandOutcome.Completed(1, reply, false));
        return this;
    }

    /** Rejects the following commands of this rpc. */
    public ConsumerScenario<E> rejecting(String rpc, Rejection.Code code) {
        outcomes.put(rpc, Rejection.of(code, rpc + " is rejected by this test"));
        return this;
    }

    /** Sets the ids that the following lists of this type have, whatever their conditions are. By default, lists are empty. */
    public ConsumerScenario<E> listing(EntityType<?, ?> type, String... ids) {
        listed.put(type.name(), List.of(ids));
        return this;
    }

    /** Sets the state that the entity has after the following events. */
    public ConsumerScenario<E> withState(Message after) {
        state = after;
        return this;
    }

    /** Delivers the following events only once, for a test that counts calls which the consumer makes outside of steps. */
    public ConsumerScenario<E> deliveringOnce() {
        repeats = false;
        return this;
    }

    /** Delivers an event. Throws the exception of the consumer if it fails, and an {@link AssertionError} if its second delivery differs. */
    public ConsumerScenario<E> when(E event) {
        return deliver(
                Logs.event(event).setType(consumer.type().eventNames().get(0)).setMethod("Test"));
    }

    /** Does the same as {@link #when}, for an event from the journal of an Akka or Pekko application. */
    public ConsumerScenario<E> whenImported(E event) {
        return deliver(Logs.event(event).setType(consumer.type().eventNames().get(0)));
    }

    /** Delivers the expiry of the entity. */
    public ConsumerScenario<E> whenExpired() {
        state = consumer.type().initialState();
        return deliver(Logs.event(Expiry.getDefaultInstance()));
    }

    /** Starts the consumer from this state, as if the entity's earlier events had been removed. */
    public ConsumerScenario<E> whenStartedFrom(Message current) {
        state = current;
        return deliver(
                Logs.event(EventsRemoved.getDefaultInstance()).setCheckpoint(EventCheckpoint.getDefaultInstance()));
    }

    private ConsumerScenario<E> deliver(EventRecord.Builder record) {
        sent.clear();
        record.setTimeMillis(now.toEpochMilli()).setShortKeys(true);
        var delivery = new InMemoryDelivery(consumer, id, ++revision, record.build(), new Receivers(), this::state);
        var first = delivery.run();
        if (repeats) repeat(delivery, first);
        for (var change : first.timers())
            if (change.isCancellation()) timers.remove(change.name());
            else timers.put(change.name(), first.commandOf(change));
        return this;
    }

    /** Does the same as {@link #when}, which is a keyword in Kotlin. */
    public ConsumerScenario<E> on(E event) {
        return when(event);
    }

    private void repeat(InMemoryDelivery delivery, DeliveryContext first) {
        var sentFirst = List.copyOf(sent);
        var expected = effects(delivery, first);
        sent.clear();
        var found = effects(delivery, delivery.run());
        sent.clear();
        sent.addAll(sentFirst);
        if (!expected.equals(found))
            throw new AssertionError(consumer.name() + " is not repeatable. Take times and ids from the event or the"
                    + " context, and get other values with context.once(...)\n  first:    " + expected
                    + "\n  repeated: " + found);
    }

    /** Commands for different entities may have any order. */
    private String effects(InMemoryDelivery delivery, DeliveryContext handled) {
        var commands = sent.stream()
                .filter(command -> !command.method().isQuery())
                .sorted(Comparator.comparing(EntityCommand::entity))
                .map(command -> text(command) + " [" + command.idempotencyKey() + "]");
        var scheduled = handled.timers().stream()
                .map(change -> change.isCancellation()
                        ? "cancels " + change.name().substring(1)
                        : text(handled.commandOf(change)) + " at " + Instant.ofEpochMilli(change.timeMillis()))
                .sorted();
        var steps = delivery.steps().stream().map(name -> "step " + name);
        return lines(Stream.of(commands, scheduled, steps).flatMap(each -> each));
    }

    private Message state() {
        if (state != null) return state;
        throw new IllegalStateException(consumer.name() + " reads the state of the entity: call withState(...) first");
    }

    /** Answers in place of the entities. */
    private final class Receivers implements EntityClient {
        @Override
        public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
            sent.add(command);
            var reply = new CommandOutcome.Completed(1, command.method().reply(), false);
            return CompletableFuture.completedFuture(
                    outcomes.getOrDefault(command.method().name(), reply));
        }

        @Override
        public CompletableFuture<ListQuery.Page> list(ListQuery.Request request) {
            var ids = listed.getOrDefault(request.type().name(), List.of());
            var from = request.cursor().isEmpty() ? 0 : Integer.parseInt(request.cursor());
            var to = Math.min(ids.size(), from + request.limit());
            return CompletableFuture.completedFuture(
                    new ListQuery.Page(ids.subList(from, to), to < ids.size() ? Integer.toString(to) : ""));
        }
    }

    /** Checks that the last event caused exactly these commands, in this order. Without arguments: none. */
    @SafeVarargs
    public final ConsumerScenario<E> thenSent(Function<EntityClient, CompletableFuture<?>>... expected) {
        return require("commands", textOf(expected), sent.stream().map(ConsumerScenario::text));
    }

    /** Checks that exactly these commands are scheduled for this time. Without commands: none. */
    @SafeVarargs
    public final ConsumerScenario<E> thenScheduled(
            Instant time, Function<EntityClient, CompletableFuture<?>>... expected) {
        var scheduled = timers.values().stream()
                .filter(command -> command.notBefore().equals(time))
                .map(ConsumerScenario::text);
        return require("commands for " + time, textOf(expected), scheduled);
    }

    /** Checks that no command is scheduled for any time. */
    public ConsumerScenario<E> thenNothingScheduled() {
        return require(
                "scheduled commands",
                Stream.of(),
                timers.values().stream().map(command -> text(command) + " at " + command.notBefore()));
    }

    private static Stream<String> textOf(Function<EntityClient, CompletableFuture<?>>[] commands) {
        var texts = new ArrayList<String>();
        EntityClient recorder = command -> {
            texts.add(text(command));
            return CompletableFuture.completedFuture(new NotServing("an expected command is not sent"));
        };
        for (var command : commands) {
            var unused = command.apply(recorder);
        }
        return texts.stream();
    }

    private static String text(EntityCommand command) {
        return command.entity() + " " + command.method().name() + " " + AssertionText.of(command.request());
    }

    private ConsumerScenario<E> require(String what, Stream<String> expected, Stream<String> actual) {
        var wanted = lines(expected);
        var found = lines(actual);
        if (wanted.equals(found)) return this;
        throw new AssertionError("unexpected " + what + "\n  expected: " + wanted + "\n  but was:  " + found);
    }

    private static String lines(Stream<String> commands) {
        var all = commands.collect(Collectors.joining("\n            "));
        return all.isEmpty() ? "none" : all;
    }
}
