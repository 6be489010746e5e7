package dev.parvi.checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the real scripts in a path with a space, with tools that refuse GNU's options. Java and Maven are stand-ins, and
 * Java is found as on macOS: through a program on the path that is no link to the JDK.
 */
@Tag("quick")
class PortableScriptsIT {
    private static final Repository REPOSITORY = Repository.ofThisBuild();
    private static final List<String> SCRIPTS =
            List.of("mvnw", "parvi", "tools/distribution/src/parvi", "tools/distribution/src/launcher.sh");

    private static final String FIRST_COMPILER = "<-XX:TieredStopAtLevel=1>";

    private static final String JAVA = """
            case $* in
              -XshowSettings*) echo "    java.home = $SANDBOX/jdk" >&2 ;;
              *AOTCacheOutput* | *ArchiveClassesAtExit*)
                for option; do
                  case $option in -XX:AOTCacheOutput=* | -XX:ArchiveClassesAtExit=*) echo trained >"${option#*=}" ;; esac
                done ;;
              *--stop-with-parent*) echo 'Ready at'; cat ;;
              *) printf '<%s>' "$0" "$@" ;;
            esac
            """;

    private static final String MAVEN = """
            case $* in
              *:unpack*)
                version=$(echo "$*" | sed 's/.*apache-maven:\\([^:]*\\):.*/\\1/')
                mkdir -p "unpacked/apache-maven-$version/bin"
                cp "$0" "unpacked/apache-maven-$version/bin/mvn" ;;
              *tools/distribution*)
                [ "$JAVA_HOME" = "$SANDBOX/jdk" ]
                echo '[INFO] Building Parvi: command 1     [1/2]'
                home=tools/distribution/target/distribution/parvi-1
                mkdir -p $home/bin $home/lib $home/samples
                cp tools/distribution/src/* $home/bin
                touch $home/lib/parvi-runtime-1.jar ;;
              *) echo "Maven ran $*" ;;
            esac
            """;

    private final RestrictedUser user;
    private final Path sandbox;

    PortableScriptsIT(@TempDir Path folder) throws IOException {
        user = new RestrictedUser(REPOSITORY, folder);
        sandbox = user.home();
    }

    @BeforeEach
    void prepare() throws IOException {
        for (var script : SCRIPTS)
            write("clone/" + script, REPOSITORY.file(script).text());
        write("clone/pom.xml", "<project/>\n");
        write("jdk/release", "JAVA_VERSION=\"25\"\n");
        program("jdk/bin/java", JAVA);
        program("usr/bin/java", JAVA);
        program("usr/bin/mvn", MAVEN);
        program("usr/bin/uname", "echo Darwin\n");
    }

    @Test
    void the_test_command_fetches_maven_once() {
        assertThat(succeeds("./mvnw verify")).contains("fetching Maven", "Maven ran verify");
        assertThat(succeeds("./mvnw verify")).contains("Maven ran verify").doesNotContain("fetching Maven");
    }

    @Test
    void a_maven_that_cannot_be_moved_is_reported() throws IOException {
        program("usr/bin/mv", "echo 'the disk is full' >&2; exit 1\n");
        var result = run("./mvnw verify");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains("the disk is full");
    }

    @Test
    void a_name_that_matches_no_test_is_reported() {
        var result = run("./mvnw verify -Dit.test=Missing -am");
        assertThat(result.exitCode()).as("the verdict is Maven's").isZero();
        assertThat(result.output()).contains("no test matches -Dit.test=Missing. ");
    }

    @Test
    void the_first_command_builds_and_starts_a_node() {
        var home = sandbox.resolve("clone/tools/distribution/target/distribution/parvi-1");
        assertThat(succeeds("./parvi run --data 'my data'"))
                .contains("parvi:   [1/2] command\n", "<" + sandbox.resolve("jdk/bin/java") + ">")
                .contains("<" + home.resolve("lib/parvi-runtime-1.jar") + ":>", "<run><--data><my data>");
    }

    @Test
    void the_installed_command_starts_through_a_relative_link() {
        assertThat(succeeds("./parvi install && ln -s .local/bin/parvi ../link && ../link status"))
                .contains("<-Dparvi.samples=" + sandbox.resolve(".local/lib/parvi/1."), "<status>");
    }

    @Test
    void an_older_jdk_is_refused() throws IOException {
        write("jdk/release", "JAVA_VERSION=\"21.0.9\"\n");
        var result = run("./parvi status");
        assertThat(result.exitCode()).isEqualTo(3);
        assertThat(result.output()).contains("JDK 21.0.9", "set JAVA_HOME to a JDK 25 or newer");
    }

    @Test
    void the_cache_is_trained_in_a_temporary_folder_with_a_space() {
        succeeds("./parvi train");
        assertThat(sandbox.resolve("clone/tools/distribution/target/distribution/parvi-1/classes-25.aot"))
                .hasContent("trained");
        assertThat(succeeds("./parvi check")).contains("/classes-25-commands.jsa>");
    }

