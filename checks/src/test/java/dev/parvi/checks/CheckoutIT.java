package dev.parvi.checks;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./parvi} and {@code ./mvnw} in a copy of the sources in which nothing is built, as a {@link RestrictedUser}. */
@Tag("packaging")
class CheckoutIT {
    private static final Repository REPOSITORY = Repository.ofThisBuild();

    private final Path folder;
    private final RestrictedUser user;

    CheckoutIT(@TempDir Path folder) throws IOException {
        this.folder = folder;
        user = new RestrictedUser(REPOSITORY, folder);
        REPOSITORY.copyTo(checkout());
    }

    @AfterEach
    void nothing_was_refused() {
        user.assertNothingWasRefused();
    }

    @Test
    void each_command_builds_only_what_it_needs_and_what_has_changed() throws IOException {
        assertThat(succeeds("./parvi --help"))
                .contains("] command", "Usage: parvi")
                .doesNotContain("] samples", "] kafka", "] testkit/drill", "preparing a faster start");
        var lib = checkout().resolve("tools/distribution/target/distribution/parvi-" + REPOSITORY.version() + "/lib");
        var node = lib.resolve("parvi-runtime-" + REPOSITORY.version() + ".jar");
        var built = Files.getLastModifiedTime(node);

        assertThat(succeeds("./parvi openapi"))
                .contains("] samples", "/account/{id}")
                .doesNotContain("] kafka", "] testkit/drill");
        assertThat(succeeds("./parvi drill --help")).contains("] testkit/drill", "--minutes");
        assertThat(succeeds("./parvi install --to ../installed")).contains("] kafka", "] spring");
        assertThat(Files.getLastModifiedTime(node)).as("the jar is reused").isEqualTo(built);
        assertThat(succeeds("../installed/bin/parvi drill --help")).contains("--minutes");
        assertThat(succeeds("./parvi openapi")).doesNotContain("parvi: building");

        var source = checkout().resolve("tools/command/src/main/java/dev/parvi/runtime/command/BundleCommand.java");
        Files.writeString(source, Files.readString(source).replace("Copies Parvi", "Clones Parvi"));
        assertThat(succeeds("./parvi --help")).contains("Clones Parvi");
    }

    @Test
    void install_works_as_the_first_command() {
        succeeds("./parvi install --to ../installed");
        assertThat(succeeds("../installed/bin/parvi --version")).contains("Parvi " + REPOSITORY.version());
        assertThat(folder.resolve(
                        "artifacts/dev/parvi/parvi-parent/%1$s/parvi-parent-%1$s.pom".formatted(REPOSITORY.version())))
                .content()
                .doesNotContain("${revision}");
    }

    @Test
    void a_failed_run_names_each_test_with_its_log_and_a_command_that_repeats_it() throws IOException {
        write("BrokenTest", "@Test void it_fails() { fail(\"the first reason\"); } @Test void it_passes() {}");
        write("BrokenIT", "@Tag(\"console\") @Test void it_fails() { fail(\"the second reason\"); }");

        var unit = fails("./mvnw test -am -pl telemetry -Dtest=BrokenTest");
        assertThat(unit).contains("1 passed, 1 failed", "FAILED BrokenTest it_fails\n  the first reason");
        assertThat(checkout().resolve(found("log: +(\\S+)", unit))).content().contains("BrokenTest.java:");
        assertThat(fails(found("repeat: (.*)", unit))).contains("0 passed, 1 failed", "the first reason");

        var ignored = succeeds("./mvnw verify -am -pl telemetry -Dstage=console -Dmaven.test.failure.ignore");
        assertThat(ignored).as("the verdict is Maven's").contains("BUILD SUCCESS", "FAILED BrokenIT it_fails");
        assertThat(fails(found("repeat: (.*)", ignored))).contains("0 passed, 1 failed", "the second reason");
        assertThat(succeeds("./mvnw verify -Pbuilt -am -pl telemetry -Dstage=kafka"))
                .as("an earlier failure does not count")
                .contains("Tests run: 0");
    }

    @Test
    void a_stage_fails_if_its_tests_fail_crash_are_missing_or_are_skipped_in_continuous_integration()
            throws IOException {
        // These tests need no programs and no earlier releases.
        Files.writeString(checkout().resolve(".ci/install"), "distribution_of() { :; }");
        write("BrokenIT", "@Tag(\"console\") @Test void it_fails() { fail(); }");
        write("IdleIT", "@Tag(\"features\") @Disabled(\"needs a tool\") @Test void it_is_skipped() {}");
        write(
                "LazyIT",
                "@BeforeAll static void skip() { Assumptions.abort(); } @Tag(\"features\") @Test void it_runs() {}");
        write("CrashingIT", "@Tag(\"kafka\") @Test void it_crashes() { Runtime.getRuntime().halt(3); }");
        write("GoodIT", "@Tag(\"kafka\") @Tag(\"nightly\") @Test void it_passes() {}");

        assertThat(fails(".ci/stages console features kafka benchmark nightly -am -pl telemetry"))
                .contains("FAILED BrokenIT it_fails", "SKIPPED IdleIT it_is_skipped\n  needs a tool", "SKIPPED LazyIT")
                .containsPattern("\nconsole .* FAILED, see.*\nfeatures .* FAILED, because no .*\nkafka .* FAILED, see")
                .containsPattern("\nbenchmark .* FAILED, because no test has run\nnightly .* passed\n");
        assertThat(checkout().resolve("target/stages/console.tsv"))
                .content()
                .matches("seconds\ttests\tfailed\tskipped\tmodule\tclass\n[0-9.]+\t1\t1\t0\ttelemetry\t.*BrokenIT\n");
        assertThat(fails("CI=true .ci/stages features -Pbuilt -am -pl telemetry"))
                .contains("no test may be skipped")
                .doesNotContain("Compiling ");
        assertThat(succeeds("./mvnw verify -Pbuilt -am -pl telemetry -Dtest=MisspeltTest"))
                .contains("no test matches -Dtest=MisspeltTest");
    }

    private void write(String name, String tests) throws IOException {
        Files.writeString(
                checkout().resolve("telemetry/src/test/java/" + name + ".java"),
                "import static org.junit.jupiter.api.Assertions.fail; import org.junit.jupiter.api.*; class %s { %s }"
                        .formatted(name, tests));
    }

    private static String found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private String succeeds(String command) {
        var result = run(command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private String fails(String command) {
        var result = run(command);
        assertThat(result.exitCode()).as(result.output()).isOne();
        return result.output();
    }

    /** Installed artifacts go to a repository of this test. Its path has no space, because Maven splits {@code MAVEN_ARGS}. */
    private Shell.Result run(String command) {
        var maven = "MAVEN_ARGS=--batch-mode -Dmaven.repo.local=" + folder.resolve("artifacts")
                + " -Dmaven.repo.local.tail=" + System.getProperty("localRepository", "");
        return Shell.run(
                checkout(),
                Duration.ofSeconds(TEST_SECONDS_MAX),
                user.environment(),
                "env",
                "-uCI",
                "-uCI_TOOLS",
                maven,
                "bash",
                "-c",
                command);
    }

    private Path checkout() {
        return user.home().resolve("checkout");
    }
}
