package dev.parvi.core.outcomes;

import dev.parvi.core.logs.LogAppend;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.CommandPipeline.Decision;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.KeySpelling;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.Rejection;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides the commands of consumers, timers and connectors for one entity, by the protocol in the package description. Works in <i>rounds</i>: a
 * round looks up the keys of the waiting commands, decides the commands and stores the decisions. Commands that arrive during a round are decided
 * together in the next round. Not thread-safe.
 */
final class FinalOutcomes<P> {
    private static final int ROUND_COMMANDS_MAX = 64;

    /** A round takes no further command beyond these sizes, because stores limit an append. */
    private static final int ROUND_BYTES_MAX = 128 << 10;

    private static final int ROUND_EVENTS_MAX = 256;

    private final Sequencer<P> sequencer;
    private final Owner<P> owner;
    private final CommandPipeline<?, ?> pipeline;
    private final ArrayDeque<P> waiting = new ArrayDeque<>(2);

    /** The commands of the current round, while their keys are looked up. */
    private final List<P> lookingUp = new ArrayList<>(0);

    /** The commands of the current round whose outcomes have no events. Their answers wait here until the outcomes are stored. */
    private final List<Answer<P>> unstored = new ArrayList<>(0);

    /** Null until it is needed, and after a failed read. */
    private @Nullable OutcomeLog log;

    /** The value of {@link CommandPipeline#forgotten} when the log was read. It changes with each erasure or expiry of the entity. */
    private long forgotten;

    private Instant writtenAt = Instant.EPOCH;

    private boolean isBusy;

    FinalOutcomes(Sequencer<P> sequencer, Owner<P> owner, CommandPipeline<?, ?> pipeline) {
        this.sequencer = sequencer;
        this.owner = owner;
        this.pipeline = pipeline;
    }

    void submit(P pending) {
        if (waiting.size() + lookingUp.size() >= Sequencer.WAITING_MAX) {
            owner.refuse(pending, new NotServing("too many commands of consumers wait for this entity"));
            return;
        }
        if (!owner.command(pending).step().isEmpty() && !owner.logs().appendsTogether()) {
            owner.refuse(
                    pending, Rejection.of(Rejection.Code.UNIMPLEMENTED, "the store cannot take the step of a command"));
            return;
        }
        waiting.addLast(pending);
        if (!isBusy) nextRound();
    }

    void abandonUndecided(Consumer<P> onAbandoned) {
        lookingUp.forEach(onAbandoned);
        lookingUp.clear();
        waiting.forEach(onAbandoned);
        waiting.clear();
    }

    void abandon(Consumer<P> onAbandoned) {
        unstored.forEach(answer -> onAbandoned.accept(answer.pending));
        unstored.clear();
    }

    /** Starts a round if commands wait. A look-up reads only stored events, so it first waits until the events of earlier rounds are stored. */
    private void nextRound() {
        isBusy = !waiting.isEmpty();
        if (!isBusy) return;
        if (mayHaveChanged()) log = null;
        forgotten = pipeline.forgotten();
        if (log == null) owner.when(OutcomeLog.read(owner.logs(), owner.entity()), (read, failure) -> onRead(read));
        else sequencer.whenStored(this::lookUp);
    }

    /**
     * Returns whether the cached log may be stale, because the removal of old data may have replaced its last entry. That happens in two cases: after
     * an erasure or expiry of the entity, and when the entry is old.
     */
    private boolean mayHaveChanged() {
        var window = pipeline.version().entity().type().retention().window();
        return forgotten != pipeline.forgotten()
                || window != null && writtenAt.plus(window.dividedBy(2)).isBefore(owner.now());
    }

    private void onRead(@Nullable OutcomeLog read) {
        if (read == null) refuseAll();
        else if (!waiting.isEmpty() && !settle(read)) return;
        if (waiting.isEmpty()) isBusy = false;
        else sequencer.whenStored(this::lookUp);
    }

