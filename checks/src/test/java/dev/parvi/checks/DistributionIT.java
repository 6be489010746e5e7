package dev.parvi.checks;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.testkit.ProcessNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the distribution outside the checkout, through a symbolic link, in a folder with spaces. If the tests run as
 * root, the command runs as another user, who cannot write to that folder.
 */
@Tag("packaging")
class DistributionIT {
    private static final Pattern ADDRESS = Pattern.compile("Ready at (http://[^,]+),");
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @TempDir
    static Path folder;

    @BeforeAll
    static void unpack() throws IOException {
        allow(folder, "rwxr-xr-x");
        allow(Files.createDirectory(folder.resolve("home")), "rwxrwxrwx");
        var built = Repository.ofThisBuild().root().resolve("tools/distribution/target/distribution");
        var copy = folder.resolve("with spaces");
        assertThat(Shell.run(folder, LIMIT, "cp", "-R", built.toString(), copy.toString())
                        .exitCode())
                .isZero();
        try (var versions = Files.list(copy)) {
            Files.createSymbolicLink(
                    folder.resolve("parvi"), versions.findFirst().orElseThrow().resolve("bin/parvi"));
        }
    }

    @Test
    void a_node_serves_the_samples_and_stops() throws Exception {
        var output = folder.resolve("output.txt");
        var node = command("run", "--port=0", "--management-port=0")
                .redirectOutput(output.toFile())
                .start();
        try {
            await().atMost(WAIT_MAX)
                    .until(() -> !node.isAlive()
                            || ADDRESS.matcher(Files.readString(output)).find());
            var address = ADDRESS.matcher(Files.readString(output));
            assertThat(address.find()).as(Files.readString(output)).isTrue();
            var deposit = HttpRequest.newBuilder(URI.create(address.group(1) + "/account/alice/deposit"))
                    .POST(BodyPublishers.ofString("{\"amount\": 100}"))
                    .build();
            assertThat(HttpClient.newHttpClient()
                            .send(deposit, BodyHandlers.ofString())
                            .body())
                    .isEqualTo("{\"balance\":\"100\"}");
            node.destroy();
            assertThat(node.waitFor()).isZero();
        } finally {
            node.destroyForcibly();
        }
    }

    @Test
    void the_samples_are_served_only_without_other_entities() throws Exception {
        var own = Files.createDirectory(folder.resolve("own"));
        assertThat(printed("openapi", "--entities=" + own)).startsWith("parvi: No entities were found");

        var samples = folder.resolve("parvi").toRealPath().resolveSibling("../samples");
        assertThat(Shell.run(folder, LIMIT, "cp", "-R", samples + "/.", own.toString())
                        .exitCode())
                .isZero();
        try (var jars = Files.newDirectoryStream(own, "*.jar");
                var jar = FileSystems.newFileSystem(jars.iterator().next())) {
            Files.writeString(
                    jar.getPath("META-INF/services/dev.parvi.entity.Entity"), "dev.parvi.samples.bookings.Room");
        }
        assertThat(printed("openapi", "--entities=" + own))
                .contains("/room/{id}")
                .doesNotContain("/account/{id}");
    }

    @Test
    void a_bundle_has_a_working_command_and_what_the_containers_of_a_project_mount() throws IOException {
        var project = folder.resolve("home/shop");
        assertThat(printed("bundle")).contains("has no pom.xml");
        printed("new", "shop");
        assertThat(printed("bundle", "--project=shop")).contains("is in shop/target/parvi-runtime");
        var outdated = Files.createFile(project.resolve("target/parvi-runtime/lib/outdated.jar"));
        printed("bundle", "--project=shop");

        assertThat(outdated).doesNotExist();
        var used = Files.readString(project.resolve("compose.yaml")) + Files.readString(project.resolve("Dockerfile"));
        assertThat(Pattern.compile("target/parvi-runtime[\\w/.]*").matcher(used).results())
                .hasSize(3)
                .allSatisfy(path -> assertThat(project.resolve(path.group())).exists());
        assertThat(project.resolve("target/parvi-runtime/helm/dashboards/parvi-entities.json"))
                .isRegularFile();
        assertThat(Shell.run(folder, LIMIT, project + "/target/parvi-runtime/bin/parvi", "--version")
                        .output())
                .isEqualTo(printed("--version"));
    }

    private static String printed(String... arguments) {
        var command = command(arguments);
        return Shell.run(folder.resolve("home"), LIMIT, command.command().toArray(String[]::new))
                .output();
    }

    private static ProcessBuilder command(String... arguments) {
        var command = new ArrayList<String>();
        if (System.getProperty("user.name", "").equals("root"))
            command.addAll(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
        command.addAll(List.of("env", "JAVA_HOME=" + System.getProperty("java.home")));
        command.add("PARVI_JAVA_OPTS=" + String.join(" ", ProcessNode.SMALL_JVM));
        command.add(folder.resolve("parvi").toString());
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .directory(folder.resolve("home").toFile())
                .redirectErrorStream(true);
    }

    private static void allow(Path path, String permissions) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    }
}
