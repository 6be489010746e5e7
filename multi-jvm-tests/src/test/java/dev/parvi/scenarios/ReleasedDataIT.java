package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.persistence.postgres.server.PostgresServer;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens data that earlier releases wrote, and compares the answers with those that these releases gave. */
class ReleasedDataIT {
    private static final Path RELEASED = Path.of("src", "test", "released");
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path folder;

    @ParameterizedTest
    @MethodSource
    void data_of_a_release_gives_the_same_answers(Path archive) throws Exception {
        open(archive);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource
    void cassandra_data_of_a_release_gives_the_same_answers(Path archive) throws Exception {
        open(archive);
    }

    static List<Path> data_of_a_release_gives_the_same_answers() throws IOException {
        return archives(archive -> storeOf(archive) != TestStore.CASSANDRA);
    }

    static List<Path> cassandra_data_of_a_release_gives_the_same_answers() throws IOException {
        return archives(archive -> storeOf(archive) == TestStore.CASSANDRA);
    }

    private static List<Path> archives(Predicate<Path> isChosen) throws IOException {
        try (var files = Files.walk(RELEASED)) {
            return files.filter(Files::isRegularFile).filter(isChosen).sorted().toList();
        }
    }

    private static TestStore storeOf(Path archive) {
        return TestStore.valueOf(
                archive.getFileName().toString().replace(".tar.gz", "").toUpperCase(Locale.ROOT));
    }

    private void open(Path archive) throws Exception {
        var store = storeOf(archive);
        // Continuous integration has all stores, so a missing one is a failure there.
        assumeTrue(System.getenv("CI") != null || store.missing().isEmpty(), store.missing());
        unpack(archive);
        switch (store) {
            case SQLITE -> compareAnswers();
            case POSTGRES -> {
                try (var server = PostgresServer.startNew()) {
                    server.restore(folder.resolve("postgres.sql"));
                    compareAnswers(
                            "--store=" + server.url(),
                            "--set=parvi.persistence.postgres.password-file=" + server.passwordFile(),
                            "--set=parvi.node.cluster=released",
                            "--auto-migrate");
                }
            }
            case CASSANDRA -> {
                try (var servers = CassandraServers.start(1, folder.resolve("cassandra"), progress -> {})) {
                    var contact = servers.contactPoint();
                    compareAnswers(
                            "--store=cassandra://" + contact.getHostString() + ":" + contact.getPort() + "/released",
                            "--set=parvi.node.cluster=released",
                            "--auto-migrate");
                }
            }
        }
    }

    private void unpack(Path archive) throws IOException, InterruptedException {
        var tar = new ProcessBuilder("tar", "-xzf", archive.toString(), "-C", folder.toString());
        assertThat(tar.inheritIO().start().waitFor()).isZero();
    }

    private void compareAnswers(String... arguments) throws IOException {
        var differences = new ArrayList<String>();
        try (var node = TestNode.start(folder.resolve("data"), arguments)) {
            node.awaitReady();
            for (var row : JSON.readTree(folder.resolve("expected.json").toFile())) {
                var answer = ask(node, row.get("ask"));
                if (!isKept(row, answer))
                    differences.add(row + "\nis now " + answer.statusCode() + " "
                            + answer.headers().map() + " " + answer.body());
            }
        }
        assertThat(differences).isEmpty();
    }

    /** Sends a request that consists of a method, a path, a body or null, and headers. */
    private static HttpResponse<String> ask(TestNode node, JsonNode ask) throws IOException {
        var headers = ask.get(3).properties().stream()
                .flatMap(header -> Stream.of(header.getKey(), header.getValue().asText()))
                .toArray(String[]::new);
        var body = ask.get(2).isNull() ? "" : ask.get(2).toString();
        return TestNode.send(ask.get(0).asText(), node.url() + ask.get(1).asText(), body, headers);
    }

    private static boolean isKept(JsonNode expected, HttpResponse<String> answer) throws IOException {
        var status = expected.get("status").asInt();
        var etag = expected.get("etag").isNull() ? "" : expected.get("etag").asText();
        return answer.statusCode() == status
                && answer.headers().firstValue("ETag").orElse("").equals(etag)
                && (status < 400
                        ? isKept(expected.get("body"), JSON.readTree(answer.body()))
                        : isKept(
                                expected.get("body").get("code"),
                                JSON.readTree(answer.body()).path("code")));
    }

    /** A later release may add fields, and never changes or drops one. */
    private static boolean isKept(JsonNode old, JsonNode now) {
        if (old.isObject())
            return old.properties().stream()
                    .allMatch(field -> now.has(field.getKey()) && isKept(field.getValue(), now.get(field.getKey())));
        if (!old.isArray()) return old.equals(now);
        if (old.size() != now.size()) return false;
        for (var n = 0; n < old.size(); n++) if (!isKept(old.get(n), now.get(n))) return false;
        return true;
    }
}
