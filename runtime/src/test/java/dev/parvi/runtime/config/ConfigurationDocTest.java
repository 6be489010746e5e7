package dev.parvi.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("quick")
class ConfigurationDocTest {
    private static final Pattern KEY = Pattern.compile(
            "(?<![\\w.])parvi\\.(node|http|security|metrics|persistence|backup|sharding|kafka|pekko-journal)(\\.[a-z0-9-]*[a-z0-9])+");

    private static final Path PAGE = Path.of("..", "docs", "reference", "settings.md");
    private static final Path ADVANCED_PAGE = PAGE.resolveSibling("advanced-settings.md");
    private static final String BEGIN = "<!-- generated from reference.conf by ConfigurationDocTest -->\n\n";
    private static final String END = "\n<!-- end -->";

    private final String reference = Files.readString(PAGE) + Files.readString(ADVANCED_PAGE);

    ConfigurationDocTest() throws IOException {}

    /** {@code ./mvnw verify -am -pl runtime -Dit.test=ConfigurationDocTest -Dparvi.update-docs=true} writes the pages. */
    @Test
    void the_tables_are_generated_from_the_comments_of_the_settings() throws IOException {
        var settings = SettingsReference.of(Path.of(".."));
        compareOrWrite(PAGE, settings.usual());
        compareOrWrite(ADVANCED_PAGE, settings.advanced());
    }

    private static void compareOrWrite(Path file, String tables) throws IOException {
        var page = Files.readString(file);
        var begin = page.indexOf(BEGIN) + BEGIN.length();
        var end = page.indexOf(END, begin);
        if (Boolean.getBoolean("parvi.update-docs"))
            Files.writeString(file, page.substring(0, begin) + tables + page.substring(end));
        else
            assertThat(page.substring(begin, end))
                    .as("run this test with -Dparvi.update-docs=true")
                    .isEqualTo(tables);
    }

    @Test
    void every_setting_of_every_module_is_in_the_reference() {
        assertThat(LayeredSettings.of(Map.of(), List.of(), Map.of()).settings())
                .map(LayeredSettings.Setting::key)
                .filteredOn(key -> !key.startsWith("parvi.journal.") && !key.startsWith("parvi.snapshot-store."))
                .allSatisfy(key -> assertThat(reference).contains("| `" + key + "` |"));
    }

    @Test
    void other_pages_name_no_setting_that_is_not_in_the_reference() throws IOException {
        try (var pages = Files.walk(Path.of("..", "docs"))) {
            for (var other :
                    pages.filter(file -> file.toString().endsWith(".md")).toList())
                assertThat(KEY.matcher(Files.readString(other)).results().map(MatchResult::group))
                        .as(other.toString())
                        .allSatisfy(
                                key -> assertThat(reference).containsPattern("\\| `" + Pattern.quote(key) + "[.`]"));
        }
    }

    @Test
    void every_dangerous_setting_is_in_the_reference() {
        assertThat(DangerousSettings.keys())
                .allSatisfy(key -> assertThat(reference).contains("`" + key + "`"));
    }
}
