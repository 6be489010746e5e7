package dev.parvi.checks;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Follows the page "Your first service" in a folder outside the checkout, as a {@link RestrictedUser}. */
@Execution(ExecutionMode.CONCURRENT) // Maven takes as long as all other tests of this module.
@Tag("packaging")
class FirstServiceDocTest {
    private static final Repository REPOSITORY = Repository.ofThisBuild();
    private static final Pattern ARTIFACT = Pattern.compile("<artifactId>(parvi[\\w-]*)</artifactId>");
    private static final Pattern ADDRESS = Pattern.compile("clients +(http://\\S+)");
    private static final String TESTED = "Tests run: 5, Failures: 0, Errors: 0, Skipped: 0";

    private final Path folder;
    private final RestrictedUser user;

    FirstServiceDocTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        user = new RestrictedUser(REPOSITORY, folder);
    }

    @AfterEach
    void nothing_was_refused() {
        user.assertNothingWasRefused();
    }

    @Test
    void a_new_project_passes_its_tests() throws Exception {
        var output = folder.resolve("output.txt");
        var maven = maven(output, "test").start();
        assertThat(maven.waitFor()).as(Files.readString(output)).isZero();
        assertThat(output).content().contains(TESTED);
    }

    @Test
    void a_new_project_reloads_saved_changes() throws Exception {
        var output = folder.resolve("output.txt");
        var maven = maven(output, "test", "exec:java", "-Dparvi.arguments=dev --port 0 --management-port 0")
                .start();
        try {
            await().atMost(WAIT_MAX)
                    .until(() -> !maven.isAlive()
                            || ADDRESS.matcher(Files.readString(output)).find());
            var log = Files.readString(output);
            var address = ADDRESS.matcher(log);
            assertThat(address.find()).as(log).isTrue();
            assertThat(log).contains(TESTED);
            var item = URI.create(address.group(1) + "/item/shoe");
            assertThat(send(HttpRequest.newBuilder(URI.create(item + "/receive"))
                            .POST(BodyPublishers.ofString("{\"quantity\": 3}"))))
                    .isEqualTo("{\"quantity\":\"3\"}");

            var source = user.home().resolve("my-shop/src/main/java/com/example/myshop/Item.java");
            var original = Files.readString(source);
            var changed =
                    original.replace("Quantity(state.getQuantity()).build", "Quantity(-state.getQuantity()).build");
            Files.writeString(source, changed);
            await().atMost(WAIT_MAX)
                    .ignoreExceptions()
                    .until(() -> send(HttpRequest.newBuilder(item)).equals("{\"quantity\":\"-3\"}"));

            Files.writeString(source, changed.replace("-state", "-stat"));
            await().atMost(WAIT_MAX).until(() -> Files.readString(output).contains("The previous code still runs."));
            assertThat(Files.readString(output)).contains("Item.java:41: cannot find symbol");
            assertThat(send(HttpRequest.newBuilder(item))).isEqualTo("{\"quantity\":\"-3\"}");

            Files.writeString(source, original);
            await().atMost(WAIT_MAX)
                    .ignoreExceptions()
                    .until(() -> send(HttpRequest.newBuilder(item)).equals("{\"quantity\":\"3\"}"));
        } finally {
            var processes = maven.descendants().toList();
            processes.forEach(ProcessHandle::destroy);
            maven.destroy();
            maven.waitFor();
            for (var process : processes) process.onExit().join();
        }
    }

    /** Creates a project, and returns the command that builds it. */
    private ProcessBuilder maven(Path output, String... arguments) throws IOException {
        var created = Shell.run(
                user.home(),
                Duration.ofMinutes(1),
                Path.of(System.getProperty("java.home", ""), "bin", "java") + "",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path", ""),
                "dev.parvi.runtime.command.Parvi",
                "new",
                "my-shop",
                "--auction");
        assertThat(created.exitCode()).as(created.output()).isZero();

        var command = new ArrayList<>(List.of(REPOSITORY.root().resolve("mvnw").toString()));
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command)
                .directory(user.home().resolve("my-shop").toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(mavenEnvironment(folder));
        builder.environment().putAll(user.environment());
        return builder;
    }

    /** Installs this build into the folder, and returns the variables with which every Maven uses it. */
    static Map<String, String> mavenEnvironment(Path folder) throws IOException {
        return Map.of(
                "MAVEN_OPTS",
                "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
                "MAVEN_ARGS",
                "--batch-mode -Dmaven.repo.local=" + install(folder.resolve("artifacts")) + " -Dmaven.repo.local.tail="
                        + System.getProperty("localRepository", ""));
    }

    private static String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(request.build(), BodyHandlers.ofString())
                .body();
    }

    /** Does what {@code mvnw install} does, with the jars of this build, and leaves the user's own repository alone. */
    static Path install(Path artifacts) throws IOException {
        var version = REPOSITORY.version();
        for (var file : REPOSITORY.files()) {
            if (!file.path().matches("(?:.*/)?pom\\.xml")) continue;
            var name = ARTIFACT.matcher(file.text().replaceFirst("(?s)<parent>.*</parent>", ""));
            if (!name.find()) continue;
            var pom = REPOSITORY.root().resolve(file.path());
            var base = name.group(1) + "-" + version;
            var built = Objects.requireNonNull(pom.getParent()).resolve("target");
            if (!Files.exists(built.resolve("published-pom.xml"))) continue;
            var target = Files.createDirectories(artifacts.resolve("dev/parvi/" + name.group(1) + "/" + version));
            Files.copy(built.resolve("published-pom.xml"), target.resolve(base + ".pom"));
            for (var jar : List.of(base + ".jar", base + "-all.jar"))
                if (Files.exists(built.resolve(jar))) Files.copy(built.resolve(jar), target.resolve(jar));
        }
        return artifacts;
    }
}
