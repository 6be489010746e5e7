package dev.parvi.checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Packages new projects with an older Jackson than the node has, and runs them with the distribution. */
@Tag("packaging")
class LibrariesDocTest {
    private static final Path ROOT = Repository.ofThisBuild().root().toAbsolutePath();
    private static final Pattern ADDRESS = Pattern.compile("Ready at (http://[^,]+),");
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final String JACKSON = "2.17.2";

    @TempDir
    Path folder = Path.of("");

    private String repository = "";

    @BeforeEach
    void install() throws IOException {
        repository = "-Dmaven.repo.local=" + FirstServiceDocTest.install(folder.resolve("artifacts"));
    }

    @Test
    void a_project_for_maven_runs_with_its_own_version_of_a_library() throws Exception {
        var shop = folder.resolve("shop");
        run(folder, parvi(), "new", "shop");
        replace(shop.resolve("pom.xml"), "</project>", """
                  <dependencies>
                    <dependency>
                      <groupId>com.fasterxml.jackson.core</groupId>
                      <artifactId>jackson-databind</artifactId>
                      <version>%s</version>
                    </dependency>
                  </dependencies>
                </project>""".formatted(JACKSON));
        var tail = "-Dmaven.repo.local.tail=" + System.getProperty("localRepository", "");
        var maven = new String[] {ROOT.resolve("mvnw").toString(), "--batch-mode", repository, tail, "package"};
        run(shop, maven);

        // The jar of the first version must not hide that of the second.
        replace(shop.resolve("pom.xml"), ">1.0-SNAPSHOT<", ">1.1<");
        showVersion(shop.resolve("src/main/java/com/example/shop/Item.java"));
        run(shop, maven);

        assertThat(rejection(shop, "target")).contains("Jackson " + JACKSON);
    }

    @Test
    void a_project_for_gradle_and_kotlin_runs_with_its_own_version_of_a_library() throws Exception {
        assumeTrue(Shell.run(folder, LIMIT, "sh", "-c", "command -v gradle").exitCode() == 0, "needs gradle");
        var shop = folder.resolve("shop");
        run(folder, parvi(), "new", "shop", "--gradle", "--kotlin", "--auction");
        replace(
                shop.resolve("build.gradle.kts"),
                "\ndependencies {",
                "\ndependencies {\n    implementation(\"com.fasterxml.jackson.core:jackson-databind:" + JACKSON
                        + "\")");
        showVersion(shop.resolve("src/main/kotlin/com/example/shop/Item.kt"));

        run(shop, "gradle", "--no-daemon", "-Pkotlin.compiler.execution.strategy=in-process", repository, "build");

        assertThat(shop.resolve("build/test-results/test/TEST-com.example.shop.ItemTest.xml"))
                .content()
                .contains("skipped=\"0\" failures=\"0\"");
        assertThat(rejection(shop, "build/libs")).contains("Jackson " + JACKSON);
    }

    /** Adds the version of Jackson to a rejection, with an expression that is valid in Java and in Kotlin. */
    private static void showVersion(Path item) throws IOException {
        replace(
                item,
                "\"not enough in stock\"",
                "\"not enough in stock, Jackson \" + com.fasterxml.jackson.databind.cfg.PackageVersion.VERSION");
    }

    /** Starts a node with these jars, and returns its answer to the shipment of an item that is not in stock. */
    private String rejection(Path project, String jars) throws IOException, InterruptedException {
        var output = folder.resolve("output.txt");
        var node = new ProcessBuilder(parvi(), "run", "--entities", jars, "--port=0", "--management-port=0")
                .directory(project.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            await().atMost(LIMIT)
                    .until(() -> !node.isAlive()
                            || ADDRESS.matcher(Files.readString(output)).find());
            var log = Files.readString(output);
            var address = ADDRESS.matcher(log);
            assertThat(address.find()).as(log).isTrue();
            var request = HttpRequest.newBuilder(URI.create(address.group(1) + "/item/shoe/ship"))
                    .timeout(LIMIT)
                    .POST(BodyPublishers.ofString("{\"quantity\": 3}"));
            return HttpClient.newHttpClient()
                    .send(request.build(), BodyHandlers.ofString())
                    .body();
        } finally {
            node.destroy();
            node.waitFor();
        }
    }

    /** Returns the command of the distribution that this build has made. */
    static String parvi() throws IOException {
        try (var versions = Files.list(ROOT.resolve("tools/distribution/target/distribution"))) {
            return versions.findFirst().orElseThrow().resolve("bin/parvi").toString();
        }
    }

    private static void run(Path directory, String... command) {
        var result = Shell.run(directory, LIMIT, command);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private static void replace(Path file, String text, String replacement) throws IOException {
        var content = Files.readString(file);
        assertThat(content).contains(text);
        Files.writeString(file, content.replace(text, replacement));
    }
}