    /**
     * Appends the events of an open intent, which are events that an owner has stored in the outcome log but not yet in the entity. Returns false if
     * this release cannot apply them.
     */
    private boolean settle(OutcomeLog read) {
        log = read;
        var intent = read.last().getEventsList();
        var before = pipeline.version();
        if (intent.isEmpty() || read.last().getRevision() != before.revision()) return true;
        // Each restore from a backup begins a new generation, so an intent of an earlier generation is from before a
        // restore. It is void: the owner that stored it cannot append any more, and other events may have taken its
        // revisions before the restore lost them.
        if (intent.get(0).getGeneration() < pipeline.nextGeneration()) return true;
        try {
            for (var event : intent) pipeline.replay(event, pipeline.revision() + 1);
        } catch (CommandPipeline.Unreplayable newer) {
            owner.fail(new NotServing(
                    "the events that another node has decided cannot be applied: " + newer.reason(), newer));
            return false;
        }
        sequencer.append(intent, List.of(), before);
        return true;
    }

    private void refuseAll() {
        log = null;
        abandonUndecided(pending -> owner.refuse(pending, new NotServing("the key could not be looked up")));
    }

    /**
     * Refuses each waiting attempt whose deadline has passed, if a later attempt with the same key waits too. Otherwise such attempts would fill the
     * queue, and the sender's record that they carry may be outdated.
     */
    private void refuseReplaced() {
        var later = new HashSet<String>();
        for (var each = waiting.descendingIterator(); each.hasNext(); ) {
            var pending = each.next();
            var command = owner.command(pending);
            if (later.add(command.idempotencyKey()) || !owner.now().isAfter(command.deadline())) continue;
            each.remove();
            owner.refuse(pending, new NotServing("the deadline passed before the command ran"));
        }
    }

    /**
     * Looks up the keys of the waiting commands, and then decides the commands. All attempts of a command share one look-up, including attempts that
     * arrive while it runs. If each attempt took its own round, attempts would pile up behind a slow store, and each would be answered only after its
     * sender has given it up. A different command with the same key waits for the next round, which finds the outcome of the first command.
     */
    private void lookUp() {
        refuseReplaced();
        var searches = new HashMap<String, Search>();
        var found = takeWaiting(searches, ROUND_COMMANDS_MAX);
        owner.when(CompletableFuture.allOf(found.toArray(CompletableFuture<?>[]::new)), (done, failure) -> {
            if (failure != null) refuseAll();
            if (lookingUp.isEmpty()) nextRound();
            else {
                found.addAll(takeWaiting(searches, searches.size()));
                decide(found.stream().map(CompletableFuture::join).toList());
            }
        });
    }

    /**
     * Moves waiting commands into the round, and begins a search for each new key until there are {@code searchesMax} searches. Returns the search
     * result of each moved command.
     */
    private List<CompletableFuture<Optional<OutcomeRecord>>> takeWaiting(
            Map<String, Search> searches, int searchesMax) {
        var found = new ArrayList<CompletableFuture<Optional<OutcomeRecord>>>();
        for (var each = waiting.iterator(); each.hasNext(); ) {
            var pending = each.next();
            var command = owner.command(pending);
            var key = KeySpelling.unquoted(command.idempotencyKey());
            if (searches.size() == searchesMax && !searches.containsKey(key)) continue;
            var search = searches.computeIfAbsent(key, first -> new Search(command, find(command)));
            if (!search.isFor(command)) continue;
            lookingUp.add(pending);
            found.add(search.result);
            each.remove();
        }
        return found;
    }

