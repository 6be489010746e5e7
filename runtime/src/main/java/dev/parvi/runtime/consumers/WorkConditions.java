package dev.parvi.runtime.consumers;

import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.conditions.ConditionKind;
import dev.parvi.core.conditions.Conditions;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.process.ProcessConditions;
import dev.parvi.core.removal.Purger;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventStore;
import dev.parvi.process.DurableProcess;
import dev.parvi.protobuf.AlarmProgress;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.ConsumerPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads from the store which consumers, alarms and processes do not advance. The number of reads does not depend on the number of entities. Blocks. Not thread-safe. */
public final class WorkConditions {
    /** More processes with unsettled effects are not counted. */
    private static final int UNSETTLED_MAX = 100;

    /** How many of the latest, and of the oldest, suspected processes of a type are read. The next call continues with others. */
    private static final int SUSPECTS_MAX = 20;

    private final List<EventConsumer<?>> all;
    private final ConsumerAdmin consumers;
    private final ProcessAdmin processes;
    private final RecentFailures failures;
    private final Positions positions;
    private final Map<String, List<Condition>> lastUnsettled = new HashMap<>();

    /** The change mark at which the store has had no condition. */
    private String healthyMark = "";

    public WorkConditions(
            List<EventConsumer<?>> all,
            EventStore store,
            ConsumerAdmin consumers,
            ProcessAdmin processes,
            RecentFailures failures) {
        this.all = all;
        this.consumers = consumers;
        this.processes = processes;
        this.failures = failures;
        this.positions = new Positions(new StoreAdapter(store));
    }

    /** Returns the conditions that each node finds alike. */
    public List<Condition> ofStore() {
        var mark = consumers.changeMark();
        if (!mark.isEmpty() && mark.equals(healthyMark)) return List.of();
        var conditions = new ArrayList<Condition>();
        for (var consumer : all) conditions.addAll(of(consumer));
        for (var type : consumers.purgedTypes()) conditions.addAll(purgesOf(type));
        for (var type : processes.types()) conditions.addAll(unsettledOf(type));
        healthyMark = conditions.isEmpty() ? mark : "";
        return conditions;
    }

    /** A damaged position must not hide the conditions of the other consumers. */
    private List<Condition> of(EventConsumer<?> consumer) {
        try {
            return ofPositions(consumer);
        } catch (RuntimeException failure) {
            if (!(Failures.cause(failure) instanceof DamagedRecord damaged)) throw failure;
            return List.of(ConditionKind.CONSUMER_FAILED
                    .of(
                            consumer.name(),
                            "A record of the consumer " + consumer.name() + " is damaged: " + damaged.getMessage()
                                    + ".")
                    .setRemedy("Run parvi verify.")
                    .build());
        }
    }

    private List<Condition> ofPositions(EventConsumer<?> consumer) {
        var workers = positions.allOf(consumer.name()).join();
        var conditions = new ArrayList<>(heldOf(consumer, workers));
        stopOf(consumer, workers).ifPresent(conditions::add);
        var alarms = workers.stream().map(ConsumerPosition::getAlarms).toList();
        var failing = alarms.stream()
                .flatMap(each -> each.getExamplesList().stream())
                .map(each -> ConditionKind.FAILING_ALARMS
                        .of(
                                consumer.type().name(),
                                "The alarm of " + each.getEntity() + " keeps failing: " + each.getReason() + ".")
                        .addEntities(each.getEntity()));
        conditions.addAll(Conditions.examplesOf(
                failing.toList(),
                alarms.stream().mapToInt(AlarmProgress::getFailing).sum()));
        return conditions;
    }

    private Optional<Condition> stopOf(EventConsumer<?> consumer, List<ConsumerPosition> workers) {
        var type = consumer.type().name();
        var command = "parvi consumers " + consumer.name();
        return workers.stream()
                .map(ConsumerPosition::getStopped)
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .or(() -> positions.isImported(type).join() ? Optional.of(Positions.IMPORTED) : Optional.empty())
                .map(
                        reason -> AlarmWorker.is(consumer)
                                ? ConditionKind.WAITING_ALARMS
                                        .of(type, "The alarms of " + type + " wait for their release.")
                                        .setRemedy(command + " shows how many are overdue. Release them with " + command
                                                + " --reset end.")
                                : ConditionKind.STOPPED_CONSUMER
                                        .of(
                                                consumer.name(),
                                                "The consumer " + consumer.name() + " is stopped: " + reason + ".")
                                        .setRemedy(
                                                "Choose where it continues with " + command
                                                        + (consumer instanceof DurableProcess
                                                                ? " --reset first."
                                                                : " --reset first, which also delivers skipped events again, or --reset end.")))
                .map(Condition.Builder::build);
    }

