package dev.parvi.http.routes;

import dev.parvi.entity.util.EntityName;
import dev.parvi.http.exchange.Allow;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.validation.AccessRule;
import dev.parvi.transcoding.Binding;
import java.util.Map;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;

/**
 * The rpc and the entity that a path identifies.
 *
 * @param isShort true for {@code /{type}/{id}}, which allows reads, and deletions if the type is deletable
 * @param chosen the custom path, or null for a standard path
 * @param variables the variables of the custom path, by the paths of their fields
 */
public record Target(
        String id,
        MethodRoute route,
        boolean isShort,
        Allow allow,
        @Nullable ChosenPath chosen,
        Map<String, String> variables)
        implements Routes.Destination {

    /** Returns the target of a path with the name of an rpc. */
    public static Target of(String id, MethodRoute route) {
        return new Target(id, route, false, route.allow(), null, Map.of());
    }

    /** Returns the target of the path {@code /{type}/{id}}. */
    public static Target ofWhole(String id, MethodRoute route, Allow allow) {
        return new Target(id, route, true, allow, null, Map.of());
    }

    @Override
    public boolean isChange() {
        return !route.method().isQuery();
    }

    @Override
    public String action() {
        return route.method().name();
    }

    @Override
    public String entity() {
        return new EntityName(route.type().name(), id).text();
    }

    @Override
    public AccessRule access() {
        return route.access();
    }

    /** Returns whether the reply is a message, which has a binary form. */
    public boolean isBinaryReply() {
        var field = chosen == null ? null : chosen.binding().responseField();
        return field == null || Binding.isMessage(field);
    }

    /** Returns the 405 for a method that is not allowed. For {@code DELETE}, it names the option that makes the type deletable. */
    public Refusal refusal(HttpRequest request) {
        var kind = route.method().isQuery() ? "the query " : "the command ";
        return allow.refusal(
                request,
                isShort ? "this path" : kind + route.method().name(),
                isShort && Allow.isDelete(request)
                        ? "; the .proto of " + route.type()
                                + " does not set deletable: true in its option (parvi.v1.entity)"
                        : "");
    }
}
