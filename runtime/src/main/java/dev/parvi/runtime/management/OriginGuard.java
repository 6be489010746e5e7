package dev.parvi.runtime.management;

import java.net.URI;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Protects the node from web pages of other origins that use an operator's browser. A page can make the browser send requests to the node's
 * address, or use DNS rebinding to give this address a name of its own, and then share its origin. A request does not prove that a browser
 * sent it, so every client that uses a host name must use a known one.
 *
 * @param names the allowed host names in addition to addresses and {@code localhost}, in lower case
 */
record OriginGuard(Set<String> names) {
    private static final Pattern ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.%]+]");
    private static final Set<String> READING = Set.of("GET", "HEAD");

    /** Paths that other systems request under any host name, and that reveal nothing about entities. */
    private static final Set<String> PUBLIC_PATHS = Set.of("/ready", "/alive", "/metrics", "/bootstrap/seed-nodes");

    static OriginGuard of(Collection<String> names) {
        return new OriginGuard(
                names.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet()));
    }

    /** Returns the refusal, or an empty result if the request is allowed. */
    Optional<Answer> refusal(Request request) {
        if (PUBLIC_PATHS.contains(request.uri().getPath())) return Optional.empty();
        var host = request.header("Host").orElse("").toLowerCase(Locale.ROOT).replaceFirst(":\\d+$", "");
        if (!isKnown(host))
            return Optional.of(Answer.problem(
                    403,
                    "unknown-host",
                    "Unknown host name \"" + host
                            + "\": use its address, or add the name to parvi.node.management.names."));
        return isOfOtherPage(request)
                ? Optional.of(Answer.problem(
                        403,
                        "other-origin",
                        "Requests from pages of other origins are not allowed: open the console itself."))
                : Optional.empty();
    }

    private boolean isKnown(String host) {
        return host.equals("localhost") || ADDRESS.matcher(host).matches() || names.contains(host);
    }

    /** Links from other sites are allowed. */
    private boolean isOfOtherPage(Request request) {
        var isLink = request.header("Sec-Fetch-Mode").filter("navigate"::equals).isPresent();
        var isReading = READING.contains(request.method());
        if (request.header("Sec-Fetch-Site").filter("cross-site"::equals).isPresent()) return !isReading || !isLink;
        return !isReading
                && request.header("Origin")
                        .filter(origin -> !isOwn(origin, request))
                        .isPresent();
    }

    /** A proxy may have changed the host of the request. */
    private boolean isOwn(String origin, Request request) {
        try {
            var uri = URI.create(origin.toLowerCase(Locale.ROOT));
            if (uri.getHost() == null) return false;
            return uri.getAuthority().equalsIgnoreCase(request.header("Host").orElse(""))
                    || names.contains(uri.getHost());
        } catch (IllegalArgumentException noOrigin) {
            return false;
        }
    }
}
