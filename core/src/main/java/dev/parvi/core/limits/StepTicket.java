package dev.parvi.core.limits;

import dev.parvi.protobuf.LimitTicket;
import dev.parvi.protobuf.LimitUse;
import java.time.Duration;

/** The place of one attempt in a limit, and then its permit. Thread-safe. */
public final class StepTicket {
    final long id;
    final int key;
    final boolean isUrgent;
    final long sinceMillis;
    final Holder holder;
    LimitTicket.Stage stage = LimitTicket.Stage.QUEUED;
    private final Limits limits;
    private final LimitQueue queue;
    private volatile boolean isClosed;

    /** The step of a ticket. Its methods run as tasks of {@link LimitsHost#after}. */
    public interface Holder {
        /** The ticket is among the next. It gets its permit only after {@link StepTicket#ready}, so that slow preparations use none. */
        default void onNext(StepTicket ticket) {
            ticket.ready();
        }

        void onGranted(StepTicket ticket);
    }

    StepTicket(Limits limits, LimitQueue queue, LimitUse use, long sinceMillis, Holder holder) {
        this.id = limits.nextId();
        this.limits = limits;
        this.queue = queue;
        this.key = use.getKey();
        this.isUrgent = use.getUrgent();
        this.sinceMillis = sinceMillis;
        this.holder = holder;
    }

    public String limit() {
        return queue.name;
    }

    public void ready() {
        limits.change(now -> stage = LimitTicket.Stage.READY);
    }

    /** Reports that the code of the step begins. The rate counts from here, however long ago the permit was granted. */
    public void begin() {
        limits.change(now -> stage = LimitTicket.Stage.RUNNING);
    }

    /** Lets no attempt of the limit begin for this time. */
    public void pauseLimit(Duration time) {
        limits.change(now -> queue.pauseUntil(now + time.toMillis()));
    }

    /** Gives up the place or the permit. Repeated calls have no effect. */
    public void close() {
        isClosed = true;
        limits.change(now -> queue.remove(this));
    }

    /** Frees the place of an attempt that is given up. Until {@link #close}, it still counts for the {@code atOnce} of its limit. */
    public void abandon() {
        limits.change(now -> queue.abandon(this));
    }

    public void closeAfter(Duration time) {
        limits.host().after(time, this::close);
    }

    boolean isClosed() {
        return isClosed;
    }

    boolean hasPermit() {
        return stage.compareTo(LimitTicket.Stage.GRANTED) >= 0;
    }
}
