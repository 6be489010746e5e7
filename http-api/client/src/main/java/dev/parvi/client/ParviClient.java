package dev.parvi.client;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.parvi.transcoding.Binding;
import dev.parvi.transcoding.PathTemplate;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Calls entities over HTTP. Thread-safe; one instance is sufficient for a program. The generated {@code XxxHttpClient} classes provide
 * typed methods and are cheap to create. Idle threads of the client end automatically.
 *
 * <p>The client combines concurrent calls with the same token into batches. A call leaves at once unless two requests to its node are under way. It
 * then shares the next request, which leaves after 10 ms at the latest, or after up to 100 ms while all responses of the node are slow. Each call
 * keeps its key, time limit, revision, trace and cancellation. These calls are sent alone:
 *
 * <ul>
 *   <li>Retries, waits for a process or a condition, streams, and requests above 16 KiB.
 *   <li>All calls for a minute after a node or proxy has refused a batch.
 *   <li>All calls under the OpenTelemetry agent, which traces each request in the context that sends it.
 * </ul>
 */
public final class ParviClient implements AutoCloseable {
    private static final Pattern ADDRESS = Pattern.compile("[\\d.]+|\\[.*");

    /** An attempt gets half of the timeout, and the end of Cassandra's feed can take twelve seconds. */
    private static final Duration FEED_WAIT = Duration.ofSeconds(30);

    static final String PROTOBUF = "application/protobuf";
    private static final String JSON = "application/json";

    /** The limit of nodes. Protobuf's default of 100 messages is only 33 levels of JSON in a {@code Struct}. */
    private static final int DEPTH_MAX = 1_000;

    private static final int THREAD_IDLE_SECONDS = 20;

    private final ClientOptions options;
    private final Supplier<String> token;
    private final Nodes nodes;
    private final Executor executor;
    private final HttpClient http;
    private final Set<Runnable> open = ConcurrentHashMap.newKeySet();
    private final UnsettledKeys unsettled = new UnsettledKeys();
    private final Combiner combiner = new Combiner(this);
    private volatile boolean isClosed;

    /** @param resolver null if the options list all nodes */
    ParviClient(ClientOptions options, Supplier<String> token, ServiceAddresses.@Nullable Resolver resolver) {
        this.options = options;
        this.token = token;
        this.executor = threads();
        var builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(options.connectTimeout())
                .executor(executor);
        if (options.tls() != null) builder.sslContext(options.tls());
        if (resolver == null) this.nodes = new Nodes(options.nodes());
        else {
            if (options.nodes().size() > 1)
                throw new IllegalArgumentException("nodes: specify only the name of the service");
            var service = options.nodes().get(0);
            var identity = new ServiceIdentity(options.header(ServiceIdentity.HEADER));
            this.nodes = new Nodes(
                    new ServiceAddresses(
                            service, resolver, found -> identify(found, identity), executor, System::nanoTime),
                    identity);
            // The JVM's exceptions from its proxy name hosts, and would not match their addresses.
            builder.proxy(HttpClient.Builder.NO_PROXY).sslContext(ServiceTls.of(options.tls(), service.getHost()));
        }
        this.http = builder.build();
    }

    /**
     * Creates a client for these nodes, such as {@code http://127.0.0.1:8080}. It connects on the first call.
     *
     * @throws IllegalArgumentException if there is no node, or a URL is not an {@code http} or {@code https} URL with a host
     */
    public static ParviClient connect(URI... nodes) {
        return connect(ClientOptions.of(nodes));
    }

    public static ParviClient connect(ClientOptions options) {
        return connect(options, () -> "");
    }

    /**
     * Creates a client that signs in.
     *
     * @param token returns the current token. It is called for each attempt, because tokens expire, and must not block. Empty: none
     */
    public static ParviClient connect(ClientOptions options, Supplier<String> token) {
        return new ParviClient(options, token, null);
    }

