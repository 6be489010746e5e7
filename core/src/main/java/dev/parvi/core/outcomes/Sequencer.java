package dev.parvi.core.outcomes;

import dev.parvi.core.logs.LogAppend;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.KeySpelling;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OwnEvents;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Orders the decisions, appends and answers of one recovered entity. Not thread-safe.
 *
 * <p>A command is decided on the state that includes all earlier decisions, without waiting for the store. Its outcome is sent when its own events
 * and the events of all earlier decisions are stored. This also applies to rejections and queries, because they depend on those events. Collections
 * are created at first use, because most entities are idle.
 *
 * @param <P> a command with what is needed to answer it
 */
public final class Sequencer<P> {
    /** The maximum number of commands that wait for reads of the store. The entity asks further callers to retry. */
    static final int WAITING_MAX = 1_000;

    static final NotServing BEHIND = new NotServing("the store has events that this copy of the entity lacks");

    private final Owner<P> owner;
    private final CommandPipeline<?, ?> pipeline;
    private final ArrayDeque<Waiting<P>> waiting = new ArrayDeque<>(2);

    /**
     * The commands whose keys are being looked up, by key. Commands with the same key share one look-up, so that none of them is decided while the
     * look-up runs.
     */
    private @Nullable Map<String, List<P>> lookUps;

    private int lookUpsCount;

    /** The appends that wait for the log of outcomes; null if appends start at once. */
    private @Nullable List<Runnable> deferred;

    private @Nullable FinalOutcomes<P> finalOutcomes;
    private long stored;

    /** The revision at which this copy was loaded, if a node that was removed from the cluster may still have an append under way; otherwise -1. */
    private long unfenced = -1;

    private boolean isPresumedNew;
    private @Nullable HeadCheck<P> headCheck;

    public Sequencer(Owner<P> owner, CommandPipeline<?, ?> pipeline) {
        this.owner = owner;
        this.pipeline = pipeline;
    }

    /** Takes a command or query. The owner gets exactly one answer or refusal for it, unless it is abandoned. */
    public void submit(P pending) {
        var command = owner.command(pending);
        if (isUnconfirmed() && pipeline.revision() == 0) start(pending);
        else if (OwnEvents.isCommand(command)
                && command.expectedRevision() > pipeline.version().shownRevision()) {
            // For its own commands, Parvi reads the expected revision from the store. That revision is higher than this
            // copy's, so this copy lacks events. A failed append would normally reveal that, but an idle entity may
            // never append again. So the copy stops here.
            owner.refuse(pending, BEHIND);
            owner.fail(BEHIND);
        } else if (command.hasFinalOutcome()) finalOutcomes().submit(pending);
        else if (lookUpsCount > 0 && lookUps().containsKey(key(pending))
                || pipeline.mayHaveForgotten(command)
                || pipeline.mayHaveRemoved(command, owner::now)) lookUp(pending);
        else decide(pending);
    }

    /** Records the revision of the last stored event, and sends the outcomes that waited for it. The first call follows the recovery. */
    public void onStored(long revision) {
        stored = revision;
        while (!waiting.isEmpty() && waiting.getFirst().revision <= stored) {
            var next = waiting.removeFirst();
            if (next.task != null) next.task.run();
            else owner.answer(Objects.requireNonNull(next.pending), Objects.requireNonNull(next.outcome), next.events);
        }
    }

    /**
     * Records that the previous owner was removed from the cluster, and that one of its appends may still arrive in the store. Readers of the store
     * would then see events that this copy lacks. So until this copy has appended, each answer without events waits for a read of the stored
     * revision.
     */
    public void expectLateAppend() {
        unfenced = pipeline.revision();
    }

    /**
     * Records that the recovery has skipped the store, on the presumption that the entity is new. The first command must start a process, or the
     * owner fails. If the entity already has events, the store refuses the append of that start. That is safe, because the process neither answers
     * nor runs before that append is stored.
     */
    public void presumeNew() {
        isPresumedNew = true;
    }

    /** Returns whether the entity is presumed to be new and no append has confirmed that yet, so that its stored state may be anything. */
    public boolean isUnconfirmed() {
        return isPresumedNew && stored == 0;
    }

    /** Returns whether the store may get events that this copy does not know of. */
    public boolean mayFallBehind() {
        return unfenced == pipeline.revision();
    }

    /**
     * Checks for missing events that no append of this copy would reveal. If the entity is only presumed to be new and has no append under way, the
     * owner fails at once. If a late append may still arrive, the head is read, and the owner fails if it lacks events.
     */
    public void checkHead() {
        if (isUnconfirmed() && pipeline.revision() == 0) owner.fail(NewProcesses.WRONG);
        else if (mayFallBehind()) headCheck().read();
    }

    /** Returns whether all decisions are stored and answered. */
    public boolean isSettled() {
        return waiting.isEmpty() && deferred == null && stored == pipeline.revision();
    }

    /** Removes the commands that are not decided yet, and passes them to the consumer. */
    public void abandonUndecided(Consumer<P> onAbandoned) {
        if (lookUps != null) lookUps.values().forEach(all -> all.forEach(onAbandoned));
        lookUps = null;
        lookUpsCount = 0;
        if (headCheck != null) headCheck.abandon(onAbandoned);
        if (finalOutcomes != null) finalOutcomes.abandonUndecided(onAbandoned);
    }

