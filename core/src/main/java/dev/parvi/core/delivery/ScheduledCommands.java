package dev.parvi.core.delivery;

import dev.parvi.core.logs.Logs;
import dev.parvi.core.timers.CommandEnvelopes;
import dev.parvi.core.timers.CronTimes;
import dev.parvi.core.timers.Schedule.Change;
import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.protobuf.PlannedStep;
import dev.parvi.protobuf.StepResult;
import dev.parvi.protobuf.TimerChange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Gathers the changes of timers during one delivery. Thread-safe. */
final class ScheduledCommands {
    private static final int NAME_LENGTH_MAX = 200;
    private static final char NAMED = '=';
    private static final String UNNAMED = "#";

    /** Changes of timers are stored as results in the log of actions. All these results have this name. */
    private static final String RECORDED = "@";

    private final String consumer;
    private final String entity;
    private final long revision;
    /** The trace of the event. Each delivery has a trace of its own, but all deliveries must schedule the same command. */
    private final String trace;

    /**
     * The revision that clients see, which is used for keys and names. After a restore from a backup, new events reuse the stored revisions of lost
     * events, but not their shown revisions. So their keys differ from the keys of the lost events.
     */
    private final long shownRevision;

    private final Keys keys;

    /** The new command of each changed timer, by the stored name of the timer. A null value cancels the timer. */
    private final Map<String, @Nullable Scheduled> changes = new LinkedHashMap<>();

    private final Map<String, Integer> unnamed = new HashMap<>();

    interface Keys {
        /** Does the same as {@link DeliveryContext#keyed}. Throws if the command is invalid. */
        EntityCommand keyed(EntityCommand command, String derived, String place);
    }

    ScheduledCommands(String consumer, Logs.Entry event, Keys keys) {
        this.consumer = consumer;
        this.entity = event.log();
        this.revision = event.revision();
        this.trace = event.event().getTrace();
        this.shownRevision = event.shownRevision();
        this.keys = keys;
    }

    EntityClient at(Instant time) {
        var millis = millis(time);
        return command -> schedule(nextName(command, Set.of()), new Scheduled(command, time, millis, null));
    }

    EntityClient at(Instant time, String name) {
        var stored = stored("timer", name);
        var millis = millis(time);
        return command -> schedule(stored, new Scheduled(command, time, millis, null));
    }

    EntityClient every(CronTimes times, Instant since, String name) {
        var stored = stored("timer", name);
        var first = times.after(since);
        return command -> schedule(stored, new Scheduled(command, first, millis(first), times));
    }

    void cancel(String name) {
        put(stored("timer", name), null);
    }

    void cancelAll() {
        put(Change.ALL, null);
    }

    /** Cancels the command that an earlier delivery of the event has scheduled, unless this delivery has replaced it. */
    synchronized void withdraw(PlannedStep action) {
        if (!action.getDigest().isEmpty() && !changes.containsKey(action.getName())) put(action.getName(), null);
    }

    synchronized boolean isEmpty() {
        return changes.isEmpty();
    }

    synchronized List<Change> changes() {
        var all = new ArrayList<Change>();
        changes.forEach((name, scheduled) -> all.add(
                scheduled == null
                        ? Change.cancel(entity, name, revision)
                        : Change.set(new Timer(
                                entity,
                                name,
                                revision,
                                scheduled.millis,
                                CommandEnvelopes.ofTimer(commandOf(name), scheduled.millis, scheduled.times)))));
        return all;
    }

    /** Returns the changes of single timers that differ from the recorded changes, in the form in which they are recorded. */
    synchronized List<StepResult> unrecorded(ActionLog actions) {
        var recorded = recorded(actions);
        return changes().stream()
                .filter(change -> !change.name().equals(Change.ALL) && !change.equals(recorded.get(change.name())))
                .map(change -> StepResult.newBuilder()
                        .setName(RECORDED)
                        .setTimer(TimerChange.newBuilder()
                                .setName(change.name())
                                .setTimeMillis(change.timeMillis())
                                .setCommand(change.command()))
                        .build())
                .toList();
    }

    /** Returns the changes that earlier deliveries have made, to apply in place of the changes of this delivery. */
    synchronized List<Change> changesAsIn(ActionLog actions) {
        var all = new ArrayList<Change>();
        if (changes.containsKey(Change.ALL)) all.add(Change.cancel(entity, Change.ALL, revision));
        all.addAll(recorded(actions).values());
        return all;
    }

    private Map<String, Change> recorded(ActionLog actions) {
        var last = new LinkedHashMap<String, Change>();
        for (var result : actions.resultsOf(RECORDED)) {
            var timer = result.getTimer();
            last.put(
                    timer.getName(),
                    new Change(entity, timer.getName(), revision, timer.getTimeMillis(), timer.getCommand()));
        }
        return last;
    }

    synchronized EntityCommand commandOf(String name) {
        var scheduled = Objects.requireNonNull(changes.get(name));
        var command = keyed(name, scheduled).withNotBefore(scheduled.time);
        // A recurring command does not join the trace of the event, because that trace would then never end.
        return scheduled.times == null && command.trace().isEmpty() ? command.withTrace(trace) : command;
    }

    synchronized @Nullable CronTimes timesOf(String name) {
        return Objects.requireNonNull(changes.get(name)).times;
    }

