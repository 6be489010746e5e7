package dev.parvi.core.membership;

/** What a node has observed of one other node: the answers to its probes, and its port. Times are milliseconds of the observer's running time. */
final class PeerLink {
    /**
     * The value of {@link #trouble} for a link on which a connection attempt has recently got no response, or an answer was late. The value is too
     * low to break a link. It only helps to choose which end of a broken link is evicted.
     */
    static final int UNSTEADY = 10;

    static final long UNSTEADY_MILLIS = 30_000;

    /** If a probe has waited for this time, the link is suspect, and all nodes begin to probe all others. */
    private static final long OVERDUE_MILLIS = 450;

    /**
     * How long a probe must be unanswered before this node tries to connect to the peer's port. Each connection costs the peer the setup of a stream,
     * so the port is not tried in every round.
     */
    private static final long PORT_DUE_MILLIS = 100;

    /**
     * The base of the delay before the next connection attempt, after the port has accepted a connection. A paused process does not take connections
     * from its accept queue, so frequent attempts would fill that queue. The delay therefore doubles with each accepted connection.
     */
    private static final long ACCEPTED_MILLIS = 200;

    private static final long ACCEPTED_MILLIS_MAX = 1_600;

    /** The number of handshakes in a row that must fail for a machine to be unreachable. */
    private static final int SILENCES = 3;

    /** How much longer than the acceptable pause a machine may be silent before it counts as unreachable. */
    private static final long SILENCE_MILLIS = 1_000;

    /**
     * If the peer has sent a report within this time, it counts as alive even if its port refuses connections. The time is a little longer than the
     * interval between reports.
     */
    private static final long ALIVE_MILLIS = 400;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final FailureTimes settings;
    private final Allowance allowance;
    private final long addedAt;

    private long newestProbe = NEVER;
    private boolean isWaiting;

    /** The time of the oldest probe without an answer, or of the last answer if that is later. */
    private long waitingSince;

    private boolean isSlow;
    private long heardAt = NEVER;
    private long suspendedAt = NEVER;
    private long failedAt = NEVER;
    private long unsteadyAt = NEVER;

    private PortAnswer port = PortAnswer.ACCEPTED;
    private long portTriedAt = NEVER;
    private int accepted;
    private int silences;

    PeerLink(FailureTimes settings, long now) {
        this.settings = settings;
        this.allowance = new Allowance(settings.tolerance());
        this.addedAt = now;
    }

    long age(long now) {
        return now - addedAt;
    }

    void onProbed(long now) {
        if (!isWaiting) waitingSince = now;
        isWaiting = true;
        newestProbe = now;
    }

    void onAnswer(long sent, long now) {
        isSlow = now - sent > settings.acceptablePause();
        isWaiting = sent < newestProbe;
        waitingSince = now;
        port = PortAnswer.ACCEPTED;
        accepted = 0;
        silences = 0;
    }

    void onReport(long now) {
        heardAt = now;
    }

    boolean isWaiting() {
        return isWaiting;
    }

    long silence(long now) {
        return isWaiting ? now - waitingSince : 0;
    }

    boolean isSilent(long now) {
        return silence(now) > settings.acceptablePause();
    }

    /** Returns whether the node is silent, or its last answer has taken longer than the acceptable pause. */
    boolean isLate(long now) {
        return isSlow || isSilent(now);
    }

    boolean isSuspect(long now) {
        return isSlow || port == PortAnswer.REFUSED || silence(now) > OVERDUE_MILLIS;
    }

    /**
     * Counts the time of a round as a failure. When a peer is first found to be late, it has already been failing for the acceptable pause. So the
     * first failing round adds that pause too.
     */
    void onFailing(long millis, long now) {
        allowance.onFailing(isLate(now) ? Math.min(now - failedAt, settings.acceptablePause() + millis) : millis);
        failedAt = now;
    }

    void onWorking(long millis, long now) {
        allowance.onWorking(millis);
        if (isSuspect(now)) unsteadyAt = now;
    }

    /** Counts this round neither as failing nor as working, and restarts the time after which a silent machine is unreachable. */
    void suspend(long now) {
        failedAt = now;
        suspendedAt = now;
    }

    /** Forgets all failures so far. A failure that still continues counts only from now on. */
    void excuse(long now) {
        allowance.restore();
        failedAt = now;
    }

    int trouble(long now) {
        return Math.max(allowance.usedPercent(), now - unsteadyAt < UNSTEADY_MILLIS ? UNSTEADY : 0);
    }

    boolean isPortDue(long now) {
        var pause = port == PortAnswer.ACCEPTED && accepted > 0
                ? Math.min(ACCEPTED_MILLIS << Math.min(accepted, Byte.SIZE), ACCEPTED_MILLIS_MAX)
                : 0;
        return silence(now) > PORT_DUE_MILLIS && now - portTriedAt >= pause;
    }

    /** @param begun the time before the connection was opened */
    void onHandshake(PortAnswer answer, long begun, long now) {
        if (answer == PortAnswer.NONE) unsteadyAt = now;
        if (!isWaiting || waitingSince > begun) return;
        port = answer;
        portTriedAt = now;
        if (answer == PortAnswer.ACCEPTED) accepted++;
        silences = answer == PortAnswer.NONE ? silences + 1 : 0;
    }

    boolean isRefusing(long now) {
        return port == PortAnswer.REFUSED && now - heardAt > ALIVE_MILLIS;
    }

    boolean isUnreachable(long now) {
        var counted = Math.min(silence(now), now - suspendedAt);
        return isPortSilent() && counted > settings.acceptablePause() + SILENCE_MILLIS;
    }

    /** Returns whether the port refuses connections or does not answer. A process that is merely slow causes neither. */
    boolean hasPortFailed() {
        return port == PortAnswer.REFUSED || isPortSilent();
    }

    /**
     * Returns whether the silence of the port suggests a lost machine. The port of a paused process also falls silent, once its accept queue is full.
     * But such a port first accepts connections while no probe is answered. So after two accepted connections, the result is false.
     */
    private boolean isPortSilent() {
        return accepted < 2 && silences >= SILENCES;
    }
}
