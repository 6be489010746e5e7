package dev.parvi.core.process;

import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.parvi.core.delivery.PastStates;
import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.timers.CommandEnvelopes;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.process.DurableProcess;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.Tasks;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessProgress;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessTurn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The tasks of the processes of one worker. This class asks a process for its tasks whenever they may have changed, and keeps a {@link TaskAttempt}
 * for each. Each waiting process has a stored timer, which says whether the process has tasks. A worker that takes over therefore finds the processes
 * with tasks by searching the timers.
 *
 * <p>The public methods are thread-safe. All others run as tasks of {@link TurnHost#after}.
 */
public final class WorkerTasks implements Executor {
    private static final int PAGE = 500;

    /** A search loads this many processes at a time. */
    private static final int RECOVERED_AT_ONCE = 16;

    /**
     * A process with at least this many tasks shares one {@link CheckedTasks} among them. Sharing keeps the state in memory while the tasks are
     * queued, and for fewer tasks a replay for each costs less.
     */
    private static final int SHARED_FROM = 3;

    /** An attempt that outlives its worker gets no events, and asks this often whether it is cancelled. */
    private static final Duration ASKED_EVERY = Duration.ofSeconds(1);

    private final TurnHost host;
    private final DurableProcess<?, ?> process;
    private final Map<String, Entry> byProcess = new LinkedHashMap<>();

    /** The number of entries, searches and tasks that have not ended. */
    private final AtomicInteger open = new AtomicInteger();

    private volatile boolean isStopped;
    private volatile boolean hasLeftTasks;
    private boolean isSuspended = true;
    private int searches;

    private static final class Entry {
        final Map<Integer, TaskAttempt> byPlace = new TreeMap<>();

        /** The highest known revision of the process. An answer with a lower revision is outdated, and the query is repeated. */
        long revision;

        boolean isReading;

        @Nullable
        CheckedTasks checked;

        /** Completes after the next read that begins. */
        @Nullable
        CompletableFuture<Void> next;
    }

    private WorkerTasks(TurnHost host, DurableProcess<?, ?> process) {
        this.host = host;
        this.process = process;
    }

    /** Returns nothing unless the consumer is the worker of a process type. */
    public static Optional<WorkerTasks> of(EventConsumer<?> consumer, WorkerHost host) {
        return host instanceof TurnHost turns
                ? turns.process(consumer.type().name())
                        .filter(process -> process.name().equals(consumer.name()))
                        .map(process -> new WorkerTasks(turns, process))
                : Optional.empty();
    }

    /**
     * Reads the tasks of a process again if an event may have changed them. It is called before the delivery of the event. An event that erases the
     * earlier events counts too, because they may include the event that queued a task.
     */
    public void onEvent(Logs.Entry entry) {
        var event = StoredCalls.eventIn(entry);
        if (Tasks.mayBeQueuedBy(event) || event.hasForgotten()) onChanged(entry.log(), entry.shownRevision());
        else if (Tasks.mayBeEndedBy(event) && isBusy())
            execute(() -> {
                if (byProcess.containsKey(entry.log())) onChanged(entry.log(), entry.shownRevision());
            });
    }

    public void onChanged(String entity, long revision) {
        execute(() -> {
            var known = byProcess.get(entity);
            if (known == null || known.revision != revision) {
                var unused = refresh(entity, revision);
            }
        });
    }

    /**
     * Begins attempts again, after the worker has read its stored position. Another worker may have handled events in the meantime, so if
     * {@code mayHaveTasks}, this searches the timers for processes with tasks.
     */
    public void resume(String owner, boolean mayHaveTasks) {
        execute(() -> {
            isSuspended = false;
            refreshClaimed();
            if (mayHaveTasks) search(owner, null, ++searches);
        });
    }

    /** Begins no more attempts until {@link #resume}. */
    public void suspend() {
        execute(() -> {
            isSuspended = true;
            searches++;
            hasLeftTasks |= isStopped && !byProcess.isEmpty();
            for (var entity : List.copyOf(byProcess.keySet())) {
                var entry = Objects.requireNonNull(byProcess.get(entity));
                entry.byPlace.values().removeIf(attempt -> !attempt.withdraw());
                removeIfDone(entity, entry);
            }
        });
    }

    /** Leaves the steps that have not begun to the next worker. */
    public void stop() {
        if (isStopped) return;
        isStopped = true;
        suspend();
        host.after(ASKED_EVERY, this::poll);
    }

    private void poll() {
        refreshClaimed();
        if (isBusy()) host.after(ASKED_EVERY, this::poll);
    }

    public boolean isBusy() {
        return open.get() > 0;
    }

    /** Returns whether all tasks of the events so far are finished, so that the next worker need not search for tasks. */
    public boolean isComplete() {
        return !isBusy() && !hasLeftTasks;
    }

    @Override
    public void execute(Runnable task) {
        open.incrementAndGet();
        host.after(Duration.ZERO, () -> {
            try {
                task.run();
            } finally {
                open.decrementAndGet();
            }
        });
    }

    private void search(String owner, Schedule.@Nullable Timer after, int number) {
        if (number != searches || isStopped) {
            hasLeftTasks |= isStopped;
            return;
        }
        open.incrementAndGet();
        var unused = host.store()
                .schedule()
                .peek(owner, after, PAGE)
                .thenComposeAsync(
                        page -> recover(page.timers().stream()
                                        .filter(WorkerTasks::hasTasks)
                                        .iterator())
                                .thenApply(done -> page),
                        this)
                .whenComplete((page, failure) ->
                        host.after(failure == null ? Duration.ZERO : TaskCommands.FAILURE_PAUSE, () -> {
                            if (failure != null) {
                                host.observer()
                                        .warn("repeats its search for steps that wait: " + Failures.cause(failure));
                                search(owner, after, number);
                            } else if (page.end() != null) search(owner, page.end(), number);
                            open.decrementAndGet();
                        }));
    }

    private CompletableFuture<Void> recover(Iterator<Schedule.Timer> timers) {
        var reads = new ArrayList<CompletableFuture<Void>>();
        while (timers.hasNext() && reads.size() < RECOVERED_AT_ONCE) {
            var timer = timers.next();
            var known = byProcess.get(timer.entity());
            if (known == null || new ShownRevision(known.revision).place() < timer.revision())
                reads.add(refresh(timer.entity(), timer.revision()));
        }
        if (reads.isEmpty()) return Futures.done();
        // A process that does not answer must not keep the others waiting.
        var read = CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new));
        return read.thenRun(host.after(ASKED_EVERY, () -> read.complete(null)))
                .thenComposeAsync(done -> recover(timers), this);
    }

    private static boolean hasTasks(Schedule.Timer timer) {
        try {
            var command = CommandEnvelopes.in(timer);
            return command.getMethod().equals(".Wake")
                    && ProcessTurn.parseFrom(command.getPayload()).getHasTasks();
        } catch (InvalidProtocolBufferException damaged) {
            return true;
        }
    }

    private void refreshClaimed() {
        byProcess.forEach((entity, entry) -> {
            if (entry.byPlace.values().stream().anyMatch(TaskAttempt::isClaimed)) {
                var unused = refresh(entity, 0);
            }
        });
    }

    /** Reads the tasks of a process at this revision or a later one. Completes when the attempts have been updated to match them. */
    CompletableFuture<Void> refresh(String entity, long revision) {
        if (!byProcess.containsKey(entity)) open.incrementAndGet();
        var entry = byProcess.computeIfAbsent(entity, first -> new Entry());
        entry.revision = Math.max(entry.revision, revision);
        var done = entry.next == null ? new CompletableFuture<Void>() : entry.next;
        entry.next = null;
        if (entry.isReading) entry.next = done;
        else read(entity, entry, done);
        return done;
    }

    private void read(String entity, Entry entry, CompletableFuture<Void> done) {
        entry.isReading = true;
        if (host.isEnding()) return;
        var unused = CommandRetries.ask(host, command(entity, ".Progress", Empty.getDefaultInstance()), entry.revision)
                .whenCompleteAsync(
                        (outcome, failure) -> {
                            if (failure != null) {
                                host.observer()
                                        .warn("repeats its request for the steps of " + entity + ": "
                                                + Failures.cause(failure));
                                // The read may have failed because a failover of the database has lost the expected
                                // revision. So the next read accepts any revision.
                                entry.revision = 0;
                                host.after(TaskCommands.FAILURE_PAUSE, () -> read(entity, entry, done));
                                return;
                            }
                            var answer = outcome instanceof CommandOutcome.Completed reply
                                    ? reply
                                    : new CommandOutcome.Completed(0, ProcessProgress.getDefaultInstance(), false);
                            entry.revision = Math.max(entry.revision, answer.revision());
                            entry.isReading = false;
                            apply(entity, entry, (ProcessProgress) answer.reply());
                            done.complete(null);
                            if (entry.next != null) {
                                var unusedAgain = refresh(entity, 0);
                            }
                            removeIfDone(entity, entry);
                        },
                        this);
    }

    private void apply(String entity, Entry entry, ProcessProgress progress) {
        if (entry.checked != null && !entry.checked.isCurrent(progress)) entry.checked = null;
        var listed = progress.getTasksList().stream().collect(Collectors.toMap(ProcessCall::getPlace, step -> step));
        entry.byPlace
                .entrySet()
                .removeIf(each -> !each.getValue().update(progress.getRuns(), listed.get(each.getKey())));
        if (isStopped || isSuspended) hasLeftTasks |= isStopped && !listed.isEmpty();
        else
            for (var step : progress.getTasksList())
                entry.byPlace.computeIfAbsent(step.getPlace(), place -> new TaskAttempt(this, entity, progress, step));
    }

    private void removeIfDone(String entity, Entry entry) {
        if (entry.byPlace.isEmpty() && !entry.isReading && byProcess.remove(entity, entry)) open.decrementAndGet();
    }

    /**
     * Removes an attempt that is over, and reads the tasks of its process again. If the attempt's report was rejected ({@code revision} is 0), an
     * outdated copy of the process may list the same step again. A pause then prevents a busy loop.
     */
    void onOver(String entity, int place, long revision) {
        host.after(revision == 0 ? RetryPolicy.pause(1) : Duration.ZERO, () -> {
            Objects.requireNonNull(byProcess.get(entity)).byPlace.remove(place);
            var unused = refresh(entity, revision);
        });
    }

    Optional<CheckedTasks> checked(String entity) {
        return Optional.ofNullable(byProcess.get(entity)).map(entry -> entry.checked);
    }

    void share(String entity, CheckedTasks checked) {
        var entry = Objects.requireNonNull(byProcess.get(entity));
        if (entry.byPlace.size() >= SHARED_FROM) entry.checked = checked;
    }

    /** Returns what a replay of this revision starts from. Thread-safe, and blocks. */
    TurnRunner.Start startAt(String entity, long revision) {
        var place = new ShownRevision(revision).place();
        var event =
                host.await(LogPages.first(host.store(), entity, place, place)).orElseThrow();
        return new TurnRunner.Start(host, process, event, (ProcessState) new PastStates(host).after(event), false);
    }

    EntityCommand command(String entity, String method, Message request) {
        return Calls.own(process.type(), EntityName.parse(entity).id(), method, request);
    }

    TurnHost host() {
        return host;
    }

    DurableProcess<?, ?> process() {
        return process;
    }
}
