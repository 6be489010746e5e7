package dev.parvi.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonToken;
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
import dev.parvi.http.streams.EventStreams;
import dev.parvi.http.validation.AccessRule;
import dev.parvi.protobuf.HealthCheckRequest;
import dev.parvi.protobuf.HealthCheckResponse;
import dev.parvi.protobuf.LiveUpdate;
import dev.parvi.protobuf.ReflectionQuestion;
import dev.parvi.protobuf.WatchPaths;
import dev.parvi.transcoding.Percent;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.scaladsl.model.HttpEntity;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/** Serves the paths {@code /package.Service/Method} of Connect, gRPC-Web and gRPC. Commands and queries continue in {@link EntityCalls}. */
final class RpcCalls {
    private static final String ID = "parvi-id";
    private static final Set<String> REFLECTION =
            Set.of("grpc.reflection.v1.ServerReflection", "grpc.reflection.v1alpha.ServerReflection");
    private static final int QUESTION_BYTES_MAX = 4 << 10;
    private static final JsonFactory JSON = new JsonFactory();

    /** Streams end with the node, and with the token of the caller. */
    private static final RpcStatus ENDED =
            RpcStatus.of(HttpProblem.of(ProblemKind.NOT_SERVING, "the stream has ended; call again"));

    private final Map<String, Map<String, Method>> services = new HashMap<>();
    private final RpcReflection reflection;
    private final EntityCalls calls;
    private final LiveStreams live;
    private final BodyReader bodies;
    private final AdmissionFilter admissionFilter;
    private final Callers callers;
    private final HttpSettings settings;
    private volatile boolean isLeaving;

    /** @param head has the headers of the HTTP API */
    private record Call(RpcProtocol protocol, HttpRequest head, PendingAnswer answer) {}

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
            type.routes().forEach(route -> methods.put(route.method().name(), call -> entity(route, call)));
            services.put(type.type().service().getFullName(), methods);
        }
        services.put(RpcServices.LIVE.getFullName(), Map.of("Watch", this::watch));
        services.put(RpcServices.HEALTH.getFullName(), Map.of("Check", this::check));
        REFLECTION.forEach(name -> services.put(name, Map.of("ServerReflectionInfo", this::reflect)));
    }

    boolean serves(HttpRequest request) {
        return !Allow.isAsked(request)
                && services.containsKey(RequestPath.firstSegment(request.uri().path()));
    }

    void onLeaving() {
        isLeaving = true;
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
        if (!Allow.COMMAND.fits(request)) throw Allow.COMMAND.refusal(request, "an rpc", "");
        if (protocol.kind() == RpcProtocol.Kind.GRPC && !hasTrailers)
            throw Refusal.of(ProblemKind.UNSUPPORTED_MEDIA_TYPE, "gRPC has a port of its own: parvi.http.grpc-port");
        return method.respond(
                new Call(protocol, protocol.toHead(request, settings.waiting().requestTimeoutMax()), answer));
    }

    private CompletableFuture<HttpResponse> entity(MethodRoute route, Call call) {
        call.answer.setMetrics(route.metrics());
        var target = Target.of(idOf(call.head), route);
        return callers.signIn(call.head, target, call.answer)
                .thenCompose(caller -> read(call))
                .thenCompose(request -> calls.call(request, target, call.answer));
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

    private CompletableFuture<HttpRequest> read(Call call) {
        admissionFilter.requireCapacity();
        return bodies.read(call.head, RequestHead.of(call.head, settings).timeout(), call.answer)
                .thenApply(body -> call.protocol.withMessage(call.head, body));
    }

    private CompletableFuture<HttpResponse> watch(Call call) {
        if (call.protocol.kind() == RpcProtocol.Kind.CONNECT)
            throw Refusal.ofField(
                    ProblemKind.UNSUPPORTED_MEDIA_TYPE,
                    "Content-Type",
                    "a stream needs application/connect+json or application/connect+proto");
        return callers.signIn(call.head, Routes.LIVE, call.answer)
                .thenCompose(caller -> read(call))
                .thenApply(request -> {
                    var paths = parse(request, WatchPaths.newBuilder(), call).getWatchList();
                    var events = live.open(request, paths, call.answer);
                    if (events.status().isFailure()) return events;
                    var updates = events.entity().getDataBytes().map(event -> bytesOf(updateOf(event), call));
                    return call.protocol.streamed(
                            events, updates.mapMaterializedValue(any -> NotUsed.getInstance()), ENDED);
                });
    }

    /** Reads an event of {@link LiveValue.Shown#toFrame}, whose value is its last field. Others become heartbeats. */
    private static LiveUpdate updateOf(ByteString event) throws IOException {
        var update = LiveUpdate.newBuilder();
        if (!EventStreams.hasData(event)) return update.build();
        var text = event.utf8String();
        var data = text.substring(text.indexOf('{'), text.lastIndexOf('}'));
        try (var json = JSON.createParser(data)) {
            json.nextToken();
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                var name = json.currentName();
                json.nextToken();
                if (name.equals("watch")) update.setWatch(json.getText());
                else if (name.equals("revision")) update.setRevision(Long.parseLong(json.getText()));
                else {
                    var rest = data.substring((int) json.currentTokenLocation().getCharOffset());
                    return (name.equals("value") ? update.setValue(rest) : update.setProblem(rest)).build();
                }
            }
        }
        throw new IllegalStateException("a live value has neither a value nor a problem");
    }

    private CompletableFuture<HttpResponse> check(Call call) {
        return read(call).thenApply(request -> {
            var service = parse(request, HealthCheckRequest.newBuilder(), call).getService();
            if (!service.isEmpty() && !services.containsKey(service))
                throw Refusal.of(ProblemKind.NOT_FOUND, "there is no such service");
            var status = isLeaving
                    ? HealthCheckResponse.ServingStatus.NOT_SERVING
                    : HealthCheckResponse.ServingStatus.SERVING;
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
                        call.head, new Routes.OtherRequest("describe services", AccessRule.SIGNED_IN), call.answer)
                .thenApply(caller -> {
                    admissionFilter.requireCapacity();
                    var answers = call.head
                            .entity()
                            .getDataBytes()
                            .via(RpcEnvelopes.split(QUESTION_BYTES_MAX))
                            .map(envelope -> bytesOf(
                                    reflection.answer(ReflectionQuestion.parseFrom(
                                            RpcEnvelopes.unwrap(envelope).toArray())),
                                    call))
                            .takeWithin(settings.waiting().requestTimeoutMax());
                    return call.protocol.streamed(
                            Answers.message(BodyFormat.PROTOBUF, ByteString.emptyByteString()),
                            answers.mapMaterializedValue(any -> NotUsed.getInstance()),
                            RpcStatus.OK);
                });
    }

    private static <B extends Message.Builder> B parse(HttpRequest request, B message, Call call) {
        var bytes = ((HttpEntity.Strict) request.entity()).data();
        try {
            if (call.protocol.format() != BodyFormat.JSON) message.mergeFrom(bytes.toArray());
            else if (bytes.nonEmpty()) JsonFormat.parser().merge(bytes.utf8String(), message);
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
