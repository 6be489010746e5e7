package dev.parvi.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Builds the image with the command and runs it with Podman, with the same restrictions as in Kubernetes. */
@Tag("packaging")
final class ImageIT {
    private static final Path CHECKOUT = Path.of("..");
    /** The Dockerfile of a project that copies its jars into the image itself. */
    private static final String DOCKERFILE = """
            ARG PARVI
            FROM ${PARVI}
            COPY target/lib/ /entities/lib/
            COPY target/*.jar /entities/
            """;

    private static final Path IMAGE = Path.of("target", "tested", "parvi.tar");
    private static final long SIZE_MAX = 160L << 20;
    private static final String FROM_CACHE = " source: shared objects file";
    private static final String NAME = "localhost/parvi-tested:1";
    private static final String ORDERS = "localhost/orders-tested:1";

    @BeforeAll
    static void build() throws IOException {
        Containers.requireJdk();
        Files.createDirectories(IMAGE.getParent());
        assertThat(ImageCommand.in(CHECKOUT).execute("--to", IMAGE.toString(), "--name", NAME))
                .isZero();
    }

    @AfterAll
    static void forget() {
        Containers.forget(ORDERS, NAME);
    }

    @Test
    void the_image_is_small() throws IOException {
        assertThat(Files.size(IMAGE)).isLessThan(SIZE_MAX);
    }

    @Test
    void a_node_runs_as_any_user_without_privileges_and_drains() throws Exception {
        Containers.load(IMAGE);
        try (var node = Containers.start(NAME, "run", "--port=0", "--management-port=0", "--entities=/samples")) {
            var deposit = HttpRequest.newBuilder(URI.create(node.url() + "/account/alice/deposit"))
                    .POST(BodyPublishers.ofString("{\"amount\": 100}"));
            assertThat(send(deposit).body()).isEqualTo("{\"balance\":\"100\"}");
            assertThat(send(HttpRequest.newBuilder(URI.create(node.managementUrl() + "/ready")))
                            .statusCode())
                    .isEqualTo(200);
            assertThat(Containers.run(NAME, "", "dev", "load", node.url(), "--seconds=2"))
                    .contains("lost       0");
            assertThat(node.exec("parvi", "check", "--node", node.managementUrl()))
                    .contains("No problems found.");
            assertThat(node.stop()).isZero();
        }
    }

    @Test
    void a_start_loads_classes_from_the_cache() {
        Containers.load(IMAGE);
        assertThat(Containers.run(NAME, "-Xlog:class+load", "version")).contains(ImageFile.MAIN + FROM_CACHE);
        // Verifies that the check can fail: Java does not use the cache if a module is patched.
        assertThat(Containers.run(NAME, "-Xlog:class+load --patch-module=java.logging=/samples", "version"))
                .contains(ImageFile.MAIN)
                .doesNotContain(FROM_CACHE);
    }

    @Test
    void entities_are_a_separate_layer() throws Exception {
        Containers.load(IMAGE);
        var folder = Path.of("target", "tested", "orders");
        var jars = Files.createDirectories(folder.resolve("target"));
        var libraries = Files.createDirectories(jars.resolve("lib"));
        for (var jar : Distribution.of(CHECKOUT).samples()) {
            Files.write(jars.resolve("orders.jar"), Files.readAllBytes(jar));
            try (var own = Files.newDirectoryStream(jar.resolveSibling("lib"))) {
                for (var library : own)
                    Files.write(libraries.resolve(library.getFileName()), Files.readAllBytes(library));
            }
        }
        var dockerfile = Files.writeString(folder.resolve("Dockerfile"), DOCKERFILE);
        Containers.build(ORDERS, dockerfile, folder, "PARVI=" + NAME);
        try (var node = Containers.start(ORDERS, "run", "--port=0", "--management-port=0", "--entities=/entities")) {
            assertThat(send(HttpRequest.newBuilder(URI.create(node.url() + "/account/alice")))
                            .statusCode())
                    .isEqualTo(200);
            // The driver's code needs a library that the node lacks.
            var move = HttpRequest.newBuilder(URI.create(node.url() + "/driver/d1/move"))
                    .POST(HttpRequest.BodyPublishers.ofString("{\"position\": {\"sequence\": 1}}"));
            assertThat(send(move).statusCode()).isEqualTo(200);
        }
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return HttpClient.newHttpClient().send(request.build(), BodyHandlers.ofString());
    }
}