    /** Removes the decided commands in order, and passes them to the consumer. This copy will not learn whether their events are stored. */
    public void abandon(Consumer<P> onAbandoned) {
        if (finalOutcomes != null) finalOutcomes.abandon(onAbandoned);
        while (!waiting.isEmpty()) {
            var pending = waiting.removeFirst().pending;
            if (pending != null) onAbandoned.accept(pending);
        }
    }

    private void start(P pending) {
        var before = pipeline.version();
        if (NewProcesses.isStart(owner.command(pending))
                && owner.decide(pending) instanceof CommandPipeline.Decision.Append append) {
            answer(pending, append.outcome(), append.events().size());
            append(append.events(), List.of(), before);
        } else {
            owner.refuse(pending, NewProcesses.WRONG);
            owner.fail(NewProcesses.WRONG);
        }
    }

    private void decide(P pending) {
        var before = pipeline.version();
        var decision = owner.decide(pending);
        if (decision instanceof CommandPipeline.Decision.Append append) {
            answer(pending, append.outcome(), append.events().size());
            append(append.events(), List.of(), before);
        } else {
            var outcome = ((CommandPipeline.Decision.Answer) decision).outcome();
            if (mayFallBehind()) headCheck().confirm(pending, outcome);
            else answer(pending, outcome, 0);
        }
    }

    /** The look-up starts after all earlier decisions are stored, because it reads only stored events. */
    private void lookUp(P pending) {
        if (lookUpsCount >= WAITING_MAX) {
            owner.refuse(pending, new NotServing("too many retries are being looked up"));
            return;
        }
        var key = key(pending);
        var same = lookUps().computeIfAbsent(key, first -> new ArrayList<>(1));
        same.add(pending);
        lookUpsCount++;
        if (same.size() > 1) return;
        var command = owner.command(pending);
        var mayBeStored = pipeline.mayHaveForgotten(command);
        whenStored(() -> {
            var stored = mayBeStored
                    ? owner.archive().find(owner.entity(), command.idempotencyKey(), command.origin())
                    : CompletableFuture.completedFuture(Optional.<OutcomeRecord>empty());
            owner.when(orRemoved(command, stored), (found, failure) -> onFound(key, found));
        });
    }

    /** Returns what a removal has left of the command's outcome, if the search for it finds none. */
    CompletableFuture<Optional<OutcomeRecord>> orRemoved(
            EntityCommand command, CompletableFuture<Optional<OutcomeRecord>> search) {
        if (!pipeline.mayHaveRemoved(command, owner::now)) return search;
        var logs = owner.logs();
        var now = owner.now();
        return search.thenCompose(found -> found.isPresent() ? search : RemovalLog.find(logs, command, now));
    }

    /** @param found null if the look-up has failed */
    private void onFound(String key, @Nullable Optional<OutcomeRecord> found) {
        if (found != null
                && found.isPresent()
                && found.get().getRevision() > pipeline.version().shownRevision()
                && lookUps().containsKey(key)) {
            // An append of an earlier owner, whose answer was lost, has arrived after the recovery.
            owner.fail(BEHIND);
            return;
        }
        var same = lookUps().remove(key);
        if (same == null) return;
        lookUpsCount -= same.size();
        for (var pending : same) {
            owner.onLookedUp(pending);
            if (found == null) owner.refuse(pending, new NotServing("the key could not be looked up"));
            else if (found.isEmpty() || pipeline.isDeleted()) decide(pending);
            else answer(pending, pipeline.recall(owner.command(pending), found.get()), 0);
        }
    }

    /** Sends the outcome when everything that is decided so far is stored. */
    void answer(P pending, CommandOutcome outcome, int events) {
        if (waiting.isEmpty() && stored == pipeline.revision()) owner.answer(pending, outcome, events);
        else waiting.addLast(new Waiting<>(pipeline.revision(), pending, outcome, events, null));
    }

    /** Runs the task when everything that is decided so far is stored. */
    void whenStored(Runnable task) {
        if (waiting.isEmpty() && stored == pipeline.revision()) task.run();
        else waiting.addLast(new Waiting<>(pipeline.revision(), null, null, 0, task));
    }

    /** Stores the events that have just led from this version to the current one. */
    void append(List<EventRecord> events, List<LogAppend> companions, CommandPipeline.Version<?, ?> before) {
        var append = owner.prepare(events, companions, before);
        if (deferred == null) append.run();
        else deferred.add(append);
    }

    /** Starts no more appends until {@link #resumeAppends}. Commands are still decided. */
    void deferAppends() {
        deferred = new ArrayList<>();
    }

    void resumeAppends() {
        var appends = Objects.requireNonNull(deferred);
        deferred = null;
        appends.forEach(Runnable::run);
    }

    private FinalOutcomes<P> finalOutcomes() {
        if (finalOutcomes == null) finalOutcomes = new FinalOutcomes<>(this, owner, pipeline);
        return finalOutcomes;
    }

    private HeadCheck<P> headCheck() {
        if (headCheck == null) headCheck = new HeadCheck<>(this, owner, head -> head <= pipeline.revision());
        return headCheck;
    }

    private Map<String, List<P>> lookUps() {
        if (lookUps == null) lookUps = new LinkedHashMap<>(2);
        return lookUps;
    }

    private String key(P pending) {
        return KeySpelling.unquoted(owner.command(pending).idempotencyKey());
    }

    /** An outcome or a task that waits until this revision is stored. */
    private record Waiting<P>(
            long revision,
            @Nullable P pending,
            @Nullable CommandOutcome outcome,
            int events,
            @Nullable Runnable task) {}
}
