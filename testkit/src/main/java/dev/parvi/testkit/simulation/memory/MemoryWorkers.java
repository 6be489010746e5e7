package dev.parvi.testkit.simulation.memory;

import com.google.protobuf.Message;
import dev.parvi.core.delivery.Activity;
import dev.parvi.core.delivery.DeliveryContext;
import dev.parvi.core.delivery.EntityIds;
import dev.parvi.core.delivery.NextAttempt;
import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.limits.Limits;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.core.process.TurnHost;
import dev.parvi.core.schema.ConsumerCheck;
import dev.parvi.core.time.Moment;
import dev.parvi.core.timers.Schedule;
import dev.parvi.core.workers.Worker;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.process.DurableProcess;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.protobuf.DeclaredConsumer;
import dev.parvi.protobuf.HeldEntity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the workers of consumers on the thread of a test. Their uptime passes as fast as they wait. While a consumer's code runs, each of its requests
 * advances its worker at once, so the code may block.
 */
final class MemoryWorkers implements TurnHost, WorkerHost.Observer {
    /** A worker has stored its position after this time without events. */
    private static final long REST_MILLIS = 250;

    private final DeliveryStore store;
    private final EntityClient client;
    private final Map<String, Entity<?, ?>> entities;
    private final Positions positions;
    private final List<Running> all = new ArrayList<>();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Semaphore wakeUps = new Semaphore(0);
    private @Nullable Running current;
    private volatile @Nullable Thread owner;
    private final MemoryAlarms alarms;
    private final Limits limits;
    private final List<EventConsumer<?>> code = new ArrayList<>();
    private final Map<String, Duration> stepLengths = new HashMap<>();

    /** The entities whose steps wait for a limit or a pause. */
    private final Map<Running, Set<String>> waiting = new LinkedHashMap<>();

    /** By process, the tasks that resume the senders that its full mailbox has delayed. */
    private final Map<String, List<Runnable>> delayed = new HashMap<>();

    private String failedEntity = "";
    private final Set<String> advice = new HashSet<>();
    private boolean isAdvancing;
    private long uptime;

    /** The time for timers. It is 0 unless they are to be sent. */
    private long millis;

    private boolean isDelivering;
    private boolean hasEnded;
    final UnsettledReports unsettled = new UnsettledReports();
    private @Nullable String unsettledFailure;
    private @Nullable AssertionError alarmFailure;
    private @Nullable Throwable failure;
    private @Nullable Throwable thrown;

    private record Running(EventConsumer<?> consumer, int quarter, Worker worker, String log) {}

    MemoryWorkers(DeliveryStore store, EntityClient client, Map<String, Entity<?, ?>> entities, MemoryAlarms alarms) {
        this.alarms = alarms;
        this.limits = new Limits(alarms, Map.of());
        limits.onMembers(List.of(alarms.nodeId()), Set.of(alarms.nodeId()));
        this.store = store;
        this.client = client;
        this.entities = entities;
        this.positions = new Positions(store);
    }

    /** Starts a consumer after the events so far. Anonymous classes have the same empty name, so a second one gets another. */
    <E extends Message> void add(EventConsumer<E> added) {
        code.add(added);
        var isTaken = consumers().contains(added.name());
        var consumer = new WrappedConsumer<>(added, isTaken ? added.name() + "-" + all.size() : added.name()) {
            @Override
            public void handle(Message event, DeliveryContext context) throws Exception {
                try {
                    super.handle(event, context);
                } catch (Exception | Error own) {
                    thrown = own;
                    throw own;
                }
            }
        };
        positions.reset(consumer.name(), true).join();
        for (var quarter : Workers.quarters())
            all.add(new Running(
                    consumer,
                    quarter,
                    new Worker(consumer, quarter, this),
                    new PositionLog(store, consumer.name(), quarter).name()));
    }

    List<DeclaredConsumer> declared() {
        return all.stream()
                .map(each -> ConsumerCheck.describe(each.consumer, false))
                .distinct()
                .toList();
    }

