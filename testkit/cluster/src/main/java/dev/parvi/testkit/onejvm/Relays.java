package dev.parvi.testkit.onejvm;

import dev.parvi.testkit.Link;
import dev.parvi.testkit.NodeNetwork;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The network between nodes in one JVM. Each node is known to the others by the port of a relay that forwards their data. A cut pauses the
 * relay: as with dropped packets, data waits and arrives when the network is healed. A {@link Pipe} identifies the sender from the data.
 */
final class Relays implements NodeNetwork {
    /** TCP's first retransmission timeout. Each further one is twice as long. */
    private static final long RETRANSMISSION_MILLIS = 200;

    private static final long RETRANSMISSION_MAX_MILLIS = 5_000;
    private static final long END_MAX_MILLIS = 10_000;

    private final ThreadGroup threads;
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<String, Listener> listeners = new HashMap<>();
    private final Map<Long, String> callers = new HashMap<>();
    private final Set<Pipe> pipes = new HashSet<>();
    private final Map<Link, Integer> cuts = new HashMap<>();
    private final Map<Link, Double> losses = new HashMap<>();

    /**
     * @param cluster the name for thread dumps
     */
    Relays(String cluster) {
        threads = new ThreadGroup(cluster + "/network");
    }

    /** Sets the port at which the other nodes reach this one from its next start on. */
    synchronized void assign(String node, int port) {
        ports.put(node, port);
    }

    /** Starts to relay to this port, and returns the port for the other nodes. It stays the same when the node is restarted. */
    synchronized int open(String node, int target) throws IOException {
        var known = ports.get(node);
        var port = known == null ? TestNode.freePort() : known;
        var socket = new ServerSocket();
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        ports.put(node, port);
        listeners.put(node, new Listener(socket, daemon("relay-to-" + node, () -> accept(node, socket, target))));
        return port;
    }

    /** Registers the UID of a node. */
    synchronized void enter(String node, long uid) {
        callers.put(uid, node);
    }

    /** Closes all connections of this node and its port, until {@link #open}. */
    void sever(String node) {
        var listener = shut(node);
        if (listener != null) listener.awaitEnd();
    }

    private synchronized @Nullable Listener shut(String node) {
        callers.values().removeIf(node::equals);
        var listener = listeners.remove(node);
        if (listener != null) close(listener.socket);
        for (var pipe : List.copyOf(pipes)) if (pipe.connects(node)) pipe.close();
        return listener;
    }

    private void accept(String node, ServerSocket listener, int target) {
        while (!listener.isClosed()) {
            try {
                var pipe = new Pipe(this, listener.accept(), node, target);
                if (admit(pipe, listener)) daemon("relay-to-" + node + "-pipe", pipe::forward);
                else pipe.close();
            } catch (IOException closed) {
                close(listener);
            }
        }
    }

    private synchronized boolean admit(Pipe pipe, ServerSocket listener) {
        return !listener.isClosed() && pipes.add(pipe);
    }

    synchronized void leave(Pipe pipe) {
        pipes.remove(pipe);
    }

    /** Returns the running node with this UID, or null. The pipe is then closed with that node. */
    synchronized @Nullable String callerOf(Pipe pipe, long uid) {
        var caller = callers.get(uid);
        if (caller != null) pipe.setCaller(caller);
        return caller;
    }

    /** Waits until data on this link may arrive. */
    synchronized void pass(Link link, Pipe pipe) throws InterruptedException {
        var wait = RETRANSMISSION_MILLIS;
        awaitUncut(link, pipe);
        while (pipe.isOpen() && ThreadLocalRandom.current().nextDouble() < losses.getOrDefault(link, 0.0)) {
            wait(wait);
            wait = Math.min(wait * 2, RETRANSMISSION_MAX_MILLIS);
            awaitUncut(link, pipe);
        }
    }

    private synchronized void awaitUncut(Link link, Pipe pipe) throws InterruptedException {
        while (pipe.isOpen() && cuts.containsKey(link)) wait();
    }

    /** Wakes all waiting threads. */
    synchronized void changed() {
        notifyAll();
    }

    @Override
    public synchronized void cut(Collection<Link> links) {
        for (var link : links) cuts.merge(link, 1, Integer::sum);
    }

    @Override
    public synchronized void mend(Collection<Link> links) {
        for (var link : links) cuts.computeIfPresent(link, (cut, times) -> times == 1 ? null : times - 1);
        notifyAll();
    }

    /** Data that is sent at once is lost as a whole. Several losses on the same link are combined. */
    @Override
    public synchronized void lose(Link link, double share) {
        losses.merge(link, share, (before, more) -> 1 - (1 - before) * (1 - more));
    }

    @Override
    public synchronized void heal() {
        cuts.clear();
        losses.clear();
        notifyAll();
    }

    @Override
    public void close() {
        for (var node : nodes()) sever(node);
        closePipes();
    }

    private synchronized Set<String> nodes() {
        return Set.copyOf(listeners.keySet());
    }

    private synchronized void closePipes() {
        List.copyOf(pipes).forEach(Pipe::close);
    }

    Thread daemon(String name, Runnable work) {
        var thread = new Thread(threads, work, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    static void close(ServerSocket listener) {
        try {
            listener.close();
        } catch (IOException isGone) {
            // Already closed.
        }
    }

    static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException isGone) {
            // Already closed.
        }
    }

    /**
     * The port of a relay with its accepting thread. The operating system accepts connections until that thread ends, even if the socket is
     * closed.
     */
    private record Listener(ServerSocket socket, Thread acceptor) {
        void awaitEnd() {
            try {
                acceptor.join(END_MAX_MILLIS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
