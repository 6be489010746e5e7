package dev.parvi.runtime.management;

import dev.parvi.entity.util.EntityName;
import dev.parvi.http.signin.Principal;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A request to the management port. */
public final class Request {
    private final String method;
    private final URI uri;
    private final String rest;
    private final Map<String, List<String>> headers;
    private final byte[] body;
    private final Map<String, String> query;
    private final Principal certified;

    Request(String method, URI uri, String rest, Map<String, List<String>> headers, byte[] body, Principal certified) {
        this.method = method;
        this.uri = uri;
        this.rest = rest;
        this.headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        this.headers.putAll(headers);
        this.body = body;
        this.query = query(uri.getRawQuery());
        this.certified = certified;
    }

    /** Returns the principal of the client certificate, or an anonymous one. */
    Principal certified() {
        return certified;
    }

    public String method() {
        return method;
    }

    /** Returns the path and the query as they were sent. */
    public URI uri() {
        return uri;
    }

    /** Returns the part of the path that matched the route's wildcard. */
    public String rest() {
        return rest;
    }

    /** Returns the query parameters. If a name is repeated, the last value counts. */
    public Map<String, String> query() {
        return query;
    }

    /** Returns a positive parameter. Throws an {@link IllegalArgumentException} that names a wrong one. */
    long number(String name, long unset, long max) {
        var text = query.get(name);
        if (text == null) return unset;
        var isNumber = text.matches("\\d{1,18}");
        if (!isNumber || Long.parseLong(text) < 1 || Long.parseLong(text) > max)
            throw new IllegalArgumentException(name + " must be from 1 to " + max + ", but is \"" + text + "\"");
        return Long.parseLong(text);
    }

    /** Returns the first value of a header. Names are not case-sensitive. */
    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name)).map(values -> values.get(0));
    }

    /** Returns the body, up to the limit of the route. */
    public byte[] body() {
        return body.clone();
    }

    public String bodyText() {
        return new String(body, StandardCharsets.UTF_8);
    }

    /** Returns the entity type, if {@link #rest} consists of a type and an id. */
    public String entityType() {
        return EntityName.parse(rest).type();
    }

    /** Returns the entity id, if {@link #rest} consists of a type and an id. It may contain slashes. */
    public String entityId() {
        return EntityName.parse(rest).id();
    }

    private static Map<String, String> query(@Nullable String raw) {
        if (raw == null) return Map.of();
        return Arrays.stream(raw.split("&"))
                .map(parameter -> parameter.split("=", 2))
                .collect(Collectors.toMap(
                        parts -> decoded(parts[0]),
                        parts -> parts.length < 2 ? "" : decoded(parts[1]),
                        (one, other) -> other));
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }
}
