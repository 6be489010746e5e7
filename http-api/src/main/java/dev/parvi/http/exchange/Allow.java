package dev.parvi.http.exchange;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.pekko.http.scaladsl.model.HttpRequest;

/** The HTTP methods that a path allows. Every path allows OPTIONS, which requests this list. */
public final class Allow {
    private static final List<String> ORDER = List.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS");

    public static final Allow READ = of(Set.of("GET"));
    public static final Allow NOTHING = of(Set.of());
    public static final Allow COMMAND = of(Set.of("POST"));
    /** A query also allows POST, for parameters that do not fit into a URL. */
    public static final Allow QUERY = of(Set.of("GET", "POST"));
    /** The methods that at least one path allows if there are no custom paths. */
    public static final Allow ANYTHING = of(Set.of("GET", "POST", "DELETE"));

    private final Set<String> fitting;
    private final String methods;

    private Allow(Set<String> fitting) {
        this.fitting = Set.copyOf(fitting);
        this.methods = ORDER.stream().filter(fitting::contains).collect(Collectors.joining(", "));
    }

    /** Returns these methods and OPTIONS. Adds HEAD if GET is among them. */
    public static Allow of(Collection<String> methods) {
        var fitting = new TreeSet<>(methods);
        fitting.add("OPTIONS");
        if (fitting.contains("GET")) fitting.add("HEAD");
        return new Allow(fitting);
    }

    /** Returns the methods that the router distinguishes. It handles HEAD as GET. */
    public List<String> routed() {
        return fitting.stream().filter(method -> !method.equals("HEAD")).toList();
    }

    /** Returns the value of the Allow header. */
    public String methods() {
        return methods;
    }

    /** Returns the methods of both. */
    public Allow or(Allow other) {
        var both = new TreeSet<>(fitting);
        both.addAll(other.fitting);
        return new Allow(both);
    }

    /** Returns whether the method is GET or HEAD, which have no body. */
    public static boolean isRead(HttpRequest request) {
        var method = request.method().value();
        return method.equals("GET") || method.equals("HEAD");
    }

    /** Returns whether the request asks for the allowed methods. */
    public static boolean isAsked(HttpRequest request) {
        return request.method().value().equals("OPTIONS");
    }

    public static boolean isDelete(HttpRequest request) {
        return request.method().value().equals("DELETE");
    }

    public boolean fits(HttpRequest request) {
        return fitting.contains(request.method().value());
    }

    /** Returns the 405 for a method that {@code what} does not allow. */
    public Refusal refusal(HttpRequest request, String what, String hint) {
        return new Refusal(HttpProblem.notAllowed(
                request.method().value() + " is not allowed for " + what + ", which allows " + methods + hint,
                methods));
    }

    /** Refuses any request except a GET or HEAD without a body. */
    public static void requireRead(HttpRequest request, String what) {
        if (!READ.fits(request)) throw READ.refusal(request, what, "");
        requireNoBody(request);
    }

    public static void requireNoBody(HttpRequest request) {
        if (request.entity().isKnownEmpty()) return;
        throw Refusal.of(
                ProblemKind.INVALID_BODY,
                isDelete(request)
                        ? "a DELETE has no body"
                        : "a GET has no body; use query parameters, or POST the query");
    }
}
