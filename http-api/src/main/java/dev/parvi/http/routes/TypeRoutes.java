package dev.parvi.http.routes;

import com.google.protobuf.Descriptors.Descriptor;
import dev.parvi.entity.EntityType;
import dev.parvi.http.exchange.Allow;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.json.MessageShape;
import dev.parvi.http.json.Text;
import dev.parvi.http.validation.AccessRule;
import dev.parvi.protobuf.CacheControl;
import dev.parvi.protobuf.ReservedPaths;
import dev.parvi.transcoding.HttpRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The routes of one entity type.
 *
 * @param methods the methods by the last segment of {@code /{type}/{id}/{method}}, without those that have custom paths
 * @param chosen all custom paths
 * @param defaultQuery the query that answers {@code GET /{type}/{id}}, or null
 * @param deletion the method that answers {@code DELETE /{type}/{id}}, or null
 * @param allow the allowed methods of {@code /{type}/{id}}
 * @param historyAccess who may read the events and outcomes of one entity if the client port is closed
 * @param listAccess who may read the ids and events of all entities if the client port is closed
 */
public record TypeRoutes(
        EntityType<?, ?> type,
        Map<String, MethodRoute> methods,
        List<ChosenPath> chosen,
        @Nullable MethodRoute defaultQuery,
        @Nullable MethodRoute deletion,
        Allow allow,
        AccessRule historyAccess,
        AccessRule listAccess) {
    private static final int NAMES_SHOWN_MAX = 20;

    static TypeRoutes of(EntityType<?, ?> type, Map<Descriptor, MessageShape> shapes, int ruleElementsMax) {
        var access = new TypeAccess(type, ruleElementsMax);
        var methods = new HashMap<String, MethodRoute>();
        var chosen = new ArrayList<ChosenPath>();
        for (var method : type.methods()) {
            if (ReservedPaths.METHODS.contains(method.path()))
                throw new IllegalArgumentException("rpc " + method.name() + " of " + type + " uses the reserved path /"
                        + method.path() + "; rename it");
            var rpc = type.service().findMethodByName(method.name());
            var fault = CacheControl.faultOf(rpc);
            if (!fault.isEmpty()) throw new IllegalArgumentException("entity type " + type + ": " + fault);
            var route = MethodRoute.of(type, method, access, shapes);
            if (HttpRules.isAnnotated(rpc)) chosen.addAll(ChosenPath.of(route));
            else if (methods.put(method.path(), route) != null)
                throw new IllegalArgumentException("two rpcs of " + type + " have the path /" + method.path());
        }
        var query = type.defaultQuery().map(method -> methods.get(method.path()));
        var deletion = type.deletion().map(method -> MethodRoute.of(type, method, access, shapes));
        var fitting = Stream.concat(query.map(any -> "GET").stream(), deletion.map(any -> "DELETE").stream());
        return new TypeRoutes(
                type,
                methods,
                chosen,
                query.orElse(null),
                deletion.orElse(null),
                Allow.of(fitting.toList()),
                access.history(),
                access.list());
    }

    /** Returns the query that reads a whole entity, at its standard or custom path, or null if there is none. */
    public @Nullable MethodRoute whole() {
        if (defaultQuery != null) return defaultQuery;
        return chosen.stream()
                .map(ChosenPath::route)
                .filter(route ->
                        type.defaultQuery().filter(route.method()::equals).isPresent())
                .findFirst()
                .orElse(null);
    }

    /** Returns the query that answers {@code GET /{type}/{id}}. Throws a {@link Refusal} if there is none. */
    MethodRoute read() {
        if (defaultQuery != null) return defaultQuery;
        requireNotChosen(type.defaultQuery().map(EntityType.Method::path).orElse(""));
        throw Refusal.of(
                ProblemKind.UNKNOWN_METHOD,
                type + " has no query named Get; add one of its methods to the path: " + list(methods.keySet()));
    }

    /** Returns the shape of the replies of an rpc, or empty if this release has no such rpc. The stored reply to Run is not its result. */
    public Optional<MessageShape> reply(String rpc) {
        return routes().filter(route -> route.method().name().equals(rpc) && !type.isRun(route.method()))
                .map(MethodRoute::reply)
                .findFirst();
    }

    /**
     * Returns a query by its name in kebab-case, whether it has a custom path or not. Throws a {@link Refusal} of the parameter that
     * contains the name if there is none.
     */
    public MethodRoute query(String name, String parameter) {
        var queries = routes().filter(route -> route.method().isQuery())
                .collect(Collectors.toMap(route -> route.method().path(), route -> route, (one, same) -> one));
        var query = queries.get(name);
        if (query == null)
            throw Refusal.ofField(
                    ProblemKind.INVALID_PARAMETER,
                    parameter,
                    type + " has no query " + Text.shortened(name) + "; it has " + list(queries.keySet()));
        return query;
    }

    public Stream<MethodRoute> routes() {
        return Stream.concat(methods.values().stream(), chosen.stream().map(ChosenPath::route));
    }

    Refusal unknownMethod(String path) {
        requireNotChosen(path);
        return Refusal.of(
                ProblemKind.UNKNOWN_METHOD,
                type + " has no method " + Text.shortened(path) + "; it has " + list(methods.keySet()));
    }

    /** Refuses the standard path of an rpc that has a custom path, and names the custom path. */
    private void requireNotChosen(String path) {
        for (var each : chosen)
            if (each.route().method().path().equals(path))
                throw Refusal.of(
                        ProblemKind.UNKNOWN_METHOD,
                        each.route().method().name() + " of " + type + " is found at " + each.binding());
    }

    /** Returns the first of these names in alphabetical order, for error messages. */
    public static String list(Set<String> names) {
        if (names.isEmpty()) return "none";
        var shown = new TreeSet<>(names).stream().limit(NAMES_SHOWN_MAX).toList();
        return String.join(", ", shown) + (names.size() > NAMES_SHOWN_MAX ? ", …" : "");
    }
}
