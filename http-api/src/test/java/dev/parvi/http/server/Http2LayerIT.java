package dev.parvi.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.http.server.Http2Frames.Frame;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;
import org.apache.pekko.stream.TLSProtocol.SendBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Test;
import scala.concurrent.Future$;

class Http2LayerIT {
    @Test
    void a_connection_that_starts_while_the_node_leaves_gets_a_goaway() throws Exception {
        var system = ActorSystem.create("http2-layer-test");
        try {
            var settings = (ServerSettings) ServerSettings.apply(system);
            var layer =
                    new Http2Layer(system, settings, (request, client) -> Future$.MODULE$.failed(new AssertionError()));
            var connection = new Connection(
                    InetAddress.getLoopbackAddress(), TestListener.settings(), bytes -> {}, () -> false, 0);
            layer.goAway();

            var output = Source.<SslTlsInbound>never()
                    .via(layer.serve(connection))
                    .runWith(Sink.seq(), system)
                    .toCompletableFuture()
                    .get(60, TimeUnit.SECONDS);

            var types = new ArrayList<Integer>();
            var frames = new Http2Frames(0, Integer.MAX_VALUE, frame -> {
                types.add(frame.type());
                return frame.payload();
            });
            output.forEach(part -> frames.add(((SendBytes) part).bytes()));
            assertThat(types).endsWith(Frame.GOAWAY);
        } finally {
            system.terminate();
        }
    }
}
