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
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code parvi dev} in builds whose module {@code shop} takes the text of a rejection from the module {@code words}. */
@Tag("packaging")
class ModulesDocTest {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final Pattern ADDRESS = Pattern.compile("clients +(http://\\S+)");
    private static final Pattern BUILT = Pattern.compile("Ctrl-C|reloaded|previous code still runs|Nothing runs");
    private static final String WORDS = "my words/src/main/java/words/Words.java";
    private static final String ITEM = "shop/src/main/java/com/example/shop/Item.java";

    private final Path folder;
    private final Path root;
    private final Path output;

    ModulesDocTest(@TempDir Path folder) {
        this.folder = folder;
        this.root = folder.resolve("all");
        this.output = folder.resolve("output.txt");
    }

    @Test
    void maven_builds_the_other_modules_when_started_in_a_module() throws Exception {
        create("new", "shop");
        var pom = "<project><modelVersion>4.0.0</modelVersion>%s</project>";
        var name = "<groupId>example</groupId><artifactId>%s</artifactId><version>1</version>";
        var modules = "<packaging>pom</packaging><modules><module>shop</module><module>my words</module></modules>";
        write("pom.xml", pom.formatted(name.formatted("all") + modules));
        var release = "<properties><maven.compiler.release>25</maven.compiler.release></properties>";
        write("my words/pom.xml", pom.formatted(name.formatted("words") + release));
        var dependency = "<dependencies><dependency>" + name.formatted("words") + "</dependency></dependencies>";
        replace("shop/pom.xml", "</project>", dependency + "</project>");
        wrapper("mvnw", "'" + Repository.ofThisBuild().root().toAbsolutePath().resolve("mvnw") + "'");

        develop(root.resolve("shop"), FirstServiceDocTest.mavenEnvironment(folder));
    }

    @Test
    void gradle_builds_the_other_projects_when_started_at_the_root() throws Exception {
        assumeTrue(Shell.run(folder, LIMIT, "sh", "-c", "command -v gradle").exitCode() == 0, "needs gradle");
        create("new", "shop", "--gradle");
        Files.move(root.resolve("shop/settings.gradle.kts"), root.resolve("settings.gradle.kts"));
        replace("settings.gradle.kts", "rootProject.name = \"shop\"", "include(\"shop\", \"my words\")");
        write("my words/build.gradle.kts", "plugins { `java-library` }");
        replace("shop/build.gradle.kts", "\ndependencies {", "\ndependencies { implementation(project(\":my words\"))");
        var repository = FirstServiceDocTest.install(folder.resolve("artifacts"));
        wrapper("gradlew", "gradle --no-daemon '-Dmaven.repo.local=" + repository + "'");

        develop(root, Map.of());
    }

    private void develop(Path start, Map<String, String> environment) throws Exception {
        var command = new ProcessBuilder(LibrariesDocTest.parvi(), "dev", "--port=0", "--management-port=0")
                .directory(start.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        command.environment().putAll(environment);
        var dev = command.start();
        try {
            awaitBuild(dev, 0);
            assertThat(rejection()).contains("first");

            Files.delete(root.resolve("runs"));
            assertThat(edit(dev, ITEM, "Words.TEXT", "Words.TEXT + \" edit\"")).contains("reloaded Item");
            assertThat(rejection()).contains("first edit");
            assertThat(root.resolve("runs")).as("a run of the build tool").doesNotExist();

            assertThat(edit(dev, WORDS, "\"first\"", "second")).contains(WORDS + ":", "previous code still runs");
            assertThat(rejection()).contains("first edit");

            edit(dev, WORDS, "second", "\"second\"");
            assertThat(rejection()).contains("second edit");

            var proto = "shop/src/main/protobuf/shop/v1/item.proto";
            assertThat(edit(dev, proto, "\"proto3\";", "\"proto3\"; message Broken { int32 number = 1 }"))
                    .containsPattern("item.proto:\\d+:\\d+: Expected \";\"");
        } finally {
            dev.destroy();
            dev.waitFor();
        }
    }

    /** Returns what the command prints about the edit. */
    private String edit(Process dev, String file, String text, String replacement) throws IOException {
        var printed = Files.readString(output).length();
        replace(file, text, replacement);
        return awaitBuild(dev, printed);
    }

    private String awaitBuild(Process dev, int printed) throws IOException {
        await().atMost(LIMIT)
                .until(() -> !dev.isAlive()
                        || BUILT.matcher(Files.readString(output)).find(printed));
        return Files.readString(output).substring(printed);
    }

    private String rejection() throws IOException, InterruptedException {
        var log = Files.readString(output);
        var address = ADDRESS.matcher(log);
        assertThat(address.find()).as(log).isTrue();
        var request = HttpRequest.newBuilder(URI.create(address.group(1) + "/item/shoe/ship"))
                .POST(BodyPublishers.ofString("{\"quantity\": 3}"));
        try (var client = HttpClient.newHttpClient()) {
            return client.send(request.build(), BodyHandlers.ofString()).body();
        }
    }

    /** The text is a constant, which the compiler copies into the entity. */
    private void create(String... arguments) throws IOException {
        write(WORDS, "package words; public class Words { public static final String TEXT = \"first\"; }");
        var command = new ArrayList<>(List.of(arguments));
        command.addFirst(LibrariesDocTest.parvi());
        var created = Shell.run(root, LIMIT, command.toArray(String[]::new));
        assertThat(created.exitCode()).as(created.output()).isZero();
        replace(ITEM, "\"not enough in stock\"", "words.Words.TEXT");
    }

    /** Each run leaves the file {@code runs}. */
    private void wrapper(String name, String command) throws IOException {
        write(name, "#!/bin/sh\ntouch '" + root.resolve("runs") + "'\nexec " + command + " \"$@\"\n");
        assertThat(root.resolve(name).toFile().setExecutable(true)).isTrue();
    }

    private void replace(String file, String text, String replacement) throws IOException {
        var content = Files.readString(root.resolve(file));
        assertThat(content).contains(text);
        write(file, content.replace(text, replacement));
    }

    /** Replaces the file in one step, so that an edit causes one build. */
    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).resolveSibling(""));
        Files.move(
                Files.writeString(folder.resolve("draft"), text), root.resolve(file), StandardCopyOption.ATOMIC_MOVE);
    }
}