    /** Lets each consumer handle the only new event in the feed. Returns the first failure; that consumer skips the event. */
    @Nullable
    Throwable deliver(String entity) {
        Throwable first = null;
        for (var each : List.copyOf(all)) {
            if (each.quarter != store.workerOf(entity)
                    || !entity.startsWith(
                            EntityName.prefixOf(each.consumer.type().name()))) continue;
            var failed = deliver(each, !waiting.getOrDefault(each, Set.of()).contains(entity));
            if (first == null) first = failed;
        }
        return first;
    }

    @Override
    public boolean watchMailbox(String process, Runnable onRoom) {
        return delayed.computeIfAbsent(process, first -> new ArrayList<>()).add(onRoom);
    }

    /** Lets the senders to a full mailbox try again when its process has moved on, or is held. */
    void onStored(Logs.Entry event) {
        if (!delayed.containsKey(event.log())) return;
        var stored = StoredCalls.eventIn(event);
        if (!ProcessEvents.endsTurn(stored) && !stored.getRecorded().hasHold()) return;
        for (var resume : Objects.requireNonNull(delayed.remove(event.log()))) alarms.after(Duration.ZERO, resume);
    }

    /** Delivers the events again whose steps may now run. Returns the first failure. */
    @Nullable
    Throwable resume() {
        if (wakeUps.drainPermits() == 0) return null;
        Throwable first = null;
        for (var each : List.copyOf(waiting.keySet())) {
            var failed = deliver(each, false);
            if (first == null) first = failed;
        }
        return first;
    }

    /** Attempts of steps follow each other without a pause. */
    private @Nullable Throwable deliver(Running running, boolean expectsDelivery) {
        Throwable first = null;
        hasEnded = !expectsDelivery;
        for (var time = REST_MILLIS; ; time = 4 * REST_MILLIS) {
            failure = null;
            thrown = null;
            while (!hasEnded) pass(running, REST_MILLIS);
            pass(running, time);
            var failed = failure;
            if (failed == null)
                return first == null && thrown instanceof NotServing ? new CompletionException(thrown) : first;
            if (!expectsDelivery) pass(running, REST_MILLIS);
            var isRetried = failed instanceof NextAttempt;
            positions
                    .resolve(
                            running.consumer.name(),
                            failedEntity,
                            0,
                            isRetried ? Positions.Resolution.RETRY : Positions.Resolution.SKIP)
                    .join();
            hasEnded = !isRetried;
            if (!isRetried && first == null) first = shown(running, failed);
        }
    }

    private Throwable shown(Running running, Throwable failed) {
        var own = thrown == null && running.consumer.type().isProcess() ? failed : thrown;
        if (own == null) return new CompletionException(failed);
        return own instanceof RuntimeException || own instanceof Error
                ? own
                : new IllegalStateException(running.consumer.name() + " failed", own);
    }

    /** Returns the earliest timer of all consumers. */
    Optional<Schedule.Timer> nextTimer() {
        return all.stream()
                .flatMap(each -> due(each, Long.MAX_VALUE).stream())
                .min(Comparator.comparingLong(Schedule.Timer::timeMillis));
    }

    private List<Schedule.Timer> due(Running running, long untilMillis) {
        return store.schedule().due(running.log, untilMillis, 1).join();
    }

    /** Takes the next step with the first worker that has a timer up to this time. */
    void sendTimers(long untilMillis) {
        millis = untilMillis;
        all.stream()
                .filter(each -> !due(each, untilMillis).isEmpty())
                .findFirst()
                .ifPresent(each -> pass(each, REST_MILLIS));
        millis = 0;
    }

