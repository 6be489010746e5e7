package dev.parvi.testkit;

import com.google.protobuf.Message;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandOutcome.Completed;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.Rejection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tests one entity in order: {@code given} events, {@code when} a command arrives, {@code then} check the result. Any number of commands
 * may follow each other. Time changes only with {@link #after} and {@link #at}.
 *
 * <p>A failed check throws an {@link AssertionError} with the expected and the actual value.
 *
 * @param <S> the state message
 * @param <E> the event message
 */
public final class EntityScenario<S extends Message, E extends Message> {
    static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final EntityType<S, E> type;
    private final TestedHistory<S, E> history;
    private final String id;
    private Instant now = START;
    private String principal = "";
    private List<String> roles = List.of();
    private String key = "";
    private long expectedRevision = EntityCommand.ANY_REVISION;
    private @Nullable CommandOutcome outcome;
    /** Null before the first command, or the first time at which an alarm could run. */
    private @Nullable List<E> events;

    private EntityScenario(Entity<S, E> entity, String id) {
        this.type = entity.type();
        this.id = id;
        this.history = new TestedHistory<>(entity, id);
    }

    /** Creates an entity without events. Use this if the id does not matter. */
    public static <S extends Message, E extends Message> EntityScenario<S, E> of(Entity<S, E> entity) {
        return of(entity, "test");
    }

    /** Creates an entity without events, with this id. */
    public static <S extends Message, E extends Message> EntityScenario<S, E> of(Entity<S, E> entity, String id) {
        return new EntityScenario<>(entity, id);
    }

    /** Adds stored events. */
    @SafeVarargs
    public final EntityScenario<S, E> given(E... stored) {
        history.add(List.of(stored), now);
        history.check();
        return this;
    }

    /**
     * Moves the time of the following commands forward. With retention, events are removed and the entity expires as this time passes. Alarms run at
     * their times, and {@link #thenEvents} checks their events.
     *
     * <p>An alarm that fails also fails the test.
     */
    public EntityScenario<S, E> after(Duration pause) {
        return at(now.plus(pause));
    }

    /** Sets the time of the following commands. The default is the start of 2026. */
    public EntityScenario<S, E> at(Instant time) {
        now = time;
        var ofAlarms = history.age(now);
        if (type.alarm().isPresent()) events = ofAlarms;
        history.check();
        return this;
    }

    /** Lets time pass while no node runs. The memory is lost, and an alarm is late: it runs with the next {@link #after}, even after commands. */
    public EntityScenario<S, E> afterOutage(Duration pause) {
        now = now.plus(pause);
        history.skipTo(now);
        return losingMemory();
    }

    /** Loses what notes have remembered, as an entity on a node may at any time. */
    public EntityScenario<S, E> losingMemory() {
        history.loseMemory();
        return this;
    }

    /** Sets the principal of the following commands. */
    public EntityScenario<S, E> as(String caller) {
        return as(caller, new String[0]);
    }

    /** Sets the principal of the following commands, with roles. */
    public EntityScenario<S, E> as(String caller, String... ofCaller) {
        principal = caller;
        roles = List.of(ofCaller);
        return this;
    }

    /** Sets the idempotency key of the next command. */
    public EntityScenario<S, E> withKey(String idempotencyKey) {
        key = idempotencyKey;
        return this;
    }

    /** Sets the expected revision of the next command. */
    public EntityScenario<S, E> ifRevision(long revision) {
        expectedRevision = revision;
        return this;
    }

    /** Sends a command or a query, by its name in the {@code .proto}. */
    public EntityScenario<S, E> when(String rpc, Message request) {
        return send(method(rpc, request), request);
    }

    /** The same as {@link #when}, which is a keyword in Kotlin. */
    public EntityScenario<S, E> on(String rpc, Message request) {
        return when(rpc, request);
    }

    /** Deletes the entity, as an HTTP {@code DELETE} does. */
    public EntityScenario<S, E> whenDeleted() {
        var deletion = type.deletion()
                .orElseThrow(() -> new AssertionError(
                        type + " cannot be deleted: set deletable: true in the option (parvi.v1.entity)"));
        return send(deletion, deletion.request());
    }

    private EntityScenario<S, E> send(EntityType.Method method, Message request) {
        var command = new EntityCommand(
                type, id, method, request, key, false, expectedRevision, now.plus(TIMEOUT), principal, "");
        // An alarm may be late, so a command does not wait for it.
        if (type.alarm().isEmpty()) history.age(now);
        var decided = history.decide(command.withRoles(roles), now);
        outcome = decided.outcome();
        events = decided.events();
        key = "";
        expectedRevision = EntityCommand.ANY_REVISION;
        history.check();
        return this;
    }

    /** Checks that the last command, or the alarms in the time since, stored exactly these events. */
    @SafeVarargs
    public final EntityScenario<S, E> thenEvents(E... expected) {
        var events = events();
        return require(
                List.of(expected).equals(events),
                "events",
                () -> AssertionText.of(List.of(expected)),
                () -> AssertionText.of(events));
    }

    /** Checks that the last command, or the alarms in the time since, stored nothing. */
    public EntityScenario<S, E> thenNoEvents() {
        var events = events();
        return require(events.isEmpty(), "events", () -> "none", () -> AssertionText.of(events));
    }

    /** Checks the reply to the last command. */
    public EntityScenario<S, E> thenReply(Message expected) {
        var actual = completed().reply();
        return require(
                expected.equals(actual), "reply", () -> AssertionText.of(expected), () -> AssertionText.of(actual));
    }

    /** Checks that the last command was rejected with this code. */
    public EntityScenario<S, E> thenRejected(Rejection.Code expected) {
        return require(rejection().code() == expected, "rejection", expected::name, () -> AssertionText.of(outcome()));
    }

    /** Checks that the last command was rejected with this code because of this field. */
    public EntityScenario<S, E> thenRejected(Rejection.Code expected, String field) {
        return require(
                rejection().code() == expected && rejection().field().equals(field),
                "rejection",
                () -> expected + " of the field " + field,
                () -> AssertionText.of(outcome()));
    }

    /** Checks the entity's state. */
    public EntityScenario<S, E> thenState(S expected) {
        return require(
                expected.equals(state()), "state", () -> AssertionText.of(expected), () -> AssertionText.of(state()));
    }

    /** Checks what notes have remembered. */
    public EntityScenario<S, E> thenMemory(Message expected) {
        return require(expected.equals(history.memory()), "memory", () -> AssertionText.of(expected), this::memoryText);
    }

    /** Checks that the memory is empty. */
    public EntityScenario<S, E> thenNoMemory() {
        return require(history.memory() == null, "memory", () -> "none", this::memoryText);
    }

    private String memoryText() {
        var memory = history.memory();
        return memory == null ? "none" : AssertionText.of(memory);
    }

    /** Checks that the entity is deleted. It rejects all further commands with {@link Rejection.Code#DELETED}. */
    public EntityScenario<S, E> thenDeleted() {
        return require(history.isDeleted(), "deletion status", () -> "deleted", () -> AssertionText.of(outcome()));
    }

    /** Checks that the entity has expired: it has its initial state, and its id can be used again. */
    public EntityScenario<S, E> thenExpired() {
        return require(history.isExpired(), "expiry", () -> "expired", () -> AssertionText.of(state()));
    }

    /** Checks that exactly these events are still stored, after retention and erasure have removed the others. */
    @SafeVarargs
    public final EntityScenario<S, E> thenStored(E... expected) {
        var stored = history.stored();
        return require(
                List.of(expected).equals(stored),
                "stored events",
                () -> AssertionText.of(List.of(expected)),
                () -> AssertionText.of(stored));
    }

    /** Checks the number of events. A deletion, an expiry and the checkpoint of an idle entity count as one each. */
    public EntityScenario<S, E> thenRevision(long expected) {
        var actual = history.revision();
        return require(expected == actual, "revision", () -> "" + expected, () -> "" + actual);
    }

    /** Returns the entity's state, for other checks. */
    public S state() {
        return history.state();
    }

    /** Returns the reply to the last command, for other checks. */
    public <R extends Message> R reply(Class<R> message) {
        return message.cast(completed().reply());
    }

    /** Returns the rejection of the last command, for other checks. */
    public Rejection rejection() {
        return outcome()
                .fold(
                        c -> fail("a rejection", c),
                        rejection -> rejection,
                        n -> fail("a rejection", n),
                        u -> fail("a rejection", u));
    }

    private Completed completed() {
        return outcome()
                .fold(
                        completed -> completed,
                        r -> fail("a reply", r),
                        n -> fail("a reply", n),
                        u -> fail("a reply", u));
    }

    private List<E> events() {
        return Objects.requireNonNull(events, "there was no command yet: call when(...) first");
    }

    private CommandOutcome outcome() {
        return Objects.requireNonNull(outcome, "there was no command yet: call when(...) first");
    }

    private EntityType.Method method(String rpc, Message request) {
        var method = type.method(rpc);
        if (method == null)
            throw new AssertionError(type + " has no rpc " + rpc + ", only "
                    + type.methods().stream().map(EntityType.Method::name).toList());
        if (!method.request().getClass().equals(request.getClass()))
            throw new AssertionError(rpc + " takes a " + AssertionText.typeOf(method.request()) + ", not a "
                    + AssertionText.typeOf(request));
        return method;
    }

    private EntityScenario<S, E> require(
            boolean holds, String what, Supplier<String> expected, Supplier<String> actual) {
        if (holds) return this;
        throw AssertionText.failure("unexpected " + what, expected.get(), actual.get(), outcome);
    }

    private static <T> T fail(String expected, CommandOutcome actual) {
        throw AssertionText.failure("unexpected outcome", expected, AssertionText.of(actual), actual);
    }
}
