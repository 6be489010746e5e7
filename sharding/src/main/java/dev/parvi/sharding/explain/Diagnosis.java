package dev.parvi.sharding.explain;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import dev.parvi.core.conditions.ConditionKind;
import dev.parvi.core.process.HoldAdvice;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.core.removal.Purger;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.CommandView;
import dev.parvi.protobuf.CommandView.Stage;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.ExplanationOrBuilder;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.LiveView;
import dev.parvi.protobuf.LiveView.Phase;
import dev.parvi.protobuf.NodeView;
import dev.parvi.protobuf.PendingEvents;
import dev.parvi.protobuf.ScheduledCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/** Derives conditions from the collected data of an entity. Their subject is the entity. */
final class Diagnosis {
    /** The time in its current stage after which a command counts as stuck. */
    private static final double STUCK_SECONDS = 1;

    private static final int MEAN_OF_MIN = 3;
    private static final double SLOW_CODE_SECONDS = 0.1;
    private static final double SLOW_STORE_SECONDS = 0.25;
    private static final double LONG_WAIT_SECONDS = 0.05;
    private static final double HOT_SHARE = 0.5;
    private static final double HOT_PER_SECOND = 100;
    private static final long LARGE_STATE_BYTES = 1 << 20;
    private static final long FRESH_FAILURE_MILLIS = 600_000;
    private static final long LATE_MILLIS = 10_000;

    private final ExplanationOrBuilder known;
    private final List<Condition.Builder> findings = new ArrayList<>();

    private Diagnosis(ExplanationOrBuilder known) {
        this.known = known;
    }

    static List<Condition> of(ExplanationOrBuilder known) {
        var diagnosis = new Diagnosis(known);
        diagnosis.checkLocations();
        diagnosis.checkStore();

        known.getNodesList().stream().filter(NodeView::hasLive).forEach(node -> diagnosis.check(node.getLive()));
        diagnosis.checkFailures();
        known.getPendingList().forEach(diagnosis::check);
        known.getScheduledList().forEach(diagnosis::check);
        return diagnosis.findings.stream().map(Condition.Builder::build).toList();
    }

    private void checkLocations() {
        var live = known.getNodesList().stream()
                .filter(node -> node.hasLive() && node.getLive().getPhase() != Phase.LEAVING)
                .map(node -> node.getNode().getName())
                .toList();
        if (live.size() > 1) find(ConditionKind.TWO_OWNERS, "It is in memory on " + String.join(" and ", live) + ".");
        for (var node : known.getNodesList())
            if (!node.getQuarantined().isEmpty())
                find(
                                ConditionKind.QUARANTINED_HISTORY,
                                "Its state cannot be recovered from its events: " + node.getQuarantined() + ".")
                        .setRemedy(
                                "Read the error in the log of " + node.getNode().getName()
                                        + ", look at the events with parvi history " + name()
                                        + ", and run a release whose code can apply them; recovery is retried automatically.");
        var isOwned = known.getNodesList().stream().anyMatch(node -> node.getRunsShard() || node.getShardsUnknown());
        var missing = Stream.concat(known.getSilentList().stream(), known.getUnreachableList().stream())
                .distinct()
                .toList();
        if (!isOwned && !missing.isEmpty())
            find(
                    ConditionKind.SHARD_WITHOUT_OWNER,
                    "No node that answers runs shard " + known.getShard() + ", and " + String.join(", ", missing)
                            + (missing.size() == 1 ? " does not answer." : " do not answer."));
    }

    private void checkStore() {
        var problem = known.getStored().getProblem();
        if (!problem.isEmpty()) find(ConditionKind.STORE_SILENT, "The store could not be read: " + problem + ".");
        else if (known.getStored().getDeleted()) find(ConditionKind.EMPTY_ENTITY, "It was deleted.");
        else if (known.getStored().getExpired()) find(ConditionKind.EMPTY_ENTITY, "It has expired.");
        else if (known.getStored().getRevision() == 0) find(ConditionKind.EMPTY_ENTITY, "It has no events.");
    }

    private void check(LiveView live) {
        var isRecovering = live.getPhase() == Phase.RECOVERING;
        if (isRecovering && seconds(live.getRecovery()) > STUCK_SECONDS)
            find(
                    ConditionKind.SLOW_RECOVERY,
                    String.format(Locale.ROOT, "It has been recovering for %.1f s.", seconds(live.getRecovery())));
        if (live.getStateBytes() > LARGE_STATE_BYTES)
            find(
                    ConditionKind.LARGE_STATE,
                    String.format(Locale.ROOT, "Its state has %,d bytes.", live.getStateBytes()));
        if (!checkStages(live)) checkLoad(live);
    }

    private void checkLoad(LiveView live) {
        var wait = mean(readBefore(live), CommandView::getMailbox);
        var isHot = live.getShare() >= HOT_SHARE && live.getCommandsPerSecond() >= HOT_PER_SECOND;
        if (isHot || wait >= LONG_WAIT_SECONDS)
            find(
                    ConditionKind.HOT_ENTITY,
                    String.format(
                            Locale.ROOT,
                            "It takes %.0f commands a second, %.0f %% of its node; they wait %.3f s for their turn, %d wait now.",
                            live.getCommandsPerSecond(),
                            100 * live.getShare(),
                            wait,
                            live.getMailbox()));
    }

    /** Returns the commands that arrived after the recovery. Earlier ones also waited for the recovery. */
    private static List<CommandView> readBefore(LiveView live) {
        var read = Timestamps.toMillis(live.getSince()) + Durations.toMillis(live.getRecovery());
        return live.getLastCommandsList().stream()
                .filter(command ->
                        Timestamps.toMillis(command.getTime()) - Durations.toMillis(command.getMailbox()) >= read)
                .toList();
    }

