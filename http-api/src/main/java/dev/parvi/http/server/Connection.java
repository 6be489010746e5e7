package dev.parvi.http.server;

import dev.parvi.http.admission.Client;
import dev.parvi.http.admission.Reason;
import dev.parvi.http.admission.Source;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One accepted connection, which records which side has to act and since when. Single bytes do not renew that time, so a client gains
 * nothing by sending or reading very slowly. Written by the stages of the connection, and read by the periodic check.
 */
final class Connection implements Client {
    /** Closes the connection in its stage. */
    interface Closer {
        void cut(Reason reason);
    }

    private enum Phase {
        /** The client must send the head of a request. */
        HEAD,
        /** The client must send the rest of a body. */
        BODY,
        /** The node is processing a request. */
        NODE,
        /** A streamed response, which has no time limit of its own. */
        STREAM,
        /** The connection is idle; the client may send another request. */
        IDLE,
        /** The client should close the connection, because the last response was sent. */
        LINGER
    }

    /** Until then, an unread response may only be on its way through TLS. */
    private static final long LATE_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long STREAM_REST_NANOS = Duration.ofSeconds(75).toNanos();

    private final InetAddress address;
    private final Source source;
    private final ConnectionSettings settings;
    private final AtomicReference<@Nullable Reason> end = new AtomicReference<>();
    private volatile @Nullable Closer closer;
    private volatile Phase phase = Phase.HEAD;
    private volatile long sinceNanos;
    private volatile boolean hasReceivedAll;
    private volatile boolean isMultiplexed;
    private final UnreadResponses unread;
    private final BooleanSupplier isOutputFull;
    private final SwallowedLineEnds lineEnds = new SwallowedLineEnds();
    private int open;
    private boolean isRendering;

    Connection(
            InetAddress address,
            ConnectionSettings settings,
            IntConsumer onUnreadBytes,
            BooleanSupplier isOutputFull,
            long nowNanos) {
        this.isOutputFull = isOutputFull;
        this.address = address;
        this.source = Source.of(address);
        this.settings = settings;
        this.unread = new UnreadResponses(onUnreadBytes);
        this.sinceNanos = nowNanos;
    }

    @Override
    public InetAddress address() {
        return address;
    }

    @Override
    public boolean mayHideLineEnd() {
        return lineEnds.isFound();
    }

    @Override
    public boolean isOutputFull() {
        return isOutputFull.getAsBoolean();
    }

    SwallowedLineEnds lineEnds() {
        return lineEnds;
    }

    Source source() {
        return source;
    }

    /**
     * Registers the action that closes the connection. Runs it immediately if the connection is already marked for
     * closing.
     */
    void onCut(Closer newCloser) {
        closer = newCloser;
        var reason = end.get();
        if (reason != null) newCloser.cut(reason);
    }

    /** Marks the connection for closing. Returns true for the first call only. */
    boolean markForClosing(Reason reason) {
        return end.compareAndSet(null, reason);
    }

    /** Closes a connection that was marked. */
    void cut() {
        var newCloser = closer;
        var reason = end.get();
        if (newCloser != null && reason != null) newCloser.cut(reason);
    }

    /** From now on, only {@link #setBusy} changes the phase, and responses are not sent in their order. */
    void multiplex() {
        isMultiplexed = true;
    }

    boolean isMultiplexed() {
        return isMultiplexed;
    }

    /** Says whether a stream is open, and renews the time. */
    void setBusy(boolean isBusy) {
        if (phase != Phase.LINGER) enterPhase(isBusy ? Phase.NODE : Phase.IDLE);
    }

    void received() {
        if (phase == Phase.IDLE && !isMultiplexed) enterPhase(Phase.HEAD);
    }

    void requested(boolean isWhole) {
        open++;
        enterPhase(isWhole ? Phase.NODE : Phase.BODY);
    }

    @Override
    public void bodyArrived() {
        if (phase == Phase.BODY) enterPhase(Phase.NODE);
    }

    void answered(boolean goesOn) {
        open--;
        isRendering = !goesOn;
        if (goesOn) enterPhase(Phase.STREAM);
    }

    @Override
    public void streamEnds() {
        if (phase == Phase.STREAM) enterPhase(open == 0 ? Phase.IDLE : Phase.NODE);
    }

    /** HTTP/1.1 emits these bytes. They are counted before the connection becomes idle, because it may then be closed at once. */
    void rendered(int bytes) {
        unread.add(bytes);
        if (isRendering && open == 0) enterPhase(Phase.IDLE);
        isRendering = false;
    }

    /** The socket will get these bytes in addition to the rendered ones. Called by the thread of TLS. */
    void encrypted(int addedBytes) {
        hasSent(-addedBytes);
    }

    void hasSent(int bytes) {
        if (!isMultiplexed) unread.onSent(bytes);
    }

    /** The client has closed its sending half. */
    void receivedAll() {
        hasReceivedAll = true;
    }

    UnreadResponses unread() {
        return unread;
    }

    void lingers() {
        enterPhase(Phase.LINGER);
    }

    /** Writes the time before the state, so that a thread that reads them in the opposite order never sees an older time. */
    private void enterPhase(Phase next) {
        sinceNanos = System.nanoTime();
        phase = next;
    }

    /** Returns why this connection should be closed now, or null. */
    @Nullable
    Reason overdue(long nowNanos, TimeLimits limits) {
        var current = phase;
        var waited = nowNanos - sinceNanos;
        var isWriting = unread.bytes() > 0;
        var sinceWrite = unread.nanos(nowNanos);
        if (isWriting) return sinceWrite > answerNanos(current) ? Reason.SLOW_ANSWER : null;
        var silent = Math.min(waited, sinceWrite);
        // After pipelined requests, Pekko HTTP misses the end of the input.
        var idle = hasReceivedAll && limits.linger().compareTo(limits.idle()) < 0 ? limits.linger() : limits.idle();
        return switch (current) {
            case HEAD -> silent > limits.head().toNanos() ? Reason.SLOW_HEAD : null;
            case IDLE -> silent > idle.toNanos() ? Reason.IDLE : null;
            case LINGER -> waited > limits.linger().toNanos() ? Reason.LINGERED : null;
            case BODY, NODE, STREAM -> silent > settings.idleTimeout().toNanos() ? Reason.IDLE : null;
        };
    }

    /** The reader of a stream may pause and then continue. */
    private long answerNanos(Phase current) {
        if (current == Phase.STREAM)
            return Math.min(STREAM_REST_NANOS, settings.idleTimeout().toNanos());
        return settings.answerTimeout()
                .plus(Duration.ofSeconds(unread.bytes() / settings.answerRateMin()))
                .toNanos();
    }

    /**
     * Returns a rank for closing this connection when the node needs space. Connections whose clients have to act come first, then idle
     * ones, each ordered by waiting time. Negative if the connection must remain.
     */
    long sheddable(long nowNanos) {
        var waited = Math.max(0, nowNanos - sinceNanos);
        var writing = unread.nanos(nowNanos);
        var ofWriter = writing < LATE_NANOS ? 0 : Long.MAX_VALUE / 2 + writing;
        return switch (phase) {
            case HEAD, BODY, LINGER -> Long.MAX_VALUE / 2 + waited;
            case IDLE -> unread.bytes() == 0 ? waited : ofWriter;
            case NODE, STREAM -> -1;
        };
    }

    /** The time limits for clients that have to act. */
    record TimeLimits(Duration head, Duration idle, Duration linger) {}
}
