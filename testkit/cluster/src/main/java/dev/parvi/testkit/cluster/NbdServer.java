package dev.parvi.testkit.cluster;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Offers a {@link VirtualDisk} to one client as a network block device. Implements the fixed newstyle handshake and simple replies of the
 * NBD protocol, with reads, writes and flushes.
 */
final class NbdServer implements AutoCloseable {
    private static final long GREETING = 0x4e42444d41474943L;
    private static final long OPTION = 0x49484156454f5054L;
    private static final long OPTION_REPLY = 0x3e889045565a9L;
    private static final int OPTION_ABORT = 2;
    private static final int OPTION_INFO = 6;
    private static final int OPTION_GO = 7;
    private static final int REPLY_ACK = 1;
    private static final int REPLY_INFO = 3;
    private static final int REPLY_UNSUPPORTED = 0x80000001;
    private static final int INFO_BYTES = 12;
    /** NBD_FLAG_HAS_FLAGS and NBD_FLAG_SEND_FLUSH. */
    private static final int FLAGS = 1 | 4;

    private static final int REQUEST = 0x25609513;
    private static final int REPLY = 0x67446698;
    private static final int READ = 0;
    private static final int WRITE = 1;
    private static final int DISCONNECT = 2;
    private static final int FLUSH = 3;
    private static final int EIO = 5;
    private static final int EINVAL = 22;
    private static final int LENGTH_MAX = 64 << 20;
    private static final int BUFFER_BYTES = 1 << 16;

    private final VirtualDisk disk;
    private final ServerSocketChannel listening;
    private final Thread thread = new Thread(this::serve, "virtual-disk");
    private volatile boolean isClosed;
    private volatile @Nullable SocketChannel accepted;

    private NbdServer(VirtualDisk disk, ServerSocketChannel listening) {
        this.disk = disk;
        this.listening = listening;
    }

    /** Serves one client until the server is closed or the client disconnects. */
    static NbdServer start(VirtualDisk disk, Path socket) throws IOException {
        var listening = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listening.bind(UnixDomainSocketAddress.of(socket));
        var server = new NbdServer(disk, listening);
        server.thread.setDaemon(true);
        server.thread.start();
        return server;
    }

    /** Stops the server. Later requests of the client have no effect. */
    @Override
    public void close() throws IOException {
        isClosed = true;
        listening.close();
        var client = accepted;
        if (client != null) client.close();
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void serve() {
        try (var client = listening.accept();
                var in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(client), BUFFER_BYTES));
                var out = new DataOutputStream(
                        new BufferedOutputStream(Channels.newOutputStream(client), BUFFER_BYTES))) {
            accepted = client;
            if (!isClosed && handshake(in, out)) while (answer(in, out)) out.flush();
        } catch (IOException gone) {
            // The client disconnected, or this server was closed.
        }
    }

    /** Performs the handshake. Returns false if the client aborts it. */
    private boolean handshake(DataInputStream in, DataOutputStream out) throws IOException {
        out.writeLong(GREETING);
        out.writeLong(OPTION);
        out.writeShort(1 | 2);
        out.flush();
        in.readInt();
        while (true) {
            if (in.readLong() != OPTION) throw new IOException("not an NBD option");
            var option = in.readInt();
            in.skipNBytes(in.readInt());
            switch (option) {
                case OPTION_GO, OPTION_INFO -> {
                    sendSize(option, out);
                    reply(option, REPLY_ACK, 0, out);
                }
                case OPTION_ABORT -> reply(option, REPLY_ACK, 0, out);
                default -> reply(option, REPLY_UNSUPPORTED, 0, out);
            }
            out.flush();
            if (option == OPTION_GO || option == OPTION_ABORT) return option == OPTION_GO;
        }
    }

    private void sendSize(int option, DataOutputStream out) throws IOException {
        reply(option, REPLY_INFO, INFO_BYTES, out);
        out.writeShort(0);
        out.writeLong(disk.sizeBytes());
        out.writeShort(FLAGS);
    }

    private static void reply(int option, int kind, int length, DataOutputStream out) throws IOException {
        out.writeLong(OPTION_REPLY);
        out.writeInt(option);
        out.writeInt(kind);
        out.writeInt(length);
    }

    /** Answers one request. Returns false if the client disconnects. */
    private boolean answer(DataInputStream in, DataOutputStream out) throws IOException {
        if (in.readInt() != REQUEST) throw new IOException("not an NBD request");
        in.readShort();
        var kind = in.readShort();
        var handle = in.readLong();
        var offset = in.readLong();
        var length = in.readInt();
        if (length < 0 || length > LENGTH_MAX || offset < 0 || offset + length > disk.sizeBytes())
            throw new IOException("a request beyond the disk");
        if (kind == DISCONNECT) return false;
        var written = kind == WRITE ? in.readNBytes(length) : new byte[0];
        if (kind == WRITE && written.length < length) throw new EOFException();
        var result = new byte[0];
        var error = 0;
        try {
            switch (kind) {
                case READ -> result = disk.read(offset, length);
                case WRITE -> disk.write(offset, written);
                case FLUSH -> disk.sync();
                default -> error = EINVAL;
            }
        } catch (IOException failed) {
            error = EIO;
        }
        out.writeInt(REPLY);
        out.writeInt(error);
        out.writeLong(handle);
        out.write(result);
        return true;
    }
}