    /**
     * Creates a client for all addresses of a name, such as {@code http://parvi-nodes:8080} for a headless service of Kubernetes. It follows changes of
     * these addresses, uses no others, and no proxy. A node of another service that has got one of them refuses the requests. With {@code https}, each node
     * needs a certificate for that name.
     *
     * <p>The client needs a direct route to the nodes. For a private certificate authority, pass options with {@link ClientOptions#withTls}.
     *
     * <p>DNS caches keep the address of a stopped node, which another service may get. The client therefore learns the id of its service from the
     * addresses of the name, and names it in each request:
     *
     * <ul>
     *   <li>The client sends nothing while the addresses disagree at its start.
     *   <li>A client that starts while all addresses belong to another service cannot notice that. To rule it out, set the header
     *       {@code Parvi-Service} to the name of the cluster.
     *   <li>After a restore or a promotion, the client follows at once if the cluster has the same name or only new addresses. It follows any other
     *       store when the name has led only there for a minute.
     *   <li>With {@code http}, the first request to a reassigned address shows its token to the server at that address. {@code https} prevents that.
     * </ul>
     *
     * <p>If DNS fails, a client with {@code https} keeps its addresses. With {@code http}, its calls fail after 15 seconds.
     *
     * <p>The JVM caches DNS results for 30 seconds, in addition to the cache of the DNS server. If all nodes get new addresses before these caches
     * expire, the client finds no node until then. To shorten that time, lower the security property {@code networkaddress.cache.ttl}.
     *
     * @throws IllegalArgumentException if the URL is not an {@code http} or {@code https} URL with a host
     */
    public static ParviClient discover(URI service) {
        return discover(ClientOptions.of(service));
    }

    /**
     * Does the same as {@link #discover(URI)}, for the only node of the options.
     *
     * @throws IllegalArgumentException if they have several
     */
    public static ParviClient discover(ClientOptions options) {
        return discover(options, () -> "");
    }

    /**
     * Does the same as {@link #discover(ClientOptions)}, and signs in like {@link #connect(ClientOptions, Supplier)}.
     *
     * @throws IllegalArgumentException if the options have several nodes
     */
    public static ParviClient discover(ClientOptions options, Supplier<String> token) {
        return new ParviClient(options, token, InetAddress::getAllByName);
    }

    /**
     * Creates a command for an entity.
     *
     * @param method the rpc's name in kebab-case, as in URLs
     * @throws IllegalArgumentException if the type, id or method is empty or contains an unpaired surrogate
     */
    public <R extends Message> Command<R> command(
            String type, String id, String method, Message request, R replyPrototype) {
        return new Command<>(call(type, id, method, request, replyPrototype).withKey(newKey()));
    }

    /**
     * Creates a query for an entity.
     *
     * @param method the rpc's name in kebab-case, as in URLs
     * @throws IllegalArgumentException if the type, id or method is empty or contains an unpaired surrogate
     */
    public <R extends Message> Query<R> query(
            String type, String id, String method, Message request, R replyPrototype) {
        return new Query<>(call(type, id, method, request, replyPrototype));
    }

    /**
     * Creates a command with a custom path.
     *
     * @throws IllegalArgumentException if the request does not match the path, or the id is empty or contains an unpaired surrogate
     */
    public <R extends Message> Command<R> command(Path path, String id, Message request, R replyPrototype) {
        return new Command<>(path.call(this, id, request, replyPrototype).withKey(newKey()));
    }

    /**
     * Creates a query with a custom path.
     *
     * @throws IllegalArgumentException if the request does not match the path, or the id is empty or contains an unpaired surrogate
     */
    public <R extends Message> Query<R> query(Path path, String id, Message request, R replyPrototype) {
        return new Query<>(path.call(this, id, request, replyPrototype));
    }

    /** Returns an empty batch, which sends many commands and queries in one request. */
    public Batch batch() {
        return new Batch(this);
    }

    /** Returns the command {@code Run} of a process in a form that ends when the process has started. Generated clients call it. */
    public Command<Empty> withoutWaiting(Command<?> run) {
        return run.withoutWaiting();
    }

    /**
     * Creates a command that deletes an entity permanently, if its type allows that. Later requests are rejected as {@code deleted}.
     *
     * @throws IllegalArgumentException if the type or id is empty or contains an unpaired surrogate
     */
    public Command<Empty> deletion(String type, String id) {
        var path = "/" + encoded("type", type) + "/" + encoded("id", id);
        var nothing = Empty.getDefaultInstance();
        return new Command<>(new Call<>(
                        this,
                        new Owners.Receiver(type, id),
                        new Call.Rpc(type + "/.delete", id, nothing),
                        "DELETE",
                        path,
                        null,
                        "",
                        "",
                        Call.ANY_REVISION,
                        options.timeout(),
                        answer -> nothing,
                        null)
                .withKey(newKey()));
    }

    /**
     * Creates a query for the outcome of the command with this idempotency key.
     *
     * @throws IllegalArgumentException if the type, id or key is empty or contains an unpaired surrogate
     */
    public Query<Outcome> outcome(String type, String id, String key) {
        var path = path(type, id, "commands") + "/" + encoded("key", key);
        return new Query<>(get(path, answer -> Outcome.of(NodeJson.object(answer.body())), Outcome.NOTHING));
    }

