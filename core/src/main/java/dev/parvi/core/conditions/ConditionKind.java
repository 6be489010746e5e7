package dev.parvi.core.conditions;

import static dev.parvi.protobuf.Condition.Severity.CRITICAL;
import static dev.parvi.protobuf.Condition.Severity.NOTICE;
import static dev.parvi.protobuf.Condition.Severity.WARNING;

import dev.parvi.protobuf.Condition;
import java.util.Locale;

/**
 * Declares each condition except the risks, which are in {@link dev.parvi.persistence.RiskKind}. {@code docs/reference/conditions.md} is generated from these
 * declarations. Scripts and alerts select conditions by their {@link #text}, so the names must not change.
 */
public enum ConditionKind {
    OTHER_MEMBERS(
            CRITICAL,
            "the [roster](../cluster.md#one-cluster-and-one-owner) lists a node that is lost or belongs to a second cluster",
            "This node loads no entity meanwhile. If it lasts longer than a failover, check that the store accepts writes, and look for a second cluster."),
    STORE_SILENT(
            CRITICAL,
            "a node cannot read the store in time",
            "Look at the store and its log, and at the network between the node and the store."),
    STALLED_STORE(
            CRITICAL,
            "a transaction of a node has been running for more than 5 s, and other writes wait for it",
            "Check the disk of SQLite, or whether the database server is reachable and not locked by another client. If /alive of only one node returns 503, restart that node."),
    FAILING_WRITES(
            CRITICAL,
            "the latest writes of a node have failed, within the last minute",
            "The log of the node has the reason, such as a full disk. No acknowledged command is lost, and nothing needs repair afterwards."),
    UNSERVED_TYPE(
            CRITICAL,
            "the oldest node lacks a type that another node has, so requests for that type wait",
            "Complete the rolling update. If the oldest node runs another service, give each service its own data folder and store."),
    STOPPED_CONSUMER(
            CRITICAL,
            "after a restore or an import, a consumer has no position [from which to continue](../restore.md#consumers-after-a-restore)",
            "Choose where it continues with parvi consumers NAME --reset first, which also delivers skipped events again, or --reset end."),
    WAITING_ALARMS(
            CRITICAL,
            "after an import, the [alarms](../entities.md#an-alarm) of a type wait for their release",
            "parvi consumers shows how many are overdue. Release them with parvi consumers TYPE.alarm --reset end."),
    SILENT_NODE(
            WARNING,
            "a member does not respond, and the cluster has not [removed](../cluster.md#when-a-node-is-lost) it yet",
            "Check the store, because an unavailable store delays the removal. If the node hangs, kill it: the other nodes then take over at once."),
    REMOVED_NODE(
            WARNING,
            "a node [was removed](../cluster.md#when-a-node-is-lost) for a fault, and none has taken its place",
            "Correct the cause, and keep restarting the node."),
    MISSING_NODES(
            WARNING,
            "the cluster has fewer nodes than contact points or `formation.nodes`",
            "Read the logs of the missing ones. If they were removed, change nodes or contact-points in parvi.node.formation."),
    UNREADY_NODE(
            WARNING,
            "a member is [not ready](alerts.md#parvinodenotready) for requests",
            "Wait if the node starts or stops. Otherwise read its log."),
    FAILING_TASK(
            WARNING,
            "a [background task](../monitoring.md#background-tasks) of a node fails",
            "Correct the cause; the task continues by itself. If it makes no progress although the store responds, take a thread dump with jstack, and restart the node."),
    BLOCKED_LOG(
            WARNING,
            "the [output of a node is blocked](../monitoring.md#a-log-that-blocks)",
            "Check the collector of the log."),
    DANGEROUS_CODE(
            WARNING,
            "the code for some entity [fills a heap or does not return](../cluster.md#code-that-blocks-or-fills-the-heap)",
            "The log of that node has the stack of code that does not return. Restarting the node stops and quarantines it."),
    QUARANTINED_CODE(
            WARNING,
            "the code for some entity does not run, because it [has endangered a node](../cluster.md#code-that-blocks-or-fills-the-heap)",
            "Correct the code. It runs again after the pause, or after parvi quarantine TYPE/ID --end."),
    QUARANTINED_HISTORY(
            WARNING,
            "a node has failed to rebuild an entity from its events within the last hour, and has not succeeded since",
            "Look at the events with parvi history TYPE/ID, and run a release whose code can apply them. If parvi verify finds damage, restore them. The next request tries again."),
    CONSUMER_FAILED(
            WARNING,
            "a consumer [cannot handle an event](../consumers.md#when-an-event-fails), so the later events of the same entity wait",
            "Correct the cause. The event is retried automatically, or at once with parvi consumers NAME --retry TYPE/ID. A rejected command stays rejected, so then handle the rejection in the code. Or leave the event out with --skip."),
    STUCK_CONSUMER(
            WARNING,
            "the oldest event that waits for a consumer has been the same for two minutes",
            "A long fan-out, or a step that waits for a limit, can be the cause. Otherwise look for a failing task or the risk held-feed, and for the name of the consumer in the logs. Restarting a node is safe."),
    HELD_PURGES(
            WARNING,
            "the [purge](../retention.md#the-purge) of deleted entities waits for longer than usual, so their data is still stored",
            "Let the consumer or backup that it names continue. parvi explain TYPE/ID says how to purge at once."),
    HELD_PROCESSES(
            WARNING,
            "processes are [held](../process-details.md#held-processes)",
            "parvi processes TYPE --held lists them. Correct the cause, and add --retry."),
    FAILING_STEPS(
            WARNING,
            "a [step](../processes.md#steps) or an undo has been failing for 10 s, or has asked for pauses for ten minutes, and will be tried again",
            "Check the system that the step calls. When it is back, each process continues with its next attempt, within five minutes."),
    HANGING_STEPS(
            WARNING,
            "attempts of a step [ignore their time limit](../process-details.md#rate-limits)",
            "Give the step's connections a time limit for reads. These attempts count for atOnce, and keep their threads, until their connections close or the node is restarted."),
    FULL_LIMIT(
            WARNING,
            "a step has waited for a [limit](../process-details.md#rate-limits) for ten minutes",
            "Check with parvi limits whether the limit is paused. If all places are taken and few steps start, the other system is slow or hangs. Otherwise raise the limit, as far as the other system allows."),
    UNSETTLED_EFFECTS(
            WARNING,
            "a process has left [effects that it has neither accepted nor undone](../process-details.md#unsettled-effects)",
            "parvi processes TYPE/ID shows the key of each effect. Look it up in the other system, and take the effect back there if it should not stand. For a signal, undo what its sender has done. Then run parvi processes TYPE/ID --settle."),
    FAILING_ALARMS(
            WARNING,
            "[alarms keep failing](../entities.md#an-alarm)",
            "Correct the cause; if alarm throws, the node of the entity logs the exception. Each alarm is tried again within a minute."),
    TWO_OWNERS(
            WARNING,
            "*in `parvi explain`:* two nodes have the entity in memory",
            "Nothing is lost: the store fences the outdated instance, which then stops. If both remain, check the network between them."),
    SHARD_WITHOUT_OWNER(
            WARNING,
            "*in `parvi explain`:* no node has the shard of the entity, and a member does not respond",
            "Its requests wait until that node answers, or is removed and others take its shards. If it is not coming back, end its process: a stopped node is replaced sooner than an unresponsive one."),
    SLOW_RECOVERY(
            WARNING,
            "*in `parvi explain`:* loading the entity takes more than 1 s",
            "Check the store: no other component is involved."),
    SLOW_CODE(
            WARNING,
            "*in `parvi explain`:* your code takes 0.1 s a command or more, or has been running for more than 1 s",
            "Blocking, I/O or a long computation does not belong in a command: do it beforehand, and send the result."),
    SLOW_LOOK_UP(
            WARNING,
            "*in `parvi explain`:* looking up an idempotency key takes 0.25 s or more",
            "Look at the store; or let entities remember more outcomes: parvi.sharding.outcomes-max."),
    SLOW_STORE(
            WARNING,
            "*in `parvi explain`:* storing events takes 0.25 s or more",
            "Compare with the other entities of the node (parvi top): if all are slow, look at the disk or the servers of the store."),
    HOT_ENTITY(
            WARNING,
            "*in `parvi explain`:* commands wait 0.05 s for their turn, or the entity gets half of its node's commands and over 100 a second",
            "An entity processes one command at a time: split it into several, or send fewer requests."),
    LARGE_STATE(
            WARNING,
            "*in `parvi explain`:* the state exceeds 1 MiB",
            "Each snapshot stores it and each move reads it: split it, or store large data elsewhere."),
    WRITE_FAILED(
            WARNING,
            "*in `parvi explain`:* a write of the entity has failed in the last ten minutes",
            "A refused write means that another node had written: check which node was removed at that time. Other failures come from the store."),
    COMMAND_LATE(
            WARNING,
            "a [scheduled command](../consumers.md#commands-at-a-time) has been failing for 15 s, or in `parvi explain` has had no outcome for 10 s",
            "It is repeated until it has an outcome, at least every five minutes. parvi explain TYPE/ID names its receiver, and the log has the reason."),
    CONSUMER_BEHIND(
            NOTICE,
            "an event has been waiting for a consumer for a minute, or in `parvi explain` for 10 s",
            "A consumer that is new or was reset catches up by itself. If events are stored faster than it handles them, make its code faster, or give it more workers."),
    PAUSED_CONSUMERS(
            NOTICE,
            "a restored store [waits to be resumed](../restore.md#the-pause), or no node runs [consumers](../consumers.md#pause)",
            "End the pause when its purpose is fulfilled."),
    UNLISTED_PROCESSES(
            NOTICE,
            "the index of a type of processes cannot be read, so its unsettled effects are not known",
            "Wait until the index is built."),
    STEP_GIVEN_UP(
            NOTICE,
            "a step has given up after its last attempt",
            "Check that the code has dealt with the failure. The timeline of the entity has the reason."),
    EVENT_SKIPPED(
            NOTICE,
            "an operator has skipped an event",
            "Its effects are missing, so make up for them by hand. The timeline of the event has the failure."),
    COMMAND_REJECTED(
            NOTICE,
            "an entity has rejected a command of a consumer or process",
            "This can be part of the business. Otherwise check that the code deals with the rejection."),
    EMPTY_ENTITY(
            NOTICE,
            "*in `parvi explain`:* the entity has no events, has expired, or was deleted",
            "If you expect events, check the spelling of the id.");

    private final Condition.Severity severity;
    private final String meaning;
    private final String remedy;

    ConditionKind(Condition.Severity severity, String meaning, String remedy) {
        this.severity = severity;
        this.meaning = meaning;
        this.remedy = remedy;
    }

    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns when the condition holds, as a clause in Markdown. */
    public String meaning() {
        return meaning;
    }

    /**
     * Returns a case of this condition, with the general remedy.
     *
     * @param what whole sentences
     */
    public Condition.Builder of(String subject, String what) {
        return Condition.newBuilder()
                .setName(text())
                .setSeverity(severity)
                .setSubject(subject)
                .setWhat(what)
                .setRemedy(remedy);
    }

    /** Returns a case whose subject is the node with this cluster address. */
    public Condition.Builder ofNode(String address, String what) {
        return of(Conditions.hostAndPort(address), what);
    }

    public boolean isKindOf(Condition condition) {
        return condition.getName().equals(text());
    }
}
