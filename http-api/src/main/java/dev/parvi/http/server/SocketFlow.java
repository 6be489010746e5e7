package dev.parvi.http.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SubscriptionWithCancelException;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * One accepted connection, as a stage that writes its input to the socket and emits what the client sends. Both directions end separately.
 * A failure in the stream resets the connection. It can run only once.
 *
 * <p>The stage reads one element ahead, so that it notices the end of a connection while the stream is busy.
 */
final class SocketFlow extends GraphStage<FlowShape<ByteString, ByteString>> {
    private static final int WRITE_BYTES = 128 << 10;

    private enum Reading {
        /** The stage waits for data. */
        WANTED,
        /** The stage has data that it has not emitted yet. */
        FULL,
        /** The same, and the selector ignores the socket until {@link #WANTED}. */
        PAUSED
    }

    private final Inlet<ByteString> toClient = Inlet.create("SocketFlow.toClient");
    private final Outlet<ByteString> fromClient = Outlet.create("SocketFlow.fromClient");
    private final FlowShape<ByteString, ByteString> shape = FlowShape.of(toClient, fromClient);
    private final SocketServer server;
    private final SocketChannel channel;
    private final SelectionKey key;
    private final InetAddress source;
    private final AtomicReference<Reading> reading = new AtomicReference<>(Reading.PAUSED);
    private volatile @Nullable Callbacks callbacks;

    SocketFlow(SocketServer server, SocketChannel channel, SelectionKey key, InetAddress source) {
        this.server = server;
        this.channel = channel;
        this.key = key;
        this.source = source;
    }

    /** Returns the address of the client. */
    public InetAddress source() {
        return source;
    }

    /** Closes a connection that does not run. */
    public void close() {
        close(channel);
    }

    static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException closed) {
            // There is nothing left to close.
        }
    }

    @Override
    public FlowShape<ByteString, ByteString> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    /** Called by the thread of the sockets. */
    void onReady(SelectionKey ready, ByteBuffer buffer) {
        var stage = callbacks;
        if (stage == null) return;
        if (ready.isWritable()) {
            ready.interestOpsAnd(~SelectionKey.OP_WRITE);
            stage.writable.invoke(NotUsed.getInstance());
        }
        if (ready.isReadable()) read(ready, buffer, stage);
    }

    private void read(SelectionKey ready, ByteBuffer buffer, Callbacks stage) {
        if (reading.compareAndSet(Reading.FULL, Reading.PAUSED)) {
            ready.interestOpsAnd(~SelectionKey.OP_READ);
            return;
        }
        try {
            var count = channel.read(buffer);
            if (count == 0) return;
            if (count < 0) ready.interestOpsAnd(~SelectionKey.OP_READ);
            else reading.set(Reading.FULL);
            stage.received.invoke(ByteString.fromByteBuffer(buffer.flip()));
        } catch (IOException failure) {
            ready.cancel();
            stage.failed.invoke(failure);
        }
    }

    /** How the thread of the sockets reaches the stage. An empty string is the end of the data. */
    private record Callbacks(
            AsyncCallback<ByteString> received, AsyncCallback<NotUsed> writable, AsyncCallback<IOException> failed) {}

    private final class Logic extends GraphStageLogic {
        private ByteString unsent = ByteString.emptyByteString();
        private @Nullable ByteString next;
        private boolean hasEnded;

        Logic() {
            super(shape);
            setHandler(toClient, new ToClient());
            setHandler(fromClient, new FromClient());
        }

        @Override
        public void preStart() {
            // The last response may not be sent yet when both ports are closed.
            setKeepGoing(true);
            callbacks = new Callbacks(
                    createAsyncCallback(this::onReceived),
                    createAsyncCallback(writable -> write()),
                    createAsyncCallback(this::failStage));
            receive();
            pull(toClient);
        }

        @Override
        public void postStop() {
            close();
            server.wakeUp();
        }

        private void receive() {
            if (reading.getAndSet(Reading.WANTED) == Reading.PAUSED)
                server.execute(() -> {
                    if (key.isValid()) key.interestOpsOr(SelectionKey.OP_READ);
                });
        }

        private void onReceived(ByteString bytes) {
            if (bytes.isEmpty()) {
                hasEnded = true;
                if (next == null) endReading();
            } else if (isClosed(fromClient)) {
                receive();
            } else if (isAvailable(fromClient)) {
                push(fromClient, bytes);
                receive();
            } else next = bytes;
        }

        private void endReading() {
            complete(fromClient);
            if (isClosed(toClient) && unsent.isEmpty()) completeStage();
        }

        private void write() {
            try {
                while (!unsent.isEmpty()) {
                    var part = ByteBuffer.allocate(Math.min(unsent.length(), WRITE_BYTES));
                    unsent.copyToBuffer(part);
                    var sent = channel.write(part.flip());
                    unsent = unsent.drop(sent);
                    if (part.hasRemaining()) {
                        awaitWritable();
                        return;
                    }
                }
                if (isClosed(toClient)) endWriting();
                else if (!hasBeenPulled(toClient)) pull(toClient);
            } catch (IOException failure) {
                failStage(failure);
            }
        }

        private void awaitWritable() {
            server.execute(() -> {
                if (key.isValid()) key.interestOpsOr(SelectionKey.OP_WRITE);
            });
        }

        private void endWriting() throws IOException {
            if (isClosed(fromClient)) completeStage();
            else channel.shutdownOutput();
        }

        private void reset(Throwable cause) {
            try {
                channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            } catch (IOException closed) {
                // The client has closed the connection already.
            }
            failStage(cause);
        }

        private final class ToClient extends AbstractInHandler {
            @Override
            public void onPush() {
                unsent = grab(toClient);
                write();
            }

            @Override
            public void onUpstreamFinish() {
                if (unsent.isEmpty()) write();
            }

            @Override
            public void onUpstreamFailure(Throwable failure) {
                reset(failure);
            }
        }

        private final class FromClient extends AbstractOutHandler {
            @Override
            public void onPull() {
                if (next == null) return;
                push(fromClient, next);
                next = null;
                if (hasEnded) endReading();
                else receive();
            }

            /** Continues to read, because only then the end of the connection is noticed. */
            @Override
            public void onDownstreamFinish(Throwable cause) {
                if (!(cause instanceof SubscriptionWithCancelException.NonFailureCancellation)) reset(cause);
                else if (isClosed(toClient) && unsent.isEmpty()) completeStage();
                else if (next != null && !hasEnded) receive();
                next = null;
            }
        }
    }
}
