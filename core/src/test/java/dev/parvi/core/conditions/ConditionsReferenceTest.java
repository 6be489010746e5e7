package dev.parvi.core.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Tests that the documentation has each condition as it is declared. */
final class ConditionsReferenceTest {
    private static final Path DOCUMENT = Path.of("..", "docs", "conditions.md");
    private static final Path EXPECTED = Path.of("target", "conditions.md");
    private static final String BEGIN = "<!-- made by ConditionsReferenceTest -->\n";

    @Test
    void each_condition_has_a_section_with_its_severity_and_remedy() throws IOException {
        var document = Files.readString(DOCUMENT);
        var expected = new StringBuilder(document.substring(0, document.indexOf(BEGIN) + BEGIN.length()));
        for (var kind : ConditionKind.values()) {
            var condition = kind.of("", "");
            var severity = condition.getSeverity().name();
            expected.append("\n### %s\n\n**%s**: %s.\n\n%s\n"
                    .formatted(
                            kind.text(),
                            severity.charAt(0) + severity.substring(1).toLowerCase(Locale.ROOT),
                            kind.meaning(),
                            condition.getRemedy()));
        }
        Files.writeString(EXPECTED, expected);

        assertThat(document)
                .as("copy %s to %s", EXPECTED.toAbsolutePath(), DOCUMENT)
                .isEqualTo(expected.toString());
    }
}
