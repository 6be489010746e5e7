package dev.parvi.runtime.outputs;

import com.typesafe.config.Config;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * An object of {@code parvi.webhooks}. The file {@code reference.conf} explains it.
 *
 * @param at the key of this object, for messages
 * @param url may contain a secret, so no message has it
 */
record WebhookSettings(
        String at, String entity, URI url, Path secretFile, String name, String source, boolean receivesOldEvents) {
    /** Reads the settings. Throws an exception that names the wrong key. */
    static List<WebhookSettings> from(Config config) {
        return ItemSettings.of(config, "parvi.webhooks").stream()
                .map(WebhookSettings::of)
                .toList();
    }

    private static WebhookSettings of(ItemSettings item) {
        item.refuseUnknown(Set.of("entity", "url", "secret-file", "name", "source", "old-events"));
        var entity = item.text("entity");
        return new WebhookSettings(
                item.at(),
                entity,
                url(item),
                Path.of(item.text("secret-file")),
                item.name(entity + "-webhook"),
                source(item, entity),
                item.isOn("old-events", true));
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
            if (url.getHost() == null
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
