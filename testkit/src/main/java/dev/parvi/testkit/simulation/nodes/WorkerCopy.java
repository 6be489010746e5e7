package dev.parvi.testkit.simulation.nodes;

import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.delivery.Activity;
import dev.parvi.core.delivery.HintedReads;
import dev.parvi.core.delivery.WorkerLoop;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.removal.Purger;
import dev.parvi.core.time.Moment;
import dev.parvi.core.timers.Schedule;
import dev.parvi.core.workers.Worker;
import dev.parvi.entity.Alarms;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.Rejection;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.testkit.simulation.checks.Delivered;
import dev.parvi.testkit.simulation.checks.Lines;
import dev.parvi.testkit.simulation.loop.Network;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One live copy of a worker.
 *
 * <p>An idle worker polls ten times a second, which would be most of a run. It is therefore called the later the longer it has been idle, as on a
 * busy node, until {@link #alert} announces work.
 */
final class WorkerCopy extends SimulatedHost {
    private static final int IDLE_FACTOR = 4;
    private static final int IDLE_MILLIS_MAX = 60_000;

    private final String name;

    private final int number;
    private final int deliveriesMax;
    private final int hintsPercent;
    private final WorkerLoop worker;

    private boolean isWoken;

    /** The time of the call that is planned; calls that were planned for other times do nothing. */
    private long plannedAt = Moment.NEVER;

    /** @param consumer null for the purger of the type */
    WorkerCopy(SimulatedNode node, Cluster cluster, String type, @Nullable EventConsumer<?> consumer, int number) {
        super(node, cluster, type);
        this.name = consumer == null ? Purger.nameOf(type) : consumer.name();

        this.number = number;
        this.deliveriesMax = loop.oneOf(2, 16);
        this.hintsPercent = loop.oneOf(0, 50, 100);
        this.worker = consumer == null
                ? new Purger(type, number, this)
                : new Worker(new ObservedConsumer<>(consumer, node, cluster), number, this);
        loop.trace(() -> this + " starts");
        alert();
    }

    void alert() {
        activeAt = loop.now();
        wake();
    }

    /** Takes the events of one append, or none to announce a change of the feed. Hints get lost, and may be late or repeated. */
    void hint(List<Logs.Entry> events) {
        if (hintsPercent > 0 && loop.chance(hintsPercent)) {
            events.forEach(hintedReads()::add);
            var revisions = events.stream().collect(Collectors.toMap(Logs.Entry::log, Logs.Entry::revision, Math::max));
            worker.hint(revisions, Moment.ofUptime(node.millis(), loop.now()));
        }
        alert();
    }

    @Override
    public HintedReads hintedReads() {
        return cluster.hintsCarryEvents() ? node.hintedReads() : new HintedReads(store());
    }

    @Override
    public boolean getsAllHints() {
        return hintsPercent > 0;
    }

    void stop() {
        loop.trace(() -> this + " is asked to stop");
        worker.stop();
        alert();
    }

    /** Lets the deliveries of a crashed node reach their time limit, so that no thread waits for them for ever. */
    void releaseThreads() {
        worker.stop();
        worker.advance(
                Moment.ofUptime(node.millis(), loop.now() + Duration.ofDays(1).toMillis()));
    }

    boolean hasTasks() {
        return worker.hasTasks();
    }

    boolean hasEnded() {
        return worker.hasEnded() || node.hasCrashed();
    }

    /** Consumers that block call it on their threads, while the loop waits for them. */
    @Override
    public synchronized void wake() {
        if (!cluster.threads().isOurs())
            loop.fail(name + " awaits the work of another thread, which a simulation cannot repeat; give it a fake");
        else if (!isWoken) node.after(0, this::advance);
        isWoken = true;
    }

    private void advance() {
        if (worker.hasEnded()) return;
        if (!node.hasStarted()) {
            isWoken = false;
            return;
        }
        var now = Moment.ofUptime(node.millis(), loop.now());
        long next;
        do {
            loop.countStep();
            isWoken = false;
            next = worker.advance(now);
        } while (next <= now.uptime() && !worker.hasEnded());
        if (next == Moment.NEVER) return;
        var at = cluster.skipsPolls()
                ? Math.max(next, now.uptime() + Math.min((now.uptime() - activeAt) * IDLE_FACTOR, IDLE_MILLIS_MAX))
                : next;
        if (at >= plannedAt) return;
        plannedAt = at;
        loop.after(at - now.uptime(), () -> {
            if (plannedAt != at) return;
            plannedAt = Moment.NEVER;
            wake();
        });
    }

    @Override
    public int deliveriesMax() {
        return deliveriesMax;
    }

    @Override
    public void onPassed(Logs.Entry entry) {
        if (AlarmWorker.isNameOf(name, type))
            cluster.checks().onHandled(new Delivered(name, entry.log(), entry.revision()), entry);
        else super.onPassed(entry);
    }

    /** Entities that reject their alarm would never come to rest. */
    @Override
    public void onAlarmFailed(String entity, Rejection rejection) {
        loop.fail("the alarm of " + entity + " has failed: " + rejection.message());
    }

    @Override
    public void onHandledEarly() {
        loop.trace(() -> this + " has handled an event before the feed");
    }

    @Override
    public void onFailed(HeldEntity held, Throwable failure) {
        loop.trace(() -> this + " holds " + held.getEntity() + " at " + held.getRevision() + ": " + failure);
    }

    @Override
    public Activity onTimer(Schedule.Timer timer, EntityCommand command, long latenessMillis) {
        loop.trace(() -> this + " sends the timer " + Lines.of(command));
        if (Alarms.isCommand(command))
            cluster.operator().onDelivery(new Delivered(name, timer.entity(), timer.revision()));
        else cluster.checks().timers().onSent(command, node);
        return Activity.within(command.trace());
    }

    @Override
    public void warn(String sentence) {
        activeAt = loop.now();
        loop.trace(() -> this + " " + sentence);
        if (sentence.startsWith("failed")
                && !sentence.contains(Network.Fault.PREFIX)
                && !sentence.contains("another worker")) loop.fail(this + " " + sentence);
    }

    SimulatedNode node() {
        return node;
    }

    String name() {
        return name;
    }

    String type() {
        return type;
    }

    int number() {
        return number;
    }

    @Override
    public String toString() {
        return node + " " + name + "/" + number;
    }
}
