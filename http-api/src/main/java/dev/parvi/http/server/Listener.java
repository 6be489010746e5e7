package dev.parvi.http.server;

import dev.parvi.http.admission.Client;
import dev.parvi.http.admission.Counters;
import dev.parvi.http.tls.TlsSettings;
import dev.parvi.tasks.BackgroundTask;
import dev.parvi.tasks.BusyTimer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.scaladsl.Http;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.IgnoreCancel$;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SystemMaterializer;
import org.apache.pekko.stream.TLSProtocol.SendBytes;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.TLS;
import org.apache.pekko.stream.scaladsl.TLSPlacebo;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.concurrent.Future;
import scala.runtime.AbstractFunction1;

/**
 * Binds a port and serves HTTP/1.1 with Pekko HTTP's protocol layer, but controls by itself which connections are accepted, how slow a
 * client may be, and how connections end. Pekko's own binding stops accepting when {@code max-connections} silent connections are open, and
 * has no time limit for a request head.
 *
 * <p>HTTP/2 is only for the port of gRPC, whose clients generate their paths: Pekko HTTP 1.3 resolves dot segments before Parvi could
 * refuse them.
 */
public final class Listener {
    private static final Duration SWEEP = Duration.ofMillis(200);
    /** TLS runs in an actor of its own, with a buffer before and after it in each direction. By default, each holds 16 elements. */
    private static final Attributes SMALL_BUFFERS = Attributes.inputBuffer(2, 2);

    private final Connections connections;
    private final ConnectionSettings settings;
    private final BiFunction<HttpRequest, Client, Future<HttpResponse>> handler;
    private final BidiFlow<HttpResponse, SslTlsOutbound, SslTlsInbound, HttpRequest, NotUsed> http;
    private final TlsSettings tls;
    private final @Nullable Http2Layer http2;
    private final Materializer materializer;
    private final Counters counters = new Counters();
    private final ActorSystem system;
    private final SocketServer sockets;
    private final BusyTimer sweeper;

    private Listener(
            ActorSystem system,
            InetSocketAddress address,
            ServerSettings http,
            TlsSettings tls,
            ConnectionSettings settings,
            BiFunction<HttpRequest, Client, Future<HttpResponse>> handler,
            boolean isHttp2)
            throws IOException {
        this.system = system;
        this.http2 = isHttp2 ? new Http2Layer(system, http, handler) : null;
        this.settings = settings;
        this.handler = handler;
        this.connections = new Connections(settings, counters);
        this.http = Http.apply(system)
                .serverLayer(http, Option.empty(), system.log(), tls.folder().isPresent())
                .asJava();
        this.tls = tls;
        this.materializer = SystemMaterializer.get(system).materializer();
        this.sweeper = new BusyTimer(
                sweep -> system.scheduler().scheduleOnce(SWEEP, sweep, system.dispatcher()),
                () -> connections.size() > 0,
                BackgroundTask.guarded("connection-limits", () -> connections.sweep(System.nanoTime())));
        this.sockets = SocketServer.bind(system, address, http.backlog(), this::accept);
    }

    /** Binds the port, or a free one if it is 0. Throws the error of the operating system if the port is not available. */
    public static Listener bind(
            ActorSystem system,
            InetSocketAddress address,
            ServerSettings http,
            TlsSettings tls,
            ConnectionSettings settings,
            BiFunction<HttpRequest, Client, Future<HttpResponse>> handler)
            throws IOException {
        return new Listener(system, address, http, tls, settings, handler, false);
    }

    /** Binds a port that has HTTP/2 only. */
    public static Listener bindHttp2(
            ActorSystem system,
            InetSocketAddress address,
            ServerSettings http,
            TlsSettings tls,
            ConnectionSettings settings,
            BiFunction<HttpRequest, Client, Future<HttpResponse>> handler)
            throws IOException {
        return new Listener(system, address, http, tls, settings, handler, true);
    }

    /** Returns the address with the actual port. */
    public InetSocketAddress address() {
        return sockets.address();
    }

