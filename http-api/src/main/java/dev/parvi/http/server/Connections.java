package dev.parvi.http.server;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.parvi.http.admission.Counters;
import dev.parvi.http.admission.Reason;
import dev.parvi.http.admission.Source;
import dev.parvi.http.server.Connection.TimeLimits;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All connections of a node. At the limit, a new connection replaces those whose clients have been late for the longest time, so that
 * clients that send requests are accepted despite many silent connections.
 */
final class Connections {
    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

    /** For the store, other nodes, the management port and the user's code. */
    private static final int OTHER_DESCRIPTORS = 512;
    /** The divisor for the number of connections that are closed at once, so that not every new connection needs a search. */
    private static final int SHED_SHARE = 64;

    private static final Duration LINGER = Duration.ofSeconds(5);
    /** When the node leaves, requests that arrive within this time are still answered. */
    private static final Duration HEAD_WHEN_LEAVING = Duration.ofSeconds(1);

    private static final Duration LINGER_WHEN_LEAVING = Duration.ofMillis(500);

    private final ConnectionSettings settings;
    private final int sizeMax;
    private final Counters counters;
    private final Set<Connection> all = ConcurrentHashMap.newKeySet();
    private final AtomicInteger size = new AtomicInteger();
    private final Map<Source, Integer> bySource = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> empty = new CompletableFuture<>();
    private final AtomicLong unreadBytes = new AtomicLong();
    private volatile boolean leaving;

    Connections(ConnectionSettings settings, Counters counters) {
        this.settings = settings;
        this.sizeMax = withinDescriptors(settings.connectionsMax());
        this.counters = counters;
    }

    /** Without a free descriptor, a new client could not replace an idle one, and neither the store nor a probe could connect. */
    private static int withinDescriptors(int wanted) {
        if (!(ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system)) return wanted;
        var limit = system.getMaxFileDescriptorCount();
        var free = limit - system.getOpenFileDescriptorCount();
        var possible = Math.max(1, Math.max(free - OTHER_DESCRIPTORS, free / 2));
        if (limit <= 0 || possible >= wanted) return wanted;
        LOG.warn(
                "The process may open only {} files, so it keeps at most {} connections of clients instead of {}:"
                        + " raise its limit (ulimit -n), or lower parvi.http.connections-max",
                limit,
                possible,
                wanted);
        return (int) possible;
    }

    int size() {
        return size.get();
    }

    /** Returns a new connection, or null if the limit is reached. For use by one thread at a time. */
    @Nullable
    Connection enter(InetAddress address, long nowNanos) {
        var source = Source.of(address);
        var max = settings.connectionsPerSourceMax();
        if (max > 0 && bySource.getOrDefault(source, 0) >= max) {
            counters.count(Reason.CONNECTIONS_PER_SOURCE_MAX);
            return null;
        }
        if (size.get() >= sizeMax && !shed(nowNanos)) {
            counters.count(Reason.CONNECTIONS_MAX);
            return null;
        }
        var connection = new Connection(address, settings, this::addUnreadBytes, this::isOutputFull, nowNanos);
        size.incrementAndGet();
        if (max > 0) bySource.merge(source, 1, Integer::sum);
        all.add(connection);
        return connection;
    }

    /** Removes the connection. Repeated calls have no effect. */
    void leave(Connection connection) {
        if (!all.remove(connection)) return;
        size.decrementAndGet();
        bySource.computeIfPresent(connection.source(), (source, count) -> count == 1 ? null : count - 1);
        if (leaving && all.isEmpty()) empty.complete(null);
    }

    /** Closes connections that exceed a time limit. */
    void sweep(long nowNanos) {
        var head = leaving ? HEAD_WHEN_LEAVING : settings.headTimeout();
        var usual = new TimeLimits(head, settings.idleTimeout(), LINGER);
        var http1 = leaving ? new TimeLimits(head, Duration.ZERO, LINGER_WHEN_LEAVING) : usual;
        // HTTP/2 clients close after a GOAWAY. They send frames while they read, which would reset a closed socket.
        var http2 = leaving ? new TimeLimits(head, LINGER, LINGER) : usual;
        for (var connection : all) {
            var reason = connection.overdue(nowNanos, connection.isMultiplexed() ? http2 : http1);
            if (reason != null) cut(connection, reason);
        }
    }

    /** Closes idle connections from now on. Completes when all connections are closed. */
    CompletableFuture<Void> endIdle(long nowNanos) {
        leaving = true;
        sweep(nowNanos);
        if (all.isEmpty()) empty.complete(null);
        return empty;
    }

    void cutAll() {
        for (var connection : all) cut(connection, Reason.STOPPING);
    }

    /** Slow readers alone cannot cause this, because they are cut. But their responses are released only when their connections have ended. */
    private boolean isOutputFull() {
        return unreadBytes.get() > settings.answersBytesMax();
    }

    /** Unread responses are held in memory. If all of them together exceed the limit, the connections of the slowest readers are closed. */
    private void addUnreadBytes(int bytes) {
        if (unreadBytes.addAndGet(bytes) <= settings.answersBytesMax() || bytes <= 0) return;
        var now = System.nanoTime();
        var readers = all.stream()
                .filter(connection -> connection.unread().bytes() > 0)
                .map(connection -> new Candidate(connection, connection.unread().nanos(now)))
                .sorted(Comparator.comparingLong(Candidate::rank).reversed())
                .toList();
        var held = readers.stream()
                .mapToLong(reader -> reader.connection.unread().bytes())
                .sum();
        for (var reader : readers) {
            if (held <= settings.answersBytesMax() / 8 * 7) return;
            held -= reader.connection.unread().bytes();
            cut(reader.connection, Reason.SLOW_ANSWER);
        }
    }

    private boolean shed(long nowNanos) {
        var candidates = new ArrayList<Candidate>();
        for (var connection : all) {
            var rank = connection.sheddable(nowNanos);
            if (rank >= 0) candidates.add(new Candidate(connection, rank));
        }
        candidates.sort(Comparator.comparingLong(Candidate::rank).reversed());
        var count = Math.max(1, sizeMax / SHED_SHARE);
        candidates.stream().limit(count).forEach(candidate -> cut(candidate.connection, Reason.SHED));
        return !candidates.isEmpty();
    }

    private void cut(Connection connection, Reason reason) {
        if (!connection.markForClosing(reason)) return;
        counters.count(reason);
        leave(connection);
        connection.cut();
    }

    private record Candidate(Connection connection, long rank) {}
}
