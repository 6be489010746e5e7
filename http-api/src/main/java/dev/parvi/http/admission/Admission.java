package dev.parvi.http.admission;

import dev.parvi.tasks.BackgroundTask;
import dev.parvi.tasks.BusyTimer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Limits the requests that a node accepts: it processes as many at once as it can answer in time, queues a few more for a short time, and
 * refuses the others with a delay for the retry.
 */
public final class Admission {
    /** The kinds of requests. */
    public enum Work {
        /** A command or query, whose latency indicates the load of the node. */
        TIMED(1),
        /** A small lookup or a wait, whose latency has other reasons. */
        UNTIMED(1),
        /** A page of events or entities, or totals. One can cost as much as a thousand commands, so they have places of their own. */
        PAGE(1),
        /** A page of entities, each of which gets a query. */
        PAGE_WITH_QUERIES(4);

        final int places;

        Work(int places) {
            this.places = places;
        }
    }

    /** Bodies up to this length do not count towards the limit of long bodies, so that long bodies cannot block short ones. */
    static final int SHORT_BODY_BYTES = 16 << 10;

    private static final int RETRY_SECONDS_MAX = 3;

    private final AdmissionSettings settings;
    private final Counters counters = new Counters();

    private final RequestLimiter limiter;
    private final RequestLimiter pages;
    private final BusyTimer sweeps;
    private final AtomicLong bodyBytes = new AtomicLong();
    private final Rates<String> entities;
    private final Rates<Source> callers;
    private final Rates<String> principals;

    /**
     * @param executor runs the requests that were queued
     * @param afterPause runs its argument after a few milliseconds
     */
    public Admission(AdmissionSettings settings, Executor executor, Consumer<Runnable> afterPause) {
        this.settings = settings;

        this.limiter = new RequestLimiter(settings, executor);
        this.pages = new RequestLimiter(settings.ofPages(), executor);
        this.sweeps = new BusyTimer(
                afterPause,
                () -> limiter.hasQueue() || pages.hasQueue(),
                BackgroundTask.guarded("request-queue", () -> sweep(System.nanoTime())));
        this.entities = new Rates<>(settings.entityRateMax(), settings.ratesMax());
        this.principals = new Rates<>(settings.principalRateMax(), settings.ratesMax());
        this.callers = new Rates<>(settings.sourceRateMax(), settings.ratesMax());
    }

    /**
     * Counts a request for its principal or, if there is none or principals have no limit, for the address of its client. Throws {@link
     * NotAdmitted} if the rate is exceeded.
     *
     * @param principal the id of the principal, or empty
     * @param forwarded the values of the header in which proxies name their clients, or empty
     */
    public void requireRate(String principal, Client client, String forwarded) {
        if (!principal.isEmpty() && !principals.isOff())
            requireRate(principals, principal, settings.principalRateMax());
        else if (!callers.isOff()) requireRate(callers, sourceOf(client, forwarded), settings.sourceRateMax());
    }

    /** Counts the queries of a list like requests of its caller, whose later requests are then refused for a while. */
    public void chargeRate(String principal, Client client, String forwarded, int queries) {
        if (!principal.isEmpty() && !principals.isOff()) principals.charge(principal, queries, System.nanoTime());
        else if (!callers.isOff()) callers.charge(sourceOf(client, forwarded), queries, System.nanoTime());
    }

    /** Returns what the requests of one caller have in common. */
    public Object callerOf(String principal, Client client, String forwarded) {
        return principal.isEmpty() ? sourceOf(client, forwarded) : principal;
    }

    private Source sourceOf(Client client, String forwarded) {
        return Source.of(settings.proxies().clientOf(client.address(), forwarded));
    }

    private <K> void requireRate(Rates<K> rates, K caller, double max) {
        requireNoWait(
                rates.take(caller, System.nanoTime()),
                Reason.CALLER_RATE,
                "you send more than " + Rates.format(max) + " requests per second; slow down");
    }

    /** Counts a command for this entity. Throws {@link NotAdmitted} if the entity exceeds its rate. */
    public void requireRate(String entity) {
        if (entities.isOff()) return;
        requireNoWait(
                entities.take(entity, System.nanoTime()),
                Reason.ENTITY_RATE,
                "this entity accepts " + Rates.format(settings.entityRateMax()) + " commands per second; slow down");
    }

    private void requireNoWait(long waitNanos, Reason reason, String message) {
        if (waitNanos == 0) return;
        counters.count(reason);
        throw new NotAdmitted(true, message, (int) Math.min(Integer.MAX_VALUE, waitNanos / 1_000_000_000 + 1));
    }

    /** Throws {@link NotAdmitted} if neither a slot nor a place in the queue is available. Called before a body is read. */
    public void requireCapacity(Supplier<Object> caller) {
        if (!limiter.hasCapacity(caller)) throw overloaded();
    }

    /**
     * Accepts a request. Calls {@code onPermit} once with a permit, immediately or within the maximum wait of the queue and the client's
     * timeout, and otherwise {@code onRefused}.
     */
    public void enter(
            Work work,
            Supplier<Object> caller,
            Duration maxWait,
            Consumer<Permit> onPermit,
            Consumer<NotAdmitted> onRefused) {
        var places = work == Work.PAGE || work == Work.PAGE_WITH_QUERIES ? pages : limiter;
        // A node that refuses commands has no time for pages either.
        var isOverloaded = places == pages && !limiter.hasCapacity(caller);
        if (isOverloaded || !places.enter(work, caller, maxWait, onPermit, () -> onRefused.accept(overloaded())))
            onRefused.accept(overloaded());
        else if (places.hasQueue()) sweeps.onBusy();
    }

    /** Refuses requests that have waited too long. */
    void sweep(long nowNanos) {
        limiter.sweep(nowNanos);
        pages.sweep(nowNanos);
    }

    /**
     * Records that a body in memory has grown. Throws {@link NotAdmitted} if all long bodies together exceed the limit. Accepted bytes must
     * be released with {@link #shrinkBody}.
     */
    public void growBody(long from, long to) {
        var more = charged(to) - charged(from);
        if (more == 0 || bodyBytes.addAndGet(more) <= settings.bodiesBytesMax()) return;
        bodyBytes.addAndGet(-more);
        counters.count(Reason.BODIES);
        throw new NotAdmitted(false, "this node is processing too many long bodies", retryAfter());
    }

    /** Records that a body of this length is no longer in memory. */
    public void shrinkBody(long length) {
        bodyBytes.addAndGet(-charged(length));
    }

    private static long charged(long length) {
        return Math.max(0, length - SHORT_BODY_BYTES);
    }

    public Load load() {
        var calls = limiter.load();
        var reads = pages.load();
        return new Load(
                calls.requests() + reads.requests(),
                calls.running() + reads.requests() - reads.queued(),
                calls.queued() + reads.queued(),
                calls.limit());
    }

    /** Returns the numbers of refused requests since the start, by reason. */
    public Map<String, Long> refused() {
        return counters.toMap();
    }

    private NotAdmitted overloaded() {
        counters.count(Reason.OVERLOADED);
        return new NotAdmitted(false, "this node is overloaded", retryAfter());
    }

    /** Random, so that refused clients do not return together. */
    private static int retryAfter() {
        return ThreadLocalRandom.current().nextInt(1, RETRY_SECONDS_MAX + 1);
    }
}
