package dev.parvi.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the sample for Spring Boot outside the checkout, and runs its tests. */
@Tag("packaging")
class SpringDocTest {
    private static final Repository REPOSITORY = Repository.ofThisBuild();
    private static final String SAMPLE = "samples/spring/";
    private static final String CHECKED = "Tests run: 1, Failures: 0, Errors: 0, Skipped: 0.*ReleaseIT";

    @Test
    void boot_3_needs_the_property_that_its_error_names_and_nothing_else(@TempDir Path folder) throws IOException {
        var artifacts = FirstServiceDocTest.install(folder.resolve("artifacts"));
        var project = copy(folder.resolve("shop"));
        var pom = Files.readString(project.resolve("pom.xml"))
                .replaceFirst("<version>4\\.[\\d.]+</version>", "<version>3.5.16</version>")
                .replace("starter-webmvc", "starter-web")
                .replace("starter-security-oauth2", "starter-oauth2");

        var refused = verify(project, pom, artifacts, "-Dit.test=ReleaseIT");
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.output()).contains("APPLICATION FAILED TO START", "<sqlite-jdbc.version>");

        var property = "<sqlite-jdbc.version>3.53.4.0</sqlite-jdbc.version>";
        var passed = verify(
                project,
                pom.replace("</properties>", property + "</properties>"),
                artifacts,
                "-Dit.test=ShopIT#*new_release,ReleaseIT");
        assertThat(passed.exitCode()).as(passed.output()).isZero();
        assertThat(passed.output())
                .containsPattern("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0.*ShopIT")
                .containsPattern(CHECKED);
    }

    @Test
    void the_command_reads_a_jar_of_boot_4(@TempDir Path folder) throws IOException {
        var project = copy(folder.resolve("shop"));
        var pom = Files.readString(project.resolve("pom.xml"));
        var checked =
                verify(project, pom, FirstServiceDocTest.install(folder.resolve("artifacts")), "-Dit.test=ReleaseIT");
        assertThat(checked.output()).containsPattern(CHECKED);
    }

    private static Path copy(Path project) throws IOException {
        for (var file : REPOSITORY.files()) {
            if (!file.path().startsWith(SAMPLE)) continue;
            var copy = project.resolve(file.path().substring(SAMPLE.length()));
            Files.createDirectories(Objects.requireNonNull(copy.getParent()));
            Files.writeString(copy, file.text());
        }
        return project;
    }

    private static Shell.Result verify(Path project, String pom, Path artifacts, String tests) throws IOException {
        Files.writeString(project.resolve("pom.xml"), pom);
        return Shell.run(
                project,
                Duration.ofMinutes(15),
                REPOSITORY.root().resolve("mvnw").toString(),
                "--batch-mode",
                "-Dmaven.repo.local=" + artifacts,
                "-Dmaven.repo.local.tail=" + System.getProperty("localRepository", ""),
                "-Dparvi.command=" + LibrariesDocTest.parvi(),
                tests,
                "verify");
    }
}
