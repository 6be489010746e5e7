package dev.parvi.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the parts of this repository, and {@code .ci/long} itself in a small repository with a substitute for Maven. */
final class LongPartsIT {
    private static final Repository REPOSITORY = Repository.ofThisBuild();
    private static final Duration RUN_MAX = Duration.ofMinutes(2);
    private static final Pattern TAG = Pattern.compile("Tag\\([^)]*\"long\"");

    private static final String SET_UP = """
            mkdir -p .ci shop/src/test/java/shop
            printf '%s\\n' 'first AIT BIT CIT#slow*' 'empty none/*' 'other *' >.ci/long-parts
            echo 'CI_TOOLS=$PWD/target/tools' >.ci/install
            echo target >.gitignore
            touch shop/pom.xml
            for name in AIT BIT CIT; do printf '@Tag("%s")\\n' long >shop/src/test/java/shop/$name.java; done
            chmod +x mvnw .ci/long
            git init -q && git add . && git -c user.name=test -c user.email=test@example.org commit -qm test
            """;

    /** Variables of the environment name the class that fails, is skipped, changes a file, or ends the JVM. */
    private static final String MAVEN = """
            #!/usr/bin/env bash
            [ "$1" != package ] || exec mkdir -p runtime/distribution/target/distribution/parvi-1
            echo "maven $*"
            for name in AIT BIT CIT; do
              [[ $* == *shop/$name* ]] || continue
              failed=0 skipped=0
              case $name in "$FAILS") failed=1 ;; "$SKIPS") skipped=1 ;; "$EDITS") touch edit ;; "$DIES") exit 137 ;; esac
              echo "[INFO] Tests run: 2, Failures: $failed, Errors: 0, Skipped: $skipped, Time elapsed: 61.5 s -- in shop.$name"
            done
            """;

    @TempDir
    Path folder = Path.of("");

    @BeforeEach
    void createRepository() throws IOException {
        Files.copy(
                REPOSITORY.root().resolve(".ci/long"),
                Files.createDirectory(folder.resolve(".ci")).resolve("long"));
        Files.writeString(folder.resolve("mvnw"), MAVEN);
        run(0, SET_UP);
    }

    @Test
    void every_long_class_is_in_exactly_one_part() {
        var plan = Shell.run(REPOSITORY.root(), RUN_MAX, "bash", ".ci/long", "--list");

        // A line with "#" takes some methods, and the last line of that class has the rest.
        assertThat(plan.output().lines().filter(line -> !line.contains("#")).map(line -> line.split(" ", -1)[1]))
                .containsExactlyInAnyOrderElementsOf(
                        longClasses().stream().map(SourceFile::path).toList())
                .as("the tag is in a class that Maven runs, not in one that it inherits from")
                .allMatch(path -> path.matches(".*(Test|IT|Scenario)\\.java"));
    }

    @Test
    void the_parts_name_only_classes_and_methods_that_exist() {
        var classes = longClasses();
        var names = REPOSITORY
                .file(".ci/long-parts")
                .text()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .flatMap(line -> Stream.of(line.split(" +")).skip(1))
                .filter(pattern -> pattern.matches("\\w+(#.*)?"));

        assertThat(names).allMatch(name -> {
            var words = (name + "#").split("#", -1);
            var method = Pattern.compile(words[1].isEmpty() ? "" : "void " + words[1].replace("*", "\\w*") + "\\(");
            return classes.stream()
                    .anyMatch(file -> file.path().endsWith("/" + words[0] + ".java")
                            && method.matcher(file.text()).find());
        });
    }

    @Test
    void a_divided_class_runs_each_method_once() {
        assertThat(run(0, ".ci/long"))
                .contains("-Dit.test=shop/AIT,shop/BIT,shop/CIT#slow* ", "-Dit.test=shop/CIT,!shop/CIT#slow* ")
                .contains("first: passed in", "61 s  AIT")
                .doesNotContain("empty");
    }

    @Test
    void a_run_continues_with_the_classes_that_have_not_passed() {
        assertThat(run(1, "DIES=BIT .ci/long")).contains("first: FAILED", "other: passed");
        assertThat(run(1, "FAILS=BIT .ci/long")).contains("-Dit.test=shop/BIT,shop/CIT#slow* ", "NOT PASSED  BIT");
        assertThat(run(1, "SKIPS=BIT .ci/long")).contains("-Dit.test=shop/BIT ");
        assertThat(run(0, ".ci/long")).contains("-Dit.test=shop/BIT ");
        assertThat(run(0, ".ci/long")).doesNotContain("maven");
    }

    @Test
    void a_pass_holds_only_for_the_same_files_and_options() {
        run(0, ".ci/long AIT");

        for (var command : List.of(".ci/long --again AIT", ".ci/long AIT -Dparvi.seed=1", "touch new && .ci/long AIT"))
            assertThat(run(0, command)).contains("-Dit.test=shop/AIT ");
        assertThat(run(2, "EDITS=BIT .ci/long BIT")).contains("files have changed");
        assertThat(run(0, "rm edit && .ci/long BIT")).contains("-Dit.test=shop/BIT ");
    }

    @Test
    void parts_modules_and_topics_choose_tests() {
        assertThat(run(0, ".ci/long --list shop")).hasLineCount(4);
        assertThat(run(0, ".ci/long --list --part other ait")).hasLineCount(2);
        assertThat(run(2, ".ci/long --part unknown")).contains("no long test");
        assertThat(run(2, ".ci/long unknown")).contains("no long test");
    }

    @Test
    void a_test_gets_a_build_of_the_release_that_it_names() {
        run(0, "echo parvi.release-$(git rev-parse --short=7 HEAD) >>shop/src/test/java/shop/AIT.java");

        assertThat(run(0, ".ci/long AIT")).containsPattern("-Dparvi.release-(\\w+)=.*/release-\\1/.*/parvi-1");
        assertThat(run(0, ".ci/long BIT")).doesNotContain("parvi.release");
    }

    /** {@code nproc} returns the value of this variable. */
    @Test
    void one_class_runs_for_each_two_cores() {
        assertThat(run(0, "OMP_NUM_THREADS=2 .ci/long AIT")).contains("parallel.enabled=false");
        assertThat(run(0, "OMP_NUM_THREADS=8 .ci/long BIT")).contains("parallelism=4", "max-pool-size=4");
    }

    private static List<SourceFile> longClasses() {
        return REPOSITORY.files().stream()
                .filter(file -> file.isJava() && TAG.matcher(file.text()).find())
                .toList();
    }

    private String run(int exitCode, String command) {
        var result = Shell.run(folder, RUN_MAX, "bash", "-ec", command);
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }
}
