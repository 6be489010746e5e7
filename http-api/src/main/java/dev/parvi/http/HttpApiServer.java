package dev.parvi.http;

import com.google.protobuf.Descriptors.Descriptor;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityType;
import dev.parvi.http.admission.Admission;
import dev.parvi.http.batch.Batches;
import dev.parvi.http.calls.Callers;
import dev.parvi.http.calls.EntityCalls;
import dev.parvi.http.calls.LongReplies;
import dev.parvi.http.calls.RequestMessages;
import dev.parvi.http.calls.ReservedIds;
import dev.parvi.http.calls.Retries;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.exchange.ServiceId;
import dev.parvi.http.json.Codecs;
import dev.parvi.http.json.JsonBytes;
import dev.parvi.http.live.Watches;
import dev.parvi.http.openapi.OpenApi;
import dev.parvi.http.openapi.Pages;
import dev.parvi.http.reads.GuardedHistories;
import dev.parvi.http.reads.ListReads;
import dev.parvi.http.reads.ListReplies;
import dev.parvi.http.reads.LiveQueries;
import dev.parvi.http.reads.LiveStreams;
import dev.parvi.http.reads.Lookups;
import dev.parvi.http.responses.AdmissionFilter;
import dev.parvi.http.responses.Answers;
import dev.parvi.http.responses.BodyReader;
import dev.parvi.http.routes.Routes;
import dev.parvi.http.server.Listener;
import dev.parvi.http.signin.SignIn;
import dev.parvi.http.streams.EntityHistory;
import dev.parvi.http.streams.EventStreams;
import dev.parvi.http.streams.PublicView;
import dev.parvi.http.tls.TlsSettings;
import dev.parvi.http.validation.Rules;
import dev.parvi.metrics.HttpFigures;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP server of one node. It gives access to all entities of the given types, on any node of the cluster. */
public final class HttpApiServer {
    private static final Logger LOG = LoggerFactory.getLogger(HttpApiServer.class);
    private static final Duration LEAVING_TIME = Duration.ofSeconds(1);
    private static final Duration ANSWER_TIME = Duration.ofMillis(500);

    /** That of the client port, and then that of gRPC if it is on. */
    private final List<Listener> listeners;

    private final RequestHandler handler;
    private final Retries retries;
    private final Admission admission;
    private final TlsSettings tls;
    private @Nullable CompletableFuture<Void> drained;

    private HttpApiServer(
            List<Listener> listeners, RequestHandler handler, Retries retries, Admission admission, TlsSettings tls) {
        this.tls = tls;
        this.admission = admission;
        this.listeners = listeners;
        this.handler = handler;
        this.retries = retries;
    }

    /**
     * Starts the server. It uses {@code signIn} only if the settings close the client port. The future fails with an {@link IllegalStateException} if the port is not available. This method throws an
     * {@link IllegalArgumentException} if two types or methods have the same path, or if a validation rule of a request is invalid.
     */
    public static CompletableFuture<HttpApiServer> start(
            ActorSystem system,
            List<EntityType<?, ?>> types,
            EntityClient client,
            EntityHistory history,
            HttpSettings settings,
            SignIn signIn) {
        var routes = new Routes(types, settings.limits());
        var codecs = Codecs.of(types, settings.limits().depthMax(), PublicView::shows);
        var answers = new Answers(codecs);
        var retries = new Retries(system, settings.waiting());
        var admission = new Admission(settings.admission(), system.dispatcher(), retries::afterSweepPause);
        var admissionFilter =
                new AdmissionFilter(admission, settings.admission().proxies());
        var bodies = new BodyReader(system, settings.limits().bodyBytesMax(), admissionFilter);

        var pages = new PageRequests(routes, Pages.of(types, settings.toContract()), settings);
        var streams = new EventStreams(
                history,
                settings.streams(),
                settings.connections().answersBytesMax() / 2,
                codecs::eventToMember,
                JsonBytes::quotedText,
                system.dispatcher()::execute);
        var rules = Rules.of(requestsOf(types), settings.limits().ruleElementsMax());
        var messages = new RequestMessages(codecs, rules, settings.limits());
        var callers = new Callers(signIn, settings, system.dispatcher());
        var reserved = new ReservedIds(routes, history);
        var calls = new EntityCalls(
                client,
                history,
                messages,
                bodies,
                settings,
                answers,
                retries,
                admissionFilter,
                callers,
                reserved,
                new LongReplies(settings.connections().answersBytesMax() / 4, system.dispatcher()));
        var listReplies =
                new ListReplies(system, client, messages, settings, answers, retries, callers, admissionFilter);
        var lists = new ListReads(history, listReplies, settings, callers);
        var queries = new LiveQueries(client, messages, retries, callers, answers);
        var live = new LiveStreams(
                routes, streams, new Watches(history, system.dispatcher()), queries, lists, bodies, admissionFilter);
        var guarded = new GuardedHistories(client, retries, settings.waiting().requestTimeout());
        var lookups = new Lookups(
                history, streams, calls, lists, live, guarded, settings, answers, admissionFilter, callers, reserved);
        var rpcs = new RpcCalls(routes, calls, live, bodies, admissionFilter, callers, settings);
        var handler = new RequestHandler(
                routes,
                pages,
                lookups,
                calls,
                rpcs,
                new Batches(routes, calls, bodies, admissionFilter, callers, settings),
                bodies,
                settings,
                admissionFilter,
                callers,
                history);
        try {
            return CompletableFuture.completedFuture(
                    new HttpApiServer(bind(system, settings, handler), handler, retries, admission, settings.tls()));
        } catch (IllegalStateException failure) {
            retries.stop();
            return CompletableFuture.failedFuture(failure);
        }
    }

