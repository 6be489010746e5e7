package dev.parvi.testkit;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.CommandPipeline.Decision;
import dev.parvi.entity.CommandPipeline.Unreplayable;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.MessageBytes;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.testkit.simulation.memory.MemoryNode;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The stored events of one entity, and the live entity. Checks that the events always restore the same entity, which a cluster relies on
 * when it moves an entity.
 */
final class TestedHistory<S extends Message, E extends Message> {
    private static final CommandPipeline.Limits LIMITS = MemoryNode.LIMITS;
    /** Limits the number of snapshots that a long history is restored from. */
    private static final int SNAPSHOTS_MAX = 16;

    private final Entity<S, E> entity;
    private final EntityType<S, E> type;
    private final String id;
    private final String name;
    private final MemoryNode node;

    /** All events, also those that the node has removed. */
    private final List<EventRecord> stored = new ArrayList<>();

    TestedHistory(Entity<S, E> entity, String id) {
        this.entity = entity;
        this.type = entity.type();
        this.id = id;
        this.name = new EntityName(type.name(), id).text();
        this.node = new MemoryNode(
                InstantSource.fixed(EntityScenario.START), List.of(entity), event -> stored.add(event.event()));
    }

    @SuppressWarnings("unchecked")
    private CommandPipeline<S, E> live() {
        return (CommandPipeline<S, E>) node.pipelineOf(name);
    }

    /** Adds events as if earlier commands had stored them. */
    void add(List<E> events, Instant time) {
        var records = events.stream()
                .map(event -> EventRecord.newBuilder()
                        .setType(type.event().getDescriptorForType().getFullName())
                        .setPayload(event.toByteString())
                        .setTimeMillis(time.toEpochMilli())
                        .build())
                .toList();
        var tried = replayedFrom(0);
        for (var record : records) replay(tried, record, tried.revision() + 1);
        if (!records.isEmpty()) node.append(name, records);
    }

    /** Decides the command on the live entity and on a restored copy. Both results must be equal. */
    Decided<E> decide(EntityCommand command, Instant now) {
        var copy = replayedFrom(0);
        copy.setMemory(memory());
        var second = toDecided(copy.decide(command, now), copy.version().memory());
        var before = stored.size();
        var outcome = node.ask(command).join();
        var first = new Decided<>(toEvents(stored.subList(before, stored.size())), outcome, memory());
        // Only the store knows some keys.
        if (outcome instanceof CommandOutcome.Completed completed && completed.replayed()
                || outcome instanceof Rejection rejection
                        && (rejection.code() == Rejection.Code.KEY_EXPIRED
                                || rejection.code() == Rejection.Code.KEY_REUSED)) return first;
        if (!first.text().equals(second.text())
                || !first.events().equals(second.events())
                || !Objects.equals(first.memory(), second.memory()))
            throw new AssertionError(command.method().name() + " is not a pure function: on one state it decided"
                    + "\n  once:  " + first.text() + "\n  again: " + second.text()
                    + "\nIt may depend only on its arguments; the time is context.time().");
        return first;
    }

    /** Runs the alarms, and stores the checkpoint and the expiry of an idle entity, up to this time. Returns the events of the alarms. */
    List<E> age(Instant now) {
        var before = stored.size();
        node.advanceTo(now);
        node.setTime(now);
        return toEvents(stored.subList(before, stored.size()));
    }

    /** Sets the time without anything that has become due. */
    void skipTo(Instant now) {
        node.setTime(now);
    }

    @Nullable
    Message memory() {
        return live().version().memory();
    }

    void loseMemory() {
        node.loseMemory();
    }

    /** Returns the events of the entity's code that are still stored. */
    List<E> stored() {
        return toEvents(node.storedOf(name));
    }

    boolean isExpired() {
        return live().isExpired();
    }

    /** Replays all events from the start, and from several snapshots. */
    void check() {
        var live = state();
        var step = Math.max(1, stored.size() / SNAPSHOTS_MAX);
        for (var revision = 0; revision <= stored.size(); revision += step) {
            var replayed = replayedFrom(revision).state();
            if (!replayed.equals(live))
                throw new AssertionError("replay does not produce the state after the commands"
                        + "\n  live:     " + AssertionText.of(live)
                        + "\n  replayed: " + AssertionText.of(replayed)
                        + (revision == 0 ? "" : " (from the snapshot at revision " + revision + ")")
                        + "\nEvent handlers may depend only on the state and the event.");
        }
    }

    S state() {
        return live().state();
    }

    boolean isDeleted() {
        return live().isDeleted();
    }

    long revision() {
        return live().revision();
    }

    /** Returns a copy of the entity, restored from a snapshot at this revision and the later events. */
    private CommandPipeline<S, E> replayedFrom(int revision) {
        var rebuilt = replayed(CommandPipeline.of(entity, id, LIMITS), 0, revision == 0 ? stored.size() : revision);
        if (revision == 0 || rebuilt.isDeleted()) return rebuilt;
        var restored = CommandPipeline.of(entity, id, LIMITS);
        restored.restore(rebuilt.snapshot());
        return replayed(restored, revision, stored.size());
    }

    private CommandPipeline<S, E> replayed(CommandPipeline<S, E> pipeline, int from, int to) {
        for (var index = from; index < to; index++) replay(pipeline, stored.get(index), index + 1);
        return pipeline;
    }

    private void replay(CommandPipeline<S, E> pipeline, EventRecord record, long revision) {
        try {
            // A checkpoint would hide an event method that is not a pure function.
            pipeline.replay(
                    OwnEvents.isOwn(record)
                            ? record
                            : record.toBuilder().clearCheckpoint().build(),
                    revision);
        } catch (Unreplayable unreplayable) {
            var failure = new AssertionError(unreplayable.getMessage() + "\n  event: "
                    + AssertionText.of(toEvent(record)) + "\n  state: " + AssertionText.of(pipeline.state()));
            failure.initCause(unreplayable.getCause());
            throw failure;
        }
    }

    private Decided<E> toDecided(Decision decision, @Nullable Message memory) {
        return decision.fold(
                answer -> new Decided<E>(List.of(), answer.outcome(), memory),
                append -> new Decided<E>(toEvents(append.events()), append.outcome(), memory));
    }

    private List<E> toEvents(List<EventRecord> records) {
        return records.stream()
                .filter(record -> !OwnEvents.isOwn(record))
                .map(this::toEvent)
                .toList();
    }

    private E toEvent(EventRecord record) {
        try {
            return MessageBytes.parse(type.event(), record.getPayload());
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("an event that was just written is not readable", impossible);
        }
    }

    /** The result of one command. */
    record Decided<E extends Message>(
            List<E> events,
            CommandOutcome outcome,
            @Nullable Message memory) {
        String text() {
            return AssertionText.of(outcome) + ", events: " + AssertionText.of(events)
                    + (memory == null ? "" : ", memory: " + AssertionText.of(memory));
        }
    }
}
