package dev.parvi.http.exchange;

import com.typesafe.config.Config;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.http.admission.AdmissionSettings;
import dev.parvi.http.openapi.HttpContract;
import dev.parvi.http.server.ConnectionSettings;
import dev.parvi.http.signin.SecuritySettings;
import dev.parvi.http.streams.StreamSettings;
import dev.parvi.http.tls.TlsSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The settings of the HTTP server under {@code parvi.http}. The file {@code reference.conf} explains them.
 *
 * @param port the port, or 0 for a free one
 * @param grpcPort the same for gRPC, or {@link #OFF}
 * @param principalHeader the name of the request header with the principal, in lower case; empty if there is none
 * @param gzipBytesMin the minimum length of a response that is compressed
 * @param serviceName the title of the OpenAPI document; may be empty
 */
public record HttpSettings(
        String host,
        int port,
        int grpcPort,
        TlsSettings tls,
        Limits limits,
        Waiting waiting,
        ConnectionSettings connections,
        AdmissionSettings admission,
        StreamSettings streams,
        String principalHeader,
        Cors cors,
        int gzipBytesMin,
        SecuritySettings security,
        BatchMode batches,
        boolean echoRoute,
        String serviceName) {
    public static final int OFF = -1;

    private static final String SERVICE_NAME = "parvi.service.name";
    private static final int DEPTH_CEILING = 100;
    private static final Pattern HEADER = Pattern.compile("[a-z0-9-]*");
    /** Principals are stored with events, where credentials do not belong. */
    private static final Set<String> CREDENTIALS = Set.of("authorization", "proxy-authorization", "cookie");

    public HttpSettings {
        require(!host.isBlank(), "host", "must not be empty", host);
        require(port >= 0 && port <= 65_535, "port", "must be 0 to 65535", port);
        require(
                connections.idleTimeout().compareTo(waiting.requestTimeoutMax()) > 0,
                "idle-timeout",
                "must be longer than request-timeout-max",
                connections.idleTimeout());
        require(
                connections.idleTimeout().compareTo(streams.heartbeat()) > 0,
                "streams.heartbeat",
                "must be shorter than idle-timeout",
                streams.heartbeat());
        require(
                HEADER.matcher(principalHeader).matches() && !CREDENTIALS.contains(principalHeader),
                "principal-header",
                "must be the name of a header without credentials, such as X-Auth-User",
                principalHeader);
        require(gzipBytesMin > 0, "gzip-bytes-min", "must be positive", gzipBytesMin);
    }

    /** Reads {@code parvi.http}. Throws an exception that names the key if a value is out of bounds. */
    public static HttpSettings from(Config config) {
        var http = config.getConfig("parvi.http");
        return new HttpSettings(
                http.getString("host"),
                http.getInt("port"),
                grpcPort(http.getString("grpc-port")),
                TlsSettings.from(config, "parvi.http.tls"),
                new Limits(
                        bytes(http, "body-bytes-max"),
                        http.getInt("depth-max"),
                        http.getInt("rule-elements-max"),
                        bytes(http, "id-bytes-max"),
                        http.getInt("key-length-max"),
                        bytes(http, "uri-bytes-max"),
                        bytes(http, "header-bytes-max"),
                        http.getInt("headers-max")),
                new Waiting(
                        http.getDuration("request-timeout"),
                        http.getDuration("request-timeout-max"),
                        http.getDuration("attempt-timeout"),
                        http.getDuration("backoff-min"),
                        http.getDuration("backoff-max")),
                ConnectionSettings.from(config),
                AdmissionSettings.from(config),
                StreamSettings.from(config),
                http.getString("principal-header").toLowerCase(Locale.ROOT),
                new Cors(http.getStringList("cors.allowed-origins"), http.getDuration("cors.max-age")),
                bytes(http, "gzip-bytes-min"),
                SecuritySettings.from(config),
                batches(http.getString("batches")),
                http.getBoolean("echo-route"),
                config.hasPath(SERVICE_NAME) ? config.getString(SERVICE_NAME) : "");
    }

    /** Spring and YAML turn on and off into true and false. */
    private static BatchMode batches(String text) {
        require(text.matches("auto|on|true|off|false"), "batches", "must be auto, on or off", text);
        return text.equals("auto") ? BatchMode.AUTO : text.matches("on|true") ? BatchMode.ON : BatchMode.OFF;
    }

    private static int grpcPort(String text) {
        if (text.equals("off")) return OFF;
        require(
                text.matches("\\d{1,5}") && Integer.parseInt(text) <= 65_535,
                "grpc-port",
                "must be off, or 0 to 65535",
                text);
        return Integer.parseInt(text);
    }

    /** Returns a copy with another port. */
    public HttpSettings withPort(int other) {
        return new HttpSettings(
                host,
                other,
                grpcPort,
                tls,
                limits,
                waiting,
                connections,
                admission,
                streams,
                principalHeader,
                cors,
                gzipBytesMin,
                security,
                batches,
                echoRoute,
                serviceName);
    }

    /** Returns whether requests need a principal. */
    public boolean isClosed() {
        return security.clients() == SecuritySettings.Access.SIGNED_IN;
    }

    /** Returns the limits and problems that the API documentation describes. */
    public HttpContract toContract() {
        return new HttpContract(
                serviceName.isEmpty() ? "Parvi" : serviceName,
                limits.idBytesMax,
                limits.keyLengthMax,
                limits.bodyBytesMax,
                waiting.requestTimeout,
                waiting.requestTimeoutMax,
                ProblemKind.toContract(isClosed()),
                isClosed());
    }

    private static int bytes(Config config, String key) {
        var bytes = config.getBytes(key);
        require(bytes <= Integer.MAX_VALUE, key, "must be below 2 GiB", bytes);
        return bytes.intValue();
    }

    private static void require(boolean fulfilled, String key, String rule, Object value) {
        if (!fulfilled) throw new IllegalArgumentException("parvi.http." + key + " " + rule + ", not " + value);
    }

    private static void requirePositive(Duration value, String key) {
        require(!value.isNegative() && !value.isZero(), key, "must be positive", value);
    }

    /** Whether the node serves batches. */
    public enum BatchMode {
        /** Only if clients sign in, and every rpc has an access rule. */
        AUTO,
        ON,
        OFF
    }

    /**
     * The maximum sizes of a request.
     *
     * @param bodyBytesMax also the maximum length of an entity's reply
     */
    public record Limits(
            int bodyBytesMax,
            int depthMax,
            int ruleElementsMax,
            int idBytesMax,
            int keyLengthMax,
            int uriBytesMax,
            int headerBytesMax,
            int headersMax) {
        private static final int ENVELOPE_BYTES = 16 * 1024;

        public Limits {
            require(bodyBytesMax > 0, "body-bytes-max", "must be positive", bodyBytesMax);
            require(depthMax >= 2 && depthMax <= DEPTH_CEILING, "depth-max", "must be 2 to 100", depthMax);
            require(ruleElementsMax > 0, "rule-elements-max", "must be positive", ruleElementsMax);
            require(idBytesMax > 0, "id-bytes-max", "must be positive", idBytesMax);
            require(keyLengthMax >= 22, "key-length-max", "must be at least 22", keyLengthMax);
            require(uriBytesMax >= 3 * idBytesMax, "uri-bytes-max", "must be 3 times id-bytes-max", uriBytesMax);
            require(headerBytesMax >= 256, "header-bytes-max", "must be at least 256", headerBytesMax);
            require(headersMax >= 8, "headers-max", "must be at least 8", headersMax);
        }

        /** Returns the maximum length of a request message in binary form. It includes the fields from the path and the query. */
        public long messageBytesMax() {
            return bodyBytesMax + 2L * uriBytesMax;
        }

        /** Returns the length of a message between nodes that carries the longest request or reply, with ids, key and envelope. */
        public long frameBytes() {
            return messageBytesMax() + 2L * uriBytesMax + headerBytesMax + ENVELOPE_BYTES;
        }
    }

    /** The time limits and retry delays of a request. */
    public record Waiting(
            Duration requestTimeout,
            Duration requestTimeoutMax,
            Duration attemptTimeout,
            Duration backoffMin,
            Duration backoffMax) {
        public Waiting {
            requirePositive(requestTimeout, "request-timeout");
            require(
                    requestTimeoutMax.compareTo(requestTimeout) >= 0,
                    "request-timeout-max",
                    "must not be below request-timeout",
                    requestTimeoutMax);
            requirePositive(attemptTimeout, "attempt-timeout");
            requirePositive(backoffMin, "backoff-min");
            require(backoffMax.compareTo(backoffMin) >= 0, "backoff-max", "must not be below backoff-min", backoffMax);
        }

        /** Returns the delay after an attempt. Attempts are counted from 0, and {@code jitter} is between 0 and 1. */
        public Duration backoff(int attempt, double jitter) {
            var ceiling = RetryPolicy.pause(attempt + 1, backoffMin, backoffMax).toNanos();
            return Duration.ofNanos(ceiling / 2 + (long) (ceiling / 2 * jitter));
        }
    }

    /** The origins whose pages may read responses. */
    public record Cors(List<String> allowedOrigins, Duration maxAge) {
        private static final String ANY = "*";

        public Cors {
            allowedOrigins = List.copyOf(allowedOrigins);
            for (var origin : allowedOrigins)
                require(
                        origin.equals(ANY) ? allowedOrigins.size() == 1 : isOrigin(origin),
                        "cors.allowed-origins",
                        "must be [\"*\"], or list origins as browsers send them, such as https://shop.example.org or"
                                + " http://localhost:3000: in lower case, without a path and without the scheme's own port",
                        origin);
            require(!maxAge.isNegative(), "cors.max-age", "must not be negative", maxAge);
        }

        boolean isOff() {
            return allowedOrigins.isEmpty();
        }

        boolean isForAll() {
            return allowedOrigins.contains(ANY);
        }

        /** Returns whether the text is an origin as browsers send it. Any other text would never match. */
        private static boolean isOrigin(String text) {
            try {
                var uri = new URI(text);
                var isUsual = uri.getPort() == 443 && "https".equals(uri.getScheme())
                        || uri.getPort() == 80 && "http".equals(uri.getScheme());
                var origin = uri.getScheme() + "://" + uri.getHost() + (uri.getPort() < 0 ? "" : ":" + uri.getPort());
                return uri.getHost() != null && !isUsual && text.equals(origin.toLowerCase(Locale.ROOT));
            } catch (URISyntaxException none) {
                return false;
            }
        }
    }
}
