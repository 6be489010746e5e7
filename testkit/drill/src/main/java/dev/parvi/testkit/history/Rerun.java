package dev.parvi.testkit.history;

import com.google.protobuf.Message;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.CommandPipeline.Decision;
import dev.parvi.entity.CommandPipeline.Limits;
import dev.parvi.entity.CommandPipeline.Unreplayable;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.testkit.history.Judge.Requests;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replays the journal of one entity in up to three instances, and compares them:
 *
 * <ul>
 *   <li>The first replays every event. None may be {@link Unreplayable}, and no revision may be missing unless a tombstone follows.
 *   <li>The second restores a snapshot that the first made halfway, and replays the rest. Both must end in the same state.
 *   <li>The third repeats the commands, at the times in the journal, as long as their requests can be rebuilt. Each must produce exactly
 *       the stored events: type, payload, method, principal, trace, and the outcome with its reply. It must end in the same state as the
 *       first.
 * </ul>
 *
 * <p>The journal stores times in milliseconds. An entity whose decisions depend on finer times is reported as a violation.
 */
final class Rerun<S extends Message, E extends Message> implements Journal.Reader {
    private static final Limits LIMITS = new Limits(128, Duration.ofHours(24));

    private final Entity<S, E> entity;
    private final String name;
    private final String id;
    private final long middle;
    private final Requests requests;
    private final Consumer<String> onViolation;
    private final List<EventRecord> command = new ArrayList<>();
    private final CommandPipeline<S, E> replayed;
    private CommandPipeline<S, E> decided;
    private @Nullable CommandPipeline<S, E> restored;
    private @Nullable String stuck;

    private Rerun(Entity<S, E> entity, String name, long head, Requests requests, Consumer<String> onViolation) {
        this.entity = entity;
        this.name = name;
        this.id = EntityName.parse(name).id();
        this.middle = head / 2;
        this.requests = requests;
        this.onViolation = onViolation;
        this.replayed = CommandPipeline.of(entity, id, LIMITS);
        this.decided = CommandPipeline.of(entity, id, LIMITS);
    }

    static <S extends Message, E extends Message> Rerun<S, E> of(
            Entity<S, E> entity, String name, long head, Requests requests, Consumer<String> onViolation) {
        return new Rerun<>(entity, name, head, requests, onViolation);
    }

    /** Returns the state of the entity, unless it is deleted or cannot be replayed. */
    static <S extends Message, E extends Message> Optional<S> state(Entity<S, E> entity, String name, Journal journal) {
        var rerun = of(entity, name, 0, (of, method, key) -> Optional.empty(), violation -> {});
        journal.read(name, rerun);
        return rerun.stuck != null || rerun.replayed.isDeleted()
                ? Optional.empty()
                : Optional.of(rerun.replayed.state());
    }

    @Override
    public void onEvent(long revision, EventRecord event) {
        if (stuck != null && !OwnEvents.needsNoPast(event)) return;
        try {
            replayed.replay(event, revision);
            stuck = null;
            if (restored != null) restored.replay(event, revision);
        } catch (Unreplayable unreplayable) {
            stuck = name + ": " + unreplayable.getMessage();
            command.clear();
            return;
        }
        if (revision == middle && !replayed.isDeleted()) {
            restored = CommandPipeline.of(entity, id, LIMITS);
            restored.restore(replayed.snapshot());
        }
        command.add(event);
        if (OwnEvents.endsCommand(event)) decide(revision);
    }

    @Override
    public void onDamage(long revision, String what) {
        stuck = "the record of " + name + " at revision " + revision + " " + what;
    }

    /** Compares the instances after the last event. */
    void end() {
        if (stuck != null) {
            onViolation.accept(stuck);
            return;
        }
        if (restored != null) requireSame("from a snapshot at revision " + middle + " ends", restored);
        if (command.isEmpty()) requireSame("that decides its commands again ends", decided);
    }

    private void requireSame(String which, CommandPipeline<S, E> other) {
        if (other.revision() != replayed.revision() || !other.state().equals(replayed.state()))
            onViolation.accept(name + " " + which + " with another state at revision " + other.revision()
                    + " than replay at revision " + replayed.revision());
    }

    private void decide(long revision) {
        var stored = List.copyOf(command);
        command.clear();
        var again = decidedAgain(stored);
        if (withoutNames(again).equals(withoutNames(stored))) return;
        onViolation.accept(name + " revision " + revision + ": "
                + stored.get(stored.size() - 1).getMethod() + " "
                + stored.get(stored.size() - 1).getOutcome().getIdempotencyKey() + " decided again gives "
                + (again.isEmpty() ? "nothing to store" : "other events or another reply"));
        decided = CommandPipeline.of(entity, id, LIMITS);
        if (replayed.isDeleted()) decided.replay(stored.get(stored.size() - 1), revision);
        else decided.restore(replayed.snapshot());
    }

    /** A name depends on the command's cause, which is not stored. The form of keys depends on the releases in the cluster. */
    private static List<EventRecord> withoutNames(List<EventRecord> events) {
        return events.stream()
                .map(event -> event.toBuilder()
                        .clearName()
                        .clearShortKeys()
                        .clearAlarmCode()
                        .build())
                .toList();
    }

    /** Returns the events that the command produces now, or the stored ones if its request cannot be rebuilt. */
    private List<EventRecord> decidedAgain(List<EventRecord> stored) {
        var last = stored.get(stored.size() - 1);
        var outcome = last.getOutcome();
        var method = entity.type().method(last.getMethod());
        var request = requests.requestOf(name, last.getMethod(), outcome.getIdempotencyKey());
        var revision = replayed.revision() - stored.size();
        // Events before a tombstone may be missing. Without them, the command cannot be repeated.
        // Nor can it if it may have read the memory.
        if (method == null
                || request.isEmpty()
                || decided.revision() != revision
                || entity.type().hasNotes()) {
            for (var event : stored) decided.replay(event, ++revision);
            return stored;
        }
        var again = new EntityCommand(
                entity.type(),
                id,
                method,
                request.get(),
                outcome.getIdempotencyKey(),
                false,
                EntityCommand.ANY_REVISION,
                Instant.MAX,
                last.getPrincipal(),
                last.getTrace());
        var origin = outcome.hasOrigin() ? new Origin(outcome.getOrigin()) : Origin.UNKNOWN;
        decided.useGeneration(last.getGeneration());
        return decided.decide(
                        again.withOrigin(origin).withKeyTime(Instant.ofEpochMilli(outcome.getKeyMillis())),
                        Instant.ofEpochMilli(last.getTimeMillis()))
                .fold(answer -> List.of(), Decision.Append::events);
    }
}
