package dev.parvi.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A test with a wrong tag would run in no stage, and so would never fail. */
class StagesTest {
    private static final Repository REPOSITORY = Repository.ofThisBuild();
    private static final List<String> STAGES = words(".ci/stages", "(?m)^(?:node|subjects|others)=\\((.*)\\)");
    private static final long CLUSTER_TESTS_MAX = 52;
    private static final List<String> OF_UNIT_TESTS = List.of("unit", "seeds");
    private static final List<String> OF_EACH_CHANGE = List.of("quick", "unit", "integration");

    @Test
    void each_tag_is_a_stage_that_runs_its_kind_of_class() {
        var tests = REPOSITORY.files().stream().filter(file -> file.path().contains("/src/test/java/"));

        assertThat(tests.flatMap(StagesTest::wrongTags)).isEmpty();
        assertThat(wrongTags(new SourceFile("AnIT.java", "@Tag(\"clusters\")\n@Tag(\"cluster\")\n@Tag(\"seeds\")")))
                .containsExactly("AnIT.java: clusters", "AnIT.java: seeds");
        assertThat(wrongTags(new SourceFile("ATest.java", "@Tag(\"cluster\")"))).hasSize(1);
    }

    @Test
    void the_build_the_workflow_and_the_manual_have_the_same_stages() {
        var later =
                STAGES.stream().filter(stage -> !OF_EACH_CHANGE.contains(stage)).toList();

        assertThat(later).contains("cluster");
        assertThat(words("pom.xml", "<later.stages>\\((.*)\\)")).isEqualTo(later);
        assertThat(words(".github/workflows/ci.yml", "stage: \\[(.*)]")).isEqualTo(later);
        assertThat(words("CONTRIBUTING.md", "(?m)^\\| `([a-z]+)` \\|")).isEqualTo(STAGES);
    }

    /** The suite passes in one run only while it has few tests on real clocks. A new one replaces one. */
    @Test
    void the_stage_cluster_does_not_grow() {
        var tests = REPOSITORY.files().stream().filter(file -> file.path().contains("/src/test/java/"));

        assertThat(tests.mapToLong(StagesTest::clusterTests).sum()).isBetween(1L, CLUSTER_TESTS_MAX);
    }

    @Test
    void each_subject_has_paths_that_exist() {
        var paths = found(REPOSITORY.file(".ci/changed"), "(?m)^subject [a-z]+ (.*)")
                .flatMap(Pattern.compile(" ")::splitAsStream);

        assertThat(words(".ci/changed", "(?m)^subject ([a-z]+)"))
                .isEqualTo(words(".ci/stages", "(?m)^subjects=\\((.*)\\)"));
        assertThat(paths)
                .allSatisfy(path -> assertThat(REPOSITORY.files())
                        .as(path)
                        .anyMatch(file -> file.path().startsWith(path)));
    }

    private static long clusterTests(SourceFile test) {
        var isWholeClass = found(test, "(?m)^@Tag\\(\"(cluster)\"").findAny().isPresent();
        return found(test, isWholeClass ? "(?m)^    @(Test|ParameterizedTest)\\b" : "(?m)^    @Tag\\(\"(cluster)\"")
                .count();
    }

    private static Stream<String> wrongTags(SourceFile test) {
        var isUnitTest = test.path().matches(".*(?<!Doc)Test\\.java");
        return found(test, "(?m)^[^\"\n]*@[\\w.]*Tag\\(\"(.*?)\"")
                .filter(tag -> !STAGES.contains(tag) || OF_UNIT_TESTS.contains(tag) != isUnitTest)
                .map(tag -> test.path() + ": " + tag);
    }

    private static List<String> words(String path, String pattern) {
        return found(REPOSITORY.file(path), pattern)
                .flatMap(Pattern.compile("\\W+")::splitAsStream)
                .toList();
    }

    private static Stream<String> found(SourceFile file, String pattern) {
        return Pattern.compile(pattern).matcher(file.text()).results().map(match -> match.group(1));
    }
}