    /**
     * Returns the commands that are scheduled so far, in the form in which deliveries are compared. Unnamed commands are renumbered first: each gets
     * the number that it had in an earlier delivery, or else an unused number. The number is part of the key. Without this renumbering, a new command
     * could take the number of a repeated command. The repeated command would then get a new key, and take effect again.
     */
    synchronized List<PlannedStep> actions(Collection<PlannedStep> earlier) {
        if (changes.isEmpty()) return List.of();
        var unclaimed = new LinkedHashSet<>(earlier);
        var moved = actions().stream()
                .filter(action -> !unclaimed.remove(action) && action.getName().startsWith(UNNAMED))
                .toList();
        if (earlier.isEmpty() || moved.isEmpty()) return actions();
        var used = earlier.stream().map(PlannedStep::getName).collect(Collectors.toSet());
        var commands = moved.stream()
                .map(action -> Objects.requireNonNull(changes.remove(action.getName())))
                .toList();
        var added = new LinkedHashMap<PlannedStep, Scheduled>();
        for (var n = 0; n < moved.size(); n++) {
            var action = moved.get(n);
            var same = unclaimed.stream()
                    .filter(other -> other.getName().startsWith(UNNAMED)
                            && other.equals(
                                    action.toBuilder().setName(other.getName()).build()))
                    .findFirst();
            same.ifPresent(unclaimed::remove);
            if (same.isPresent()) put(same.get().getName(), commands.get(n));
            else added.put(action, commands.get(n));
        }
        added.forEach((action, scheduled) ->
                put(used.contains(action.getName()) ? nextName(scheduled.command, used) : action.getName(), scheduled));
        return actions();
    }

    private List<PlannedStep> actions() {
        var all = new ArrayList<PlannedStep>();
        changes.forEach((name, scheduled) -> {
            if (scheduled == null) return;
            var command = scheduled.command;
            all.add(PlannedStep.newBuilder()
                    .setReceiver(command.entity())
                    .setName(name)
                    .setMethod(command.method().name())
                    .setDigest(OutcomeRecords.digest(command.request()))
                    .build());
        });
        return all;
    }

    private CompletableFuture<CommandOutcome> schedule(String name, Scheduled scheduled) {
        var command = scheduled.command;
        if (command.method().isQuery())
            throw new IllegalArgumentException(command.method().name() + " is a query, which cannot be scheduled");
        // Validates the command here, so that an invalid command fails in the consumer's code and not when the timers
        // are stored.
        var unused = keyed(name, scheduled);
        put(name, scheduled);
        return CompletableFuture.completedFuture(new NotServing(
                "the command is sent at " + Instant.ofEpochMilli(scheduled.millis) + ", so it has no reply yet"));
    }

    private record Scheduled(
            EntityCommand command,
            Instant time,
            long millis,
            @Nullable CronTimes times) {}

    /**
     * Returns the command with its key. The key contains the entity's id and the timer's name, and both may contain any character. The key therefore
     * also contains the length of the name, which shows where the id ends.
     *
     * <p>An event may replace a recurring command just as it is due, and only one of the two commands may take effect for that time. The key of a
     * recurring command therefore has no revision, so that both get the same key.
     */
    private EntityCommand keyed(String name, Scheduled scheduled) {
        if (scheduled.times != null) return keys.keyed(scheduled.command, keyOf(consumer, 0, entity, name), "");
        var withoutRevision = name.startsWith(UNNAMED) ? name.substring(name.indexOf('.')) : name;
        return keys.keyed(scheduled.command, keyOf(consumer, shownRevision, entity, name), "/@" + withoutRevision);
    }

    static String keyOf(String consumer, long shownRevision, String entity, String name) {
        return consumer + "/" + shownRevision + "@" + name.length() + "/" + entity + "/" + name;
    }

    /** Replaces any earlier change of the timer, and moves the timer to the end of the order. */
    private synchronized void put(String name, @Nullable Scheduled scheduled) {
        changes.remove(name);
        changes.put(name, scheduled);
    }

    /**
     * Returns a name for an unnamed command. Commands for different entities may have another order in each delivery, so commands are numbered
     * separately for each receiver. The receiver's id could be too long for the index of a store, so the name contains a hash of the id.
     */
    private synchronized String nextName(EntityCommand command, Set<String> used) {
        var receiver = command.entity();
        while (true) {
            var name = UNNAMED + shownRevision + "." + unnamed.merge(receiver, 1, Integer::sum) + "."
                    + Long.toHexString(hash(receiver));
            if (!used.contains(name) && !changes.containsKey(name)) return name;
        }
    }

    /** The hash is part of stored names and keys, so it must never change. */
    private static long hash(String receiver) {
        try {
            return ByteBuffer.wrap(
                            MessageDigest.getInstance("SHA-256").digest(receiver.getBytes(StandardCharsets.UTF_8)))
                    .getLong();
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform has SHA-256", impossible);
        }
    }

    /**
     * Returns the stored form of a name. A name may come from a user and contain anything, but not every store accepts the character 0 or half of a
     * surrogate pair, so these are replaced.
     */
    static String stored(String kind, String name) {
        if (name.length() > NAME_LENGTH_MAX)
            throw new IllegalArgumentException(
                    "the name of a " + kind + " is longer than " + NAME_LENGTH_MAX + " characters: " + name);
        return NAMED + name.replace("\\", "\\\\").replace("\0", "\\0").replaceAll("\\p{Cs}", "\uFFFD");
    }

    /** Rounds up, so that no command is sent too early. A time before 1970 becomes 0, because stores need not order negative times. */
    private static long millis(Instant time) {
        try {
            return Math.max(0, time.plusNanos(999_999).toEpochMilli());
        } catch (ArithmeticException | java.time.DateTimeException tooFar) {
            throw new IllegalArgumentException(time + " is too far away for a timer", tooFar);
        }
    }
}