    /** While a delivery waits for another thread, the time passes for real. */
    private void pass(Running running, long time) {
        current = running;
        owner = Thread.currentThread();
        try {
            for (var end = uptime + time; uptime < end; ) {
                var next = Math.min(advance(running), end);
                if (!isDelivering || !wakeUps.tryAcquire(next - uptime, TimeUnit.MILLISECONDS)) uptime = next;
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the test was interrupted", interrupted);
        } finally {
            current = null;
        }
    }

    private long advance(Running running) {
        while (true) {
            wakeUps.drainPermits();
            isAdvancing = true;
            var next = running.worker.advance(Moment.ofUptime(millis, uptime));
            isAdvancing = false;
            var task = tasks.poll();
            if (task != null) task.run();
            else if (next > uptime && wakeUps.availablePermits() == 0) return next;
        }
    }

    @Override
    public void wake() {
        wakeUps.release();
        if (Thread.currentThread().equals(owner) && current != null && !isAdvancing) advance(current);
    }

    @Override
    public Runnable run(Runnable code) {
        if (current == null) code.run();
        else {
            tasks.add(code);
            wake();
        }
        return () -> {};
    }

    @Override
    public Activity onDelivery(Logs.Entry event) {
        isDelivering = current != null;
        waiting.computeIfPresent(
                current, (worker, entities) -> entities.remove(event.log()) && entities.isEmpty() ? null : entities);
        return Activity.within(event.event().getTrace());
    }

    @Override
    public void onHandled() {
        isDelivering = false;
        hasEnded = true;
    }

    @Override
    public void onWaiting(String entity) {
        waiting.computeIfAbsent(Objects.requireNonNull(current), first -> new HashSet<>())
                .add(entity);
        thrown = null;
        onHandled();
    }

    /** The consumer would take the missing entity for a rejection. */
    @Override
    public void onRejected(EntityCommand command, Rejection rejection, boolean isAwaited) {
        if (isAwaited && !entities.containsKey(command.type().name())) thrown = new NotServing(rejection.message());
    }

    @Override
    public void onFailed(HeldEntity held, Throwable cause) {
        failure = cause;
        failedEntity = held.getEntity();
        onHandled();
    }

    @Override
    public DeliveryStore store() {
        return store;
    }

    @Override
    public EntityClient client() {
        return client;
    }

    @Override
    public @Nullable Entity<?, ?> entity(String type) {
        return entities.get(type);
    }

    @Override
    public List<String> consumers() {
        return all.stream().map(each -> each.consumer.name()).toList();
    }

    @Override
    public int idBytesMax() {
        return EntityIds.BYTES_MAX;
    }

    @Override
    public Moment tick() {
        return Moment.ofUptime(alarms.millis(), alarms.uptime());
    }

    @Override
    public Runnable after(Duration pause, Runnable task) {
        return alarms.after(pause, task);
    }

    @Override
    public Limits limits() {
        return limits;
    }

    @Override
    public Optional<DurableProcess<?, ?>> process(String type) {
        return ProcessWorker.find(type, code);
    }

    /** Throws after all events are handled, because a failed delivery would skip the next run. */
    void requireSettled() {
        var sentence = unsettledFailure;
        unsettledFailure = null;
        if (sentence != null) throw new AssertionError(sentence);
    }

    @Override
    public void onAlarmFailed(String entity, Rejection rejection) {
        alarmFailure = new AssertionError(
                "the alarm of " + entity + " has failed: " + rejection.message(), rejection.getCause());
    }

    /** A node would try the alarm again for ever. */
    void requireNoFailedAlarm() {
        var failed = alarmFailure;
        alarmFailure = null;
        if (failed != null) throw failed;
    }

    /** Removals follow an event at once here, and need its position. */
    @Override
    public Duration alarmPositionLag() {
        return Duration.ZERO;
    }

    void setStepLength(String step, Duration length) {
        stepLengths.put(step, length);
    }

    @Override
    public Duration lengthOf(String step) {
        return stepLengths.getOrDefault(step, Duration.ZERO);
    }

    @Override
    public boolean isStrict() {
        return true;
    }

    @Override
    public void onUnsettled(String sentence) {
        unsettled.report(sentence, error -> unsettledFailure = error);
    }

    @Override
    public void onAdvice(String sentence) {
        if (advice.add(sentence))
            System.getLogger("dev.parvi.testkit")
                    .log(System.Logger.Level.WARNING, "In a process or consumer, " + sentence);
    }

    /** Code that is not repeatable fails at its next replay. */
    @Override
    public int callsPerTurn() {
        return 1;
    }

    @Override
    public int deliveriesMax() {
        return 2;
    }

    @Override
    public Observer observer() {
        return this;
    }
}