    /**
     * Returns the events of an entity after a revision, including future ones. Each subscriber receives every event once and in order. The
     * stream reconnects automatically after failures. It ends with an error if an event is missing or the nodes refuse the request. It
     * never completes, so cancel the subscription when it is no longer needed.
     *
     * <p>To show an entity and follow it, send a query, and pass the {@link Reply#revision} of its reply. Revisions may jump after a restore.
     *
     * @throws IllegalArgumentException if the revision is negative, or the type or id is empty or contains an unpaired surrogate
     */
    public <E extends Message> Flow.Publisher<Event<E>> events(
            String type, String id, long afterRevision, E eventPrototype) {
        if (afterRevision < 0) throw new IllegalArgumentException("afterRevision: must be at least 0");
        var path = path(type, id, "events");
        return subscriber -> EventSubscription.start(
                this, new Position.InEntity<>(path, id, eventPrototype, afterRevision), subscriber);
    }

    /**
     * Returns the events of all entities of a type after a cursor, at least once, and in order for each entity. Store the cursors that are
     * not empty, to resume from there.
     *
     * @param cursor the cursor of an earlier event or of {@link #changesEnd}; empty for all events
     * @throws IllegalArgumentException if the cursor is {@code now}, or the type is empty or contains an unpaired surrogate
     */
    public <E extends Message> Flow.Publisher<Event<E>> changes(String type, String cursor, E eventPrototype) {
        if (cursor.equals("now"))
            throw new IllegalArgumentException("cursor: \"now\" changes while a stream connects; use changesEnd");
        var path = "/" + encoded("type", type) + "/events";
        return subscriber ->
                EventSubscription.start(this, new Position.InFeed<>(path, eventPrototype, cursor), subscriber);
    }

    /**
     * Creates a query for the cursor after all current events of a type. The node waits until its change feed has them, so the
     * timeout of this query is 30 seconds longer than the default.
     *
     * @throws IllegalArgumentException if the type is empty or contains an unpaired surrogate
     */
    public Query<String> changesEnd(String type) {
        var path = "/" + encoded("type", type) + "/events?cursor=now&limit=1";
        return new Query<>(get(path, answer -> NodeJson.text(NodeJson.object(answer.body()), "next"), null))
                .within(options.timeout().plus(FEED_WAIT));
    }

    /**
     * Returns a list of all entities of a type, to which conditions can be added. Sends no request.
     *
     * @throws IllegalArgumentException if the type is empty or contains an unpaired surrogate
     */
    public EntityList<Empty> list(String type) {
        return new EntityList<>(this, "/" + encoded("type", type), List.of(), Empty.getDefaultInstance());
    }

    /** Returns a UUID of version 7 (RFC 9562). Its time lets an entity refuse a retry whose outcome it has removed. */
    private static String newKey() {
        var random = UUID.randomUUID();
        var high = System.currentTimeMillis() << 16 | 0x7000 | random.getMostSignificantBits() & 0xfff;
        return new UUID(high, random.getLeastSignificantBits()).toString();
    }

    /** Closes the client. Streams end with an error, and open calls are not completed normally. */
    @Override
    public void close() {
        isClosed = true;
        open.forEach(Runnable::run);
        // Ends the requests that block the threads of callers.
        http.shutdownNow();
    }

    ClientOptions options() {
        return options;
    }

    /** Runs code of the application, which may depend on the thread. */
    String token() {
        return token.get();
    }

    Combiner combiner() {
        return combiner;
    }

    /** Adds the headers that all requests of this client have. */
    void addHeaders(HttpRequest.Builder request, String token) {
        options.headers().forEach(request::setHeader);
        nodes.nameService(request);
        if (!token.isEmpty()) request.setHeader("Authorization", "Bearer " + token);
    }

    UnsettledKeys unsettled() {
        return unsettled;
    }

    Nodes nodes() {
        return nodes;
    }

    /** Takes what a response says about owners. The search for an unknown owner asks all nodes, because it may have the address of an earlier one. No call waits for it. */
    void learn(String node, Owners.@Nullable Receiver receiver, AttemptResponse answer) {
        nodes.onAnswer(node, answer);
        var all = nodes.all();
        if (!nodes.owners().learn(node, all, receiver, answer.placement())) return;
        all.forEach(other -> {
            var request = probe(other).setHeader(Owners.HEADER, "?1");
            options.headers().forEach(request::setHeader);
            nodes.nameService(request);
            var unused = exchange(request.build()).thenAcceptAsync(named -> learn(other, null, named), executor);
        });
    }

