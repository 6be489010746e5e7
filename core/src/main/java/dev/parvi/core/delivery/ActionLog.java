package dev.parvi.core.delivery;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.LogAppend;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.Withheld;
import dev.parvi.core.time.Moment;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.PlannedStep;
import dev.parvi.protobuf.PlannedSteps;
import dev.parvi.protobuf.StepResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Records the <i>actions</i> of all deliveries of one event, which are their commands, timers and steps, and the results that the deliveries have
 * got. An action is stored before its effect or together with it. Each pair of a consumer and an entity has one log. An append fails if the log has
 * grown since it was read, which fences deliveries that run at the same time. A delivery without actions does not read the log. Not thread-safe.
 */
public final class ActionLog {
    /**
     * The key of an entry is the revision of its event. This suffix is added if the earlier events were removed, so that the consumer got the
     * entity's state in place of the event.
     */
    private static final String OF_START = "s";

    /** The maximum number of actions in one entry, because stores limit the size of an append. */
    private static final int APPENDED_MAX = 1_000;

    private static final int APPENDED_RESULT_BYTES_MAX = 64 << 10;

    /**
     * A command can carry its entry to the receiver, which stores the entry with the outcome. This is the maximum size of such an entry, because the
     * command and the entry must fit into one message between nodes.
     */
    static final int CARRIED_BYTES_MAX = 16 << 10;

    private final WorkerHost host;
    private final String consumer;
    private final String log;
    private final DeliveryContext context;
    private final Set<PlannedStep> recorded = new LinkedHashSet<>();

    private final Map<String, List<PlannedStep>> byReceiver = new HashMap<>();

    /** The actions of other deliveries that this one has not repeated yet. */
    private final Set<PlannedStep> missing = new LinkedHashSet<>();

    /** The recorded results by their name, each list with the oldest first. */
    private final Map<String, List<StepResult>> results = new HashMap<>();

    private final Set<PlannedStep> repeated = new HashSet<>();
    private @Nullable CompletableFuture<Runnable> request;
    private long head = -1;
    private long millis;
    private boolean isRenumbered;
    private boolean hasOtherEntries;

    ActionLog(WorkerHost host, String consumer, DeliveryContext context) {
        this.host = host;
        this.log = DataKind.STEPS.logOf(consumer, context.stored().log());
        this.consumer = consumer;
        this.context = context;
    }

    private String key() {
        return context.revision() + (context.startsFromState() ? OF_START : "");
    }

    /**
     * Returns the form of the key that steps pass to other systems for this event (see {@link EventKeys}): a digest, a key with the event's name, or
     * an empty string for a key with its revision. A step has no method, so its action stores this form in the method field.
     */
    String formOfKey() {
        if (EventKeys.isShortened(context.key())) return StepRun.WITH_DIGEST;
        return EventKeys.isNamed(context.stored()) ? StepRun.WITH_NAME : "";
    }

    /** Returns the key with which an earlier delivery has begun the step, if that key has another form than the event's key has now. */
    Optional<String> otherKeyOf(PlannedStep action) {
        if (action.getMethod().equals(formOfKey())) return Optional.empty();
        return Optional.of(
                action.getMethod().isEmpty() ? context.origin().name() : EventKeys.of(consumer, context.stored()));
    }

    /** Returns the place (the stored revision) of the entry's event. Returns 0 for a damaged entry, so that the entry counts as the earliest. */
    public static long placeOf(Logs.Entry entry) {
        var revision = entry.event().getOutcome().getIdempotencyKey().replace(OF_START, "");
        return revision.isEmpty() ? 0 : new ShownRevision(Long.parseLong(revision)).place();
    }

    /**
     * Returns the <i>fence</i> that a purge appends: an entry without actions for the first event that remains. A delivery of a removed event may
     * already have read the log, and the fence makes its next append fail. A consumer that lacks the removed events gets the state in place of the
     * first remaining event, so the key of the entry ends with {@link #OF_START}.
     *
     * @param place the place of the new entry if the log has had only fences so far, otherwise 0; see {@link #followsOnlyFences}
     */
    public static EventRecord fenceBefore(Logs.Entry first, long place) {
        var fence = entry(
                PlannedSteps.getDefaultInstance(),
                first.shownRevision() + OF_START,
                first.event().getTimeMillis())
                .toBuilder();
        fence.getOutcomeBuilder().setRevision(place);
        return fence.build();
    }