    private static List<Listener> bind(ActorSystem system, HttpSettings settings, RequestHandler handler) {
        var listeners = new ArrayList<Listener>();
        try {
            var pekko = PekkoServer.settings(system, settings);
            listeners.add(Listener.bind(
                    system,
                    new InetSocketAddress(settings.host(), settings.port()),
                    pekko,
                    settings.tls(),
                    settings.connections(),
                    settings.echoRoute() ? new EchoRoute(handler) : handler));
            if (settings.grpcPort() == HttpSettings.OFF) return listeners;
            listeners.add(Listener.bindHttp2(
                    system,
                    new InetSocketAddress(settings.host(), settings.grpcPort()),
                    pekko,
                    settings.tls(),
                    settings.connections(),
                    handler::applyHttp2));
            LOG.info("gRPC is on port {}", listeners.get(1).address().getPort());
            return listeners;
        } catch (IOException | RuntimeException failure) {
            for (var bound : listeners) {
                var unused = bound.unbind().thenCompose(done -> bound.terminate(Duration.ZERO));
            }
            throw listeners.isEmpty()
                    ? notBound(settings, "port", settings.port(), failure)
                    : notBound(settings, "grpc-port", settings.grpcPort(), failure);
        }
    }

    static List<Descriptor> requestsOf(List<EntityType<?, ?>> types) {
        return types.stream()
                .flatMap(type -> type.methods().stream())
                .map(method -> method.request().getDescriptorForType())
                .distinct()
                .toList();
    }

    /**
     * Returns the OpenAPI document that a node with these types and settings serves at {@code /openapi.json}. Throws the same exceptions as
     * {@link #start} if the types conflict.
     */
    public static String openApi(List<EntityType<?, ?>> types, HttpSettings settings) {
        new Routes(types, settings.limits());
        return new String(OpenApi.document(types, settings.toContract()), StandardCharsets.UTF_8);
    }

    public HttpFigures figures() {
        var load = admission.load();
        var refused = new TreeMap<String, Long>();
        listeners.forEach(each -> each.cuts().forEach((reason, count) -> refused.merge(reason, count, Long::sum)));
        admission.refused().forEach((reason, count) -> refused.merge(reason, count, Long::sum));
        return new HttpFigures(
                listeners.stream().mapToInt(Listener::size).sum(),
                load.requests(),
                load.running(),
                load.queued(),
                load.limit(),
                refused);
    }

    /** Sets what the health service of gRPC reports. The test must not block. Without it, the server is not serving. */
    public void reportHealth(BooleanSupplier isReady) {
        handler.reportHealth(isReady);
    }

    /** Sets the service of this server. Without it, the server refuses all requests that name one. */
    public void identifyAs(ServiceId id) {
        handler.identifyAs(id);
    }

    public TlsSettings tls() {
        return tls;
    }

    /** Returns the address on which the server listens, with the actual port. */
    public InetSocketAddress address() {
        return listeners.get(0).address();
    }

    /**
     * Stops accepting connections, completes the requests in progress, and closes. Meanwhile, every response closes its connection, so that
     * busy clients disconnect by themselves. Idle connections are closed after one second. A request without an outcome after {@code limit}
     * gets the response that its outcome is unknown. Repeated calls have no effect.
     */
    public synchronized CompletableFuture<Void> drain(Duration limit) {
        if (drained == null) drained = drainOnce(limit);
        return drained.copy();
    }

    private CompletableFuture<Void> drainOnce(Duration limit) {
        var leaving = limit.compareTo(LEAVING_TIME) < 0 ? limit : LEAVING_TIME;
        handler.closeConnections();
        retries.endAfter(limit);
        var left = new CompletableFuture<Void>();
        retries.after(leaving, () -> left.complete(null));
        return all(Listener::unbind)
                .thenCombine(left, (done, nothing) -> limit.minus(leaving).plus(ANSWER_TIME))
                .thenCompose(rest -> all(each -> each.terminate(rest)))
                .handle((done, failure) -> {
                    retries.stop();
                    return null;
                });
    }

    private CompletableFuture<Void> all(Function<Listener, CompletableFuture<Void>> step) {
        return CompletableFuture.allOf(listeners.stream().map(step).toArray(CompletableFuture<?>[]::new));
    }

    private static IllegalStateException notBound(HttpSettings settings, String key, int port, Throwable failure) {
        var cause = failure;
        while (cause.getCause() != null) cause = cause.getCause();
        return new IllegalStateException(
                "cannot listen on " + settings.host() + ":" + port + ": " + cause
                        + ". Free the port, or choose another with parvi.http." + key + " (0 selects a free one)",
                failure);
    }
}
