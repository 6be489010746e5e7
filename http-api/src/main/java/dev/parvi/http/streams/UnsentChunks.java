package dev.parvi.http.streams;

import dev.parvi.http.admission.SharedBudget;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Counts a long chunk of a stream until the connection asks for the next one. Connections count only what they are writing, and not what waits
 * before that or in the flow control of HTTP/2. A chunk without room ends the stream, and the client continues from its last event.
 */
final class UnsentChunks extends GraphStage<FlowShape<ByteString, ByteString>> {
    private static final int SHORT_BYTES = 16 << 10;

    private final Inlet<ByteString> in = Inlet.create("UnsentChunks.in");
    private final Outlet<ByteString> out = Outlet.create("UnsentChunks.out");
    private final SharedBudget budget;
    private final Object caller;

    UnsentChunks(SharedBudget budget, Object caller) {
        this.budget = budget;
        this.caller = caller;
    }

    @Override
    public FlowShape<ByteString, ByteString> shape() {
        return FlowShape.of(in, out);
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends GraphStageLogic {
        private SharedBudget.@Nullable Part held;

        Logic() {
            super(shape());
            setHandlers(in, out, new AbstractInOutHandler() {
                @Override
                public void onPush() {
                    var chunk = grab(in);
                    if (tryHold(chunk)) push(out, chunk);
                    else completeStage();
                }

                @Override
                public void onPull() {
                    release();
                    pull(in);
                }
            });
        }

        @Override
        public void postStop() {
            release();
        }

        private boolean tryHold(ByteString chunk) {
            if (chunk.length() <= SHORT_BYTES) return true;
            held = budget.part(caller);
            return held.tryGrow(chunk.length());
        }

        private void release() {
            if (held != null) held.release();
            held = null;
        }
    }
}
