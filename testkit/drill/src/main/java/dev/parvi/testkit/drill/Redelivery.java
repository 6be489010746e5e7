package dev.parvi.testkit.drill;

import com.google.protobuf.Message;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Rejection;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.persistence.TimerStore.Change;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.runtime.consumers.ScheduledCommands;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Delivers a stored event to its consumer once more, after the drill. Commands get the outcomes that are stored, and change nothing. */
final class Redelivery implements EventContext {
    private static final int WAIT_SECONDS = 10;

    private final Effects effects;
    private final String entity;
    private final long revision;
    private final EventRecord event;
    private final String key;
    private final ScheduledCommands scheduled;
    private final Map<String, Integer> sentTo = new HashMap<>();
    private final List<CompletionStage<?>> awaited = new ArrayList<>();
    private boolean isUnclear;

    Redelivery(Effects effects, EventConsumer<?> consumer, String entity, long revision, EventRecord event) {
        this.effects = effects;
        this.entity = entity;
        this.revision = revision;
        this.event = event;
        this.key = consumer.name() + "/" + revision + "/" + entity;
        this.scheduled = new ScheduledCommands(consumer.name(), entity, revision, this::withKey);
        if (CommandPipeline.isTombstone(event)) scheduled.cancelAll();
    }

    /** Waits for the stages that the consumer awaits. Throws if one of them fails. */
    void join() throws Exception {
        for (var stage : awaited) stage.toCompletableFuture().get(WAIT_SECONDS, TimeUnit.SECONDS);
    }

    /** Returns whether the consumer sent a query, whose earlier answer is not known. */
    boolean isUnclear() {
        return isUnclear;
    }

    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        return CompletableFuture.completedFuture(outcome(command));
    }

    private synchronized CommandOutcome outcome(EntityCommand command) {
        if (command.method().isQuery()) {
            isUnclear = true;
            return new NotServing("queries are not answered again");
        }
        var target = command.type().name() + "/" + command.id();
        var number = hasOwnKey(command) ? 0 : sentTo.merge(target, 1, Integer::sum) - 1;
        return effects.outcomeOf(withKey(command, key + "/" + number + "/" + target))
                .<CommandOutcome>map(stored -> completed(command.method().reply(), stored))
                .orElseGet(() -> Rejection.of(
                        Rejection.Code.FAILED_PRECONDITION,
                        target + " has not stored " + command.method().name()));
    }

    private EntityCommand withKey(EntityCommand command, String made) {
        return effects.add(hasOwnKey(command) ? command : command.withKey(made, false));
    }

    private static boolean hasOwnKey(EntityCommand command) {
        return !command.idempotencyKey().isEmpty()
                && !command.idempotencyKey().startsWith(EntityCommand.GENERATED_KEY_PREFIX);
    }

    private static CommandOutcome completed(Message reply, OutcomeRecord stored) {
        var message = StoredEvents.parsed(reply, stored.getReply());
        return message == null
                ? new NotServing("the stored reply is not readable")
                : new CommandOutcome.Completed(stored.getRevision(), message, true);
    }

    /** Returns the changes of scheduled commands. */
    List<Change> changes() {
        return scheduled.changes();
    }

    @Override
    public EntityClient at(Instant time) {
        return scheduled.at(time);
    }

    @Override
    public EntityClient at(Instant time, String name) {
        return scheduled.at(time, name);
    }

    @Override
    public void cancel(String name) {
        scheduled.cancel(name);
    }

    @Override
    public String id() {
        return entity.substring(entity.indexOf('/') + 1);
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public Instant time() {
        return Instant.ofEpochMilli(event.getTimeMillis());
    }

    @Override
    public String principal() {
        return event.getPrincipal();
    }

    @Override
    public String key() {
        return key;
    }

    @Override
    public void await(CompletionStage<?> work) {
        awaited.add(work);
    }
}
