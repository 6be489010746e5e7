package dev.parvi.core.delivery;

import dev.parvi.core.logs.LogAppend;
import dev.parvi.core.logs.RemovalReason;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.positions.HandledEventMarks;
import dev.parvi.core.positions.Withheld;
import dev.parvi.core.time.Moment;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeKinds;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.protobuf.PlannedStep;
import dev.parvi.protobuf.RefusedCommand;
import dev.parvi.protobuf.StepResult;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One command or query of a delivery, which is sent until it has an outcome. Not thread-safe. */
final class EntityCall {
    /**
     * What the calls of one delivery share.
     *
     * @param earlierRejections the rejections that earlier deliveries have got, by idempotency key. Their receivers have not stored them, so the
     *     worker's position keeps them.
     */
    record Scope(
            WorkerHost host,
            DeliveryContext context,
            ActionLog actions,
            RecordedAnswers answers,
            DeliveryPlan plan,
            Map<String, RefusedCommand> earlierRejections) {}

    /**
     * An unavailable receiver refuses a command within this time. An attempt that takes longer to fail has probably waited in a queue, and counts as
     * slow.
     */
    private static final Duration REFUSAL_MAX = Duration.ofMillis(500);

    private final Scope scope;
    private final DeliveryContext context;
    private final CompletableFuture<CommandOutcome> answer = new CompletableFuture<>();
    private final int answersBefore;
    private EntityCommand command;
    private @Nullable CompletableFuture<CommandOutcome> attempt;
    /** After the key has expired, the read that determines whether the command was executed or is only late. */
    private @Nullable CompletableFuture<HandledEventMarks.Verdict> expiry;

    private int attempts;
    private long retryAt;
    private long slowAt;
    private boolean isSlow;
    private String problem = "";

    /** The keys that {@link #tryNextNumber} has given the command so far. Empty if the command keeps its original key. */
    private final Set<String> tried = new HashSet<>(0);

    /** The name under which the answer to a query is recorded, once it is asked. */
    private String question = "";

    private boolean isAnswerRecorded;

    /**
     * Until this uptime, an attempt may <i>carry</i> its action, which is its entry for the {@link ActionLog}: the receiver then stores the entry
     * together with the outcome. Operators see a waiting command only when its action is stored, so after this uptime the sender stores the action
     * first.
     */
    private long carriesUntil;

    private boolean isCarrying;

    /** The outcome of an attempt that has carried its action. It counts when the action is known to be stored. */
    private @Nullable CommandOutcome early;

    EntityCall(Scope scope, EntityCommand command) {
        this.scope = scope;
        this.context = scope.context;
        this.answersBefore = scope.answers.count();
        this.command = command;
        var mayCarryAction =
                scope.host.carriesActions() && command.request().getSerializedSize() <= ActionLog.CARRIED_BYTES_MAX;
        this.carriesUntil = mayCarryAction ? Moment.NEVER : 0;
    }

    CompletableFuture<CommandOutcome> answer() {
        return answer;
    }

    EntityCommand command() {
        return command;
    }

    boolean isDue(Moment now) {
        return attempt == null && expiry == null && retryAt <= now.uptime();
    }

    /** Returns the uptime at which the pause after a failed attempt ends, if there is one. */
    long pausedUntil(Moment now) {
        return attempt == null && retryAt > now.uptime() ? retryAt : Moment.NEVER;
    }

    boolean hasStarted() {
        return attempt != null || attempts > 0;
    }

    boolean hasFailedAttempt() {
        return attempts > (attempt == null ? 0 : 1);
    }

    /** Returns whether the last failed attempt took long, so that the receiver may still work on it. */
    boolean isSlow() {
        return isSlow;
    }

    /** Returns why the last attempt got no outcome, or an empty string. */
    String problem() {
        return problem;
    }

    /**
     * Starts an attempt and returns null. If something must be recorded first, starts nothing and returns the intent to record. The log of actions
     * must be ready.
     *
     * @param isAlone whether nothing else in the delivery needs the log. An attempt that carries its action blocks the log, so only such a command
     *     may carry it
     */
    @Nullable
    Intent start(Moment now, boolean isAlone) {
        if (command.method().isQuery()) {
            ask(now);
            return null;
        }
        if (tried.isEmpty()
                && attempts == 0
                && context.hasDerivedKey(command)
                && (context.isForced() || scope.actions.isRenumbered())) tryNextNumber();
        var intent = new Intent(
                action(),
                answersBefore,
                describe(),
                isAlone && now.uptime() < carriesUntil ? append -> carry(append, now) : null);
        if (!scope.plan.contains(intent)) return intent;
        send(now);
        return null;
    }

