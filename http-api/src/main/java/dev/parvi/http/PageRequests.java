package dev.parvi.http;

import dev.parvi.http.exchange.Allow;
import dev.parvi.http.exchange.Cors;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.exchange.RequestHead;
import dev.parvi.http.openapi.Page;
import dev.parvi.http.openapi.Pages;
import dev.parvi.http.responses.Answers;
import dev.parvi.http.routes.Routes;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;

/** Answers the requests that describe the API: for its pages, and for the methods of a path. */
final class PageRequests {
    private final Routes routes;
    private final Pages pages;
    private final HttpSettings settings;

    PageRequests(Routes routes, Pages pages, HttpSettings settings) {
        this.routes = routes;
        this.pages = pages;
        this.settings = settings;
    }

    static boolean isRoot(HttpRequest request) {
        var path = request.uri().path();
        return path.startsWithSlash() && path.tail().isEmpty();
    }

    /** Responds to a path that is not an entity path. Throws a {@link Refusal} if it has no page. */
    HttpResponse show(HttpRequest request, String pathPrefix) {
        var page = isRoot(request) ? null : Pages.under(pathPrefix, page(request));
        Allow.requireRead(request, "a page");
        if (page == null) return Answers.start();
        var isKnown = RequestHead.matches(RequestHead.of(request, settings).ifNoneMatch(), page.etag());
        return isKnown ? Answers.notModified(page) : Answers.page(page);
    }

    /** Responds to {@code OPTIONS}. A preflight request for an unknown path gets all methods, so that the page can read the problem. */
    HttpResponse options(HttpRequest request) {
        try {
            return Answers.allowed(allow(request));
        } catch (Refusal nothingThere) {
            if (!Cors.isPreflight(request)) throw nothingThere;
            return Answers.allowed(routes.anything());
        }
    }

    private Allow allow(HttpRequest request) {
        // OPTIONS * requests the methods that at least one path allows.
        if (RequestHead.rawTarget(request).equals("*")) return routes.anything();
        if (isRoot(request)) return Allow.READ;
        var allow = routes.allow(request);
        if (allow != null) return allow;
        page(request);
        return Allow.READ;
    }

    private Page page(HttpRequest request) {
        var path = request.uri().path();
        return pages.find(path.toString()).orElseThrow(() -> routes.unknownType(path));
    }
}
