package dev.parvi.core.inspection;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import dev.parvi.core.copy.StoreRetries;
import dev.parvi.core.delivery.EventKeys;
import dev.parvi.core.inspection.LostCommands.Missing;
import dev.parvi.core.inspection.LostCommands.Status;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.entity.Entity;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.schema.ProcessService;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Predicts whether a lost step gets another key when it runs again. An operator needs that before consumers resume, when only the commands from
 * outside have been repeated.
 *
 * <p>The key of a step follows from the name of its event or process, and that name follows from the name of its cause. So this class goes up the
 * causes until it reaches one that the current store has, or a command from outside. {@link RunCounters} adds what depends on the
 * order of a process's runs. Thread-safe.
 */
public final class KeyChanges {
    private final EventStore old;
    private final EventStore current;
    private final Map<Named, Missing> commands = new HashMap<>();
    private final boolean hasRenamedCommand;
    private final Map<Named, Change> known = new HashMap<>();
    private final Map<String, List<Missing>> commandsByEntity;
    private final Map<String, ServiceDescriptor> services = new HashMap<>();
    private final Map<String, Function<String, Change>> counters = new HashMap<>();

    /** Whether a key or name differs in the current store. In all cases but the first and the last, the user's code decides. */
    public enum Change {
        NONE,
        /** A cause is purged, damaged or left out. */
        UNKNOWN_CAUSE,
        /** A cause has changed, and the code has chosen a key or started a process since. */
        CHOSEN_KEY,
        /** The command was repeated, but has not stored the event. */
        FEWER_EVENTS,
        /** The command comes from the receiver of a webhook, which may get another id. */
        WEBHOOK,
        /** The input of the step may contain the key of a signal's sender, which changes. */
        SIGNAL,
        /** A signal may start the process with another request. */
        START_RACE,
        /** The key counts earlier runs, whose order may change. */
        RUN_ORDER,
        CERTAIN;

        public boolean isPossible() {
            return this != NONE && this != CERTAIN;
        }

        static Change certainIf(boolean differs) {
            return differs ? CERTAIN : NONE;
        }

        /** Returns the more certain of the two changes. */
        Change or(Change other) {
            return compareTo(other) < 0 ? other : this;
        }
    }

    /** An event, or with revision 0 a process. */
    private record Named(String entity, long revision) {
        static Named of(Logs.Entry event) {
            return new Named(event.log(), event.shownRevision());
        }

        static Named process(String entity) {
            return new Named(entity, 0);
        }
    }

    /**
     * How a name is decided.
     *
     * @param cause null if the name does not depend on a cause
     * @param change the answer; with a cause, the most that a change of the cause can mean
     * @param least the answer if the cause does not change
     */
    private record Link(Origin.@Nullable Event cause, Change change, Change least) {
        Link(Origin.@Nullable Event cause, Change change) {
            this(cause, change, Change.NONE);
        }

        Change after(Change ofCause) {
            return least.or(ofCause == Change.CERTAIN ? change : ofCause);
        }

        static Link settled(Change change) {
            return new Link(null, change);
        }
    }

    KeyChanges(LostCommands.Pair stores, List<Missing> lost, List<Entity<?, ?>> code) {
        this.old = stores.old();
        this.current = stores.current();
        this.commandsByEntity = lost.stream().collect(Collectors.groupingBy(Missing::entity));
        code.forEach(entity -> services.put(entity.type().name(), entity.type().service()));
        for (var command : lost) command.events().forEach(event -> commands.put(Named.of(event), command));
        this.hasRenamedCommand = lost.stream()
                .filter(command -> command.isFromOutside() && command.status() == Status.REPEATED)
                .anyMatch(command -> isRepeatedWithOtherName(command.events().get(0)));
    }

    private boolean isRepeatedWithOtherName(Logs.Entry lost) {
        if (StoredCalls.eventIn(lost).hasStarted()) return linkOfProcess(lost.log()).change == Change.CERTAIN;
        return !EventKeys.isNamed(lost)
                || repetitionOf(lost).map(again -> isRenamed(lost, again)).orElse(true);
    }

    /** Returns the event itself if the current store has it, or its repetition. */
    Optional<Logs.Entry> inCurrent(Origin.Event event) {
        return LostSteps.event(current, event)
                .or(() -> LostSteps.event(old, event).flatMap(this::repetitionOf));
    }

    private Optional<Logs.Entry> repetitionOf(Logs.Entry lost) {
        return Optional.ofNullable(commands.get(Named.of(lost)))
                .map(command -> command.repetitions().get(lost.shownRevision()))
                .flatMap(place -> LostSteps.at(current, lost.log(), place));
    }

