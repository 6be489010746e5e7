package dev.parvi.runtime.management;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.Failures;
import dev.parvi.http.signin.Principal;
import dev.parvi.http.signin.SignIn;
import dev.parvi.http.tls.TlsFolder;
import dev.parvi.http.tls.TlsSettings;
import dev.parvi.http.tls.TlsSettings.ClientCertificates;
import dev.parvi.tasks.Daemons;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server of the management port. It uses the JDK's server with its own threads, so that it can respond even if the actor system is
 * overloaded.
 */
public final class ManagementServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ManagementServer.class);
    /** A readiness check may take seconds, and other requests must not wait for it. */
    private static final int THREADS = 4;

    private static final int BACKLOG = 64;
    /** For routes that wait for other components. The console sends several requests at once, and each may take seconds. */
    private static final int SLOW_THREADS = 16;

    private static final int SLOW_WAITING_MAX = 64;

    /** The default limit of a request body. */
    private static final int BODY_MAX = 1 << 10;

    /**
     * System properties of the JDK's server. The first two limit the seconds for which a slow client can block a thread; a response may
     * wait for an entity. The third avoids a delay of 40 ms between the head and the body of a response, which are written separately.
     */
    private static final Map<String, String> OF_JDK = Map.of(
            "sun.net.httpserver.maxReqTime", "30",
            "sun.net.httpserver.maxRspTime", "75",
            "sun.net.httpserver.nodelay", "true");

    private final HttpServer server;
    private final ExecutorService threads;
    private final ExecutorService slowThreads;
    private final Map<String, Map<String, Route>> routes = new ConcurrentHashMap<>();
    private final TlsSettings tls;
    private final OriginGuard guard;
    private final OperatorGuard operators;
    private final AtomicBoolean isStarted = new AtomicBoolean();

    private ManagementServer(HttpServer server, TlsSettings tls, OriginGuard guard, OperatorGuard operators) {
        this.server = server;
        this.tls = tls;
        this.guard = guard;
        this.operators = operators;
        this.threads = threads("parvi-management", THREADS, Integer.MAX_VALUE);
        this.slowThreads = threads("parvi-management-slow", SLOW_THREADS, SLOW_WAITING_MAX);
        server.setExecutor(threads);
        server.createContext("/", this::handle);
    }

    /** Sets the limits of all servers of the JDK in this process, unless the user has set them. It must precede the first server. */
    public static void limitSlowClients() {
        OF_JDK.forEach((key, value) -> {
            if (System.getProperty(key) == null) System.setProperty(key, value);
        });
    }

    /** Unused threads end after a minute. */
    private static ExecutorService threads(String name, int count, int waitingMax) {
        var pool = new ThreadPoolExecutor(
                count, count, 60, TimeUnit.SECONDS, new LinkedBlockingQueue<>(waitingMax), Daemons.named(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /**
     * Binds the port. Requests are answered after {@link #start()}.
     *
     * @param names the allowed host names in addition to addresses and {@code localhost}
     * @param signIn finds the principals of requests if its settings close this port
     * @throws java.net.BindException if the port is in use
     */
    public static ManagementServer bind(String host, int port, Collection<String> names, TlsSettings tls, SignIn signIn)
            throws IOException {
        var address = new InetSocketAddress(InetAddress.getByName(host), port);
        var server = tls.folder().isPresent()
                ? encrypted(address, tls.folder().get(), tls.clientCertificates())
                : HttpServer.create(address, BACKLOG);
        return new ManagementServer(server, tls, OriginGuard.of(names), new OperatorGuard(signIn));
    }

    private static HttpServer encrypted(InetSocketAddress address, TlsFolder folder, ClientCertificates clients)
            throws IOException {
        var server = HttpsServer.create(address, BACKLOG);
        server.setHttpsConfigurator(new HttpsConfigurator(folder.context()) {
            @Override
            public void configure(HttpsParameters connection) {
                connection.setSSLParameters(folder.serverParameters(clients));
            }
        });
        return server;
    }

    public ManagementServer on(String method, String path, Supplier<Answer> handler) {
        return on(method, path, request -> handler.get());
    }

    /** Adds a route. Its path may end with {@code /*} for one segment, or with {@code /**} for any number of them. */
    public ManagementServer on(String method, String path, Function<Request, Answer> handler) {
        return on(method, path, BODY_MAX, false, handler);
    }

    /**
     * Adds a route that waits for other components. It uses separate threads, so that the other routes always respond. Requests are
     * refused if too many wait.
     */
    public ManagementServer onSlow(String method, String path, Function<Request, Answer> handler) {
        return onSlow(method, path, BODY_MAX, handler);
    }

    /** Adds a slow route with another limit of the request body. */
    public ManagementServer onSlow(String method, String path, int bodyMax, Function<Request, Answer> handler) {
        return on(method, path, bodyMax, true, handler);
    }

    private ManagementServer on(
            String method, String path, int bodyMax, boolean isSlow, Function<Request, Answer> handler) {
        var role = operators.required(method, path);
        // The verification of a token may wait for the identity provider.
        var route = new Route(handler, role, bodyMax, isSlow || role != OperatorGuard.Role.NONE);
        routes.computeIfAbsent(path, key -> new ConcurrentHashMap<>()).put(method, route);
        return this;
    }

    /** Starts to answer requests. Routes can still be added. Repeated calls have no effect. */
    public void start() {
        if (!isStarted.getAndSet(true)) server.start();
    }

    public InetSocketAddress address() {
        return server.getAddress();
    }

    private void handle(HttpExchange exchange) {
        var path = exchange.getRequestURI().getPath();
        var match = find(path);
        var route = match == null ? null : match.byMethod.get(exchange.getRequestMethod());
        if (match == null) finish(exchange, () -> unknown(path));
        else if (route == null) finish(exchange, () -> notAllowed(path, match.byMethod.keySet()));
        else if (route.isSlow) finishLater(exchange, () -> answer(exchange, route, match.rest));
        else finish(exchange, () -> answer(exchange, route, match.rest));
    }

    /** Returns the most specific route that matches the path. */
    private @Nullable Match find(String path) {
        var exact = routes.get(path);
        var rest = path.lastIndexOf('/') + 1;
        if (exact != null) return new Match(exact, path.substring(rest));
        var one = routes.get(path.substring(0, rest) + '*');
        if (one != null) return new Match(one, path.substring(rest));
        while (rest > 0) {
            var any = routes.get(path.substring(0, rest) + "**");
            if (any != null) return new Match(any, path.substring(rest));
            rest = path.lastIndexOf('/', rest - 2) + 1;
        }
        return null;
    }

    private Answer unknown(String path) {
        var all = String.join(", ", routes.keySet().stream().sorted().toList());
        return Answer.problem(404, "not-found", "There is no route " + path + "; the routes are " + all + ".");
    }

    private static Answer notAllowed(String path, Set<String> methods) {
        return Answer.problem(405, "method-not-allowed", path + " accepts only " + String.join(", ", methods) + ".");
    }

    private void finishLater(HttpExchange exchange, Response response) {
        try {
            slowThreads.execute(() -> finish(exchange, response));
        } catch (RejectedExecutionException full) {
            finish(exchange, () -> Answer.problem(503, "busy", "Too many requests are waiting: try again later."));
        }
    }

    private static void finish(HttpExchange exchange, Response response) {
        try (exchange) {
            send(exchange, answer(exchange, response));
        } catch (IOException disconnected) {
            LOG.debug("{} was not answered: {}", exchange.getRequestURI(), disconnected.toString());
        }
    }

    private static Answer answer(HttpExchange exchange, Response response) throws IOException {
        try {
            return response.answer();
        } catch (RuntimeException e) {
            if (Failures.cause(e) instanceof NotServing unavailable)
                return Answer.problem(503, "not-serving", "Try again later: " + unavailable.getMessage() + ".");
            LOG.error("The management port failed to answer {}", exchange.getRequestURI(), e);
            return Answer.problem(500, "internal", "The node failed to answer. See its log for the reason.");
        }
    }

    private Answer answer(HttpExchange exchange, Route route, String rest) throws IOException {
        var body = exchange.getRequestBody().readNBytes(route.bodyMax + 1);
        if (body.length > route.bodyMax)
            return Answer.problem(413, "body-too-large", "The body may have at most " + route.bodyMax + " bytes.");
        if (exchange instanceof HttpsExchange encrypted && tls.endIfExpired(encrypted.getSSLSession()))
            return Answer.problem(401, "unauthenticated", "The client certificate has expired.")
                    .with("WWW-Authenticate", "Bearer")
                    .with("Connection", "close");
        var certified = exchange instanceof HttpsExchange encrypted
                ? Principal.of(encrypted.getSSLSession())
                : Principal.ANONYMOUS;
        var request = new Request(
                exchange.getRequestMethod(),
                exchange.getRequestURI(),
                rest,
                exchange.getRequestHeaders(),
                body,
                certified);
        return guard.refusal(request).orElseGet(() -> answer(request, route));
    }

    private Answer answer(Request request, Route route) {
        try {
            var principal = operators.require(route.role, request);
            operators.requireRoomInLog(principal, request);
            var answer = route.handler.apply(request);
            operators.audit(principal, request, answer, true);
            return answer;
        } catch (OperatorGuard.Refused refused) {
            operators.audit(refused.principal(), request, refused.answer(), false);
            return refused.answer();
        }
    }

    private static void send(HttpExchange exchange, Answer answer) throws IOException {
        var body = answer.body();
        answer.headers().forEach(exchange.getResponseHeaders()::set);
        exchange.sendResponseHeaders(answer.status(), body.length == 0 ? -1 : body.length);
        if (body.length > 0) exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        // The JDK releases the port of a server only in the thread that the start creates.
        start();
        server.stop(0);
        threads.shutdown();
        slowThreads.shutdown();
    }

    /**
     * The routes of a path.
     *
     * @param rest the part of the path that matched the wildcard
     */
    private record Match(Map<String, Route> byMethod, String rest) {}

    /** The handler of a method. */
    private record Route(Function<Request, Answer> handler, OperatorGuard.Role role, int bodyMax, boolean isSlow) {}

    private interface Response {
        Answer answer() throws IOException;
    }
}
