package dev.parvi.testkit.drill;

import com.google.protobuf.Message;
import dev.parvi.core.delivery.DeliveryClient;
import dev.parvi.core.delivery.DeliveryContext;
import dev.parvi.core.delivery.DurableStep;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.core.timers.Schedule.Change;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Origin;
import dev.parvi.entity.Rejection;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.process.DurableProcess;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.StepResult;
import dev.parvi.testkit.history.Checker;
import dev.parvi.testkit.history.Journal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Checks that each event had its effects once. The consumers receive all stored events again, and their commands get the stored replies. Each
 * command must be stored by its receiver, and no other commands may be, except those of clients. {@link ScheduledEffects} checks commands at a
 * time.
 *
 * <p>A command that is not stored counts as rejected. If the consumer awaits it, or reports the rejection to another entity, this is found as a
 * violation. The requests are then known, so that {@link dev.parvi.testkit.history.Judge} can repeat them as well.
 *
 * <p>A deletion removes events and outcomes. What a deleted entity has caused or received is therefore not checked. Only its owner can run the function
 * of a process, so the commands of a process are only checked for repeated keys. {@link Books} checks the effects of {@code wire}.
 */
final class Effects implements Checker {
    private static final int WAIT_SECONDS = 10;
    /** The start of a key that a consumer has made: its name, a revision, and the entity of this event. */
    private static final Pattern CAUSE = Pattern.compile("[^/]+/\\d+/([^/]+/[^/]+)/");

    private final ScheduledEffects scheduled;
    private final Map<String, Stored> byKey = new HashMap<>();
    private final Map<String, Message> requests = new ConcurrentHashMap<>();
    private final List<String> violations = new ArrayList<>();
    /** The key prefixes of commands that cannot be determined, because they recur, or depend on more than the replies of existing entities. */
    private final Set<String> unclear = new HashSet<>();

    private final Set<String> seen = new HashSet<>();
    private final Set<String> processes = new HashSet<>();

    /** Also the entities whose first events are removed. */
    private final Set<String> deleted = new HashSet<>();
    /** The deleted entities whose events a consumer has received. */
    private final Set<String> deletedSources = new HashSet<>();

    private long events;
    private long endedProcesses;

    private Effects(ScheduledEffects scheduled) {
        this.scheduled = scheduled;
    }

    /**
     * Reads the journal and delivers its events to the consumers.
     *
     * @param scheduled has no commands yet
     * @param isAccepted whether an entity type accepts each scheduled command
     */
    static Effects of(
            List<Entity<?, ?>> entities,
            List<EventConsumer<?>> consumers,
            Journal journal,
            ScheduledEffects scheduled,
            Predicate<String> isAccepted) {
        var effects = new Effects(scheduled);
        if (consumers.isEmpty()) return effects;
        for (var entity : entities)
            for (var name : journal.entities(entity.type().name()))
                read(journal, name, (revision, event) -> effects.add(name, revision, event));
        for (var consumer : consumers) {
            if (consumer instanceof DurableProcess) effects.processes.add(consumer.name());
            for (var name : journal.entities(consumer.type().name()))
                if (effects.deleted.contains(name)) effects.deletedSources.add(name);
                else if (!effects.processes.contains(consumer.name()))
                    read(journal, name, (revision, event) -> effects.deliver(consumer, name, revision, event));
        }
        effects.findOthers();
        scheduled.check(effects.byKey::get, isAccepted, effects.violations::add);
        return effects;
    }

    private static void read(Journal journal, String entity, OnEvent onEvent) {
        journal.read(entity, new Journal.Reader() {
            @Override
            public void onEvent(long revision, EventRecord event) {
                onEvent.accept(revision, event);
            }

            @Override
            public void onDamage(long revision, String what) {
                // Another checker reports it.
            }
        });
    }

    private void add(String entity, long revision, EventRecord event) {
        var isFirst = seen.add(entity);
        if (CommandPipeline.isTombstone(event) || event.getForgotten() > 0 || isFirst && event.hasCheckpoint())
            deleted.add(entity);
        if (StoredCalls.eventIn(new Logs.Entry(entity, revision, event)).hasEnded()) endedProcesses++;
        var key = event.getOutcome().getIdempotencyKey();
        if (!event.hasOutcome() || DrillClient.Key.isValid(key)) return;
        var stored = new Stored(entity, revision, event.getOutcome());
        var earlier = byKey.putIfAbsent(key, stored);
        if (earlier != null) violations.add(stored + " has the same key as " + earlier);
    }