    /** Asks the addresses for their service if one is in doubt, and waits for them. They may be those of anybody, so they get no token or other header. */
    private void identify(List<String> found, ServiceIdentity identity) {
        Map<String, String> answers = null;
        if (!identity.confirms(found)) {
            var asked = new ConcurrentHashMap<String, String>();
            found.stream()
                    .map(node -> exchange(probe(node)
                                    .setHeader(ServiceIdentity.HEADER, ServiceIdentity.ANY)
                                    .build())
                            .orTimeout(options.connectTimeout().toNanos(), TimeUnit.NANOSECONDS)
                            .handleAsync(
                                    (answer, failure) -> answer == null ? null : asked.put(node, answer.service()),
                                    executor))
                    .toList()
                    .forEach(CompletableFuture::join);
            answers = asked;
        }
        identity.onLookup(found, answers, System.nanoTime());
    }

    private HttpRequest.Builder probe(String node) {
        return HttpRequest.newBuilder(URI.create(node + "/"))
                .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
                .timeout(options.connectTimeout());
    }

    Executor executor() {
        return executor;
    }

    /** Registers an action for {@link #close}. */
    void register(Runnable onClose) {
        if (isClosed) throw new IllegalStateException("this client was closed");
        open.add(onClose);
    }

    void unregister(Runnable onClose) {
        open.remove(onClose);
    }

    /** Sends a request. If the future is cancelled or times out, the request is cancelled. */
    CompletableFuture<AttemptResponse> exchange(HttpRequest request) {
        return open(request, BodyHandlers.ofByteArray());
    }

    /** Like {@link #exchange(HttpRequest)}, with the future of the caller. */
    void exchange(HttpRequest request, CompletableFuture<AttemptResponse> answer) {
        open(request, BodyHandlers.ofByteArray(), answer);
    }

    /** Reads a response whose head has arrived. */
    interface ResponseReader<T> {
        T read(HttpResponse<InputStream> response) throws IOException;
    }

    /** Sends a request, and reads its response on this thread. */
    <T> T exchangeHere(HttpRequest.Builder request, Duration time, ResponseReader<T> reader)
            throws IOException, TimeoutException, InterruptedException {
        var endNanos = System.nanoTime() + time.toNanos();
        var response = headOf(request.timeout(time).build(), time);
        // The time limit of a request ends with the head of its response.
        var read = new CompletableFuture<Void>()
                .completeOnTimeout(null, endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        var _ = read.thenRun(() -> close(response.body()));
        try {
            return reader.read(response);
        } catch (IOException failure) {
            if (read.isDone()) throw new TimeoutException();
            throw failure;
        } finally {
            read.complete(null);
        }
    }

    /** The JDK looks up a host name on the thread that sends, and without a time limit. So only a request to an address is sent on this thread. */
    private HttpResponse<InputStream> headOf(HttpRequest request, Duration time)
            throws IOException, TimeoutException, InterruptedException {
        if (ADDRESS.matcher(request.uri().getHost()).matches()) return http.send(request, BodyHandlers.ofInputStream());
        var response = http.sendAsync(request, BodyHandlers.ofInputStream());
        try {
            return response.get(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof IOException known ? known : new IOException(failure.getCause());
        } catch (TimeoutException | InterruptedException givenUp) {
            response.cancel(true);
            var _ = response.thenAccept(late -> close(late.body()));
            throw givenUp;
        }
    }

    private static void close(InputStream body) {
        try {
            body.close();
        } catch (IOException _) {
            // The connection is given up anyway.
        }
    }

    CompletableFuture<AttemptResponse> open(HttpRequest request, HttpResponse.BodyHandler<byte[]> handler) {
        var answer = new CompletableFuture<AttemptResponse>();
        open(request, handler, answer);
        return answer;
    }

    private void open(
            HttpRequest request, HttpResponse.BodyHandler<byte[]> handler, CompletableFuture<AttemptResponse> answer) {
        var response = http.sendAsync(request, handler);
        response.whenComplete((received, failure) -> {
            if (received != null) answer.complete(AttemptResponse.of(received));
            else answer.completeExceptionally(failure);
        });
        answer.whenComplete((received, failure) -> {
            if (failure != null) response.cancel(true);
        });
    }

    private <R extends Message> Call<R> call(String type, String id, String method, Message request, R prototype) {
        return new Call<>(
                this,
                new Owners.Receiver(type, id),
                new Call.Rpc(type + "/" + method, id, request),
                "POST",
                path(type, id, method),
                request.toByteArray(),
                PROTOBUF,
                "",
                Call.ANY_REVISION,
                options.timeout(),
                answer -> parse(answer, prototype),
                null);
    }

    <R> Call<R> get(String path, Function<AttemptResponse, R> reading, @Nullable R otherwise) {
        return new Call<>(
                this,
                null,
                null,
                "GET",
                path,
                null,
                JSON,
                "",
                Call.ANY_REVISION,
                options.timeout(),
                reading,
                otherwise);
    }

    private static <R extends Message> R parse(AttemptResponse answer, R prototype) {
        try {
            var input = CodedInputStream.newInstance(answer.body());
            input.setRecursionLimit(DEPTH_MAX);
            var message = prototype.getParserForType().parseFrom(input);
            input.checkLastTagWas(0);
            return NodeJson.cast(message);
        } catch (InvalidProtocolBufferException malformed) {
            throw NodeJson.foreign(
                    "invalid " + prototype.getDescriptorForType().getFullName() + ": " + malformed.getMessage());
        }
    }

    private static String path(String type, String id, String last) {
        return "/" + encoded("type", type) + "/" + encoded("id", id) + "/" + encoded("method", last);
    }

    /** Returns percent-encoded UTF-8. Refuses unpaired surrogates, which would become question marks and so name another entity. */
    static String encoded(String name, String text) {
        if (text.isEmpty()) throw new IllegalArgumentException(name + ": must not be empty");
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text))
            throw new IllegalArgumentException(name + ": contains an unpaired surrogate");
        return encoded(text);
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A");
    }

