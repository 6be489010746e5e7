package dev.parvi.http;

import dev.parvi.http.exchange.Allow;
import dev.parvi.http.exchange.HttpProblem;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.responses.Answers;
import dev.parvi.http.responses.BodyReader;
import dev.parvi.http.tls.TlsSettings.ClientCertificates;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.http.ParsingErrorHandler;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.scaladsl.model.ErrorInfo;
import org.apache.pekko.http.scaladsl.model.StatusCode;
import org.apache.pekko.http.scaladsl.model.headers.Host;
import org.apache.pekko.http.scaladsl.settings.ParserSettings;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Derives the settings of Pekko HTTP from those of Parvi. The listener enforces the limits of connections. All other settings of Pekko HTTP
 * keep the values of the node's configuration.
 */
final class PekkoServer {
    /**
     * Headers whose value differs in every request. They are not cached, because Pekko would copy its table of values for each connection
     * to add them.
     */
    private static final List<String> NEVER_TWICE =
            List.of("Idempotency-Key", "idempotency-key", "traceparent", "Traceparent", "X-Request-Id", "x-request-id");

    private static final int BACKLOG = 1024;

    private PekkoServer() {}

    static ServerSettings settings(ActorSystem system, HttpSettings settings) {
        var pekko = (ServerSettings) ServerSettings.apply(system);
        var timeouts = pekko.timeouts()
                // Parvi has its own timeout for each request, which responds with a problem. Zero removes Pekko's
                // timeout from the pipeline.
                .withRequestTimeout(scala.concurrent.duration.Duration.Zero());
        return (ServerSettings) pekko.withTimeouts((ServerSettings.Timeouts) timeouts)
                .withServerHeader(Option.empty())
                // For RequestPath, which refuses dot segments: Pekko resolves them first.
                .withRawRequestUriHeader(true)
                .withParserSettings(parser(pekko.parserSettings(), settings))
                .withParsingErrorHandler(Refusals.class.getName())
                // HTTP/1.0 requests have no Host header.
                .withDefaultHostHeader(Host.apply("localhost"))
                .withPipeliningLimit(settings.connections().pipeliningMax())
                .withBacklog(BACKLOG);
    }

    private static ParserSettings parser(ParserSettings pekko, HttpSettings settings) {
        var limits = settings.limits();
        var cached = new HashMap<String, Object>(CollectionConverters.asJava(pekko.headerValueCacheLimits()));
        NEVER_TWICE.forEach(name -> cached.put(name, 0));
        return (ParserSettings) pekko.withHeaderValueCacheLimits(cached)
                // RequestPath refuses most of the further characters.
                .withUriParsingMode(Uri.RELAXED)
                .withMaxUriLength(limits.uriBytesMax())
                // Node.js sends a body as one chunk.
                .withMaxChunkSize(Math.max(pekko.maxChunkSize(), BodyReader.framedBytesMax(limits.bodyBytesMax())))
                .withMaxHeaderValueLength(limits.headerBytesMax())
                // Pekko refuses a request that reaches this number.
                .withMaxHeaderCount(limits.headersMax() + 1)
                .withIncludeTlsSessionInfoHeader(settings.tls().clientCertificates() != ClientCertificates.OFF)
                // Parvi parses the few headers that it uses from their raw values. An invalid header of a client must
                // not log a warning.
                .withModeledHeaderParsing(false)
                .withIllegalHeaderWarnings(false);
    }

    /**
     * Converts the errors that Pekko HTTP detects before a request exists to problems. Pekko responds with a 501 to an unknown method, and
     * with a 505 to an unknown version. Both are errors of the client, so they become a 405 and a 400. Pekko creates the single instance by
     * its class name.
     */
    static final class Refusals extends ParsingErrorHandler {
        private static final Map<Integer, ProblemKind> KINDS = Map.of(
                413, ProblemKind.BODY_TOO_LARGE,
                414, ProblemKind.URI_TOO_LONG,
                431, ProblemKind.HEADERS_TOO_LARGE,
                501, ProblemKind.METHOD_NOT_ALLOWED);
        /**
         * The start of Pekko's message for too many headers. Pekko responds with a 400 to these, and with a 431 only if a single header is
         * too long.
         */
        private static final String TOO_MANY_HEADERS = "HTTP message contains more than the configured limit";

        private static final String ALLOW = Allow.QUERY.methods();

        @Override
        public HttpResponse handle(StatusCode status, ErrorInfo info, LoggingAdapter log, ServerSettings settings) {
            var kind = info.summary().startsWith(TOO_MANY_HEADERS)
                    ? ProblemKind.HEADERS_TOO_LARGE
                    : KINDS.getOrDefault(status.intValue(), ProblemKind.MALFORMED_REQUEST);
            return Answers.problem(
                    kind == ProblemKind.METHOD_NOT_ALLOWED
                            ? HttpProblem.notAllowed("an unknown HTTP method; " + ALLOW + " are known", ALLOW)
                            : HttpProblem.of(kind, detail(kind, status, info, settings)));
        }

        private static String detail(ProblemKind kind, StatusCode status, ErrorInfo info, ServerSettings settings) {
            return switch (kind) {
                case URI_TOO_LONG ->
                    "the request target is longer than "
                            + settings.parserSettings().maxUriLength() + " bytes";
                case HEADERS_TOO_LARGE ->
                    "a request may have " + (settings.parserSettings().maxHeaderCount() - 1)
                            + " headers, each value up to "
                            + settings.parserSettings().maxHeaderValueLength() + " bytes";
                default ->
                    status.intValue() == 505
                            ? "the request line must end in HTTP/1.0 or HTTP/1.1"
                            : info.summary().isEmpty() ? status.reason() : info.summary();
            };
        }
    }
}