    private CompletableFuture<Boolean> carry(LogAppend action, Moment now) {
        isCarrying = true;
        carriesUntil = Math.min(carriesUntil, now.after(RetryPolicy.ATTEMPT_MAX));
        return send(command.withStep(action.toStep()), now).handle((outcome, failure) -> isNew(outcome));
    }

    /**
     * Returns whether the command has completed and the reply is not a replay. Only such an outcome shows that the receiver has decided the command
     * in this attempt, and so has stored the carried action.
     */
    private static boolean isNew(@Nullable CommandOutcome outcome) {
        return outcome instanceof CommandOutcome.Completed completed && !completed.replayed();
    }

    /**
     * Takes the result of an attempt that has carried its action. Returns false if the action must first be stored separately.
     *
     * <p>An attempt without an outcome may still be under way in the receiver. If the sender stored the action separately meanwhile, the receiver's
     * append would fail, and the receiver would restart. So after such an attempt, the next attempt carries the action again.
     */
    private boolean onCarried(CommandOutcome outcome) {
        isCarrying = false;
        if (isNew(outcome) || outcome instanceof NotServing || outcome instanceof OutcomeUnknown) return true;
        carriesUntil = 0;
        attempts--;
        if (RetryPolicy.of(command, outcome) != RetryPolicy.Verdict.RETRY) early = outcome;
        return false;
    }

    /**
     * Gives the command the next key to try. After an operator has forced the event, the commands may have another order than before. A command
     * therefore tries the recorded keys for its receiver in the order in which they were first sent, and then new keys. The receiver rejects a key
     * that a different command has used. In this order, the keys with outcomes come before the unused keys, so an unchanged command finds its earlier
     * outcome.
     */
    private void tryNextNumber() {
        var receiver = command.entity();
        var recorded = scope.actions.recordedFor(receiver).stream()
                .filter(action -> action.getName().matches("/\\d+/"))
                .map(PlannedStep::getName);
        var withoutKey = command.withKey("", false);
        command = Stream.concat(recorded, Stream.iterate(0, n -> n + 1).map(n -> "/" + n + "/"))
                .map(number -> context.numbered(withoutKey, number))
                .filter(each -> !scope.plan.isTaken(each.idempotencyKey()) && tried.add(each.idempotencyKey()))
                .findFirst()
                .orElseThrow();
        attempts = 0;
        early = null;
    }

    private PlannedStep action() {
        var key = command.idempotencyKey();
        var origin = context.origin().name();
        var start = origin.length();
        var end = key.length() - command.entity().length();
        var name = start < end && key.startsWith(origin) && key.endsWith(command.entity())
                ? key.substring(start, end)
                : key;
        return PlannedStep.newBuilder()
                .setReceiver(command.entity())
                .setName(name)
                .build();
    }

    /**
     * Gets the answer to a query. The answer is normally recorded in the log of actions. If the data of the receiver can be removed, such a copy
     * would outlive the removal. The receiver then stores the reply itself under a key of this delivery, and the log records only that key.
     */
    private void ask(Moment now) {
        if (question.isEmpty()) {
            question = scope.answers.nameOf(command);
            var recorded = scope.answers.recorded(question);
            isAnswerRecorded = recorded != null;
            // The log has an entry for the answer, but without content. The answer was recorded when the receiver's
            // data could not be removed yet, and a later removal has erased it. The query is therefore asked again. The
            // new answer may differ, so it must not lead to other actions.
            if (recorded != null && recorded.getResultCase() == StepResult.ResultCase.RESULT_NOT_SET) {
                scope.plan.onExpired();
                send(now);
                return;
            }
            if (recorded != null && recorded.hasReply()) {
                attempt = scope.host.watch(
                        CompletableFuture.completedFuture(CommandPipeline.recorded(command, recorded.getReply())));
                return;
            }
            var key = recorded != null
                    ? recorded.getReplyKey()
                    : context.origin().name() + "/?" + question + "/" + now.millis();
            if (recorded != null || RemovalReason.anyAppliesTo(command.type()))
                command = context.keyed(command, key, "").withKeyTime(context.time());
        }
        send(now);
    }