    /** Returns the number of connections. */
    public int size() {
        return connections.size();
    }

    /** Returns the number of refused and closed connections since the start, by reason. */
    public Map<String, Long> cuts() {
        return counters.toMap();
    }

    /** Stops accepting connections. */
    public CompletableFuture<Void> unbind() {
        if (http2 != null) http2.goAway();
        return sockets.unbind();
    }

    /**
     * Follows {@link #unbind}. Closes each connection after its last response, and all remaining ones after {@code limit}. A client of HTTP/2
     * has five seconds to read that response. Completes when all connections are closed.
     */
    public CompletableFuture<Void> terminate(Duration limit) {
        var gone = connections.endIdle(System.nanoTime());
        var last = system.scheduler().scheduleOnce(limit, connections::cutAll, system.dispatcher());
        return gone.whenComplete((nothing, failure) -> last.cancel());
    }

    private void accept(SocketFlow socket) {
        var connection = connections.enter(socket.source(), System.nanoTime());
        sweeper.onBusy();
        if (connection == null) socket.close();
        else system.dispatcher().execute(() -> run(connection, socket));
    }

    private void run(Connection connection, SocketFlow socket) {
        var guard = BidiFlow.fromGraph(new ConnectionGuard(connection, () -> connections.leave(connection)));
        var counted = BidiFlow.<SslTlsOutbound, SslTlsOutbound, SslTlsInbound, SslTlsInbound>fromFunctions(
                out -> {
                    if (out instanceof SendBytes part)
                        connection.rendered(part.bytes().length());
                    return out;
                },
                in -> {
                    if (in instanceof SessionBytes part) connection.lineEnds().scan(part.bytes());
                    return in;
                });
        try {
            var network = transport(connection).atop(guard).join(Flow.fromGraph(socket));
            var graph = http2 != null
                    ? http2.serve(connection).join(network)
                    : answers(connection).join(http.atop(counted).join(network));
            graph.addAttributes(SMALL_BUFFERS).run(materializer);
        } catch (IllegalStateException stopping) {
            connections.leave(connection);
            socket.close();
        }
    }

    private Flow<HttpRequest, HttpResponse, NotUsed> answers(Connection connection) {
        var ask = new AbstractFunction1<HttpRequest, Future<HttpResponse>>() {
            @Override
            public Future<HttpResponse> apply(HttpRequest request) {
                connection.requested(request.entity().isStrict());
                return handler.apply(request, connection);
            }
        };
        return inOrder(ask).map(answer -> {
            connection.answered(!answer.entity().isStrict());
            return answer;
        });
    }

    /** Uses Scala's {@code mapAsync}, because Java's version needs a stage for each response, which costs a thread on small machines. */
    @SuppressWarnings("unchecked")
    private Flow<HttpRequest, HttpResponse, NotUsed> inOrder(AbstractFunction1<HttpRequest, Future<HttpResponse>> ask) {
        Object flow =
                org.apache.pekko.stream.scaladsl.Flow.<HttpRequest>apply().mapAsync(settings.pipeliningMax(), ask);
        return ((org.apache.pekko.stream.scaladsl.Flow<HttpRequest, HttpResponse, NotUsed>) flow).asJava();
    }

    @SuppressWarnings("unchecked")
    private BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> transport(Connection connection) {
        Object transport = tls.folder()
                .map(folder -> (Object) TLS.create(
                        () -> {
                            var engine = folder.serverEngine(tls.clientCertificates());
                            if (http2 != null)
                                engine.setHandshakeApplicationProtocolSelector(
                                        (same, offered) -> offered.contains("h2") ? "h2" : null);
                            return new CountingEngine(engine, connection::encrypted);
                        },
                        // Otherwise, TLS would drop the rest of a response when the HTTP layer stops reading.
                        IgnoreCancel$.MODULE$))
                // The server layer expects TLS messages, so plain data is wrapped.
                .orElseGet(() -> TLSPlacebo.apply().asJava());
        return (BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed>) transport;
    }
}
