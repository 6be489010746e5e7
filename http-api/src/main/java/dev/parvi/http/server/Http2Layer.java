package dev.parvi.http.server;

import dev.parvi.http.admission.Client;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import javax.net.ssl.SSLSession;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.impl.engine.http2.Http2$;
import org.apache.pekko.http.impl.engine.http2.Http2Blueprint;
import org.apache.pekko.http.impl.engine.http2.NoOpTelemetry$;
import org.apache.pekko.http.impl.engine.server.ServerTerminator;
import org.apache.pekko.http.javadsl.model.headers.TlsSessionInfo;
import org.apache.pekko.http.scaladsl.Http;
import org.apache.pekko.http.scaladsl.model.HttpEntity;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;
import org.apache.pekko.stream.TLSProtocol.SendBytes;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.concurrent.Future$;
import scala.concurrent.duration.FiniteDuration;

/** Pekko HTTP's protocol layer for HTTP/2, within the limits of {@link Http2Streams}. It needs classes that Pekko does not promise to keep. */
final class Http2Layer {
    private static final int STREAM_BUFFER_BYTES = 128 << 10;
    private static final int CONNECTION_BUFFER_BYTES = 1 << 20;

    /** The listener closes connections earlier. */
    private static final FiniteDuration ENDING_MAX = FiniteDuration.create(1, TimeUnit.HOURS);

    private static final ExecutionContext SAME_THREAD = ExecutionContext.fromExecutor(Runnable::run);

    private final ActorSystem system;
    private final ServerSettings settings;
    private final BiFunction<HttpRequest, Client, Future<HttpResponse>> handler;
    private final Set<Served> all = ConcurrentHashMap.newKeySet();

    Http2Layer(ActorSystem system, ServerSettings base, BiFunction<HttpRequest, Client, Future<HttpResponse>> handler) {
        this.system = system;
        this.handler = handler;
        this.settings = base.withHttp2Settings(base.http2Settings()
                .withMaxConcurrentStreams(Http2Streams.CONCURRENT_MAX)
                .withMinCollectStrictEntitySize(1)
                .withIncomingStreamLevelBufferSize(STREAM_BUFFER_BYTES)
                .withIncomingConnectionLevelBufferSize(CONNECTION_BUFFER_BYTES));
    }

    Flow<SslTlsInbound, SslTlsOutbound, NotUsed> serve(Connection connection) {
        var served = new Served(connection);
        var protocol = Http2Blueprint.serverStackTls(
                settings,
                system.log(),
                NoOpTelemetry$.MODULE$,
                Http.apply(system).dateHeaderRendering());
        var answers = Http2Blueprint.handleWithStreamIdHeader(Http2Streams.CONCURRENT_MAX, served::answer, SAME_THREAD);
        return protocol.<HttpResponse, SslTlsOutbound, SslTlsInbound, HttpRequest, ServerTerminator>asJava()
                .atop(BidiFlow.fromFunctions(served::send, served::receive))
                .reversed()
                .join(answers.<HttpRequest>asJava())
                .watchTermination((terminator, done) -> {
                    served.terminator.complete(terminator);
                    all.add(served);
                    done.whenCompleteAsync((end, failure) -> all.remove(served), Runnable::run);
                    return NotUsed.getInstance();
                });
    }

    /** Tells all clients to send their next calls elsewhere. */
    void goAway() {
        all.forEach(Served::goAway);
    }

    private final class Served {
        private final Connection connection;
        private final Http2Streams streams;
        private final CompletableFuture<ServerTerminator> terminator = new CompletableFuture<>();
        private final AtomicBoolean isEnding = new AtomicBoolean();
        private volatile @Nullable SSLSession session;

        Served(Connection connection) {
            this.connection = connection;
            this.streams = new Http2Streams(
                    connection,
                    settings.parserSettings().maxHeaderCount(),
                    settings.parserSettings().maxHeaderValueLength());
        }

        SslTlsInbound receive(SslTlsInbound inbound) {
            if (!(inbound instanceof SessionBytes part)) return inbound;
            session = part.session();
            var frames = streams.receive(part.bytes());
            if (streams.droppedBytes() > CONNECTION_BUFFER_BYTES / 4) goAway();
            return new SessionBytes(part.session(), frames);
        }

        SslTlsOutbound send(SslTlsOutbound outbound) {
            if (outbound instanceof SendBytes part) streams.send(part.bytes());
            return outbound;
        }

        Future<HttpResponse> answer(HttpRequest request) {
            var stream =
                    (Integer) request.getAttribute(Http2$.MODULE$.streamId()).orElseThrow();
            if (!streams.begin(stream))
                return Future$.MODULE$.successful(
                        (HttpResponse) org.apache.pekko.http.javadsl.model.HttpResponse.create());
            var known = session;
            var whole = known != null && settings.parserSettings().includeTlsSessionInfoHeader()
                    ? (HttpRequest) request.addHeader(TlsSessionInfo.create(known))
                    : request;
            return handler.apply(whole, connection).map(response -> onAnswer(stream, response), SAME_THREAD);
        }

        /** HTTP/2 has a frame in place of the header that closes a connection. */
        private HttpResponse onAnswer(int stream, HttpResponse response) {
            if (response.entity() instanceof HttpEntity.Strict body)
                streams.answer(stream, body.data().length());
            if (response.getHeader("Connection").isEmpty()) return response;
            goAway();
            return (HttpResponse) response.removeHeader("Connection");
        }

        void goAway() {
            if (isEnding.getAndSet(true)) return;
            var unused = terminator.thenAccept(each -> each.terminate(ENDING_MAX, system.dispatcher()));
        }
    }
}
