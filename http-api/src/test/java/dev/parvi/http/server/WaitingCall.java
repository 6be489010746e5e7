package dev.parvi.http.server;

import dev.parvi.http.server.Http2Frames.Frame;
import dev.parvi.http.tls.TlsSettings;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLSocket;

/** One call of {@code /wait} on a connection of its own. The client of JDK 17 would fail a running call when it gets a {@code GOAWAY}. */
final class WaitingCall implements AutoCloseable {
    private static final int WINDOW_UPDATE = 8;
    private static final short INITIAL_WINDOW_SIZE = 4;
    private static final int WINDOW_BYTES = 16 << 20;
    private static final int END_STREAM_AND_HEADERS = 5;
    /** The method, the scheme, the path and the authority, by the static table of HPACK. */
    private static final byte[] HEAD = {(byte) 0x82, (byte) 0x86, 4, 5, '/', 'w', 'a', 'i', 't', 1, 1, 'h'};

    private final Socket socket;
    private final boolean isHttp2;

    /** The connection has a small buffer, so that an unread response stays on the side of the node. */
    WaitingCall(TestListener node, TlsSettings tls, boolean isHttp2, String headers) throws IOException {
        var plain = new Socket();
        plain.setReceiveBufferSize(16 << 10);
        plain.setSoTimeout(60_000);
        plain.connect(node.listener.address());
        this.isHttp2 = isHttp2;
        this.socket = tls.folder().isEmpty() ? plain : encrypted(plain, tls, isHttp2 ? "h2" : "http/1.1");
        if (isHttp2) sendFrames();
        else TestListener.send(socket, "GET /wait HTTP/1.1\r\nHost: h\r\n" + headers + "\r\n");
    }

    private static Socket encrypted(Socket plain, TlsSettings tls, String protocol) throws IOException {
        var sockets = tls.folder().orElseThrow().context().getSocketFactory();
        var socket = (SSLSocket) sockets.createSocket(plain, "127.0.0.1", plain.getPort(), true);
        var parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {protocol});
        socket.setSSLParameters(parameters);
        return socket;
    }

    private void sendFrames() throws IOException {
        TestListener.send(socket, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        var window = ByteBuffer.allocate(6).putShort(INITIAL_WINDOW_SIZE).putInt(WINDOW_BYTES);
        send(Frame.SETTINGS, 0, 0, window.array());
        widenWindow();
        send(Frame.HEADERS, END_STREAM_AND_HEADERS, 1, HEAD);
    }

    /** Reads the response, closes the connection, and returns the length of the body. */
    int readBody() throws IOException {
        try (var in = new DataInputStream(socket.getInputStream())) {
            return isHttp2 ? readFrames(in) : readMessage(in);
        }
    }

    private static int readMessage(DataInputStream in) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) head.append((char) in.readByte());
        return in.readAllBytes().length;
    }

    private static int readFrames(DataInputStream in) throws IOException {
        var bytes = 0;
        while (true) {
            var lengthAndType = in.readInt();
            var flags = in.readByte();
            in.readInt();
            var payload = new byte[lengthAndType >>> Byte.SIZE];
            in.readFully(payload);
            if ((lengthAndType & 0xFF) != Frame.DATA) continue;
            bytes += payload.length;
            if ((flags & 1) != 0) return bytes;
        }
    }

    /** Libraries do this while they read. */
    void widenWindow() throws IOException {
        send(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(WINDOW_BYTES).array());
    }

    private void send(int type, int flags, int stream, byte[] payload) throws IOException {
        var frame = ByteBuffer.allocate(9 + payload.length)
                .putInt(payload.length << Byte.SIZE | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload);
        socket.getOutputStream().write(frame.array());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
