package dev.parvi.runtime.consumers;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityType;
import dev.parvi.metrics.ConsumerMetrics;
import dev.parvi.persistence.TimerStore;
import dev.parvi.persistence.TimerStore.Change;
import dev.parvi.persistence.TimerStore.Postponement;
import dev.parvi.persistence.TimerStore.Timer;
import dev.parvi.protobuf.CommandEnvelope;
import dev.parvi.sharding.CommandEnvelopes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the commands of one worker's timers when they are due, until it is stopped. Runs on a thread of its own.
 *
 * <p>A timer stays in the store until its command has an outcome. If this node fails before, another one sends the command again with the same
 * idempotency key.
 */
final class TimerSender implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(TimerSender.class);

    /** Limits the load after an outage, when many timers are late. */
    private static final int SENT_MAX = 64;

    private static final Duration TICK = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration STORE_PAUSE = Duration.ofSeconds(1);
    private static final Duration DELAY = Duration.ofSeconds(1);
    /** The store is read at least as often, because the clock may have been wrong when the next time was computed. */
    private static final Duration READ_EVERY = Duration.ofSeconds(5);

    /**
     * A command waits until all events up to this long before its time are handled, because one of them may cancel it. Longer than a worker
     * needs for slow deliveries, so that these do not delay commands.
     */
    private static final Duration NOTICE = Duration.ofSeconds(3);

    private static final Duration RETRY_MIN = Duration.ofMillis(250);
    private static final Duration RETRY_MAX = Duration.ofMinutes(5);

    private final String owner;
    private final TimerStore store;
    private final EntityClient client;
    private final Function<String, @Nullable EntityType<?, ?>> types;
    private final ConsumerMetrics metrics;
    private final Executor callbacks;
    private final Set<Timer> sent = new HashSet<>();
    private final BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();
    /** No timer that was not sent is due earlier. */
    private final AtomicLong nextMillis = new AtomicLong();

    private long readNanos = System.nanoTime();
    private volatile long resumedMillis;
    private volatile long handledMillis;
    /** The next events of these entities are being delivered, and may cancel timers. */
    private volatile Set<String> delayed = Set.of();

    private volatile boolean isPaused = true;
    private volatile boolean isStopped;

    /**
     * @param types finds the entity types of this release by name
     */
    TimerSender(
            String owner,
            TimerStore store,
            EntityClient client,
            Function<String, @Nullable EntityType<?, ?>> types,
            ConsumerMetrics metrics,
            Executor callbacks) {
        this.owner = owner;
        this.store = store;
        this.client = client;
        this.types = types;
        this.metrics = metrics;
        this.callbacks = callbacks;
    }

    /** Sends no more commands until {@link #resume}. */
    void pause() {
        isPaused = true;
    }

    /**
     * Continues, also with timers that another worker has stored. The position must have been read since {@link #pause}.
     *
     * @param eventsMillis the events up to this time were handled
     */
    void resume(long eventsMillis) {
        handledMillis = eventsMillis;
        if (!isPaused) return;
        resumedMillis = System.currentTimeMillis();
        nextMillis.set(0);
        isPaused = false;
    }

    /** Sends no commands that were scheduled by these entities, in addition to earlier ones. Call this before their timers are stored. */
    void delayAlso(Set<String> entities) {
        var all = new HashSet<>(delayed);
        all.addAll(entities);
        delayed = all;
    }

    /** Continues with all entities but these. */
    void delayOnly(Set<String> entities) {
        delayed = entities;
    }

    /** Registers timers that were stored. */
    void onChanged(List<Change> changes) {
        for (var change : changes)
            if (!change.isCancellation()) nextMillis.accumulateAndGet(change.timeMillis(), Math::min);
    }

    void stop() {
        isStopped = true;
    }

    @Override
    public void run() {
        while (!isStopped) {
            try {
                settle(outcomes.poll(millisToWait(), TimeUnit.MILLISECONDS));
                if (isReady() && isNext()) sendDue();
            } catch (InterruptedException stopped) {
                return;
            } catch (RuntimeException failure) {
                LOG.warn("{}: timers wait: {}", owner, failure.toString());
                nextMillis.set(System.currentTimeMillis() + STORE_PAUSE.toMillis());
            }
        }
    }

    private boolean isReady() {
        return !isPaused && sent.size() < SENT_MAX;
    }

    private boolean isNext() {
        return nextMillis.get() <= sendableMillis() || System.nanoTime() - readNanos >= READ_EVERY.toNanos();
    }

    /** Returns the last time whose timers can be sent. */
    private long sendableMillis() {
        return Math.min(System.currentTimeMillis(), handledMillis + NOTICE.toMillis());
    }

    private long millisToWait() {
        var untilNext = nextMillis.get() - sendableMillis();
        return isReady() ? Math.max(0, Math.min(untilNext, TICK.toMillis())) : TICK.toMillis();
    }

    private void sendDue() {
        // Timers that are stored from now on lower it again.
        nextMillis.set(Long.MAX_VALUE);
        readNanos = System.nanoTime();
        var now = System.currentTimeMillis();
        var until = sendableMillis();
        var isMore = false;
        var later = new ArrayList<Postponement>();
        for (var timer : store.due(owner, until, SENT_MAX + 1).join()) {
            if (sent.contains(timer)) continue;
            if (delayed.contains(timer.entity())) later.add(new Postponement(timer, now + DELAY.toMillis()));
            else if (sent.size() < SENT_MAX) send(timer, now);
            else isMore = true;
        }
        if (!later.isEmpty()) store.postpone(owner, later).join();
        var next = isMore
                ? now
                : store.due(owner, now + READ_EVERY.toMillis(), sent.size() + 1).join().stream()
                        .filter(timer -> !sent.contains(timer))
                        .mapToLong(Timer::timeMillis)
                        .findFirst()
                        .orElse(Long.MAX_VALUE);
        nextMillis.accumulateAndGet(next, Math::min);
    }

    private void send(Timer timer, long now) {
        sent.add(timer);
        try {
            var stored = CommandEnvelope.parseFrom(timer.command());
            var deadline = now + TIMEOUT.toMillis();
            var command = CommandEnvelopes.open(
                    stored.toBuilder().setDeadlineMillis(deadline).build(), types);
            metrics.onTimer(now - stored.getNotBeforeMillis());
            var unused = client.ask(command)
                    .handleAsync(
                            (outcome, failure) -> outcomes.add(
                                    new Outcome(timer, outcome == null ? String.valueOf(failure) : failure(outcome))),
                            callbacks);
        } catch (InvalidProtocolBufferException | RuntimeException unsendable) {
            outcomes.add(new Outcome(timer, unsendable.toString()));
        }
    }

    /** Returns why the command must be sent again, or an empty string. A rejection by the entity's code is final. */
    private static String failure(CommandOutcome outcome) {
        return outcome.fold(
                completed -> "",
                rejection -> Delivery.FAILURES.contains(rejection.code()) ? rejection.toString() : "",
                Object::toString,
                Object::toString);
    }

    /** Removes the timers whose commands have an outcome, and postpones the others. */
    private void settle(@Nullable Outcome first) {
        if (first == null) return;
        var all = new ArrayList<>(List.of(first));
        outcomes.drainTo(all);
        var done = new ArrayList<Timer>();
        var later = new ArrayList<Postponement>();
        for (var outcome : all) {
            sent.remove(outcome.timer);
            if (outcome.failure.isEmpty()) done.add(outcome.timer);
            else later.add(postponed(outcome));
        }
        if (!done.isEmpty()) store.remove(owner, done).join();
        if (!later.isEmpty()) store.postpone(owner, later).join();
        later.forEach(each -> nextMillis.accumulateAndGet(each.untilMillis(), Math::min));
    }

    /** Doubles the time since the command could be sent with each attempt. */
    private Postponement postponed(Outcome outcome) {
        var now = System.currentTimeMillis();
        var since = now - Math.max(scheduledMillis(outcome.timer), resumedMillis);
        var pause = Math.max(RETRY_MIN.toMillis(), Math.min(since, RETRY_MAX.toMillis()));
        LOG.warn(
                "{}: the scheduled command \"{}\" of {} is sent again in {} ms: {}",
                owner,
                outcome.timer.name(),
                outcome.timer.entity(),
                pause,
                outcome.failure);
        return new Postponement(outcome.timer, now + pause);
    }

    /** Returns the time for which the consumer has scheduled the command. */
    private static long scheduledMillis(Timer timer) {
        try {
            return CommandEnvelope.parseFrom(timer.command()).getNotBeforeMillis();
        } catch (InvalidProtocolBufferException damaged) {
            return 0;
        }
    }

    /**
     * The end of an attempt.
     *
     * @param failure why the command must be sent again, or an empty string
     */
    private record Outcome(Timer timer, String failure) {}
}
