package dev.parvi.runtime.outputs;

import com.typesafe.config.Config;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * An object of {@code parvi.webhooks}. The file {@code reference.conf} explains it.
 *
 * @param at the key of this object, for messages
 * @param url may contain a secret, so no message has it
 */
record WebhookSettings(
        String at,
        String entity,
        URI url,
        Path secretFile,
        String name,
        String source,
        boolean receivesOldEvents,
        int requestsMax) {
    private static final int REQUESTS_MAX = 64;
    private static final Pattern NAME_AND_PORT = Pattern.compile("([\\w.-]+)(:\\d{1,5})?");

    /** Returns the host, also if it has an underscore, for which a URI has none. */
    String host() {
        return url.getHost() != null ? url.getHost() : url.getRawAuthority().split(":", 2)[0];
    }

    /** Reads the settings. Throws an exception that names the wrong key. */
    static List<WebhookSettings> from(Config config) {
        return ItemSettings.of(config, "parvi.webhooks").stream()
                .map(WebhookSettings::of)
                .toList();
    }

    private static WebhookSettings of(ItemSettings given) {
        var item =
                given.withKeys(Set.of("entity", "url", "secret-file", "name", "source", "old-events", "requests-max"));
        var entity = item.text("entity");
        return new WebhookSettings(
                item.at(),
                entity,
                url(item),
                Path.of(item.text("secret-file")),
                item.name(entity + "-webhook"),
                source(item, entity),
                item.isOn("old-events", true),
                item.count("requests-max", REQUESTS_MAX));
    }

    private static String source(ItemSettings item, String entity) {
        var source = item.has("source") ? item.text("source") : "/" + entity;
        try {
            return new URI(source).toString();
        } catch (URISyntaxException invalid) {
            throw new IllegalArgumentException(
                    item.at() + ".source must be a URI or a path, such as /" + entity, invalid);
        }
    }

    private static URI url(ItemSettings item) {
        var invalid = new IllegalArgumentException(
                item.at() + ".url must be http://HOST/PATH or https://HOST/PATH, without a user and a password");
        try {
            var url = new URI(item.text("url").strip());
            var hasUnderscore = url.getHost() == null
                    && String.valueOf(url.getRawAuthority()).contains("_")
                    && NAME_AND_PORT.matcher(url.getRawAuthority()).matches();
            if (hasUnderscore && "https".equalsIgnoreCase(url.getScheme()))
                throw new IllegalArgumentException(
                        item.at() + ".url has a host with an underscore, which no certificate can name");
            if (url.getHost() == null && !hasUnderscore
                    || url.getUserInfo() != null
                    || url.getPort() > 0xFFFF
                    || !url.toString().matches("(?i)https?://.*")) throw invalid;
            return url;
        } catch (URISyntaxException malformed) {
            // Its message has the URL.
            throw invalid;
        }
    }
}
