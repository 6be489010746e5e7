package dev.parvi.http.exchange;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.headers.RawHeader;

/**
 * Allows browsers to give pages of other origins access to responses, as defined in the Fetch standard. This is no access control for other
 * clients: programs that are not browsers can send and read anything.
 */
public final class Cors {
    /** The request headers that are always allowed, even if the preflight request does not name them. */
    private static final String SENT = "Authorization, Content-Type, Idempotency-Key, If-Match, If-None-Match,"
            + " Last-Event-ID, Min-Revision, Prefer, Request-Timeout, traceparent, tracestate";
    /** The response headers that a page could not read otherwise. */
    private static final String SHOWN =
            "Allow, ETag, Idempotency-Key, Idempotency-Replayed, Location, Parvi-Revision, Possibly-Outdated, Process-Ended,"
                    + " Retry-After, Unreadable-Fields";

    private static final HttpHeader VARY = new RawHeader("Vary", "Origin");
    private static final HttpHeader EXPOSE = new RawHeader("Access-Control-Expose-Headers", SHOWN);

    private final boolean isOff;
    private final boolean isForAll;
    private final Set<String> origins;
    private final HttpHeader maxAge;

    public Cors(HttpSettings.Cors settings) {
        this.isOff = settings.isOff();
        this.isForAll = settings.isForAll();
        this.origins = Set.copyOf(settings.allowedOrigins());
        this.maxAge = new RawHeader(
                "Access-Control-Max-Age", String.valueOf(settings.maxAge().toSeconds()));
    }

    /** Adds the headers that a browser requires before a page may read the response, including problems. */
    public HttpResponse share(HttpRequest request, HttpResponse response) {
        if (isOff) return response;
        var headers = new ArrayList<HttpHeader>();
        response.getHeaders().forEach(headers::add);
        // A cache must not serve a response to one origin that only another may read.
        if (!isForAll) headers.add(VARY);
        var origin = RequestHead.single(request, "origin");
        if (isForAll || origins.contains(origin)) {
            headers.add(new RawHeader("Access-Control-Allow-Origin", isForAll ? "*" : origin));
            if (isPreflight(request)) addPermission(request, response, headers);
            else headers.add(EXPOSE);
        }
        return (HttpResponse) response.withHeaders(headers);
    }

    /**
     * Refuses a request that a browser sends for a page of an origin that is not listed. Browsers do not send a preflight request for every
     * request. Without this check, any page could send commands to a node on its visitor's machine, although it could not read the
     * responses.
     */
    public void requireKnownPage(HttpRequest request) {
        if (Allow.isRead(request) || isForAll) return;
        var site = RequestHead.single(request, "sec-fetch-site");
        var origin = RequestHead.single(request, "origin");
        var isOther = site.isEmpty() ? !isOwn(origin, request) : site.equals("cross-site") || site.equals("same-site");
        if (!isOther || origins.contains(origin)) return;
        throw Refusal.ofField(
                ProblemKind.ORIGIN_NOT_ALLOWED,
                "Origin",
                "is not allowed; the allowed origins are set in parvi.http.cors.allowed-origins");
    }

    /**
     * Returns whether the request is from a page of this node or from a program, as far as this is known without {@code Sec-Fetch-Site}.
     * Browsers omit that header for plain HTTP to hosts other than loopback. Programs send no origin.
     */
    private static boolean isOwn(String origin, HttpRequest request) {
        if (origin.isEmpty()) return true;
        var scheme = origin.indexOf("://");
        return scheme > 0 && origin.substring(scheme + 3).equalsIgnoreCase(RequestHead.single(request, "host"));
    }

    /** Returns whether this is a preflight request, which a browser sends before the request of the page. */
    public static boolean isPreflight(HttpRequest request) {
        return Allow.isAsked(request)
                && !RequestHead.single(request, "access-control-request-method").isEmpty();
    }

    /**
     * Adds the permissions for a preflight request. Pages may send any header, such as those of their tracing library, because programs can
     * send them too.
     */
    private void addPermission(HttpRequest request, HttpResponse response, List<HttpHeader> headers) {
        response.getHeader("Allow")
                .ifPresent(allow -> headers.add(new RawHeader("Access-Control-Allow-Methods", allow.value())));
        var asked = RequestHead.single(request, "access-control-request-headers");
        headers.add(new RawHeader("Access-Control-Allow-Headers", asked.isEmpty() ? SENT : SENT + ", " + asked));
        headers.add(maxAge);
    }
}
