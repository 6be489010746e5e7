package dev.parvi.sharding;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.Rejection;
import dev.parvi.metrics.EntityMetrics;
import dev.parvi.sharding.explain.CommandTimes;
import dev.parvi.traces.EntitySpans;
import dev.parvi.traces.LogContext;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A command that its entity is processing, with its sender, the duration of each stage and, after the decision, the outcome that waits until
 * its events are stored.
 */
final class PendingCommand {
    /** The names of the rejection codes, indexed by their ordinal. */
    private static final String[] REJECTIONS = Arrays.stream(Rejection.Code.values())
            .map(code -> code.name().toLowerCase(Locale.ROOT).replace('_', '-'))
            .toArray(String[]::new);

    private final ActorRef from;
    private final @Nullable Consumer<CommandOutcome> caller;
    private final String entity;
    private final EntityCommand command;
    private final CommandTimes times;
    private @Nullable CommandOutcome outcome;
    private int events;

    /** @param entity the persistence id */
    PendingCommand(ActorRef from, TimedCommand delivered, String entity, long takenNanos) {
        this.from = from;
        this.caller = delivered.caller();
        this.entity = entity;
        this.command = delivered.command();
        this.times = new CommandTimes(entity, method(), command.trace(), delivered.atNanos(), takenNanos);
    }

    ActorRef from() {
        return from;
    }

    /** Returns the receiver of the outcome of a direct call, or null if the outcome is sent to {@link #from}. */
    @Nullable
    Consumer<CommandOutcome> caller() {
        return caller;
    }

    EntityCommand command() {
        return command;
    }

    CommandTimes times() {
        return times;
    }

    /**
     * Records the decision.
     *
     * @param events the number of events of the command
     */
    PendingCommand decided(CommandOutcome outcome, int events) {
        this.outcome = outcome;
        this.events = events;
        return this;
    }

    /** Returns the outcome of the decision. */
    CommandOutcome outcome() {
        return Objects.requireNonNull(outcome, "the command is not decided yet");
    }

    /** Returns the number of events of the command itself. */
    int events() {
        return events;
    }

    /** Returns whether the outcome confirms that the entity was deleted. */
    boolean confirmsDeletion() {
        return method().equals(EntityType.DELETION) && outcome instanceof CommandOutcome.Completed;
    }

    /** Returns the name of the rpc in the {@code .proto}. */
    String method() {
        return command.method().name();
    }

    /** Records that the outcome was sent, and exports the spans of the command if its trace is exported. */
    void onAnswered(CommandOutcome outcome, long nanos) {
        times.onAnswered(word(outcome), nanos);
        if (!EntitySpans.areWanted(command.trace())) return;
        var revision = outcome instanceof CommandOutcome.Completed completed ? completed.revision() : 0;
        EntitySpans.export(command.trace(), entity, command.method().name(), word(outcome), revision, times.stages());
    }

    /** Records the duration of each stage in the metrics. Returns the time since the shard delivered the command. */
    long count(EntityMetrics metrics, long now) {
        metrics.onTaken(times.mailbox());
        metrics.onDecided(times.code(now));
        if (events > 0) metrics.onStored(times.store(now));
        return times.mailbox() + times.lookUp(now) + times.code(now) + times.store(now);
    }

    /** Logs the exception if the author's code threw one. */
    void report(CommandOutcome outcome, Logger log) {
        if (outcome instanceof Rejection rejection && rejection.code() == Rejection.Code.ENTITY_FAILED)
            log.error("{}: {}", entity, rejection.message(), rejection.getCause());
    }

    /** Logs that the author's code is still running after the given time. */
    void logAsRunning(Duration time, Logger log) {
        log.warn(
                "slow: {} {} has been in its code for {} s and is still running",
                entity,
                method(),
                time.toMillis() / 1e3);
    }

    /** Logs the duration of each stage. */
    void logAsSlow(long revision, long now, Logger log) {
        try (var logged = LogContext.of(entity, revision, command.trace())) {
            log.warn("slow: {} {} took {}", entity, method(), words(now));
        }
    }

    private String words(long now) {
        return String.format(
                Locale.ROOT,
                "%.3f s in the mailbox, %.3f s waiting for a look-up, %.3f s in its code, %.3f s until stored",
                seconds(times.mailbox()),
                seconds(times.lookUp(now)),
                seconds(times.code(now)),
                seconds(times.store(now)));
    }

    private static double seconds(long nanos) {
        return nanos / 1e9;
    }

    private static String word(CommandOutcome outcome) {
        return outcome.fold(
                completed -> completed.replayed() ? "replayed" : "ok",
                rejection -> REJECTIONS[rejection.code().ordinal()],
                notServing -> "not-serving",
                unknown -> "outcome-unknown");
    }
}
