package dev.parvi.http;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.parvi.entity.EntityType;
import dev.parvi.http.calls.Callers;
import dev.parvi.http.calls.EntityCalls;
import dev.parvi.http.exchange.Allow;
import dev.parvi.http.exchange.BodyFormat;
import dev.parvi.http.exchange.HttpProblem;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.exchange.RequestHead;
import dev.parvi.http.exchange.RequestPath;
import dev.parvi.http.json.Text;
import dev.parvi.http.reads.LiveStreams;
import dev.parvi.http.responses.AdmissionFilter;
import dev.parvi.http.responses.Answers;
import dev.parvi.http.responses.BodyReader;
import dev.parvi.http.responses.PendingAnswer;
import dev.parvi.http.responses.RpcProtocol;
import dev.parvi.http.responses.RpcStatus;
import dev.parvi.http.routes.MethodRoute;
import dev.parvi.http.routes.Routes;
import dev.parvi.http.routes.Target;
import dev.parvi.http.routes.TypeRoutes;
import dev.parvi.http.rpc.RpcEnvelopes;
import dev.parvi.http.rpc.RpcReflection;
import dev.parvi.http.rpc.RpcServices;
import dev.parvi.http.validation.AccessRule;
import dev.parvi.protobuf.HealthCheckRequest;
import dev.parvi.protobuf.HealthCheckResponse;
import dev.parvi.protobuf.ReflectionQuestion;
import dev.parvi.protobuf.WatchPaths;
import dev.parvi.transcoding.Percent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/** Serves the paths {@code /package.Service/Method} of Connect, gRPC-Web and gRPC. Commands and queries continue in {@link EntityCalls}. */
final class RpcCalls {
    private static final String ID = "parvi-id";
    private static final Set<String> REFLECTION =
            Set.of("grpc.reflection.v1.ServerReflection", "grpc.reflection.v1alpha.ServerReflection");
    private static final int QUESTION_BYTES_MAX = 4 << 10;
    /** Pekko's scheduler refuses delays of several months. */
    private static final Duration STREAM_MAX = Duration.ofDays(1);

    /** Streams end with the node, and with the token of the caller. */
    private static final RpcStatus ENDED =
            RpcStatus.of(HttpProblem.of(ProblemKind.NOT_SERVING, "the stream has ended; call again"));

    private final Map<String, Map<String, Method>> services = new HashMap<>();
    private final Set<String> types = new HashSet<>();
    private final Set<Method> queries = new HashSet<>();
    private final RpcReflection reflection;
    private final EntityCalls calls;
    private final LiveStreams live;
    private final BodyReader bodies;
    private final AdmissionFilter admissionFilter;
    private final Callers callers;
    private final HttpSettings settings;
    private volatile BooleanSupplier isReady = () -> false;

    private record Call(RpcProtocol protocol, HttpRequest request, PendingAnswer answer) {}

    private interface Method {
        CompletableFuture<HttpResponse> respond(Call call);
    }

    RpcCalls(
            Routes routes,
            EntityCalls calls,
            LiveStreams live,
            BodyReader bodies,
            AdmissionFilter admissionFilter,
            Callers callers,
            HttpSettings settings) {
        this.calls = calls;
        this.live = live;
        this.bodies = bodies;
        this.admissionFilter = admissionFilter;
        this.callers = callers;
        this.settings = settings;
        this.reflection = new RpcReflection(
                routes.types().stream().<EntityType<?, ?>>map(TypeRoutes::type).toList());
        for (var type : routes.types()) {
            var methods = new HashMap<String, Method>();
            type.routes().forEach(route -> {
                Method method = call -> entity(route, call);
                methods.put(route.method().name(), method);
                if (route.method().isQuery()) queries.add(method);
            });
            services.put(type.type().service().getFullName(), methods);
            types.add(type.type().name());
        }
        services.put(RpcServices.LIVE.getFullName(), Map.of("Watch", this::watch));
        services.put(RpcServices.HEALTH.getFullName(), Map.of("Check", this::check));
        REFLECTION.forEach(name -> services.put(name, Map.of("ServerReflectionInfo", this::reflect)));
    }

    /** A service without a package may have the name of its type. Only calls then have the header with the id. */
    boolean serves(HttpRequest request) {
        var name = RequestPath.firstSegment(request.uri().path());
        return !Allow.isAsked(request)
                && services.containsKey(name)
                && (!types.contains(name) || request.getHeader(ID).isPresent());
    }

    void reportHealth(BooleanSupplier readiness) {
        isReady = readiness;
    }

    /** @param hasTrailers whether the connection has HTTP/2 */
    CompletableFuture<HttpResponse> respond(
            HttpRequest request, RpcProtocol protocol, boolean hasTrailers, PendingAnswer answer) {
        var path = RequestPath.segments(request);
        var methods = services.get(path.get(0));
        if (methods == null)
            throw Refusal.of(
                    ProblemKind.UNKNOWN_TYPE,
                    "there is no service " + Text.shortened(path.get(0)) + "; there is "
                            + TypeRoutes.list(services.keySet()));
        var method = path.size() == 2 ? methods.get(path.get(1)) : null;
        if (method == null)
            throw Refusal.of(
                    ProblemKind.UNKNOWN_METHOD, path.get(0) + " has only " + TypeRoutes.list(methods.keySet()));
        var allow = queries.contains(method) ? Allow.QUERY : Allow.COMMAND;
        if (!allow.fits(request)) throw allow.refusal(request, "this rpc", "");
        if (protocol.kind() == RpcProtocol.Kind.GRPC && !hasTrailers)
            throw Refusal.of(ProblemKind.UNSUPPORTED_MEDIA_TYPE, "gRPC has a port of its own: parvi.http.grpc-port");
        return method.respond(new Call(protocol, request, answer));
    }

