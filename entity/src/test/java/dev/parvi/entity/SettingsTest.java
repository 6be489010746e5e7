package dev.parvi.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsTest {
    private static final String KEY = "shop.key";

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            string   | 007                        | 007
            integer  | -12                        | -12
            long     | 9000000000                 | 9000000000
            bool     | On                         | true
            bool     | no                         | false
            duration | 250ms                      | PT0.25S
            duration | 1.5 hours                  | PT1H30M
            duration | PT5M                       | PT5M
            uri      | https://pay.example/v1     | https://pay.example/v1
            uri      | jdbc:postgresql://db/shop  | jdbc:postgresql://db/shop
            list     | a, b c,                    | [a, b c]
            list     | ["a", "b"]                 | [a, b]
            list     | ''                         | []
            secret   | {not json                  | {not json""")
    void text_is_converted(String type, String text, String expected) {
        assertThat(read(type, Settings.of(Map.of(KEY, text)))).hasToString(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            integer  | 1.5                    | must be a whole number
            integer  | 9000000000             | must be between -2147483648 and 2147483647
            long     | 99999999999999999999   | must be a whole number
            bool     | maybe                  | must be on or off
            duration | 30                     | must be a time with its unit, such as 30s
            duration | 3 weeks                | must be a time with its unit, such as 30s
            duration | 999999999999 days      | must be a time with its unit, such as 30s
            duration | PT-1S                  | must not be negative
            uri      | pay.example/v1         | must be a URI with its scheme, such as https://example.org
            uri      | localhost:8080         | must be a URI with its scheme, such as https://example.org
            uri      | http:/pay              | must be a URI with its scheme, such as https://example.org
            uri      | https://a:pass word@b  | must be a URI with its scheme, such as https://example.org
            secret   | ''                     | is missing""")
    void a_malformed_value_is_named_by_its_key_and_not_quoted(String type, String text, String problem) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(type, Settings.of(Map.of(KEY, text))))
                .withMessage("The setting shop.key " + problem)
                .withNoCause();
    }

    @Test
    void values_may_have_their_types() {
        var settings = Settings.of(Map.of(
                "a.time", Duration.ofMillis(5), "a.uri", URI.create("tcp://a:1"), "a.list", List.of("x,y"), "a.n", 3));

        assertThat(settings.duration("a.time")).hasMillis(5);
        assertThat(settings.uri("a.uri")).hasPort(1);
        assertThat(settings.list("a.list")).containsExactly("x,y");
        assertThat(settings.longInteger("a.n")).isEqualTo(3);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> settings.string("a.list"))
                .withMessageContaining("not a list");
    }

    @Test
    void a_default_replaces_a_missing_value_but_not_a_malformed_one() {
        var settings = Settings.of(Map.of("a.wrong", "x"));

        assertThat(settings.integer(KEY, 4)).isEqualTo(4);
        assertThat(settings.secret(KEY, "")).isEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> settings.integer(KEY))
                .withMessage("The setting shop.key is missing");
        assertThatIllegalArgumentException().isThrownBy(() -> settings.integer("a.wrong", 4));
    }

    @Test
    void a_secret_is_read_from_its_file_at_each_call() throws IOException {
        var file = Files.writeString(folder.resolve("key"), " first\r\n");
        var settings = Settings.of(Map.of("shop.key-file", file));
        assertThat(settings.secret(KEY)).isEqualTo(" first");

        Files.writeString(file, "second");
        assertThat(settings.secret(KEY)).isEqualTo("second");
    }

    @Test
    void a_secret_with_two_sources_or_without_its_file_is_refused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        Settings.of(Map.of(KEY, "a", "shop.key-file", "b")).secret(KEY))
                .withMessage("The setting shop.key is set, and so is shop.key-file: remove one");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Settings.of(Map.of("shop.key-file", folder.resolve("hunter2")))
                        .secret(KEY, "default"))
                .withMessageContaining("shop.key-file must name a text file")
                .withMessageNotContaining("hunter2");
    }

    @Test
    void the_key_of_a_missing_file_counts_as_read_and_its_value_as_a_secret() {
        var isSecretByKey = new HashMap<String, Boolean>();
        var source = new Settings.Source() {
            @Override
            public Object find(String key) {
                return key.endsWith("-file") ? folder.resolve("hunter2").toString() : "";
            }

            @Override
            public void onRead(String key, Object value, boolean isSecret) {
                isSecretByKey.put(key, isSecret);
            }
        };

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Settings.from(source).secret(KEY));
        assertThat(isSecretByKey).containsOnly(Map.entry("shop.key-file", true));
    }

    private static Object read(String type, Settings settings) {
        return switch (type) {
            case "string" -> settings.string(KEY);
            case "integer" -> settings.integer(KEY);
            case "long" -> settings.longInteger(KEY);
            case "bool" -> settings.bool(KEY);
            case "duration" -> settings.duration(KEY);
            case "uri" -> settings.uri(KEY);
            case "list" -> settings.list(KEY);
            default -> settings.secret(KEY);
        };
    }
}