    /**
     * Returns the entry that records that an operator skips an event. Like any entry, it is removed with its event. A skip is not an action, so if
     * the log has had no actions, the entry is marked for {@link #followsOnlyFences}.
     *
     * @param last the last entry of the log, if there is one
     */
    public static EventRecord skipOf(Logs.Entry event, String failure, long millis, Optional<Logs.Entry> last) {
        var skip = entry(
                PlannedSteps.newBuilder().setSkippedAfter(failure).build(),
                Long.toString(event.shownRevision()),
                millis)
                .toBuilder();
        if (last.map(ActionLog::followsOnlyFences).orElse(true))
            skip.getOutcomeBuilder().setRevision(last.map(Logs.Entry::revision).orElse(0L) + 1);
        return skip.build();
    }

    /**
     * Returns whether the log has had only fences and skips up to this entry. Such an entry is marked with its own place as the revision of its
     * outcome.
     */
    public static boolean followsOnlyFences(Logs.Entry entry) {
        return entry.event().getOutcome().getRevision() == entry.revision();
    }

    private static EventRecord entry(PlannedSteps actions, String key, long millis) {
        return Logs.event(actions)
                .setTimeMillis(millis)
                .setOutcome(OutcomeRecord.newBuilder().setIdempotencyKey(key))
                .build();
    }

    /** Sets the time of the entries that are added from now on. */
    void at(Moment now) {
        millis = now.millis();
    }

    /** Returns whether the log is read and no write is under way. Starts to read it if necessary. Throws if the store has failed. */
    boolean isReady() {
        if (request != null) {
            if (!request.isDone()) return false;
            var done = request;
            request = null;
            done.join().run();
        }
        if (head < 0) request = host.watch(read());
        return head >= 0;
    }

    private CompletableFuture<Runnable> read() {
        return host.store()
                .head(log)
                .thenCompose(stored -> (stored == 0
                                ? CompletableFuture.completedFuture(List.<Logs.Entry>of())
                                : find(stored))
                        .thenCompose(found -> (context.startsFromState()
                                        ? hasOtherActions(host.store(), log, stored, found)
                                        : CompletableFuture.completedFuture(false))
                                .thenApply(hasOthers -> () -> onRead(stored, found, hasOthers))));
    }

    /**
     * Reads this event's entries. Fails if a purge may have removed some of them, unless an operator has forced the delivery.
     *
     * <p>No entry is missing if the log still has its very first entry, and that entry is for this or an earlier event. Otherwise this method
     * checks that the event still exists. A purge removes an event before its entries, so an event that exists has all its entries.
     */
    private CompletableFuture<List<Logs.Entry>> find(long stored) {
        var event = context.stored();
        return host.store()
                .find(log, key(), stored)
                .thenCompose(found -> context.isForced()
                        ? CompletableFuture.completedFuture(found)
                        : at(log, 1)
                                .thenCompose(first -> !first.isEmpty() && placeOf(first.get(0)) <= event.revision()
                                        ? CompletableFuture.completedFuture(true)
                                        : at(event.log(), event.revision()).thenApply(read -> !read.isEmpty()))
                                .thenApply(isKnown -> {
                                    if (!isKnown)
                                        throw new Withheld(
                                                "the record of earlier deliveries was purged with the event");
                                    return found;
                                }));
    }

    private CompletableFuture<List<Logs.Entry>> at(String name, long place) {
        return host.store().read(name, place, place, 1);
    }

    /** Returns whether a log has had actions besides the entries of one event. */
    static CompletableFuture<Boolean> hasOtherActions(Logs logs, String log, long head, List<Logs.Entry> own) {
        var fences = own.stream()
                .filter(ActionLog::followsOnlyFences)
                .mapToLong(Logs.Entry::revision)
                .max()
                .orElse(0);
        var before =
                head - own.stream().filter(entry -> entry.revision() > fences).count();
        if (before <= fences) return CompletableFuture.completedFuture(false);
        return logs.read(log, before, before, 1)
                .thenApply(read -> read.stream().noneMatch(ActionLog::followsOnlyFences));
    }