    /**
     * Searches for an earlier outcome of the command. Commands of clients may evict that outcome from memory while the search runs, so the memory is
     * read first. A deleted entity has no outcomes in memory, so its stored events are searched.
     */
    private CompletableFuture<Optional<OutcomeRecord>> find(EntityCommand command) {
        var remembered = pipeline.remembered(command);
        var withEvents = remembered.isEmpty() && (pipeline.isDeleted() || pipeline.mayHaveForgotten(command.again()))
                ? owner.archive()
                        .find(owner.entity(), command.idempotencyKey(), known -> OutcomeRecords.answers(known, command))
                : CompletableFuture.completedFuture(remembered);
        var stored = Objects.requireNonNull(log)
                .find(command)
                .thenCombine(withEvents, (first, second) -> first.or(() -> second));
        return sequencer.orRemoved(command, stored);
    }

    private void decide(List<Optional<OutcomeRecord>> found) {
        var commands = List.copyOf(lookingUp);
        lookingUp.clear();
        var round = new Round();
        // whenStored waits for all events decided so far. It is called before the decisions of this round, so that
        // earlierStored does not wait for their events.
        var earlierStored = new CompletableFuture<Void>();
        sequencer.whenStored(() -> earlierStored.complete(null));
        var later = new ArrayList<P>();
        var isFull = false;
        for (var n = 0; n < commands.size(); n++) {
            var pending = commands.get(n);
            owner.onLookedUp(pending);
            if (found.get(n).isPresent())
                sequencer.answer(
                        pending,
                        pipeline.recall(owner.command(pending), found.get(n).get()),
                        0);
            else if (round.keys.contains(owner.command(pending).idempotencyKey())) later.add(pending);
            else if (isFull || !round.add(pending)) {
                isFull = true;
                later.add(pending);
            }
        }
        for (var n = later.size() - 1; n >= 0; n--) waiting.addFirst(later.get(n));
        if (round.events.isEmpty() && unstored.isEmpty()) nextRound();
        else if (!round.events.isEmpty() && owner.logs().appendsTogether()) storeTogether(round);
        else storeLogFirst(round, earlierStored);
    }

    private void storeTogether(Round round) {
        var next = round.read.next(round.before.revision(), round.outcomes, List.of());
        var companions = new ArrayList<>(round.actions.values());
        companions.add(next.append());
        sequencer.append(round.events, companions, round.before);
        sequencer.whenStored(() -> {
            onStored(next.log());
            nextRound();
        });
    }

    private void storeLogFirst(Round round, CompletableFuture<Void> earlierStored) {
        sequencer.deferAppends();
        if (!round.events.isEmpty()) sequencer.append(round.events, List.of(), round.before);
        owner.when(earlierStored.thenCompose(stored -> round.storeInLog()), (after, failure) -> {
            if (after == null || after.isEmpty()) {
                owner.fail(
                        failure != null
                                ? failure
                                : new NotServing("a purge, a delivery or another owner has changed " + owner.entity()));
                return;
            }
            onStored(after.get());
            sequencer.resumeAppends();
            nextRound();
        });
    }

    private void onStored(OutcomeLog after) {
        log = after;
        writtenAt = owner.now();
        var answers = List.copyOf(unstored);
        unstored.clear();
        answers.forEach(answer -> owner.answer(answer.pending, answer.outcome, 0));
    }

    /** The decisions that are stored with one append to the log. */
    private final class Round {
        private final CommandPipeline.Version<?, ?> before = pipeline.version();
        private final OutcomeLog read = Objects.requireNonNull(log);
        private final List<OutcomeRecord> outcomes = new ArrayList<>();
        private final List<EventRecord> events = new ArrayList<>();

        /** The keys that have got an outcome in this round. Further attempts with such a key find the outcome in the next round. */
        private final Set<String> keys = new HashSet<>();

        /**
         * The records that the decided commands carry for the action logs of their senders, by the name of the log. They are stored with the round.
         */
        private final Map<String, LogAppend> actions = new LinkedHashMap<>(2);

        private long bytes;
        private int decided;

