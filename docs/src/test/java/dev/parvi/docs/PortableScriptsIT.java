package dev.parvi.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
            List.of("mvnw", "parvi", "runtime/distribution/src/parvi", "runtime/distribution/src/launcher.sh");

    /** For each tool, the shell pattern of the options that it refuses, besides all long ones. */
    private static final Map<String, String> REFUSED = Map.of(
            "mv", "-*[Ttu]*",
            "cp", "-*[Ttud]*",
            "ln", "-*[Ttr]*",
            "readlink", "-*",
            "realpath", "*",
            "stat", "*",
            "sed", "-*[uizs]*",
            "ps", "-e*",
            "mktemp", "-*[pt]*",
            "find", "-*printf|-regextype|-executable");

    private static final String JAVA = """
            case $* in
              -XshowSettings*) echo "    java.home = $SANDBOX/jdk" >&2 ;;
              *) printf '<%s>' "$0" "$@" ;;
            esac
            """;

    private static final String MAVEN = """
            case $* in
              *:unpack*)
                version=$(echo "$*" | sed 's/.*apache-maven:\\([^:]*\\):.*/\\1/')
                mkdir -p "unpacked/apache-maven-$version/bin"
                cp "$0" "unpacked/apache-maven-$version/bin/mvn" ;;
              *runtime/distribution*)
                [ "$JAVA_HOME" = "$SANDBOX/jdk" ]
                echo '[INFO] Building Parvi: command 1     [1/2]'
                home=runtime/distribution/target/distribution/parvi-1
                mkdir -p $home/bin $home/lib $home/samples
                cp runtime/distribution/src/* $home/bin
                touch $home/lib/parvi-runtime-1.jar ;;
              *) echo "Maven ran $*" ;;
            esac
            """;

    @TempDir
    Path folder = Path.of("");

    private Path sandbox = Path.of("");

    @BeforeEach
    void prepare() throws IOException {
        sandbox = folder.toRealPath().resolve("a user");
        for (var script : SCRIPTS)
            write("clone/" + script, REPOSITORY.file(script).text());
        write("clone/pom.xml", "<project/>\n");
        write("jdk/release", "JAVA_VERSION=\"17.0.1\"\n");
        program("jdk/bin/java", JAVA);
        program("usr/bin/java", JAVA);
        program("usr/bin/mvn", MAVEN);
        program("usr/bin/uname", "echo Darwin\n");
        for (var tool : REFUSED.entrySet()) program("usr/bin/" + tool.getKey(), refusing(tool.getValue()));
        Files.createDirectories(sandbox.resolve("tmp"));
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
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains("no test matches -Dit.test=Missing. ");
    }

    @Test
    void the_first_command_builds_and_starts_a_node() {
        var home = sandbox.resolve("clone/runtime/distribution/target/distribution/parvi-1");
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
    void no_script_uses_the_common_features_of_bash_4() {
        for (var script : SCRIPTS)
            assertThat(REPOSITORY.file(script).text())
                    .as(script)
                    .doesNotContainPattern("\\b(mapfile|readarray|coproc|globstar|lastpipe|inherit_errexit)\\b")
                    .doesNotContainPattern("\\b(declare|local) -\\w*[Agnlu]|\\$\\{\\w+[,^@]|\\[ -v |&>>|\\|&|;&");
    }

    /** Records a refusal in a file, because a script may discard the tool's message and status. */
    private static String refusing(String options) {
        return "for argument; do case $argument in --?*|" + options + ")\n"
                + "echo \"$0 $argument\" >>\"$SANDBOX/refused\"; exit 64 ;; esac; done\n"
                + "PATH=${PATH#*:}\n"
                + "exec \"${0##*/}\" \"$@\"\n";
    }

    private String succeeds(String command) {
        var result = run(command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private Shell.Result run(String command) {
        var result = Shell.run(
                sandbox.resolve("clone"),
                Duration.ofMinutes(2),
                "env",
                "-i",
                "PATH=" + sandbox.resolve("usr/bin") + ":" + System.getenv("PATH"),
                "HOME=" + sandbox,
                "SANDBOX=" + sandbox,
                "TMPDIR=" + sandbox.resolve("tmp"),
                "sh",
                "-c",
                ": >\"$SANDBOX/refused\"; " + command);
        assertThat(sandbox.resolve("refused")).content().as("refused options").isEmpty();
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
