package dev.parvi.core.delivery;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.parvi.core.limits.StepTicket;
import dev.parvi.core.lists.ListPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.time.Moment;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.RefusedCommand;
import dev.parvi.protobuf.StepResult;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands of one delivery until they have outcomes. If a command differs from what an earlier delivery has sent, the delivery ends before
 * that command takes effect. Commands for the same entity are numbered, and the number is part of the key. If changed code inserts a command, the
 * later commands get other numbers than before, and could take effect twice. Only the receiver notices that the inserted command differs. So the
 * commands for one entity are sent one after the other, each after the previous outcome. A step ({@link StepRun}) is recorded and compared like a
 * command.
 *
 * <p>The methods of {@link DeliveryClient} are thread-safe. Only the worker calls the other methods.
 */
public final class CommandSender implements DeliveryClient {
    /**
     * The consumer's code may send its commands in another order than in an earlier delivery. A new command therefore waits this long for the code to
     * repeat the recorded commands, before it counts as a difference.
     */
    private static final Duration REORDERING_MAX = Duration.ofSeconds(10);

    private final WorkerHost host;
    private final Activity activity;
    private final DeliveryContext context;
    private final ActionLog actions;
    private final RecordedAnswers answers;
    private final PastStates states;
    private final DeliveryPlan plan;
    private final EntityCall.Scope scope;
    private final Queue<EntityCall> arrived = new ConcurrentLinkedQueue<>();
    private final Queue<StepRun> runs = new ConcurrentLinkedQueue<>();
    private final Queue<ListRead> lists = new ConcurrentLinkedQueue<>();
    private final Queue<Marker> markers = new ConcurrentLinkedQueue<>();
    private final ListPages pages = new ListPages();
    private final Queue<Runnable> reports = new ConcurrentLinkedQueue<>();
    private final Map<String, ArrayDeque<EntityCall>> byReceiver = new LinkedHashMap<>();

    private @Nullable StepTicket permit;
    private String lastProblem = "";
    private long differsAt = Moment.NEVER;
    private boolean isStalled;
    private volatile boolean isClosed;
    private volatile boolean isOutdated;
    private volatile boolean waitsElsewhere;
    private volatile CompletableFuture<Void> news = Futures.done();

    /** The failure with which the delivery ends as soon as its running steps have ended, or null. */
    private @Nullable RuntimeException failed;

    /**
     * @param earlierRejections the rejections that earlier deliveries have got, by idempotency key. Their receivers have not stored them, so the
     *     worker's position keeps them.
     */
    public CommandSender(
            WorkerHost host,
            EventConsumer<?> consumer,
            Logs.Entry event,
            PastStates states,
            Map<String, RefusedCommand> earlierRejections) {
        this.host = host;
        this.activity = host.observer().onDelivery(event);
        this.context = new DeliveryContext(consumer, event, this, host.idBytesMax(), activity);
        this.actions = new ActionLog(host, consumer.name(), context);
        this.answers = new RecordedAnswers(actions);
        this.states = states;
        this.plan = new DeliveryPlan(context, actions, answers);
        this.scope = new EntityCall.Scope(host, context, actions, answers, plan, earlierRejections);
    }

    /** Lets queries and lists get new answers in place of the recorded ones. */
    public void askAgain() {
        answers.replaceRecorded();
    }

    /** Gives the delivery the permit that one of its steps has waited for. */
    public void permit(@Nullable StepTicket granted) {
        permit = granted;
    }

    private @Nullable StepTicket takePermit() {
        var taken = permit;
        permit = null;
        return taken;
    }

    public Activity activity() {
        return activity;
    }

    /** Runs code of the consumer on another thread. Running the returned task interrupts the code. */
    Runnable run(Runnable code) {
        return host.run(() -> activity.run(code));
    }

