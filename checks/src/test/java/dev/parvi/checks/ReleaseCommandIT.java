package dev.parvi.checks;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./release} in a copy of the sources, with a key that only this test has. */
@Tag("packaging")
class ReleaseCommandIT {
    private static final Repository REPOSITORY = Repository.ofThisBuild();
    private static final String URL = "https://git.example/parvi";
    private static final String RELEASE = "'the clone/release' 9.8.7 --url " + URL;
    private static final Pattern ARTIFACT = Pattern.compile("<artifactId>(parvi-[\\w-]+)</artifactId><version>");

    @TempDir
    Path folder = Path.of("");

    @BeforeEach
    void commitTheSources() throws IOException {
        REPOSITORY.copyTo(folder.resolve("the clone"));
        succeeds("mkdir -m 700 keys && cd 'the clone' && git init -q && git add -A"
                + " && git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false commit -qm all");
    }

    @AfterEach
    void stopTheAgent() {
        succeeds("gpgconf --kill all");
    }

    @Test
    void mistakes_are_refused_before_anything_is_built() {
        assertThat(refuses("'the clone/release'")).contains("Usage: ./release VERSION");
        for (var version : List.of("v1.0.0", "1.0", "1.0.0-SNAPSHOT", "1.01.0", ""))
            assertThat(refuses("'the clone/release' '" + version + "' --url " + URL))
                    .contains("three numbers", "\"" + version + "\"");
        assertThat(refuses("'the clone/release' 9.8.7 --url 'https://a|b'")).contains("give --url");
        assertThat(refuses(RELEASE)).contains("gpg cannot sign");
        assertThat(refuses("mkdir -p 'the clone/target/release/9.8.7' && " + RELEASE))
                .contains("a version is released once");
        assertThat(refuses("echo >>'the clone/README.md' && " + RELEASE)).contains("Commit or remove", "README.md");
    }

    /** Helm and projects of users cannot read the property of the build. */
    @Test
    void the_copies_of_the_version_agree_with_the_build() {
        var version = REPOSITORY.version();
        assertThat(REPOSITORY.file("deploy/helm/parvi/Chart.yaml").text()).contains("appVersion: " + version + "\n");
        assertThat(REPOSITORY.file("samples/spring/pom.xml").text()).contains("version>" + version + "</");
    }

    @Test
    void a_new_project_builds_and_runs_from_the_files_of_a_release_alone() throws Exception {
        succeeds("gpg --batch --passphrase '' --quick-generate-key test@example.org ed25519 sign");
        var commit = succeeds("git -C 'the clone' rev-parse HEAD").strip();
        succeeds(RELEASE + " && mv 'the clone/target/release/9.8.7' files && rm -rf 'the clone'");
        assertThat(folder.resolve("artifacts/dev/parvi/parvi-entity/9.8.7")).doesNotExist();

        succeeds("mkdir central && cd central && jar xf ../files/parvi-maven-9.8.7.zip");
        checkTheBundleForCentral();
        succeeds(
                "for file in files/*.{gz,tgz,zip} central/dev/parvi/*/*/*.{pom,jar}; do gpg --verify $file.asc $file; done");
        assertThat(succeeds("tar -xOf files/parvi-9.8.7.tgz parvi/Chart.yaml parvi/alerts.yaml parvi/sizes/small.yaml"))
                .contains("\nversion: 9.8.7\n", "appVersion: 9.8.7\n", "alert:");
        assertThat(succeeds("tar -xOf files/parvi-client-9.8.7.tgz package/package.json package/dist/index.js"))
                .contains("\"version\": \"9.8.7\"", "export ")
                .doesNotContain("\"private\"");

        succeeds("tar -xzf files/parvi-9.8.7.tar.gz && mkdir -p artifacts && cp -R parvi-9.8.7/maven/. artifacts");
        assertThat(succeeds("parvi-9.8.7/bin/parvi --version")).contains("Parvi 9.8.7", commit);
        for (var licences : List.of("LICENSE", "THIRD-PARTY.txt", "bom.json"))
            assertThat(folder.resolve("parvi-9.8.7").resolve(licences))
                    .content()
                    .contains("Apache");
        succeeds("parvi-9.8.7/bin/parvi new shop --auction");
        var build = "cd shop && '" + REPOSITORY.root().resolve("mvnw") + "' clean package";
        assertThat(succeeds(build)).contains("Tests run: 5, Failures: 0, Errors: 0, Skipped: 0");
        succeeds("rm -r artifacts/dev/parvi && cp -R central/. artifacts && " + build);
        assertThat(succeeds("parvi-9.8.7/bin/parvi run --entities shop/target --port 0 --management-port 0"
                        + " --stop-when-ready"))
                .contains("Ready at");
    }

    private void checkTheBundleForCentral() throws IOException, NoSuchAlgorithmException {
        var artifacts = ARTIFACT.matcher(REPOSITORY.file("maven/bom/pom.xml").text())
                .results()
                .map(found -> found.group(1))
                .toList();
        assertThat(artifacts).contains("parvi-entity", "parvi-spring-boot-starter");
        for (var artifact : artifacts)
            for (var end : List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar")) checkPublished(artifact, end);
        for (var artifact : List.of("parvi", "parvi-bom", "parvi-parent")) checkPublished(artifact, ".pom");
        checkPublished("parvi-protobuf", "-all.jar");

        assertThat(published("parvi-bom", ".pom")).content().contains("<url>" + URL + "</url>", "scm:git:" + URL);
        assertThat(succeeds("jar tf '" + published("parvi-entity", "-javadoc.jar") + "'"))
                .contains("dev/parvi/process/ProcessContext.html");
        assertThat(succeeds("find central -type f")).doesNotContain("maven-metadata", "parvi-samples", ".tar.gz");
    }

    private void checkPublished(String artifact, String end) throws IOException, NoSuchAlgorithmException {
        var file = published(artifact, end);
        if (end.equals(".pom")) assertThat(file).content().doesNotContain("SNAPSHOT", "${revision}");
        for (var digest : List.of("md5", "sha1"))
            assertThat(published(artifact, end + "." + digest))
                    .hasContent(HexFormat.of()
                            .formatHex(MessageDigest.getInstance(digest).digest(Files.readAllBytes(file))));
    }

    private Path published(String artifact, String end) {
        return folder.resolve("central/dev/parvi/" + artifact + "/9.8.7/" + artifact + "-9.8.7" + end);
    }

    private String succeeds(String command) {
        var result = run(command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private String refuses(String command) {
        var result = run(command);
        assertThat(result.exitCode()).as(result.output()).isEqualTo(2);
        return result.output();
    }

    private Shell.Result run(String command) {
        return Shell.run(
                folder,
                Duration.ofSeconds(TEST_SECONDS_MAX),
                "env",
                "PATH=" + REPOSITORY.root().resolve("checks/src/test/restricted-tools") + ":" + System.getenv("PATH"),
                "GNUPGHOME=" + folder.resolve("keys"),
                "MAVEN_ARGS=--batch-mode -Dmaven.repo.local=" + folder.resolve("artifacts")
                        + " -Dmaven.repo.local.tail=" + System.getProperty("localRepository", ""),
                "bash",
                "-ec",
                command);
    }
}
