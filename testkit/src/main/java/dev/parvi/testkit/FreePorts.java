package dev.parvi.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Assigns each port once in this process. The ports are below the range for outgoing connections, because the system could use one of those
 * between this check and the start of a node.
 */
final class FreePorts {
    private static final int FIRST = 10_000;
    /** The ports of store servers follow. */
    private static final int COUNT = 8_000;

    /** Separates the ranges of processes that started at about the same time. */
    private static final long STRIDE = 211;

    private static final AtomicInteger NEXT =
            new AtomicInteger((int) (ProcessHandle.current().pid() * STRIDE % COUNT));

    private FreePorts() {}

    static int take() throws IOException {
        for (var n = 0; n < COUNT; n++) {
            var port = FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT);
            if (isFree(port)) return port;
        }
        throw new IOException("no port from " + FIRST + " to " + (FIRST + COUNT - 1) + " is free");
    }

    /** Binds without listening: a process that another thread starts inherits the socket for a moment, and would block the port. */
    static boolean isFree(int port) {
        try (var socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