    private static Executor threads() {
        var number = new AtomicInteger();
        return new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, THREAD_IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
                    var thread = new Thread(task, "parvi-client-" + number.incrementAndGet());
                    thread.setDaemon(true);
                    return thread;
                });
    }

    /**
     * A custom path of an rpc, as in {@code google.api.http}.
     *
     * @param method the HTTP method, such as {@code PUT}
     * @param template the path template, such as {@code /v1/accounts/{id}/deposits}
     * @param body the field of the request that is the body, {@code *} for the whole request, or empty
     * @param responseBody the field of the reply that is the response body, or empty for the whole reply
     * @param idVariable the variable of the template with the entity's id
     * @param rpc the name in a batch, such as {@code account/deposit}, or empty
     */
    public record Path(
            String method, String template, String body, String responseBody, String idVariable, String rpc) {
        /** Creates a path for calls that are sent alone. */
        public Path(String method, String template, String body, String responseBody, String idVariable) {
            this(method, template, body, responseBody, idVariable, "");
        }

        private <R extends Message> Call<R> call(ParviClient parvi, String id, Message request, R prototype) {
            var field = request.getDescriptorForType().findFieldByName(body);
            var isBinary = responseBody.isEmpty() && (field == null || Binding.isMessage(field));
            return new Call<>(
                    parvi,
                    new Owners.Receiver(template, id, PathTemplate.of(template).fill(idVariable, "*", request)),
                    rpc.isEmpty() ? null : new Call.Rpc(rpc, id, request),
                    method,
                    target(id, request),
                    isBinary ? binary(request, field) : json(request, field),
                    isBinary ? PROTOBUF : JSON,
                    "",
                    Call.ANY_REVISION,
                    parvi.options.timeout(),
                    // A batch has the whole reply, in binary form.
                    answer -> answer.is(PROTOBUF) ? parse(answer, prototype) : read(answer, prototype),
                    null);
        }

        private String target(String id, Message request) {
            var parsed = PathTemplate.of(template);
            // Validates the id as for other paths.
            encoded("id", id);
            var path = parsed.fill(idVariable, id, request);
            if (body.equals(Binding.WHOLE)) return path;
            var elsewhere = new ArrayList<String>();
            parsed.variables().forEach(variable -> elsewhere.add(variable.fieldPath()));
            elsewhere.add(body);
            return path + NodeJson.query(request, elsewhere);
        }

        private byte @Nullable [] binary(Message request, @Nullable FieldDescriptor field) {
            if (body.isEmpty()) return null;
            return field == null ? request.toByteArray() : ((Message) request.getField(field)).toByteArray();
        }

        private byte @Nullable [] json(Message request, @Nullable FieldDescriptor field) {
            if (body.isEmpty()) return null;
            var whole = NodeJson.of(request);
            var text = field == null ? whole : whole.get(field.getJsonName());
            return text == null ? new byte[0] : text.toString().getBytes(StandardCharsets.UTF_8);
        }

        private <R extends Message> R read(AttemptResponse answer, R prototype) {
            var text = new String(answer.body(), StandardCharsets.UTF_8);
            return NodeJson.message(
                    NodeJson.object(responseBody.isEmpty() ? text : "{\"" + responseBody + "\":" + text + "}"),
                    prototype,
                    NodeJson.parserOf(prototype));
        }
    }
}