    /** Returns the change for the steps of a consumer. */
    Change ofConsumer(Origin.Event cause) {
        var consumer = cause.consumer();
        var lost = LostSteps.event(old, cause).orElse(null);
        if (lost == null || mayGetOtherWebhookId(commands.get(Named.of(lost)))) return of(named(cause));
        return inCurrent(cause)
                .map(again -> Change.certainIf(
                        !EventKeys.external(consumer, again).equals(EventKeys.external(consumer, lost))))
                .orElseGet(() -> EventKeys.isRepeatable(consumer, lost) ? of(named(cause)) : Change.CERTAIN);
    }

    /** Returns the change for the steps of a process. */
    Change ofProcess(String process) {
        return of(Named.process(process));
    }

    /** Returns the change that other runs cause for the step or command of a process that has had this key. */
    synchronized Change ofRuns(String process, String key) {
        return counters.computeIfAbsent(process, this::countersOf).apply(key);
    }

    /** A process that has yet to start again will be started by this release. */
    private Function<String, Change> countersOf(String process) {
        var history = new ArrayList<Logs.Entry>();
        StoredHistory.of(old, process)
                .read(
                        1,
                        (stored, event) -> history.add(new Logs.Entry(process, stored.revision(), event)),
                        damaged -> {});
        var firstLost = commandsOf(process).stream()
                .mapToLong(command -> command.events().get(0).revision())
                .min()
                .orElseGet(() -> new ForkSearch(StoredHistory.of(old, process), StoredHistory.of(current, process))
                                .find()
                                .revision()
                        + 1);
        var countsInputs = LostSteps.at(current, process, 1)
                .map(start -> StoredCalls.eventIn(start).getStarted().getCountsInputs())
                .orElse(true);
        return RunCounters.predict(history, firstLost, countsInputs);
    }

