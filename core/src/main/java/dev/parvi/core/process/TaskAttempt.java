package dev.parvi.core.process;

import dev.parvi.core.delivery.Activity;
import dev.parvi.core.delivery.WorkerHost.AttemptEnd;
import dev.parvi.core.limits.HangingSteps;
import dev.parvi.core.limits.StepTicket;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.LimitUse;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessClaim;
import dev.parvi.protobuf.ProcessHold;
import dev.parvi.protobuf.ProcessProgress;
import dev.parvi.protobuf.ProcessReport;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Makes one attempt of a step that runs as a task. It waits until the attempt is due, queues for the step's limit, runs the code, and reports the end
 * to the process.
 *
 * <p>Before it asks the limit for a permit, it <i>claims</i> the step, which gives it the sole right to the next attempt, and checks the code by a
 * replay. A permit therefore lasts only as long as the code runs. All methods run as tasks of {@link TurnHost#after}.
 */
final class TaskAttempt implements StepTicket.Holder {
    /** A cancellation interrupts an attempt only after it has run this long. Most requests end within this time, and their outcome is then known. */
    private static final Duration UNINTERRUPTED_FOR = Duration.ofSeconds(2);

    /** How long a cancellation waits for code that ignores its interrupt. */
    private static final Duration STOPS_WITHIN = Duration.ofSeconds(10);

    private static final Duration WATCHED_EVERY = Duration.ofSeconds(1);
    private static final Duration REPORTED_WITHIN = Duration.ofMinutes(1);
    private static final Duration FAULT_PAUSE_MAX = Duration.ofMinutes(1);

    private final WorkerTasks worker;
    private final TurnHost host;
    private final String entity;
    private final int runs;
    private final ProcessCall listed;
    private Stage stage = Stage.WAITING;
    private ProcessClaim claim;
    private @Nullable StepTicket ticket;
    private TurnRunner.@Nullable Start start;
    private volatile @Nullable Running running;
    private Runnable cancelAlarm = () -> {};
    private Runnable interrupt = () -> {};
    private boolean isStopped;

    private enum Stage {
        /** Waits for its pause, in the queue of its limit, or for the attempt of another worker. It has no claim of its own. */
        WAITING,
        CLAIMING,
        READY,
        RUNNING,
        /** The end of the attempt is reported. The code of the step may still run. */
        OVER
    }

    private record Running(StepCode code, Activity activity, long begunAt) {}

    /** @param listed the step as {@link dev.parvi.process.journal.Tasks#forWorker} has it */
    TaskAttempt(WorkerTasks worker, String entity, ProcessProgress process, ProcessCall listed) {
        this.worker = worker;
        this.host = worker.host();
        this.entity = entity;
        this.runs = process.getRuns();
        this.listed = listed;
        var task = listed.getTask();
        this.claim = task.getClaim();
        // The step has failed before, but perhaps before a restart or on another node, so the observer may not know of
        // it. The next attempt may be minutes away, so the failure is reported again here.
        if (listed.getAttempts() > 0)
            host.observer().onAttemptEnded(entity, listed.getPlace(), listed.getName(), AttemptEnd.FAILED);
        if (task.hasClaim()) {
            var until = host.tick().after(REPORTED_WITHIN.plusMillis(task.getTimeoutMillis()));
            after(Duration.ZERO, () -> watch(until));
        } else if (task.getDueMillis() > process.getTimeMillis())
            after(Duration.ofMillis(task.getDueMillis() - process.getTimeMillis()), this::enqueue);
        else enqueue();
    }

    /**
     * Watches the claim of another attempt, and reports that attempt as interrupted if its node is gone or {@code until} has passed. A live node
     * reports the end of its claim itself, so {@code until} matters only if a failover of the database has lost that report.
     */
    private void watch(long until) {
        if (host.limits().isGone(claim.getNode()) || host.tick().uptime() >= until)
            finish(report(ProcessReport.Kind.INTERRUPTED));
        else after(WATCHED_EVERY, () -> watch(until));
    }

    /**
     * Queues the step for its limit. Steps that declare no limit share a default limit, which is named after their worker and sets no maximum. Steps
     * with a long timeout could occupy all threads of that default limit, so they share a second default limit instead.
     */
    private void enqueue() {
        if (host.quarantine(worker.process().name(), entity) != null || hangsTooOften()) {
            after(WATCHED_EVERY, this::enqueue);
            return;
        }
        var task = listed.getTask();
        var shared = worker.process().name() + (task.getTimeoutMillis() > Retry.TIMEOUT_MAX.toMillis() ? "-long" : "");
        var limit = task.hasLimit()
                ? task.getLimit()
                : LimitUse.newBuilder().setName(shared).build();
        ticket = host.limits().enqueue(limit, task.getSinceMillis(), this);
    }

    private boolean hangsTooOften() {
        return HangingSteps.OF_PROCESS.isFull(
                new HangingSteps.Step(worker.process().type().name(), listed.getName()));
    }

    /**
     * Compares the step with what the process now has at its place, and gives up the attempt if it is outdated or cancelled. Returns false if this
     * object has nothing more to do.
     */
    boolean update(int currentRuns, @Nullable ProcessCall now) {
        if (stage == Stage.WAITING) return currentRuns == runs && now != null && listed.equals(now) || withdraw();
        var task = now == null || currentRuns != runs ? null : now.getTask();
        if (task == null
                || task.getStops()
                || task.getClaims() >= claim.getNumber() && !task.getClaim().equals(claim)) stop();
        return true;
    }

    /** Gives up an attempt that has not begun. Returns false if this object has nothing more to do. */
    boolean withdraw() {
        if (stage == Stage.WAITING) {
            cancelAlarm.run();
            closeTicket();
        } else if (stage != Stage.RUNNING) stop();
        return stage != Stage.WAITING;
    }

    boolean isClaimed() {
        return claim.getNumber() > 0;
    }

    private void stop() {
        if (isStopped) return;
        isStopped = true;
        if (stage == Stage.READY) release(report(ProcessReport.Kind.UNUSED));
        else if (stage == Stage.RUNNING && running != null) interruptSoon(running);
    }

    @Override
    public void onNext(StepTicket next) {
        if (hangsTooOften()) {
            closeTicket();
            enqueue();
            return;
        }
        stage = Stage.CLAIMING;
        claim = ProcessClaim.newBuilder()
                .setNode(host.nodeId())
                .setRunner(host.limits().nextId())
                .setNumber(listed.getTask().getClaims() + 1)
                .build();
        var shared = worker.checked(entity).flatMap(checked -> checked.with(listed, claim));
        var unused = send(report(ProcessReport.Kind.CLAIM))
                .thenComposeAsync(
                        revision -> {
                            if (revision == 0) return CompletableFuture.completedFuture(Optional.<CheckedTasks>empty());
                            if (shared.isPresent()) return CompletableFuture.completedFuture(shared);
                            return TaskReplay.check(worker.startAt(entity, revision), listed.getPlace())
                                    .thenApply(Optional::of);
                        },
                        host::run)
                .whenCompleteAsync(
                        (checked, failure) -> {
                            if (failure != null) onUnreached(Failures.cause(failure));
                            else if (isStopped || checked.isEmpty()) release(report(ProcessReport.Kind.UNUSED));
                            else onChecked(checked.get(), next);
                        },
                        worker);
    }

    private void onChecked(CheckedTasks checked, StepTicket next) {
        start = checked.start();
        worker.share(entity, checked);
        var policy =
                ProcessSteps.policyOf(Objects.requireNonNull(checked.policies().get(listed.getPlace())));
        var task = listed.getTask();
        stage = Stage.READY;
        if (policy.getLimit().getName().equals(task.getLimit().getName())
                && policy.getTimeoutMillis() <= task.getTimeoutMillis()) next.ready();
        else release(report(ProcessReport.Kind.UNUSED).setPolicy(policy));
    }

    private void onUnreached(Throwable failure) {
        if (!(failure instanceof Rejection || failure instanceof StepFailed))
            host.observer()
                    .onAttemptFailed(
                            "a step of " + entity + " cannot begin, because its replay fails: " + failure, null, false);
        release(withFault(ProcessReport.Kind.UNUSED, failure));
    }

    @Override
    public void onGranted(StepTicket permit) {
        stage = Stage.RUNNING;
        var claimed = Objects.requireNonNull(start);
        interrupt = host.runIsolated(() -> {
            var unused = TaskReplay.run(claimed, listed.getPlace(), code -> run(code, claimed, permit))
                    .whenCompleteAsync(
                            (code, failure) -> {
                                if (running == null) onUnreached(Failures.cause(failure));
                            },
                            worker);
        });
    }

    /** Runs on the thread of the step. */
    private void run(StepCode code, TurnRunner.Start claimed, StepTicket permit) {
        var delivery = host.observer().onDelivery(claimed.event());
        var begun =
                new Running(code, delivery.step(code.step().name()), host.tick().uptime());
        var returned = new CompletableFuture<ProcessCall>();
        running = begun;
        worker.execute(() -> onBegun(begun, returned));
        permit.begin();
        begun.activity.run(() -> JournalEffects.complete(returned, code::run));
        JournalEffects.end(begun.activity, returned);
        delivery.end(null);
    }

    private void onBegun(Running begun, CompletableFuture<ProcessCall> returned) {
        var timeout = begun.code.step().retry().timeout();
        var length = host.lengthOf(begun.code.step().name());
        var ended = length.isZero() ? returned : new CompletableFuture<ProcessCall>();
        if (!length.isZero()) {
            host.after(length, () -> JournalEffects.complete(ended, () -> Failures.await(returned)));
            interrupt = () -> ended.completeExceptionally(new InterruptedException());
        }
        var unused = ended.whenCompleteAsync((outcome, failure) -> onReturned(begun, outcome, failure), worker);
        if (isStopped) interruptSoon(begun);
        else
            after(timeout, () -> {
                if (ended.isDone()) return;
                finish(begun.code.end(StepCode.timedOut(timeout)));
                begun.code.interrupt(interrupt);
            });
    }

    private void interruptSoon(Running begun) {
        after(
                Duration.ofMillis(Math.max(
                        0,
                        begun.begunAt
                                + UNINTERRUPTED_FOR.toMillis()
                                - host.tick().uptime())),
                () -> {
                    after(
                            STOPS_WITHIN,
                            () -> finish(report(ProcessReport.Kind.INTERRUPTED)
                                    .setProgress(begun.code.progress().end())));
                    begun.code.interrupt(interrupt);
                });
    }

    /**
     * Reports the end of the step's code. After a cancellation or the time limit, the interrupt may have caused a failure, so only a result counts
     * then.
     */
    private void onReturned(Running begun, @Nullable ProcessCall outcome, @Nullable Throwable failure) {
        var code = begun.code;
        if (listed.getTask().hasLimit()) code.retryAfter().ifPresent(Objects.requireNonNull(ticket)::pauseLimit);
        var hasResult = outcome != null && outcome.hasValue();
        if (stage == Stage.OVER) {
            // The next attempt may be waiting for this permit, and a late result makes that attempt needless. So the
            // permit is released only after the result is reported.
            var unused = (outcome != null && hasResult
                            ? code.reportLate(outcome, begun.activity)
                                    .thenComposeAsync(revision -> worker.refresh(entity, revision), worker)
                            : Futures.done())
                    .thenRun(this::closeTicket);
        } else if (outcome != null && (hasResult || !isStopped)) release(code.end(outcome));
        else if (failure == null || isStopped)
            release(report(ProcessReport.Kind.INTERRUPTED)
                    .setProgress(code.progress().end()));
        else {
            var cause = Failures.cause(
                    failure instanceof Stop stop ? Objects.requireNonNullElse(stop.getCause(), stop) : failure);
            if (!host.isEnding())
                host.observer()
                        .onAttemptFailed(
                                code + " does not count, and holds its process when that waits for it: " + cause,
                                cause,
                                false);
            release(withFault(ProcessReport.Kind.INTERRUPTED, cause)
                    .setProgress(code.progress().end()));
        }
    }

    private ProcessReport.Builder withFault(ProcessReport.Kind kind, Throwable failure) {
        return report(kind)
                .setFault(ProcessHold.newBuilder()
                        .setReason(Withheld.reasonOf(failure))
                        .setFinalMessage(Positions.failureOf(failure)))
                .setPauseMillis(RetryPolicy.pause(claim.getNumber(), TaskCommands.FAILURE_PAUSE, FAULT_PAUSE_MAX)
                        .toMillis());
    }

    private ProcessReport.Builder report(ProcessReport.Kind kind) {
        return ProcessReport.newBuilder()
                .setKind(kind)
                .setRuns(runs)
                .setPlace(listed.getPlace())
                .setIdentity(listed.getDigest())
                .setClaim(claim);
    }

    private void release(ProcessReport.Builder report) {
        closeTicket();
        finish(report);
    }

    private void finish(ProcessReport.Builder report) {
        if (ticket != null) ticket.abandon();
        stage = Stage.OVER;
        cancelAlarm.run();
        var unused =
                send(report).thenAcceptAsync(revision -> worker.onOver(entity, listed.getPlace(), revision), worker);
    }

    private CompletableFuture<Long> send(ProcessReport.Builder report) {
        return TaskCommands.send(
                host,
                worker.command(entity, ".Attempt", report.build())
                        .withTrace(listed.getTask().getTrace()));
    }

    private void closeTicket() {
        if (ticket != null) ticket.close();
    }

    private void after(Duration pause, Runnable task) {
        cancelAlarm.run();
        cancelAlarm = host.after(pause, task);
    }
}