    private void deliver(EventConsumer<?> consumer, String entity, long revision, EventRecord event) {
        if (StoredEvents.message(consumer.type(), event) == null) return;
        var stored = new Replies();
        var isUnclear = stored.isUnclear;
        var delivery =
                new DeliveryContext(consumer, new Logs.Entry(entity, revision, event), stored, Integer.MAX_VALUE);
        try {
            delivery.deliver();
            delivery.end().get(WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (Exception failure) {
            if (!isUnclear.get())
                violations.add(
                        consumer.name() + " has not completed " + entity + " revision " + revision + ": " + failure);
        }
        events++;
        var once = new ArrayList<Change>();
        for (var change : delivery.timers()) {
            var recurs = !change.isCancellation() && delivery.timesOf(change) != null;
            if (recurs) unclear.add(causeOf(delivery.commandOf(change).idempotencyKey()));
            else if (!change.isCancellation()) add(delivery.commandOf(change));
            once.add(recurs ? Change.cancel(entity, change.name(), revision) : change);
        }
        scheduled.change(consumer.name(), once);
        if (!isUnclear.get()) return;
        scheduled.forget(consumer.name(), entity);
        unclear.add(consumer.name() + "/" + delivery.revision() + "/" + entity + "/");
        unclear.add(consumer.name() + "/0/" + entity + "/");
    }

    /** Answers one delivery from the journal. The code of a step must not run here: it would call another system. */
    private final class Replies implements DeliveryClient {
        private final AtomicBoolean isUnclear = new AtomicBoolean();

        @Override
        public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
            if (command.method().isQuery() || deleted.contains(command.entity())) isUnclear.set(true);
            return CompletableFuture.completedFuture(outcomeOf(command));
        }

        @Override
        public CompletableFuture<ListQuery.Page> list(ListQuery.Request request) {
            throw unknown();
        }

        @Override
        public StepResult resultOf(DurableStep<?> step) {
            throw unknown();
        }

        @Override
        public Message state() {
            throw unknown();
        }

        private NotServing unknown() {
            isUnclear.set(true);
            return new NotServing("only commands are answered again");
        }
    }

    /** In the key of a scheduled command, the length of a name follows the revision. */
    private static String causeOf(String key) {
        return key.replaceFirst("@\\d+/", "/");
    }

    /** Records a command that is or will be sent by a consumer. */
    private void add(EntityCommand command) {
        requests.put(command.idempotencyKey(), command.request());
    }

    /** Returns the stored outcome of a command that a consumer sends. The earlier answer to a query is not known. */
    private CommandOutcome outcomeOf(EntityCommand command) {
        if (command.method().isQuery()) return new NotServing("queries are not answered again");
        add(command);
        var stored = byKey.get(command.idempotencyKey());
        if (stored == null)
            return Rejection.of(
                    Rejection.Code.FAILED_PRECONDITION,
                    command.entity() + " has not stored " + command.method().name());
        var reply =
                StoredEvents.parsed(command.method().reply(), stored.outcome().getReply());
        return reply == null
                ? new NotServing("the stored reply is not readable")
                : new CommandOutcome.Completed(stored.outcome().getRevision(), reply, true);
    }

    private void findOthers() {
        byKey.forEach((key, stored) -> {
            var cause = causeOf(key);
            if (!requests.containsKey(key)
                    && !isFromProcess(stored)
                    && !mayHaveDeletedSource(cause)
                    && unclear.stream().noneMatch(cause::startsWith))
                violations.add(stored + " has the key \"" + key + "\", but no client and no consumer sends such a"
                        + " command");
        });
    }

    private boolean isFromProcess(Stored stored) {
        return Origin.of(stored.outcome())
                .event()
                .filter(event -> processes.contains(event.consumer()))
                .isPresent();
    }

    /** A key that the consumer's code has chosen does not name its source. */
    private boolean mayHaveDeletedSource(String cause) {
        var source = CAUSE.matcher(cause);
        return source.lookingAt() ? deletedSources.contains(source.group(1)) : !deletedSources.isEmpty();
    }

    /** Returns the request of a consumer's command. */
    Optional<Message> requestOf(String key) {
        return Optional.ofNullable(requests.get(key));
    }

    boolean hasViolations() {
        return !violations.isEmpty();
    }

    long events() {
        return events;
    }

    long endedProcesses() {
        return endedProcesses;
    }

    /** Returns a sentence with the number of events and effects. */
    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "consumers handled %,d events, and %,d of their commands are stored; %s",
                events,
                byKey.size(),
                scheduled);
    }

    @Override
    public String name() {
        return "effect";
    }

    @Override
    public void checkAll(Journal journal, Consumer<String> onViolation) {
        violations.forEach(onViolation);
    }

    /** A stored command that no client sent. */
    record Stored(String entity, long revision, OutcomeRecord outcome) {
        Instant time() {
            return Instant.ofEpochMilli(outcome.getTimeMillis());
        }

        @Override
        public String toString() {
            return entity + " revision " + revision;
        }
    }

    private interface OnEvent {
        void accept(long revision, EventRecord event);
    }
}