    /**
     * Returns the stored revision of the first lost signal whose sender gets another key, or {@link Long#MAX_VALUE}. The sender may put its key
     * into the signal, and the function into the input of a step.
     */
    long firstChangedSignal(String process) {
        return commandsOf(process).stream()
                .filter(command -> !command.last().getMethod().startsWith("."))
                .filter(command -> ProcessService.isSignal(command.last().getMethod()))
                .filter(signal -> signal.origin()
                        .event()
                        .filter(cause -> of(named(cause)) != Change.NONE)
                        .isPresent())
                .mapToLong(signal -> signal.events().get(0).revision())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private List<Missing> commandsOf(String entity) {
        return commandsByEntity.getOrDefault(entity, List.of());
    }

    /** A chain of causes can be too long for recursion. */
    private synchronized Change of(Named first) {
        var chain = new ArrayDeque<Map.Entry<Named, Link>>();
        var next = first;
        // Each name is entered before its cause is read, so that damaged data with a cycle ends too.
        while (known.putIfAbsent(next, Change.UNKNOWN_CAUSE) == null) {
            var link = next.revision == 0 ? linkOfProcess(next.entity) : linkOfEvent(next);
            if (link.cause == null) known.put(next, link.change);
            else {
                chain.push(Map.entry(next, link));
                next = named(link.cause);
            }
        }
        var change = known.getOrDefault(next, Change.UNKNOWN_CAUSE);
        for (var each : chain) {
            change = each.getValue().after(change);
            known.put(each.getKey(), change);
        }
        return change;
    }

    /** A process names its commands and the events of its journal, whichever event has begun the turn. */
    private Named named(Origin.Event cause) {
        var isNamedByProcess = LostSteps.event(old, cause)
                .filter(event -> event.has(ProcessEvent.getDefaultInstance()))
                .filter(event -> event.event().getMethod().startsWith(".")
                        || StoredCalls.originAt(event).event().equals(Optional.of(cause)))
                .isPresent();
        return isNamedByProcess ? Named.process(cause.entity()) : new Named(cause.entity(), cause.revision());
    }

    private Link linkOfEvent(Named named) {
        var event = new Origin.Event("", named.revision, named.entity);
        if (isKept(event)) return Link.settled(Change.NONE);
        var lost = LostSteps.event(old, event).orElse(null);
        if (lost == null) return Link.settled(Change.UNKNOWN_CAUSE);
        if (!EventKeys.isNamed(lost)) return Link.settled(Change.CERTAIN);
        if (OwnEvents.isExpiry(lost.event())) return Link.settled(ofExpiry(lost));
        var command = commands.get(named);
        var again = repetitionOf(lost).orElse(null);
        if (again != null && isRenamed(lost, again)) return Link.settled(Change.CERTAIN);
        if (mayGetOtherWebhookId(command)) return Link.settled(Change.WEBHOOK);
        if (again != null) return Link.settled(Change.NONE);
        if (command == null) return Link.settled(Change.UNKNOWN_CAUSE);
        return command.origin()
                .event()
                .map(cause -> linkOfSent(command, cause))
                .orElseGet(() -> Link.settled(ofOutside(command)));
    }

    /** The cause of a timer may be so old that both stores have removed it. */
    private boolean isKept(Origin.Event event) {
        var place = new ShownRevision(event.revision()).place();
        return LostSteps.at(current, event.entity(), place)
                .map(found -> found.shownRevision() == event.revision())
                .orElseGet(() -> !commands.containsKey(new Named(event.entity(), event.revision()))
                        && headOf(event.entity()) >= place);
    }

    /** An expiry is named by the revision before it, which is another one if that event was lost too. */
    private Change ofExpiry(Logs.Entry expiry) {
        return LostSteps.at(current, expiry.log(), expiry.revision())
                .map(again -> Change.certainIf(isRenamed(expiry, again)))
                .orElseGet(() -> Change.certainIf(LostSteps.at(current, expiry.log(), expiry.revision() - 1)
                        .filter(before -> !isLater(before, expiry))
                        .isEmpty()));
    }

    /** Returns the change for an event that has no repetition with its name or in its place. */
    private Change ofOutside(Missing command) {
        if (command.status() != Status.REPEATED) return Change.NONE;
        return CommandCollector.lastOf(command.events()).isTombstone() ? Change.CERTAIN : Change.FEWER_EVENTS;
    }

    /** The key of a receiver's command follows from the name of an event, which the key does not reveal. */
    private boolean mayGetOtherWebhookId(@Nullable Missing command) {
        return hasRenamedCommand && command != null && command.origin().isWebhook();
    }

    private Link linkOfSent(Missing command, Origin.Event cause) {
        var outcome = command.last().getOutcome();
        var key = outcome.getIdempotencyKey();
        if (!OutcomeRecords.isNamedByKey(command.events().get(0).event(), outcome)) {
            var isOfProcess = ProcessWorker.isNameOf(
                            cause.consumer(), EntityName.parse(cause.entity()).type())
                    && named(cause).revision == 0;
            return new Link(cause, Change.CERTAIN, isOfProcess ? ofRuns(cause.entity(), key) : Change.NONE);
        }
        var isRecurring = key.startsWith(cause.consumer() + "/0@");
        if (isRecurring) return Link.settled(Change.NONE);
        // A forced process names its commands in this way. The repetition of an event has another revision.
        var start = cause.consumer() + "/" + cause.revision();
        var hasRevision = key.startsWith(start + "/") || key.startsWith(start + "@");
        return hasRevision ? Link.settled(Change.certainIf(!isKept(cause))) : new Link(cause, Change.CHOSEN_KEY);
    }

    /** A process that has begun in the earlier form has an empty name, and gets a name when it is started again. */
    private Link linkOfProcess(String process) {
        var start = LostSteps.at(old, process, 1).orElse(null);
        var again = LostSteps.at(current, process, 1).map(KeyChanges::nameOf);
        if (again.isEmpty() && headOf(process) > 0) return Link.settled(Change.NONE);
        if (start == null) return Link.settled(hasKeptStart(process) ? Change.NONE : Change.UNKNOWN_CAUSE);
        var name = nameOf(start);
        if (again.isPresent() || name.isEmpty())
            return Link.settled(Change.certainIf(!again.equals(Optional.of(name))));
        var run = commands.get(Named.of(start));
        if (run == null) return Link.settled(Change.UNKNOWN_CAUSE);
        if (StartRace.mayRename(
                run, commandsOf(process), services.get(EntityName.parse(process).type())))
            return Link.settled(Change.START_RACE);
        // The code of the sender chooses the id, principal and request, of which the name is a digest.
        return run.origin()
                .event()
                .map(cause -> new Link(cause, Change.CHOSEN_KEY))
                .orElseGet(() -> Link.settled(ofOutside(run)));
    }

    /** A start that was repeated has a later generation than all events of the old store. */
    private boolean hasKeptStart(String process) {
        return LostSteps.at(old, process, StoreRetries.get(() -> old.head(process)))
                .flatMap(last -> LostSteps.at(current, process, 1).filter(start -> !isLater(start, last)))
                .isPresent();
    }

    private static boolean isLater(Logs.Entry event, Logs.Entry other) {
        return event.event().getGeneration() > other.event().getGeneration();
    }

    private long headOf(String entity) {
        return StoreRetries.get(() -> current.head(entity));
    }

    private static boolean isRenamed(Logs.Entry lost, Logs.Entry again) {
        return !again.event().getName().equals(lost.event().getName());
    }

    static ByteString nameOf(Logs.Entry start) {
        return StoredCalls.eventIn(start).getStarted().getRun().getDigest();
    }
}
