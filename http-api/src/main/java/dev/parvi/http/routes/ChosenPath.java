package dev.parvi.http.routes;

import dev.parvi.transcoding.Binding;
import dev.parvi.transcoding.HttpRules;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A custom path, which the author of an rpc has declared with {@code google.api.http}.
 *
 * @param elsewhere the fields that are in the path or the body, and not in the query
 */
public record ChosenPath(MethodRoute route, Binding binding, Set<String> elsewhere) {
    /** Returns the custom paths of an rpc. Throws an exception if the annotation is invalid. */
    static List<ChosenPath> of(MethodRoute route) {
        var method = route.method();
        var rpc = route.type().service().findMethodByName(method.name());
        var rules = HttpRules.of(rpc, route.type().idVariable(), method.isQuery());
        if (!rules.faults().isEmpty())
            throw new IllegalArgumentException(
                    "entity type " + route.type() + ": " + rules.faults().get(0));
        return rules.bindings().stream()
                .map(binding -> new ChosenPath(route, binding, elsewhere(binding)))
                .toList();
    }

    private static Set<String> elsewhere(Binding binding) {
        return Stream.concat(binding.pathFields().stream(), Stream.of(binding.body()))
                .collect(Collectors.toUnmodifiableSet());
    }
}
