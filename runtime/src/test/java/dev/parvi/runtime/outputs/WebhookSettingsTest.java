package dev.parvi.runtime.outputs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WebhookSettingsTest {
    private static List<WebhookSettings> parse(String item) {
        return WebhookSettings.from(ConfigFactory.parseString("parvi.webhooks = [{" + item + "}]"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "entity: a, secret-file: s | url is missing",
                "entity: a, url: \"http://h/\" | secret-file is missing",
                "entity: a, secret-file: s, url: \"ftp://h/k3y\" | url must be http://HOST/PATH",
                "entity: a, secret-file: s, url: \"http://u:k3y@h/\" | without a user and a password",
                "entity: a, secret-file: s, url: \"http://h/k3y x\" | url must be http://HOST/PATH",
                "entity: a, secret-file: s, url: \"http://h/\", name: \"a b\" | name must have letters",
                "entity: a, secret-file: s, url: \"http://h/\", source: \"a b\" | source must be a URI",
                "entity: a, secret-file: s, url: \"https://a_b/k3y\" | has a host with an underscore",
                "entity: a, secret-file: s, url: \"http://h/\", requests-max: 0 | requests-max must be a whole number",
                "entity: a, secret-file: s, secretfile: t, url: \"http://h/\" | is set twice",
                "entity: a, secret: k3y, url: \"http://h/\" | has no setting \"secret\""
            })
    void a_mistake_is_named_without_the_url(String item, String message) {
        assertThatThrownBy(() -> parse(item))
                .hasMessageStartingWith("parvi.webhooks[0]")
                .hasMessageContaining(message)
                .hasMessageNotContaining("k3y");
    }

    @Test
    void the_name_and_the_source_follow_from_the_type() {
        assertThat(parse("entity: ride, secret-file: s, url: \"https://h/p\""))
                .containsExactly(new WebhookSettings(
                        "parvi.webhooks[0]",
                        "ride",
                        URI.create("https://h/p"),
                        Path.of("s"),
                        "ride-webhook",
                        "/ride",
                        true,
                        64));
    }

    @ParameterizedTest
    @ValueSource(strings = {"secretfile", "\"secret.file\"", "secretFile"})
    void keys_are_read_as_variables_spell_them_and_hosts_as_containers_do(String key) {
        var settings = parse("entity: a, url: \"http://shop_mailer:81/p\", " + key + ": s")
                .get(0);
        assertThat(settings.secretFile()).hasToString("s");
        assertThat(settings.host()).isEqualTo("shop_mailer");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "whsec_c2hvcnQ=", "whsec_no Base64, although it is long enough"})
    void a_file_without_a_usable_secret_is_refused(String text, @TempDir Path folder) throws IOException {
        var secrets = new WebhookSecrets(Files.writeString(folder.resolve("s"), text), "key");

        assertThatThrownBy(secrets::read)
                .hasMessageStartingWith("key: ")
                .hasMessageContaining("at least 24 bytes")
                .hasNoCause();
    }
}
