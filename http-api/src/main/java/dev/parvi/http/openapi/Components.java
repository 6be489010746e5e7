package dev.parvi.http.openapi;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The components that operations share. A component is created at its first use, so the document contains no unused one. */
final class Components {
    private final Map<String, Map<String, JsonObject>> sections = new TreeMap<>();

    JsonObject schema(String name, Supplier<JsonObject> factory) {
        return reference("schemas", name, factory);
    }

    JsonObject parameter(String name, Supplier<JsonObject> factory) {
        return reference("parameters", name, factory);
    }

    JsonObject header(String name, Supplier<JsonObject> factory) {
        return reference("headers", name, factory);
    }

    JsonObject response(String name, Supplier<JsonObject> factory) {
        return reference("responses", name, factory);
    }

    private JsonObject reference(String kind, String name, Supplier<JsonObject> factory) {
        var section = sections.computeIfAbsent(kind, key -> new TreeMap<>());
        if (!section.containsKey(name)) {
            // The entry is added before the component is created, because a component may refer to itself.
            section.put(name, new JsonObject());
            section.put(name, factory.get());
        }
        return new JsonObject().put("$ref", "#/components/" + kind + "/" + name);
    }

    JsonObject toJson() {
        var json = new JsonObject();
        sections.forEach((kind, parts) -> {
            var section = new JsonObject();
            parts.forEach(section::put);
            json.put(kind, section);
        });
        return json;
    }
}
