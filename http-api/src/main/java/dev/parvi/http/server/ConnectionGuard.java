package dev.parvi.http.server;

import dev.parvi.http.admission.Reason;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.BidiShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * A stage between the socket and the HTTP layer. It updates the {@link Connection} and closes it on request. After the last response, it
 * closes only the sending half, and reads and discards the rest of the request until the client closes the connection. Otherwise, a client
 * that is still sending would lose a response such as 413 because of a reset.
 */
final class ConnectionGuard extends GraphStage<BidiShape<ByteString, ByteString, ByteString, ByteString>> {
    private static final long DISCARDED_BYTES_MAX = 256L << 20;

    private final Inlet<ByteString> answers = Inlet.create("ConnectionGuard.answers");
    private final Outlet<ByteString> toClient = Outlet.create("ConnectionGuard.toClient");
    private final Inlet<ByteString> fromClient = Inlet.create("ConnectionGuard.fromClient");
    private final Outlet<ByteString> requests = Outlet.create("ConnectionGuard.requests");
    private final BidiShape<ByteString, ByteString, ByteString, ByteString> shape =
            new BidiShape<>(answers, toClient, fromClient, requests);
    private final Connection connection;
    private final Runnable onEnd;

    ConnectionGuard(Connection connection, Runnable onEnd) {
        this.connection = connection;
        this.onEnd = onEnd;
    }

    @Override
    public BidiShape<ByteString, ByteString, ByteString, ByteString> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends GraphStageLogic {
        private boolean hasSentAll;
        private boolean isReadingDue;
        private long discardedBytes;
        private int sendingBytes;

        Logic() {
            super(shape);
            setHandler(answers, new Answers());
            setHandler(toClient, new ToClient());
            setHandler(fromClient, new FromClient());
            setHandler(requests, new Requests());
        }

        @Override
        public void preStart() {
            var cut = this.<Reason>createAsyncCallback(this::cut);
            connection.onCut(cut::invoke);
        }

        @Override
        public void postStop() {
            connection.unread().end();
            onEnd.run();
        }

        /** A socket that has not taken all data is reset, because closing it would wait for as long as the client likes. */
        private void cut(Reason reason) {
            if (reason.isOrderly() && sendingBytes == 0) completeStage();
            else failStage(new TimeoutException("the connection was cut: " + reason.word()));
        }

        private void endResponses() {
            hasSentAll = true;
            complete(toClient);
            connection.lingers();
            if (isClosed(requests)) discard();
        }

        private void read() {
            isReadingDue = false;
            if (!isClosed(fromClient) && !hasBeenPulled(fromClient)) pull(fromClient);
        }

        private void discard() {
            if (isClosed(fromClient)) return;
            if (isAvailable(fromClient)) discardedBytes += grab(fromClient).length();
            if (discardedBytes > DISCARDED_BYTES_MAX) cut(Reason.LINGERED);
            else if (!hasBeenPulled(fromClient)) pull(fromClient);
        }

        private final class Answers extends AbstractInHandler {
            @Override
            public void onPush() {
                var bytes = grab(answers);
                sendingBytes = bytes.length();
                push(toClient, bytes);
            }

            /** The last response may still be in progress. */
            @Override
            public void onUpstreamFinish() {
                if (isAvailable(toClient)) endResponses();
            }
        }

        private final class ToClient extends AbstractOutHandler {
            @Override
            public void onPull() {
                connection.hasSent(sendingBytes);
                sendingBytes = 0;
                if (isReadingDue) read();
                if (!isClosed(answers)) pull(answers);
                else if (!hasSentAll) endResponses();
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
                cancel(answers, cause);
            }
        }

        private final class FromClient extends AbstractInHandler {
            @Override
            public void onPush() {
                if (isClosed(requests)) {
                    discard();
                    return;
                }
                connection.received();
                push(requests, grab(fromClient));
            }

            @Override
            public void onUpstreamFinish() {
                connection.receivedAll();
                complete(requests);
            }

            @Override
            public void onUpstreamFailure(Throwable failure) {
                if (isClosed(requests)) completeStage();
                else fail(requests, failure);
            }
        }

        private final class Requests extends AbstractOutHandler {
            /** Reads no further request while the client has an unread response, so each connection holds at most one. */
            @Override
            public void onPull() {
                if (isAvailable(toClient) || isClosed(toClient)) read();
                else isReadingDue = true;
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
                if (hasSentAll) discard();
            }
        }
    }
}