    /** Adds findings for slow stages of the commands, and returns whether there are any. Other commands then wait for that reason. */
    private boolean checkStages(LiveView live) {
        var before = findings.size();
        var code = slowest(live, Stage.CODE, CommandView::getCode, SLOW_CODE_SECONDS);
        if (!code.isEmpty()) find(ConditionKind.SLOW_CODE, "Its own code takes " + code + ".");
        var lookUp = slowest(live, Stage.LOOK_UP, CommandView::getLookUp, SLOW_STORE_SECONDS);
        if (!lookUp.isEmpty())
            find(ConditionKind.SLOW_LOOK_UP, "Looking up an old idempotency key takes " + lookUp + ".");
        var store = slowest(live, Stage.STORE, CommandView::getStore, SLOW_STORE_SECONDS);
        if (!store.isEmpty()) find(ConditionKind.SLOW_STORE, "Storing its events takes " + store + ".");
        return findings.size() > before;
    }

    /** Describes a command that is stuck in a stage, or a stage that is slow on average. Returns an empty string if there is neither. */
    private static String slowest(LiveView live, Stage stage, Function<CommandView, Duration> time, double limit) {
        var stuck = live.getLastCommandsList().stream()
                .filter(command -> command.getStage() == stage && seconds(time.apply(command)) > STUCK_SECONDS)
                .findFirst();
        if (stuck.isPresent())
            return String.format(
                    Locale.ROOT,
                    "%.1f s so far (%s)",
                    seconds(time.apply(stuck.get())),
                    stuck.get().getMethod());
        var mean = mean(live.getLastCommandsList(), time);
        return mean < limit ? "" : String.format(Locale.ROOT, "%.3f s a command", mean);
    }

    private void checkFailures() {
        var now = System.currentTimeMillis();
        for (var node : known.getNodesList())
            node.getFailuresList().stream()
                    .filter(failure -> now - Timestamps.toMillis(failure.getTime()) < FRESH_FAILURE_MILLIS)
                    .findFirst()
                    .ifPresent(failure -> find(
                            ConditionKind.WRITE_FAILED,
                            "Its last failed write on " + node.getNode().getName() + ", at "
                                    + Timestamps.toString(failure.getTime()) + ": " + failure.getWhat() + "."));
    }

    private void check(PendingEvents pending) {
        var consumer = pending.getConsumer();
        var event = pending.getRevision() == 0 ? "its latest events" : "its event " + pending.getRevision();
        if (pending.getHeld().getAttempts() > 0)
            find(
                            Purger.isName(consumer) ? ConditionKind.HELD_PURGES : ConditionKind.CONSUMER_FAILED,
                            "The consumer " + consumer + " fails to handle " + event + ": "
                                    + pending.getHeld().getFailure() + ".")
                    .setRemedy(advice(consumer, pending.getHeld().getReason()));
        else if (pending.hasWaitingSince() && isLate(pending.getWaitingSince()))
            find(ConditionKind.CONSUMER_BEHIND, "The consumer " + consumer + " has not handled " + event + ".")
                    .setRemedy("Check whether it is slow or stopped with parvi consumers " + consumer
                            + ", and look for its name in the logs.");
    }

    private String advice(String consumer, HoldReason reason) {
        var command = "parvi consumers " + consumer;
        if (Purger.isName(consumer))
            return "Its data stays until that consumer has continued. To purge it now, and never deliver what is left: "
                    + command + " --force " + name() + ".";
        if (ProcessWorker.isNameOf(consumer, EntityName.parse(name()).type())) return HoldAdvice.of(reason, name());
        if (reason == HoldReason.CODE_DIFFERS)
            return "The later events wait. Restore the earlier code, or send the new commands in addition to the earlier ones: "
                    + command + " --force " + name() + ". Or send nothing more with --skip.";
        return "The later events wait. Correct the cause, then repeat it: " + command + " --retry " + name()
                + ". Or leave it out with --skip.";
    }

    private void check(ScheduledCommand command) {
        // The timer of an alarm is only a hint, and may show an earlier time.
        if (isLate(command.getTime()) && !command.getMethod().equals(EntityType.ALARM))
            find(
                            ConditionKind.COMMAND_LATE,
                            "The command " + command.getMethod() + " to " + command.getEntity() + ", which "
                                    + command.getConsumer() + " has scheduled for "
                                    + Timestamps.toString(command.getTime())
                                    + ", has no outcome.")
                    .setRemedy(
                            "It waits for the earlier events, and is repeated until it has one. Look at its receiver with parvi explain "
                                    + command.getEntity() + ", and at the consumer with parvi consumers "
                                    + command.getConsumer() + ".");
    }

    private static boolean isLate(Timestamp time) {
        return System.currentTimeMillis() - Timestamps.toMillis(time) > LATE_MILLIS;
    }

    private Condition.Builder find(ConditionKind kind, String what) {
        findings.add(kind.of(name(), what));
        return findings.getLast();
    }

    private String name() {
        return new EntityName(known.getEntityType(), known.getEntityId()).text();
    }

    /** Returns the mean time. Returns zero for one or two commands, because they may have been the first on a cold node. */
    private static double mean(List<CommandView> commands, Function<CommandView, Duration> time) {
        if (commands.size() < MEAN_OF_MIN) return 0;
        return commands.stream()
                .mapToDouble(command -> seconds(time.apply(command)))
                .average()
                .orElse(0);
    }

    private static double seconds(Duration time) {
        return Durations.toNanos(time) / 1e9;
    }
}
