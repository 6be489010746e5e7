package dev.parvi.sharding;

import dev.parvi.core.membership.CodeSubject;
import dev.parvi.core.membership.Ownership;
import dev.parvi.metrics.EntityMetrics;
import dev.parvi.protobuf.Suspect.Cause;
import dev.parvi.sharding.heap.HeapUse;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the code of authors while it runs on this node. Reports code that is slow, does not return, or fills the heap. Thread-safe. */
public final class RunningCode {
    private static final Logger log = LoggerFactory.getLogger(RunningCode.class);
    /** Counts calls of {@link #report} instead of seconds, so that a pause of the process makes no code endless. */
    private static final int ENDLESS_REPORTS = 10;

    private final Set<Call> running = ConcurrentHashMap.newKeySet();
    private final Set<PendingCommand> reported = new HashSet<>();
    private final HeapUse heap;
    private final Function<String, EntityMetrics> metrics;
    private final Duration slowAfter;
    private final Ownership ownership;

    RunningCode(Function<String, EntityMetrics> metrics, Duration slowAfter, Ownership ownership, HeapUse heap) {
        this.heap = heap;
        this.metrics = metrics;
        this.slowAfter = slowAfter;
        this.ownership = ownership;
    }

    /** Returns why this node must not run the code, in words for clients. Returns null if it may. */
    public @Nullable String refusal(CodeSubject subject) {
        return ownership.refusal(subject);
    }

    /** Runs code that may wait, such as the code of a consumer. Only its use of the heap counts. */
    public void run(CodeSubject subject, Runnable code) {
        var call = begin(subject, null, null);
        try {
            code.run();
        } finally {
            call.end();
        }
    }

    /**
     * Registers the code that the current thread runs until {@link Call#end}.
     *
     * @param pending null during a replay
     * @param mailbox the mailbox of the actor that the code blocks, if any
     */
    Call begin(CodeSubject subject, @Nullable PendingCommand pending, @Nullable EntityMailbox mailbox) {
        var call = new Call(subject, pending, mailbox);
        running.add(call);
        return call;
    }

    /** Returns the code that may end this node. One thread must call it several times a second. */
    public Map<CodeSubject, Cause> dangerous() {
        heap.sample();
        var found = new HashMap<CodeSubject, Cause>();
        for (var call : running) {
            if (call.isAbandoned) continue;
            if (call.share.isFillingHeap()) found.put(call.subject, Cause.FILLS_HEAP);
            else if (call.isEndless()) found.putIfAbsent(call.subject, Cause.DOES_NOT_RETURN);
        }
        return found;
    }

    /** Must be called about once a second. */
    synchronized void report(long nowNanos) {
        var commands = new HashSet<PendingCommand>();
        for (var call : running) {
            call.onReport();
            if (call.pending != null) commands.add(call.pending);
        }
        reportSlow(commands, nowNanos);
    }

    /** Logs each slow command once, and updates the metric for the longest running command of each method. */
    private void reportSlow(Set<PendingCommand> commands, long nowNanos) {
        var longest = new HashMap<String, Map<String, Duration>>();
        reported.forEach(pending -> longest.put(pending.command().type().name(), new HashMap<>()));
        reported.retainAll(commands);
        for (var pending : commands) {
            var time = Duration.ofNanos(pending.times().code(nowNanos));
            if (time.compareTo(slowAfter) < 0) continue;
            longest.computeIfAbsent(pending.command().type().name(), type -> new HashMap<>())
                    .merge(pending.method(), time, (one, other) -> one.compareTo(other) > 0 ? one : other);
            if (reported.add(pending)) pending.logAsRunning(time, log);
        }
        longest.forEach((type, times) -> metrics.apply(type).showRunning(times));
    }

    /** One call of an author's code. */
    final class Call {
        private final CodeSubject subject;
        private final @Nullable PendingCommand pending;
        private final @Nullable EntityMailbox mailbox;
        private final HeapUse.Share share = heap.begin();
        private final Thread thread = Thread.currentThread();
        private int reports;
        private boolean isConvicted;
        private boolean hasEnded;
        private volatile boolean isAbandoned;

        private Call(CodeSubject subject, @Nullable PendingCommand pending, @Nullable EntityMailbox mailbox) {
            this.subject = subject;
            this.pending = pending;
            this.mailbox = mailbox;
        }

        private synchronized boolean isEndless() {
            return reports >= ENDLESS_REPORTS && (pending != null || mailbox != null);
        }

        /** The next owner must not lose a thread to the same command, so it gets the time until the next report to read the quarantine. */
        private synchronized void onReport() {
            reports++;
            if (hasEnded || isAbandoned || !isEndless()) return;
            if (reports == ENDLESS_REPORTS) log.warn("The code of {} does not return", subject, place());
            if (mailbox == null || !mailbox.isStopAwaited()) return;
            if (!isConvicted) {
                isConvicted = true;
                ownership.quarantine(subject, Cause.DOES_NOT_RETURN);
                return;
            }
            isAbandoned = true;
            log.warn("{} leaves this node; its thread runs on until its code returns or the process ends", subject);
            mailbox.abandon();
        }

        private Throwable place() {
            var place = new IllegalStateException("the thread " + thread.getName() + " is here");
            place.setStackTrace(thread.getStackTrace());
            return place;
        }

        /** After this, the actor is not abandoned any more. If the heap is still full and this method fails, the call remains a suspect. */
        synchronized void end() {
            hasEnded = true;
            if (share.hasExhaustedHeap()) ownership.quarantine(subject, Cause.FILLS_HEAP);
            running.remove(this);
        }
    }
}