    private void record(CommandOutcome outcome) {
        var result = StepResult.newBuilder().setName(question);
        if (command.hasFinalOutcome()) result.setReplyKey(command.idempotencyKey());
        else if (outcome instanceof CommandOutcome.Completed completed)
            result.setReply(OutcomeRecords.of(command, completed.reply(), completed.revision(), Instant.EPOCH));
        else result.setReply(OutcomeRecords.of(command, (Rejection) outcome, 0, Instant.EPOCH));
        if (result.hasReply()) result.setRepliedBy(command.type().name());
        scope.answers.onGiven(result);
    }

    private String describe() {
        return (command.method().isQuery() ? "a query " : "a command ")
                + command.method().name() + " for " + command.entity();
    }

    private void send(Moment now) {
        var unused = send(command, now);
    }

    private CompletableFuture<CommandOutcome> send(EntityCommand sent, Moment now) {
        attempts++;
        slowAt = now.after(REFUSAL_MAX);
        var earlier = scope.earlierRejections.get(command.idempotencyKey());
        var known = earlier == null
                ? early
                : Rejection.ofField(
                        Rejection.Code.valueOf(earlier.getCode()), earlier.getField(), earlier.getMessage());
        early = null;
        var deadline = Instant.ofEpochMilli(now.millis()).plus(RetryPolicy.ATTEMPT_MAX);
        attempt = scope.host.watch(
                known == null
                        ? scope.host.client().ask(sent.withDeadline(deadline))
                        : CompletableFuture.completedFuture(known));
        return attempt;
    }

    /**
     * Takes the result of an attempt that has ended. Returns the result if it is final; the caller then passes it to the consumer. Otherwise returns
     * null.
     */
    @Nullable
    CommandOutcome outcome(Moment now) {
        if (expiry != null && expiry.isDone()) onExpired(expiry, now);
        if (attempt == null || !attempt.isDone()) return null;
        var outcome = attempt.exceptionally(failure -> new OutcomeUnknown(failure.toString()))
                .join();
        attempt = null;
        if (isCarrying && !onCarried(outcome)) return null;
        if (HandledEventMarks.isExpired(outcome)) {
            expiry = scope.host.watch(HandledEventMarks.judge(scope.host.store(), command));
            return null;
        }
        if (OutcomeKinds.isMailboxFull(outcome)) throw Withheld.untilRoomIn(command.entity());
        var verdict = RetryPolicy.of(command, outcome);
        if (verdict == RetryPolicy.Verdict.FINAL) onOutcome(outcome);
        else if (verdict == RetryPolicy.Verdict.FAILED) onFailed((Rejection) outcome);
        else {
            problem = describe() + ": " + outcome;
            isSlow = now.uptime() >= slowAt;
            retryAt = now.after(RetryPolicy.pause(attempts));
        }
        return verdict == RetryPolicy.Verdict.FINAL ? outcome : null;
    }

    private void onExpired(CompletableFuture<HandledEventMarks.Verdict> judged, Moment now) {
        expiry = null;
        problem = describe() + ": its key has expired";
        if (judged.isCompletedExceptionally()) {
            retryAt = now.after(RetryPolicy.pause(attempts));
            return;
        }
        var verdict = judged.join();
        if (command.method().isQuery()) askAgain(verdict);
        else if (verdict.wasHandled()) throw scope.plan.handledBefore();
        // The verdict says only that no outcome was removed for this event. But several events may share a key that the
        // consumer has chosen, so the outcome may have been removed with another event. The command may therefore have
        // been executed.
        else if (!context.hasDerivedKey(command) && scope.actions.isMissing(action()) && !context.isForced())
            throw new Withheld(
                    "the key of " + describe() + " has expired, and an earlier delivery may have executed it");
        else command = verdict.later();
    }

    /**
     * Repeats a query whose key has expired, because a consumer that rebuilds a view needs an answer. If the recorded answer was removed, the new
     * answer may differ from it, and so must not lead to other actions.
     */
    private void askAgain(HandledEventMarks.Verdict verdict) {
        var isLost = isAnswerRecorded && verdict.wasHandled();
        if (isLost) scope.plan.onExpired();
        command = isLost ? command.withKey("", false) : verdict.later();
    }

    private void onOutcome(CommandOutcome outcome) {
        scope.plan.onOutcome(
                command, outcome, question.isEmpty() ? scope.actions.onRepeated(action()) : isAnswerRecorded);
        if (!question.isEmpty() && !isAnswerRecorded) record(outcome);
    }

    private void onFailed(Rejection rejection) {
        if (rejection.code() != Rejection.Code.KEY_REUSED)
            throw Rejection.of(rejection.code(), command.entity() + ": " + rejection.message());
        if (tried.isEmpty()) throw scope.plan.reusesKey(describe());
        tryNextNumber();
    }
}