    private void onRead(long stored, List<Logs.Entry> found, boolean hasOthers) {
        head = stored;
        hasOtherEntries = hasOthers;
        results.clear();
        for (var entry : found) {
            var planned = entry.payload(PlannedSteps.getDefaultInstance());
            isRenumbered |= planned.getRenumbered();
            planned.getResultsList().forEach(this::onStored);
            for (var action : planned.getStepsList())
                if (record(action) && !repeated.contains(action)) missing.add(action);
        }
    }

    private void onStored(StepResult result) {
        results.computeIfAbsent(result.getName(), first -> new ArrayList<>(1)).add(result);
    }

    List<StepResult> resultsOf(String name) {
        return results.getOrDefault(name, List.of());
    }

    boolean contains(PlannedStep action) {
        return recorded.contains(action);
    }

    /**
     * Returns whether the consumer starts from the state of the entity, although it has already had actions for other events of that entity. These
     * actions must not take effect a second time.
     */
    boolean startsAgain() {
        return context.startsFromState() && hasOtherEntries && !context.isRepeatable();
    }

    /** Returns whether another delivery has stored an action that this one has not completed. */
    boolean isMissing(PlannedStep action) {
        return missing.contains(action);
    }

    /**
     * Returns whether a forced delivery has added to the log. The commands for a receiver may then not be numbered in the order in which they are
     * sent.
     */
    boolean isRenumbered() {
        return isRenumbered;
    }

    /**
     * Records that this delivery has completed the action, and that it did not differ from earlier deliveries. Returns whether another delivery has
     * stored the action.
     */
    boolean onRepeated(PlannedStep action) {
        repeated.add(action);
        return missing.remove(action);
    }

    /** Returns the actions for one receiver, in the order in which they were stored. */
    List<PlannedStep> recordedFor(String receiver) {
        return byReceiver.getOrDefault(receiver, List.of());
    }

    private boolean record(PlannedStep action) {
        var isNew = recorded.add(action);
        if (isNew)
            byReceiver
                    .computeIfAbsent(action.getReceiver(), first -> new ArrayList<>(1))
                    .add(action);
        return isNew;
    }

    /** Returns all actions, in the order in which they were stored. */
    Collection<PlannedStep> recorded() {
        return recorded;
    }

    /** Returns the actions of other deliveries that this one has not repeated. */
    List<PlannedStep> missing(Collection<PlannedStep> scheduled) {
        var repeatedTimers = new HashSet<>(scheduled);
        return missing.stream()
                .filter(action -> !repeatedTimers.contains(action))
                .toList();
    }

    /** Sends a command with an append to this log. */
    interface Carrier {

        /** Returns true if the append is known to be stored. After false, the append may still be stored, now or later. */
        CompletableFuture<Boolean> carry(LogAppend append);
    }

    /**
     * Starts to append one entry with the results and then the actions, as many as fit. If another delivery has appended meanwhile, nothing is
     * stored, and the log is read again.
     *
     * @param carrier sends the entry to the receiver, together with the command of the only action; null if the entry must be appended directly
     */
    void add(List<PlannedStep> actions, List<StepResult> added, @Nullable Carrier carrier) {
        var entry = PlannedSteps.newBuilder().setRenumbered(context.isForced());
        var bytes = 0;
        for (var result : added) {
            bytes += result.getSerializedSize();
            if (bytes > APPENDED_RESULT_BYTES_MAX && entry.getResultsCount() > 0) break;
            entry.addResults(result);
        }
        if (entry.getResultsCount() == added.size())
            entry.addAllSteps(actions.subList(0, Math.min(actions.size(), APPENDED_MAX)));
        var event = entry(entry.build(), key(), millis);
        var stored = carrier != null && entry.getStepsCount() == 1 && event.getSerializedSize() <= CARRIED_BYTES_MAX
                ? carrier.carry(new LogAppend(log, head, List.of(event)))
                : host.store().append(log, head, List.of(event));
        request = host.watch(stored.thenApply(isStored -> () -> {
            head = isStored ? head + 1 : -1;
            if (!isStored) return;
            entry.getStepsList().forEach(this::record);
            entry.getResultsList().forEach(this::onStored);
            isRenumbered |= entry.getRenumbered();
        }));
    }

    String consumer() {
        return consumer;
    }
}