    /** An event without a failed attempt waits for a limit, or for the retry that an operator has asked for. */
    private List<Condition> heldOf(EventConsumer<?> consumer, List<ConsumerPosition> workers) {
        var held = workers.stream()
                .flatMap(each -> each.getHeldList().stream())
                .filter(each -> each.getAttempts() > 0)
                .toList();
        var cases =
                consumers
                        .views(consumer.name(), held.subList(0, Math.min(held.size(), Conditions.EXAMPLES_MAX)))
                        .stream()
                        .map(each -> (consumer instanceof DurableProcess
                                        ? ConditionKind.HELD_PROCESSES
                                                .of(
                                                        consumer.type().name(),
                                                        each.getEntity() + " is held: " + each.getFailure() + ".")
                                                .setRemedy("parvi processes "
                                                        + consumer.type().name()
                                                        + " --held lists them. Correct the cause, and add --retry.")
                                        : ConditionKind.CONSUMER_FAILED.of(
                                                consumer.name(),
                                                "The consumer " + consumer.name() + " fails to handle event "
                                                        + each.getRevision() + " of " + each.getEntity() + ": "
                                                        + each.getFailure() + "."))
                                .addEntities(each.getEntity()));
        return Conditions.examplesOf(cases.toList(), held.size());
    }

    private List<Condition> purgesOf(String type) {
        var held = positions.allOf(Purger.nameOf(type)).join().stream()
                .flatMap(each -> each.getHeldList().stream())
                .filter(each -> each.getAttempts() > Purger.ATTEMPTS_USUAL)
                .toList();
        var cases = held.stream()
                .limit(Conditions.EXAMPLES_MAX)
                .map(each -> ConditionKind.HELD_PURGES
                        .of(type, "The purge of " + each.getEntity() + " waits: " + each.getFailure() + ".")
                        .addEntities(each.getEntity()));
        return Conditions.examplesOf(cases.toList(), held.size());
    }

    /** While the index cannot be read, the effects that were found last may still be unsettled. */
    private List<Condition> unsettledOf(String type) {
        try {
            var found = processes.unsettled(type, UNSETTLED_MAX);
            var cases = found.stream()
                    .map(each -> ConditionKind.UNSETTLED_EFFECTS
                            .of(type, each + " has left an unsettled effect.")
                            .addEntities(each));
            var conditions = Conditions.examplesOf(cases.toList(), found.size());
            lastUnsettled.put(type, conditions);
            return conditions;
        } catch (NotServing | OutcomeUnknown | Rejection unlisted) {
            var notice = ConditionKind.UNLISTED_PROCESSES.of(
                    type, "The processes of " + type + " cannot be listed: " + unlisted.getMessage() + ".");
            return Stream.concat(lastUnsettled.getOrDefault(type, List.of()).stream(), Stream.of(notice.build()))
                    .toList();
        }
    }

    /** Returns the steps that have failed on this node, and are still open in the store. */
    public List<Condition> ofFailingSteps() {
        return processes.types().stream()
                .flatMap(type -> failingStepsOf(type).stream())
                .toList();
    }

    private List<Condition> failingStepsOf(String type) {
        var suspects = failures.suspects(type);
        var cases = new ArrayList<Condition.Builder>();
        for (var process : suspects.keySet().stream().limit(SUSPECTS_MAX).toList()) {
            if (cases.size() == Conditions.EXAMPLES_MAX) break;
            var failing = failingStepOf(process, suspects.getOrDefault(process, 0));
            if (failing.isPresent())
                cases.add(failing.get().toBuilder().setSubject(type).addEntities(process));
            else {
                suspects.remove(process);
                failures.forget(process);
            }
        }
        // A step that has moved to another node is no longer renewed here, so it becomes one of the oldest.
        for (var process :
                suspects.reversed().keySet().stream().limit(SUSPECTS_MAX).toList()) {
            if (failingStepOf(process, suspects.getOrDefault(process, 0)).isPresent()) break;
            suspects.remove(process);
            failures.forget(process);
        }
        return Conditions.examplesAmong(cases, suspects.keySet());
    }

    /** A process whose history is unreadable or deleted has no failing step. */
    private Optional<Condition> failingStepOf(String process, int place) {
        var name = EntityName.parse(process);
        try {
            var state = processes.storedState(name.type(), name.id());
            return processes.conditionsOf(process, state).stream()
                    .filter(ConditionKind.FAILING_STEPS::isKindOf)
                    .findFirst()
                    .or(() -> ProcessConditions.ofPostponedStep(process, state, place));
        } catch (DamagedRecord | CommandPipeline.Unreplayable | IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
