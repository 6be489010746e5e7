package dev.parvi.http.server;

import dev.parvi.tasks.Daemons;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Listens on a port. Its thread accepts connections and reads from them until the actor system ends. */
final class SocketServer {
    private static final Logger log = LoggerFactory.getLogger(SocketServer.class);

    private static final int READ_BYTES = 64 << 10;
    /** Without this limit, the kernel would buffer up to 4 MiB for each client that does not read. */
    private static final int SEND_BUFFER_BYTES = 128 << 10;

    private static final Duration ACCEPT_AGAIN = Duration.ofMillis(100);

    private final ActorSystem system;
    private final Consumer<SocketFlow> onConnected;
    private final Selector selector;
    private final ServerSocketChannel listening;
    private final InetSocketAddress address;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(READ_BYTES);

    private SocketServer(
            ActorSystem system,
            Selector selector,
            ServerSocketChannel listening,
            InetSocketAddress address,
            Consumer<SocketFlow> onConnected) {
        this.system = system;
        this.selector = selector;
        this.listening = listening;
        this.address = address;
        this.onConnected = onConnected;
    }

    /**
     * Binds the port, or a free one if it is 0.
     *
     * @param onConnected receives each connection, on the thread that reads from all of them. It must run or close the connection
     */
    public static SocketServer bind(
            ActorSystem system, InetSocketAddress address, int backlog, Consumer<SocketFlow> onConnected)
            throws IOException {
        var selector = Selector.open();
        var listening = ServerSocketChannel.open();
        try {
            listening.bind(address, backlog).configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            var bound = (InetSocketAddress) listening.getLocalAddress();
            var server = new SocketServer(system, selector, listening, bound, onConnected);
            Daemons.of(system.name() + "-sockets", server::run).start();
            system.registerOnTermination(server::close);
            return server;
        } catch (IOException | RuntimeException failure) {
            listening.close();
            selector.close();
            throw failure;
        }
    }

    /** Returns the address with the actual port. */
    public InetSocketAddress address() {
        return address;
    }

    /** Stops accepting connections. Completes when the port is free. */
    public CompletableFuture<Void> unbind() {
        var unbound = new CompletableFuture<Void>();
        execute(() -> {
            try {
                listening.close();
                // Releases the port, which a channel keeps while it is registered.
                selector.selectNow(this::onReady);
                unbound.complete(null);
            } catch (IOException failure) {
                unbound.completeExceptionally(failure);
            }
        });
        return unbound;
    }

    /** Runs the task on the thread of the sockets. */
    void execute(Runnable task) {
        tasks.add(task);
        selector.wakeup();
    }

    /** Lets the thread run once. A closed socket keeps its file descriptor until then. */
    void wakeUp() {
        selector.wakeup();
    }

    private void close() {
        try {
            listening.close();
            selector.close();
        } catch (IOException failure) {
            log.warn("the port {} was not closed: {}", address.getPort(), failure.toString());
        }
    }

    private void run() {
        while (selector.isOpen()) {
            try {
                selector.select(this::onReady);
                for (var task = tasks.poll(); task != null; task = tasks.poll()) task.run();
            } catch (ClosedSelectorException closed) {
                return;
            } catch (IOException | RuntimeException | Error failure) {
                log.error("the sockets of port {} failed", address.getPort(), failure);
            }
        }
    }

    private void onReady(SelectionKey key) {
        try {
            if (key.attachment() instanceof SocketFlow connection) connection.onReady(key, buffer.clear());
            else accept(key);
        } catch (CancelledKeyException closed) {
            // The connection was closed after the selector had returned it.
        }
    }

    private void accept(SelectionKey key) {
        SocketChannel channel;
        try {
            channel = listening.accept();
        } catch (IOException failure) {
            if (!listening.isOpen()) return;
            log.warn("a connection could not be accepted: {}", failure.toString());
            key.interestOps(0);
            Runnable again = () -> execute(() -> {
                if (key.isValid()) key.interestOps(SelectionKey.OP_ACCEPT);
            });
            system.scheduler().scheduleOnce(ACCEPT_AGAIN, again, system.dispatcher());
            return;
        }
        if (channel != null) connect(channel);
    }

    private void connect(SocketChannel channel) {
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.setOption(StandardSocketOptions.SO_SNDBUF, SEND_BUFFER_BYTES);
            var source = ((InetSocketAddress) channel.getRemoteAddress()).getAddress();
            var key = channel.register(selector, 0);
            var connection = new SocketFlow(this, channel, key, source);
            key.attach(connection);
            onConnected.accept(connection);
        } catch (IOException | RuntimeException gone) {
            log.debug("a new connection failed", gone);
            SocketFlow.close(channel);
        }
    }
}