    public DeliveryContext context() {
        return context;
    }

    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        var added = new EntityCall(scope, command);
        arrived.add(added);
        host.wake();
        return added.answer();
    }

    @Override
    public CompletableFuture<ListQuery.Page> list(ListQuery.Request request) {
        var added = new ListRead(request, pages, this::run);
        lists.add(added);
        host.wake();
        return added.page();
    }

    @Override
    public StepResult resultOf(DurableStep<?> step) {
        var added = new StepRun(host, activity, actions, step, answers.count());
        runs.add(added);
        host.wake();
        if (isClosed && !added.result().isDone()) throw DeliveryContext.ended();
        return Failures.await(added.result());
    }

    private record Marker(String name, CompletableFuture<Boolean> answer) {}

    @Override
    public boolean isAfter(String marker) {
        var added = new Marker(marker, new CompletableFuture<>());
        markers.add(added);
        host.wake();
        if (isClosed) throw DeliveryContext.ended();
        return Failures.await(added.answer);
    }

    /**
     * Answers a call of {@link #isAfter}, or returns false if the call must wait. The answer depends on whether this delivery has repeated all
     * recorded actions. A command counts as repeated only when it has its outcome, so the call waits for the commands that were sent before it.
     */
    private boolean isAnswered(Marker marker) {
        if (!actions.isReady() || plan.isRepeating() && !byReceiver.isEmpty()) return false;
        var isRecorded = !actions.resultsOf(marker.name).isEmpty();
        var isAfter = isRecorded || !plan.isRepeating();
        if (isAfter && !isRecorded)
            answers.onGiven(StepResult.newBuilder().setName(marker.name).setValue(ByteString.EMPTY));
        run(() -> marker.answer.complete(isAfter));
        return true;
    }

    /** Returns whether the entity has stored an event of this kind after the delivered one. Blocks. */
    public boolean isFollowedBy(Predicate<Logs.Entry> kind) {
        return states.isFollowedBy(context.stored(), kind);
    }

    public WorkerHost workerHost() {
        return host;
    }

    /** Returns the state of the entity after the event at this place. The place must not be before the delivered event. Blocks. */
    public Message stateAt(long place) {
        return place == context.stored().revision()
                ? state()
                : states.at(context.stored().log(), place);
    }

    /** Returns a future that completes when the worker sees a later event of the entity, or no longer needs the delivery. Thread-safe. */
    public CompletableFuture<Void> news() {
        var next = new CompletableFuture<Void>();
        news = next;
        return next;
    }

    void onNews(boolean outdates) {
        if (outdates) isOutdated = true;
        news.complete(null);
    }

    public boolean isOutdated() {
        return isOutdated;
    }

    /** Sets whether the delivery only waits for work elsewhere, and so does not count against the worker's limit of deliveries. Thread-safe. */
    public void setWaitsElsewhere(boolean waitsElsewhere) {
        this.waitsElsewhere = waitsElsewhere;
        if (waitsElsewhere) host.wake();
    }

    @Override
    public Message state() {
        return states.after(context.stored());
    }

    @Override
    public boolean followsRemovedEvents() {
        return states.followsRemoved(context.stored());
    }

    /**
     * Queues the report of a rejection until the delivery ends. The report says whether the consumer has called {@code await}, which is known only
     * then. Thread-safe.
     */
    void onRejected(EntityCommand command, Rejection rejection) {
        reports.add(() -> host.observer().onRejected(command, rejection, context.hasAwaited()));
    }

    /** Continues the commands, lists and steps. Returns when this method must be called again. Throws if the delivery must fail. */
    long advance(Moment now) {
        actions.at(now);
        var failure = failed;
        if (failure == null)
            try {
                return advanceAll(now);
            } catch (RuntimeException thrown) {
                if (runs.stream().noneMatch(StepRun::hasStarted)) throw thrown;
                context.fail(thrown);
                failure = thrown;
                failed = thrown;
            }
        // The delivery fails only after its running steps have stored their results. Otherwise each delivery would call
        // the other system again.
        runs.removeIf(run -> run.hasStarted() && run.hasEnded(context, now));
        var started = runs.stream().filter(StepRun::hasStarted).toList();
        if (started.isEmpty()) throw failure;
        return started.stream().mapToLong(StepRun::endsAt).min().orElseThrow();
    }

    private long advanceAll(Moment now) {
        for (var next = arrived.poll(); next != null; next = arrived.poll())
            byReceiver
                    .computeIfAbsent(next.command().entity(), first -> new ArrayDeque<>(1))
                    .add(next);
        for (var queue : byReceiver.values()) if (isAnswered(queue.getFirst(), now)) queue.removeFirst();
        byReceiver.values().removeIf(Queue::isEmpty);
        lists.removeIf(list -> list.hasEnded(host, context.stored(), actions, answers));
        runs.removeIf(run -> run.hasEnded(context, now));
        markers.removeIf(this::isAnswered);
        var next = Moment.NEVER;
        var unplanned = new ArrayList<Intent>();
        var isSending = !lists.isEmpty();
        isStalled = !byReceiver.isEmpty() && lists.isEmpty() && runs.isEmpty();
        for (var run : runs) {
            if (run.needsAttempt(context.isForced()))
                if (!plan.contains(run.intent())) unplanned.add(run.intent());
                else if (run.isAdmitted(permit)) run.start(run.isLimited() ? takePermit() : null, now);
            next = Math.min(next, run.endsAt());
            isSending |= run.hasStarted();
        }
        for (var queue : byReceiver.values()) {
            var first = queue.getFirst();
            var intent = first.isDue(now) && actions.isReady()
                    ? first.start(now, byReceiver.size() == 1 && runs.isEmpty() && lists.isEmpty())
                    : null;
            if (intent != null) unplanned.add(intent);
            next = Math.min(next, first.pausedUntil(now));
            isSending |= first.hasStarted();
            isStalled &= first.hasFailedAttempt() || intent != null && differsAt != Moment.NEVER;
        }
        if (unplanned.isEmpty() || plan.add(unplanned) || isSending) differsAt = Moment.NEVER;
        else if (differsAt == Moment.NEVER) differsAt = now.after(REORDERING_MAX);
        else if (differsAt <= now.uptime()) throw plan.differs(unplanned.get(0).description());
        return Math.min(next, differsAt);
    }

    private boolean isAnswered(EntityCall call, Moment now) {
        var outcome = call.outcome(now);
        if (!call.problem().isEmpty()) lastProblem = call.problem();
        if (outcome == null) return false;
        if (outcome instanceof Rejection rejection && !call.command().method().isQuery())
            onRejected(call.command(), rejection);
        run(() -> call.answer().complete(outcome));
        return true;
    }

    /** Returns whether all that the completed delivery has done is recorded. Throws if the delivery differs from an earlier delivery. */
    boolean isRecorded() {
        return plan.isComplete();
    }

    /** Returns whether the delivery has no command, list, step or marker under way. */
    boolean isIdle() {
        return byReceiver.isEmpty() && arrived.isEmpty() && runs.isEmpty() && lists.isEmpty() && markers.isEmpty();
    }

    /** See {@link Delivery#isStalled}. */
    boolean isStalled(Set<String> slowReceivers) {
        if (waitsElsewhere || !isStalled) return waitsElsewhere;
        var before = slowReceivers.size();
        byReceiver.forEach((receiver, calls) -> {
            if (calls.getFirst().isSlow()) slowReceivers.add(receiver);
        });
        return slowReceivers.size() == before;
    }

    /** Returns why the last attempt got no outcome, or an empty string. */
    String lastProblem() {
        return lastProblem;
    }

    /** Closes the sender after the delivery has ended. After a failure, also fails the commands, lists and steps that have no result yet. */
    void close(@Nullable Throwable failure) {
        for (var report = reports.poll(); report != null; report = reports.poll()) activity.run(report);
        isClosed = true;
        Optional.ofNullable(takePermit()).ifPresent(StepTicket::close);
        if (failure == null) return;
        for (var run = runs.poll(); run != null; run = runs.poll()) run.close(failure);
        var open = new ArrayList<CompletableFuture<?>>();
        byReceiver.values().forEach(queue -> queue.forEach(each -> open.add(each.answer())));
        for (var next = arrived.poll(); next != null; next = arrived.poll()) open.add(next.answer());
        for (var list = lists.poll(); list != null; list = lists.poll()) open.add(list.page());
        for (var marker = markers.poll(); marker != null; marker = markers.poll()) open.add(marker.answer);
        byReceiver.clear();
        if (!open.isEmpty()) run(() -> open.forEach(each -> each.completeExceptionally(failure)));
    }
}
