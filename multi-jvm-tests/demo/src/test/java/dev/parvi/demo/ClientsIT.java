package dev.parvi.demo;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.options.ColorScheme;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.parvi.monitoring.Programs;
import dev.parvi.runtime.command.Parvi;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Caller;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.assertj.core.api.Assertions;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds the TypeScript package and the sample clients outside the repository, and runs them against nodes. */
@NullMarked
@Timeout(TEST_SECONDS_MAX)
final class ClientsIT {
    private static final Caller EVE = Caller.of("eve", "dispatcher");

    @TempDir
    static Path folder = Path.of("");

    private final int grpcPort = TestNode.freePort();

    ClientsIT() throws IOException {}

    private static Path clients() {
        return folder.resolve("samples/clients");
    }

    @BeforeAll
    static void build() throws Exception {
        assumeTrue(Programs.find("npm").isPresent(), "skipped, not passed: it needs npm");
        for (var part : List.of("http-api/typescript", "samples/clients")) {
            for (var sources : List.of(part, part + "/src"))
                copy(Path.of("..", "..", sources), folder.resolve(sources));
            run(
                    folder.resolve(part),
                    Map.of(),
                    "npm",
                    "ci",
                    "--ignore-scripts",
                    "--no-audit",
                    "--no-fund",
                    "--prefer-offline");
            if (part.startsWith("samples")) {
                Files.writeString(clients().resolve("openapi.json"), parvi("openapi"));
                parvi("proto", "--out", "proto");
                run(clients(), Map.of(), "npm", "run", "generate");
            }
            run(folder.resolve(part), Map.of(), "npm", "run", "build");
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        if (!Files.isDirectory(from)) return;
        Files.createDirectories(to);
        try (var files = Files.list(from)) {
            for (var file : files.filter(Files::isRegularFile).toList())
                Files.copy(file, to.resolve(file.getFileName()));
        }
    }

    private static String parvi(String... arguments) throws Exception {
        var command = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElseThrow(),
                "-cp",
                System.getProperty("java.class.path"),
                Parvi.class.getName()));
        command.addAll(List.of(arguments));
        return run(clients(), Map.of(), command.toArray(String[]::new));
    }

    private static String run(Path where, Map<String, String> environment, String... command) throws Exception {
        var output = folder.resolve("output");
        var errors = folder.resolve("errors");
        var builder = new ProcessBuilder(command)
                .directory(where.toFile())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile());
        builder.environment().putAll(environment);
        var process = builder.start();
        try {
            Assertions.assertThat(process.waitFor(4, TimeUnit.MINUTES) ? process.exitValue() : -1)
                    .as(Files.readString(output) + Files.readString(errors))
                    .isZero();
            return Files.readString(output);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private TestCluster start(Path data, int nodes, String setting) {
        var arguments = new ArrayList<>(List.of("--set=" + setting));
        Caller.settings(data).forEach((key, value) -> arguments.add("--set=" + key + "=" + value));
        return TestCluster.start(data, nodes, arguments);
    }

    @Test
    void clients_in_node_and_python_pass(@TempDir Path data) throws Exception {
        try (var cluster = start(data, 1, "parvi.http.grpc-port=" + grpcPort)) {
            var environment = Map.of(
                    "PARVI_URL",
                    cluster.url(),
                    "PARVI_GRPC_URL",
                    "http://127.0.0.1:" + grpcPort,
                    "TELLER",
                    Caller.of("tom", "teller").token(),
                    "BOB",
                    Caller.of("bob").token());

            Assertions.assertThat(run(clients(), environment, "npm", "test")).contains("pass 25", "fail 0");
        }
    }

    @Tag("console")
    @Test
    void a_page_has_one_stream_and_is_current_after_a_rolling_restart(@TempDir Path data) throws Exception {
        var pages = servePages();
        var origin = "http://127.0.0.1:" + pages.getAddress().getPort();
        try (var chromium = OpenConsole.requireChromium();
                var cluster = start(data, 3, "parvi.http.cors.allowed-origins=" + origin)) {
            var page = chromium.page(900, 690, ColorScheme.LIGHT);
            var streams = new ArrayList<String>();
            page.onRequest(request -> {
                if (request.url().endsWith("/_live") && request.method().equals("POST")) streams.add(request.url());
            });
            page.navigate(origin + "/index.html#token=" + EVE.token()
                    + cluster.nodes().stream().map(node -> "&url=" + node.url()).collect(Collectors.joining()));
            page.getByText("Request a ride").click();
            requireText(page, "#totals", "unserved: 1");
            locate(cluster, 1);
            requireCars(page, 1);
            page.getByText("Request a ride").click();
            requireText(page, "#totals", "searching: 1");
            requireText(page, "#rides", "ride");
            Assertions.assertThat(streams).hasSize(1);
            page.screenshot(new Page.ScreenshotOptions().setPath(Path.of("target", "my-rides.png")));

            for (var node : TestCluster.names(3)) {
                cluster.apply(Fault.terminate(node));
                cluster.apply(Fault.restart(node));
                cluster.node(node).awaitReady();
            }
            locate(cluster, 2);
            requireCars(page, 2);

            for (var isWeb : List.of(false, true))
                Assertions.assertThat(page.evaluate(
                                "async given => (await import('./dist/connect.js')).depositAndWatch(...given)",
                                List.of(cluster.url(), "eve", EVE.token(), isWeb)))
                        .isEqualTo("{\"balance\":\"" + (isWeb ? 10 : 5) + "\"}");
        } finally {
            pages.stop(0);
        }
    }

    @Tag("console")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_page_of_another_origin_combines_calls_where_it_can(boolean hasBatches, @TempDir Path data) throws Exception {
        run(clients(), Map.of(), "npx esbuild @parvi/client --bundle --format=esm --outfile=dist/parvi.js".split(" "));
        var pages = servePages();
        var origin = "http://127.0.0.1:" + pages.getAddress().getPort();
        try (var chromium = OpenConsole.requireChromium();
                var cluster = start(data, 1, "parvi.http.cors.allowed-origins=" + origin)) {
            var page = chromium.page(900, 690, ColorScheme.LIGHT);
            // To a page, a denied preflight looks like any other failure of the network.
            if (!hasBatches) page.route("**/_batch", Route::abort);
            page.navigate(origin + "/index.html#url=" + cluster.url());
            var teller = Caller.of("tom", "teller").token();
            var alone = new ArrayList<String>();
            page.onRequest(request -> {
                if (request.url().endsWith("/deposit")) alone.add(request.url());
            });

            var results = page.evaluate("""
                    async ([url, token]) => {
                      globalThis.setTimeout = () => 0; // Without time limits, a slow node changes nothing.
                      crypto.randomUUID = undefined; // As on a page on plain HTTP.
                      const parvi = (await import("./dist/parvi.js")).connect({ url, token: () => token });
                      const all = ["5", "6", "-1"].map((amount) =>
                        parvi.POST("/account/{id}/deposit", { params: { path: { id: "a" + amount } }, body: { amount } }));
                      return (await Promise.all(all)).map(({ data, error, response }) =>
                        data ? data.balance + response.headers.get("ETag") : error.code);
                    }""", List.of(cluster.url(), teller));

            Assertions.assertThat(results).isEqualTo(List.of("5\"1\"", "6\"1\"", "invalid-argument"));
            Assertions.assertThat(alone.isEmpty()).isEqualTo(hasBatches);
            Assertions.assertThat((String) page.evaluate("async () => (await import('./dist/parvi.js')).newKey()"))
                    .matches("[\\da-f]{8}-[\\da-f]{4}-7[\\da-f]{3}-[89ab][\\da-f]{3}-[\\da-f]{12}");
        } finally {
            pages.stop(0);
        }
    }

    private static HttpServer servePages() throws IOException {
        var pages = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        pages.createContext("/", ClientsIT::serve);
        pages.start();
        return pages;
    }

    private static void locate(TestCluster cluster, int sequence) throws IOException {
        for (var n = 0; n < 50; n++) {
            var position = "{\"position\":{\"latitude\":60.17,\"longitude\":24.9" + (3 + sequence) + ",\"sequence\":"
                    + sequence + "}}";
            var response = TestNode.send(
                    "POST",
                    cluster.url() + "/car/d" + n + "/locate",
                    position,
                    "Authorization",
                    "Bearer " + Caller.of("d" + n).token());
            Assertions.assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }
    }

    private static void requireCars(Page page, int sequence) {
        assertThat(page.getByText("60.17, 24.9" + (3 + sequence)))
                .hasCount(50, new LocatorAssertions.HasCountOptions().setTimeout(30_000));
    }

    private static void requireText(Page page, String selector, String text) {
        assertThat(page.locator(selector))
                .containsText(text, new LocatorAssertions.ContainsTextOptions().setTimeout(30_000));
    }

    private static void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            var path = exchange.getRequestURI().getPath();
            var isScript = path.matches("/dist/\\w+\\.js");
            var bytes = Files.readAllBytes(clients().resolve(isScript ? path.substring(1) : "index.html"));
            exchange.getResponseHeaders().set("Content-Type", isScript ? "text/javascript" : "text/html");
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }
}
