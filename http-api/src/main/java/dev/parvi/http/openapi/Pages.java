package dev.parvi.http.openapi;

import dev.parvi.entity.EntityType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The static pages of a node: {@code /openapi.json} and the explorer at {@code /docs} with its resources. A page is created at the first
 * request and then cached, so unused pages cost neither time nor memory.
 */
public final class Pages {
    private static final Pattern SERVER = Pattern.compile("(\"servers\"\\W+url\"\\s*:\\s*\")/");
    private static final String HTML = "text/html; charset=UTF-8";
    private static final String SCRIPT = "text/javascript; charset=UTF-8";
    private static final String STYLE = "text/css; charset=UTF-8";
    private static final String EXPLORER = "/META-INF/resources/webjars/swagger-ui/";
    private static final String EXPLORER_FACTS = "/META-INF/maven/org.webjars/swagger-ui/pom.properties";

    private final Map<String, Supplier<Page>> sources = new HashMap<>();
    private final Map<String, Page> cache = new ConcurrentHashMap<>();

    private Pages(Supplier<Page> document) {
        sources.put("/openapi.json", document);
        sources.put("/docs", () -> new Page(HTML, resource("docs.html")));
        sources.put("/docs/start.js", () -> new Page(SCRIPT, resource("docs.js")));
        sources.put("/docs/swagger-ui.css", () -> explorer(STYLE, "swagger-ui.css"));
        sources.put("/docs/swagger-ui-bundle.js", () -> explorer(SCRIPT, "swagger-ui-bundle.js"));
        sources.put("/docs/favicon.png", () -> explorer("image/png", "favicon-32x32.png"));
    }

    /** Creates the pages for these entity types. */
    public static Pages of(List<EntityType<?, ?>> types, HttpContract contract) {
        return new Pages(() -> new Page("application/json", OpenApi.document(types, contract)));
    }

    /** Returns the page at this path, which starts with a slash. */
    public Optional<Page> find(String path) {
        return Optional.ofNullable(sources.get(path)).map(source -> cache.computeIfAbsent(path, p -> source.get()));
    }

    /** Returns a page for clients that reach the node under a prefix. Only the document has a path that is not relative. */
    public static Page under(String prefix, Page page) {
        if (prefix.isEmpty() || !page.mediaType().equals("application/json")) return page;
        var text = SERVER.matcher(new String(page.bytes(), StandardCharsets.UTF_8))
                .replaceFirst("$1" + Matcher.quoteReplacement(prefix));
        return new Page(page.mediaType(), text.getBytes(StandardCharsets.UTF_8));
    }

    /** The webjar contains its version, which is also the name of the folder. */
    private static Page explorer(String mediaType, String file) {
        var facts = new Properties();
        try (var input = Pages.class.getResourceAsStream(EXPLORER_FACTS)) {
            if (input != null) facts.load(input);
        } catch (IOException unreadable) {
            throw new UncheckedIOException("the class path cannot be read", unreadable);
        }
        return new Page(mediaType, resource(EXPLORER + facts.getProperty("version") + "/" + file));
    }

    private static byte[] resource(String name) {
        try (var input = Pages.class.getResourceAsStream(name)) {
            if (input == null) throw new IllegalStateException(name + " is not on the class path");
            return input.readAllBytes();
        } catch (IOException unreadable) {
            throw new UncheckedIOException("the class path cannot be read", unreadable);
        }
    }
}