        /** Decides the command. Returns false, and changes nothing, if it must wait for the next round. */
        boolean add(P pending) {
            if (bytes > ROUND_BYTES_MAX || events.size() > ROUND_EVENTS_MAX) return false;
            var command = owner.command(pending);
            var action = LogAppend.carriedBy(command);
            if (action != null && actions.containsKey(action.log())) return false;
            var decision = owner.decide(pending);
            decided++;
            if (decision instanceof Decision.Append append) {
                keys.add(command.idempotencyKey());
                events.addAll(append.events());
                if (action != null) actions.put(action.log(), action);
                append.events().forEach(event -> bytes += event.getSerializedSize());
                sequencer.answer(pending, append.outcome(), append.events().size());
                return true;
            }
            var outcome = ((Decision.Answer) decision).outcome();
            if (RetryPolicy.of(command, outcome) != RetryPolicy.Verdict.FINAL) {
                sequencer.answer(pending, outcome, 0);
                return true;
            }
            // This outcome depends on the earlier events of this round. Those are appended after the outcome is stored,
            // and that append can be fenced. The outcome would then be final without them, so the command waits for the
            // next round.
            if (!events.isEmpty()) return false;
            var record = outcome instanceof CommandOutcome.Completed completed
                    ? OutcomeRecords.of(command, completed.reply(), completed.revision(), owner.now())
                    : OutcomeRecords.of(command, (Rejection) outcome, before.shownRevision(), owner.now());
            // A deleted entity stays deleted, so a repeated webhook gets the same outcome even if none is stored.
            // Storing it would do harm: any client can send webhooks, and each new entry in the log could interrupt the
            // purge of the entity.
            if (!pipeline.isDeleted() || !command.origin().isWebhook()) {
                outcomes.add(pipeline.isDeleted() ? OutcomeRecords.erased(record) : record);
                keys.add(command.idempotencyKey());
            }
            if (action != null) actions.put(action.log(), action);
            bytes += record.getSerializedSize();
            unstored.add(new Answer<>(pending, outcome));
            return true;
        }

        /**
         * Appends the decisions of the round to the outcome log. Returns an empty result if this owner is outdated, which it detects by first reading
         * the stored revision of the entity.
         *
         * <p>A round that has only events normally skips that read, because the store refuses the events of an outdated owner anyway. The exception
         * is a log whose last entry has a later revision than this owner. That entry may be an open intent, and an outdated owner must not append
         * after it.
         */
        CompletableFuture<Optional<OutcomeLog>> storeInLog() {
            // A purge may have moved outcomes during the look-up, so that the look-up has missed them. Normally the
            // append to the log would then fail. This round appends nothing, so it checks instead that the log is
            // unchanged.
            if (outcomes.isEmpty() && events.isEmpty()) return read.ifUnchanged();
            var revision = before.revision();
            // If the events are too large for one append, their intent would stay open forever, so it is not stored. A
            // single command is then rejected. Several commands are retried, because they are unlikely to share a round
            // again.
            var tooLarge = "the command has more events than the store accepts in one append";
            if (!events.isEmpty() && !owner.logs().fits(events))
                return CompletableFuture.failedFuture(
                        decided == 1 ? Rejection.of(Rejection.Code.ENTITY_FAILED, tooLarge) : new NotServing(tooLarge));
            var head = outcomes.isEmpty() && read.last().getRevision() <= revision
                    ? CompletableFuture.completedFuture(revision)
                    : owner.logs().head(owner.entity());
            return head.thenCompose(stored -> stored == revision
                    ? read.next(revision, outcomes, events).store(List.copyOf(actions.values()))
                    : CompletableFuture.completedFuture(Optional.empty()));
        }
    }

    private record Search(EntityCommand first, CompletableFuture<Optional<OutcomeRecord>> result) {
        boolean isFor(EntityCommand attempt) {
            return first.equals(attempt.withDeadline(first.deadline())
                    .withTrace(first.trace())
                    .withStep(first.step()));
        }
    }

    private record Answer<P>(P pending, CommandOutcome outcome) {}
}