    @Test
    void each_installed_command_gets_its_archive_and_light_ones_only_the_first_compiler() {
        succeeds("./parvi install");
        assertThat(succeeds("../.local/bin/parvi run"))
                .contains("/classes-25-start.aot>", "Tier4")
                .doesNotContain(".jsa");
        assertThat(succeeds("../.local/bin/parvi check")).contains("/classes-25-commands.jsa>", FIRST_COMPILER);
        assertThat(succeeds("../.local/bin/parvi openapi")).contains("/classes-25.jsa>", FIRST_COMPILER);
        assertThat(succeeds("PARVI_JAVA_OPTS=-XX:TieredStopAtLevel=4 ../.local/bin/parvi check"))
                .doesNotContain(FIRST_COMPILER);
    }

    @Test
    void a_trained_cache_is_preferred_and_does_not_delay_the_optimising_compiler() {
        assertThat(succeeds("./parvi install && ../.local/bin/parvi train && ../.local/bin/parvi run"))
                .contains("/classes-25.aot>")
                .doesNotContain("Tier4");
    }

    @Test
    void a_node_gets_no_cache_or_archive_that_the_options_of_the_user_rule_out() {
        succeeds("./parvi install");
        for (var options :
                List.of("PARVI_JAVA_OPTS=-javaagent:a.jar", "_JAVA_OPTIONS=-Xshare:off", "JDK_JAVA_OPTIONS=@file"))
            assertThat(succeeds(options + " ../.local/bin/parvi run"))
                    .contains("/classes-25.jsa>")
                    .doesNotContain("AOTCache");
        assertThat(succeeds("PARVI_JAVA_OPTS=-XX:AOTCache=own ../.local/bin/parvi run"))
                .doesNotContain("/classes-25");
    }

    @Test
    void a_node_that_cannot_be_trained_is_installed_without_archives() throws IOException {
        program("jdk/bin/java", "printf '<%s>' \"$@\"; case $* in *--stop-w*) exit 3 ;; esac\n");
        assertThat(succeeds("./parvi install && ../.local/bin/parvi run && ../.local/bin/parvi check"))
                .contains("<run>", "<check>")
                .doesNotContain("/classes-25");
    }

    @Test
    void a_cache_is_trained_with_the_optimising_compiler_even_with_less_than_a_core() throws IOException {
        succeeds("./parvi install");
        program("usr/bin/cat", "echo 50000 100000\n");
        program("jdk/bin/java", "printf '<%s>' \"$@\"\n");
        assertThat(succeeds("../.local/bin/parvi run")).contains(FIRST_COMPILER);
        assertThat(succeeds("PARVI_JAVA_OPTS=-XX:AOTCacheOutput=cache ../.local/bin/parvi run"))
                .doesNotContain(FIRST_COMPILER);
    }

    @Test
    void a_failed_search_for_changed_sources_is_reported_and_causes_a_build() throws IOException {
        succeeds("./parvi status");
        assertThat(succeeds("./parvi status")).doesNotContain("building", "find:");
        program("usr/bin/find", "echo 'find: a folder cannot be read' >&2; exit 1\n");
        assertThat(succeeds("./parvi status")).contains("a folder cannot be read", "building");
    }

    @Test
    void earlier_installations_are_kept_if_processes_cannot_be_listed() throws IOException {
        write(".local/lib/parvi/earlier/lib/parvi.jar", "");
        program("usr/bin/ps", "echo 'ps: not permitted' >&2; exit 1\n");
        assertThat(succeeds("./parvi install")).contains("ps: not permitted", "Earlier installations");
        assertThat(sandbox.resolve(".local/lib/parvi/earlier")).exists();
    }

    @Test
    void a_refused_option_is_noticed_although_the_script_hides_it() {
        assertThatThrownBy(() -> run("mv -T a b 2>/dev/null || true")).hasMessageContaining("mv -T: refused");
    }

    @Test
    void no_script_uses_the_common_features_of_bash_4() {
        for (var script : SCRIPTS)
            assertThat(REPOSITORY.file(script).text())
                    .as(script)
                    .doesNotContainPattern("\\b(mapfile|readarray|coproc|globstar|lastpipe|inherit_errexit)\\b")
                    .doesNotContainPattern("\\b(declare|local) -\\w*[Agnlu]|\\$\\{\\w+[,^@]|\\[ -v |&>>|\\|&|;&");
    }

    private String succeeds(String command) {
        var result = run(command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private Shell.Result run(String command) {
        var words = new ArrayList<>(List.of("env", "-i", "HOME=" + sandbox, "SANDBOX=" + sandbox));
        user.environment().forEach((name, value) -> words.add(name + "=" + value));
        words.addAll(List.of("sh", "-c", "PATH=$SANDBOX/usr/bin:$PATH; " + command));
        var result = Shell.run(sandbox.resolve("clone"), Duration.ofMinutes(2), words.toArray(String[]::new));
        user.assertNothingWasRefused();
        return result;
    }

    private void program(String path, String text) throws IOException {
        write(path, "#!/bin/sh\nset -e\n" + text);
    }

    private void write(String path, String text) throws IOException {
        var file = sandbox.resolve(path);
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
