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
import org.apache.pekko.http.impl.engine.http2.FrameEvent;
import org.apache.pekko.http.impl.engine.http2.Http2$;
import org.apache.pekko.http.impl.engine.http2.Http2Blueprint;
import org.apache.pekko.http.impl.engine.http2.Http2Protocol$SettingIdentifier$SETTINGS_MAX_HEADER_LIST_SIZE$;
import org.apache.pekko.http.impl.engine.http2.Http2SubStream;
import org.apache.pekko.http.impl.engine.http2.ResponseRendering;
import org.apache.pekko.http.impl.engine.http2.hpack.HeaderCompression$;
import org.apache.pekko.http.impl.engine.parsing.HttpHeaderParser;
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
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.$colon$colon;
import scala.collection.immutable.List$;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.concurrent.Future$;
import scala.concurrent.duration.FiniteDuration;

/** Pekko HTTP's protocol layer for HTTP/2, with {@link Http2Heads} and within the limits of {@link Http2Streams}. It needs classes that Pekko does not promise to keep. */
final class Http2Layer {
    private static final int STREAM_BUFFER_BYTES = 128 << 10;
    private static final int CONNECTION_BUFFER_BYTES = 1 << 20;

    /** The listener closes connections earlier. */
    private static final FiniteDuration ENDING_MAX = FiniteDuration.create(1, TimeUnit.HOURS);

    private static final ExecutionContext SAME_THREAD = ExecutionContext.fromExecutor(Runnable::run);

    private final ActorSystem system;
    private final ServerSettings settings;
    private final HttpHeaderParser headerParser;
    private final BiFunction<HttpRequest, Client, Future<HttpResponse>> handler;
    private final Set<Served> all = ConcurrentHashMap.newKeySet();
    private volatile boolean isLeaving;

    Http2Layer(ActorSystem system, ServerSettings base, BiFunction<HttpRequest, Client, Future<HttpResponse>> handler) {
        this.system = system;
        this.handler = handler;
        this.headerParser = HttpHeaderParser.apply(base.parserSettings(), system.log());
        this.settings = base.withHttp2Settings(base.http2Settings()
                .withMaxConcurrentStreams(Http2Streams.CONCURRENT_MAX)
                .withMinCollectStrictEntitySize(1)
                .withIncomingStreamLevelBufferSize(STREAM_BUFFER_BYTES)
                .withIncomingConnectionLevelBufferSize(CONNECTION_BUFFER_BYTES));
    }

    Flow<SslTlsInbound, SslTlsOutbound, NotUsed> serve(Connection connection) {
        var served = new Served(connection);
        var answers = Http2Blueprint.handleWithStreamIdHeader(Http2Streams.CONCURRENT_MAX, served::answer, SAME_THREAD);
        return protocol()
                .atop(BidiFlow.<ByteString, SslTlsOutbound, SslTlsInbound, ByteString>fromFunctions(
                        served::send, served::receive))
                .reversed()
                .join(answers.<HttpRequest>asJava())
                .watchTermination((terminator, done) -> {
                    served.terminator.complete(terminator);
                    all.add(served);
                    if (isLeaving) served.goAway();
                    done.whenCompleteAsync((end, failure) -> all.remove(served), Runnable::run);
                    return NotUsed.getInstance();
                });
    }

    /** Has the stages of Pekko's {@code serverStack}, except the two that parse a head. */
    private BidiFlow<HttpResponse, ByteString, ByteString, HttpRequest, ServerTerminator> protocol() {
        var log = system.log();
        var heads = new Http2Heads(settings, headerParser.createShallowCopy());
        var responses = new ResponseRendering(settings, log, Http.apply(system).dateHeaderRendering());
        var messages = BidiFlow.<HttpResponse, Http2SubStream, Http2SubStream, HttpRequest>fromFunctions(
                responses::apply, heads::toRequest);
        var streams = Http2Blueprint.serverDemux(settings.http2Settings(), List$.MODULE$.empty(), false);
        var headers = BidiFlow.fromFlows(
                Flow.of(FrameEvent.class).map(Http2Layer::withHeadLimit).via(HeaderCompression$.MODULE$),
                Flow.of(FrameEvent.class).mapConcat(heads::decode));
        var bytes = Http2Blueprint.framing(log)
                .atop(Http2Blueprint.errorHandling(log))
                .atop(Http2Blueprint.idleTimeoutIfConfigured(settings.timeouts().idleTimeout()));
        return messages.atop(
                        streams.<Http2SubStream, FrameEvent, FrameEvent, Http2SubStream, ServerTerminator>asJava(),
                        Keep.right())
                .atop(headers)
                .atop(bytes.<FrameEvent, ByteString, ByteString, FrameEvent, NotUsed>asJava());
    }

    /** With this setting, libraries fail a call by themselves whose head would end the connection. */
    private static FrameEvent withHeadLimit(FrameEvent frame) {
        if (!(frame instanceof FrameEvent.SettingsFrame own)) return frame;
        var limit = new FrameEvent.Setting(
                Http2Protocol$SettingIdentifier$SETTINGS_MAX_HEADER_LIST_SIZE$.MODULE$, Http2Streams.HEAD_BYTES_MAX);
        return new FrameEvent.SettingsFrame(
                new $colon$colon<>(limit, own.settings().toList()));
    }

    /** Asks all clients to send their next calls elsewhere. */
    void goAway() {
        isLeaving = true;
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
            this.streams = new Http2Streams(connection);
        }

        ByteString receive(SslTlsInbound inbound) {
            if (!(inbound instanceof SessionBytes part)) return ByteString.emptyByteString();
            session = part.session();
            var frames = streams.receive(part.bytes());
            if (streams.droppedBytes() > CONNECTION_BUFFER_BYTES / 4) goAway();
            return frames;
        }

        /** Pekko would keep the connection open after the {@code GOAWAY} for an error. */
        SslTlsOutbound send(ByteString bytes) {
            var frames = streams.send(bytes);
            if (streams.hasGoneAway()) goAway();
            return new SendBytes(frames);
        }

        Future<HttpResponse> answer(HttpRequest request) {
            var stream =
                    (Integer) request.getAttribute(Http2$.MODULE$.streamId()).orElseThrow();
            if (!streams.begin(stream))
                return Future$.MODULE$.successful(
                        (HttpResponse) org.apache.pekko.http.javadsl.model.HttpResponse.create()
                                .withStatus(503));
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
