package dev.parvi.persistence.postgres;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;

/** A proxy between store and server that breaks connections during a commit. */
final class CuttingProxy implements AutoCloseable {
    /** What to do with the next commit. */
    enum Fault {
        NONE,
        /** Closes the connection on both sides before the server gets the commit. */
        LOSE_COMMIT,
        /** Discards the commit, so that the server keeps waiting for it. */
        KEEP_COMMIT,
        /** Forwards the commit and discards the response. */
        LOSE_ANSWER
    }

    /** Both statements that end a transaction. The driver prepares them for a connection and then refers to them by name. */
    private static final Pattern COMMIT = Pattern.compile("(S_\\d+)?\0(COMMIT\0| WITH (?:moved|moving) )");

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final int target;
    private final List<Socket> sockets = Collections.synchronizedList(new ArrayList<>());
    private volatile Fault next = Fault.NONE;
    private volatile String cutBefore = "";

    CuttingProxy(int target) throws IOException {
        this.target = target;
        start(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    void next(Fault fault) {
        next = fault;
    }

    /** Closes the next connection on which this text is sent, without forwarding the text. */
    void cutOnceBefore(String text) {
        cutBefore = text;
    }

    boolean hasCut() {
        return next == Fault.NONE && cutBefore.isEmpty();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (var socket : List.copyOf(sockets)) socket.close();
    }

    private void accept() throws IOException {
        while (true) {
            var client = listener.accept();
            var server = new Socket(InetAddress.getLoopbackAddress(), target);
            sockets.add(client);
            sockets.add(server);
            start(() -> toServer(client, server));
            start(() -> toClient(server, client));
        }
    }

    private void toServer(Socket client, Socket server) throws IOException {
        var names = new HashSet<String>();
        var buffer = new byte[1 << 16];
        var input = client.getInputStream();
        for (var count = input.read(buffer); count >= 0; count = input.read(buffer)) {
            var text = new String(buffer, 0, count, StandardCharsets.ISO_8859_1);
            if (!cutBefore.isEmpty() && text.contains(cutBefore)) {
                cutBefore = "";
                client.close();
                break;
            }
            var commits = COMMIT.matcher(text);
            var isCommit = names.stream().anyMatch(name -> text.contains("\0" + name + "\0"));
            while (commits.find()) {
                isCommit = true;
                if (commits.group(1) != null) names.add(commits.group(1));
            }
            var fault = next;
            if (fault != Fault.NONE && isCommit) {
                next = Fault.NONE;
                client.close();
                if (fault == Fault.LOSE_ANSWER) server.getOutputStream().write(buffer, 0, count);
                if (fault == Fault.LOSE_COMMIT) server.close();
                return;
            }
            server.getOutputStream().write(buffer, 0, count);
        }
        server.close();
    }

    private static void toClient(Socket server, Socket client) throws IOException {
        server.getInputStream().transferTo(client.getOutputStream());
        client.close();
    }

    private static void start(Traffic traffic) {
        var thread = new Thread(() -> {
            try {
                traffic.run();
            } catch (IOException ended) {
                // Closed connections are expected here.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private interface Traffic {
        void run() throws IOException;
    }
}