    private CompletableFuture<HttpResponse> entity(MethodRoute route, Call call) {
        call.answer.setMetrics(route.metrics());
        var target = Target.of(idOf(call.request), route);
        return callers.signIn(call.request, target, call.answer).thenCompose(caller -> {
            var head = RpcProtocol.headOf(call.request, settings);
            return calls.call(
                    target,
                    head,
                    call.protocol.format(),
                    false,
                    call.answer,
                    () -> call.protocol.message(call.request, head.timeout(), bodies, call.answer));
        });
    }

    private String idOf(HttpRequest head) {
        var sent = RequestHead.single(head, ID);
        if (sent.isEmpty())
            throw Refusal.ofField(ProblemKind.INVALID_HEADER, ID, "must be sent once, with the id of the entity");
        var id = RequestHead.faultOf(sent, Integer.MAX_VALUE).isEmpty() ? Percent.decode(sent) : null;
        if (id == null)
            throw Refusal.ofField(ProblemKind.INVALID_HEADER, ID, "must be percent-encoded UTF-8, as in a path");
        return RequestPath.requireId(id, settings.limits());
    }

    private CompletableFuture<byte[]> read(Call call) {
        admissionFilter.requireCapacity(call.answer);
        var timeout = RpcProtocol.headOf(call.request, settings).timeout();
        return call.protocol.message(call.request, timeout, bodies, call.answer);
    }

    private CompletableFuture<HttpResponse> watch(Call call) {
        if (call.protocol.kind() == RpcProtocol.Kind.CONNECT)
            throw Refusal.ofField(
                    ProblemKind.UNSUPPORTED_MEDIA_TYPE,
                    "Content-Type",
                    "a stream needs application/connect+json or application/connect+proto");
        var started = System.nanoTime();
        var deadline = RpcProtocol.deadlineOf(call.request).filter(time -> time.compareTo(STREAM_MAX) <= 0);
        return callers.signIn(call.request, Routes.LIVE, call.answer)
                .thenCompose(caller -> read(call))
                .thenApply(request -> {
                    var updates = live.messages(
                            call.request,
                            RpcProtocol.headOf(call.request, settings),
                            parse(request, WatchPaths.newBuilder(), call).getWatchList(),
                            update -> bytesOf(update, call),
                            call.answer);
                    if (deadline.isEmpty()) return call.protocol.streamed(updates, () -> ENDED);
                    return call.protocol.streamed(
                            updates.takeWithin(deadline.get()),
                            () -> System.nanoTime() - started < deadline.get().toNanos()
                                    ? ENDED
                                    : RpcStatus.DEADLINE_EXCEEDED);
                });
    }

    private CompletableFuture<HttpResponse> check(Call call) {
        return read(call).thenApply(request -> {
            var service = parse(request, HealthCheckRequest.newBuilder(), call).getService();
            if (!service.isEmpty() && !services.containsKey(service))
                throw Refusal.of(ProblemKind.NOT_FOUND, "there is no such service");
            var status = isReady.getAsBoolean()
                    ? HealthCheckResponse.ServingStatus.SERVING
                    : HealthCheckResponse.ServingStatus.NOT_SERVING;
            return Answers.message(
                    call.protocol.format(),
                    bytesOf(HealthCheckResponse.newBuilder().setStatus(status).build(), call));
        });
    }

    /** The files have private fields and access rules, so callers must sign in. */
    private CompletableFuture<HttpResponse> reflect(Call call) {
        if (call.protocol.kind() != RpcProtocol.Kind.GRPC || call.protocol.format() == BodyFormat.JSON)
            throw Refusal.of(ProblemKind.UNSUPPORTED_MEDIA_TYPE, "reflection needs gRPC with binary messages");
        return callers.signIn(
                        call.request,
                        new Routes.OtherRequest("describe services", AccessRule.SIGNED_IN, Allow.QUERY),
                        call.answer)
                .thenApply(caller -> {
                    admissionFilter.requireCapacity(call.answer);
                    var answers = call.request
                            .entity()
                            .getDataBytes()
                            .via(RpcEnvelopes.split(QUESTION_BYTES_MAX))
                            .map(envelope -> bytesOf(
                                    reflection.answer(ReflectionQuestion.parseFrom(
                                            call.protocol.inEnvelope(call.request, envelope, bodies, call.answer))),
                                    call))
                            .takeWithin(settings.waiting().requestTimeoutMax());
                    return call.protocol.streamed(answers, () -> RpcStatus.OK);
                });
    }

    private static <B extends Message.Builder> B parse(byte[] bytes, B message, Call call) {
        try {
            if (call.protocol.format() != BodyFormat.JSON) message.mergeFrom(bytes);
            else if (bytes.length > 0) JsonFormat.parser().merge(new String(bytes, StandardCharsets.UTF_8), message);
            return message;
        } catch (InvalidProtocolBufferException malformed) {
            throw Refusal.of(
                    ProblemKind.INVALID_BODY,
                    "the body is not a " + message.getDescriptorForType().getFullName());
        }
    }

    private static ByteString bytesOf(Message message, Call call) {
        try {
            return call.protocol.format() == BodyFormat.JSON
                    ? ByteString.fromString(JsonFormat.printer()
                            .omittingInsignificantWhitespace()
                            .print(message))
                    : ByteString.fromArrayUnsafe(message.toByteArray());
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("these messages have no Any", impossible);
        }
    }
}
