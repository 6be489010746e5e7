package dev.parvi.runtime.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.parvi.http.signin.SecuritySettings;
import dev.parvi.http.signin.SignIn;
import dev.parvi.http.tls.TlsSettings;
import dev.parvi.runtime.management.ManagementServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the HTTP interface of the console. {@code ConsoleIT} tests its pages in a browser. */
class ConsoleTest {
    private static final SignIn SIGN_IN = SignIn.start(SecuritySettings.from(ConfigFactory.load()));
    private final HttpClient client = HttpClient.newHttpClient();
    private final HttpServer clientApi = clientApi();
    private final ManagementServer reading = console(false);
    private final ManagementServer writing = console(true);

    @AfterEach
    void stop() {
        reading.close();
        writing.close();
        clientApi.stop(0);
    }

    @Test
    void the_defaults_are_those_of_the_documentation_and_the_key_reaches_its_component() {
        assertThat(ConsoleSettings.from(ConfigFactory.load())).isEqualTo(new ConsoleSettings(false));
        assertThat(ConsoleSettings.from(ConfigFactory.parseString("parvi.console.commands = on")))
                .isEqualTo(new ConsoleSettings(true));
        assertThatThrownBy(() -> ConsoleSettings.from(ConfigFactory.parseString("parvi.console.commands = perhaps")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("commands");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/console"})
    void the_root_path_redirects_to_the_console(String path) throws Exception {
        var answer = get(path);
        assertThat(answer.statusCode()).isEqualTo(302);
        assertThat(answer.headers().firstValue("Location")).contains("console/");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "index.html",
                "main.js",
                "console.css",
                "icon.svg",
                "lib/preact.js",
                "lib/hooks.js",
                "lib/htm.js"
            })
    void a_file_is_sent_with_its_type_and_nothing_may_be_loaded_from_elsewhere(String name) throws Exception {
        var answer = get("/console/" + name);
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.body()).isNotEmpty();
        assertThat(answer.headers().firstValue("Content-Type").orElseThrow())
                .matches("text/(html|javascript|css); charset=utf-8|image/svg\\+xml");
        assertThat(answer.headers().firstValue("Content-Security-Policy").orElseThrow())
                .startsWith("default-src 'none'; script-src 'self'")
                .contains("frame-ancestors 'none'")
                .doesNotContain("unsafe");
        var etag = answer.headers().firstValue("ETag").orElseThrow();
        assertThat(get("/console/" + name, "If-None-Match", etag).statusCode()).isEqualTo(304);
        var packed = client.send(
                request(reading, "/console/" + name)
                        .header("Accept-Encoding", "gzip")
                        .build(),
                BodyHandlers.ofByteArray());
        assertThat(new GZIPInputStream(new ByteArrayInputStream(packed.body())).readAllBytes())
                .isEqualTo(answer.body().getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"none.js", "package-info.class", "Console.class", "../reference.conf", "lib/none.js", "a/b.js"})
    void other_resources_of_the_class_path_are_not_served(String name) throws Exception {
        assertThat(get("/console/" + name).statusCode()).isEqualTo(404);
    }

    @Test
    void the_console_gets_its_permissions() throws Exception {
        assertThat(get("/console/settings").body())
                .contains("\"version\":\"1.2\"")
                .contains("\"commands\":false");
    }

    @Test
    void reads_are_forwarded_to_the_client_port() throws Exception {
        var answer = get("/edge/account/a%2Fb/events?cursor=x%20y&limit=2", "Authorization", "Bearer t");
        assertThat(answer.body()).isEqualTo("GET /account/a%2Fb/events?cursor=x%20y&limit=2 Bearer t null ");
        assertThat(answer.headers().firstValue("ETag")).contains("\"7\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "PUT", "PATCH", "DELETE"})
    void commands_are_only_forwarded_if_enabled(String method) throws Exception {
        var refused = send(method, reading);
        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.body()).contains("\"read-only\"").contains("parvi.console.commands=on");
        var sent = send(method, writing);
        assertThat(sent.statusCode()).isEqualTo(200);
        assertThat(sent.body()).isEqualTo(method + " /account/a/deposit null k1 {\"amount\": 1}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/edge%2Faccount", "/edg%65/account"})
    void a_path_with_hidden_segments_is_refused(String path) throws Exception {
        assertThat(get(path).statusCode()).isIn(400, 404);
    }

    @Test
    void pages_of_the_client_port_are_not_served_in_the_origin_of_the_console() throws Exception {
        var answer = get("/edge/docs");
        assertThat(answer.statusCode()).isEqualTo(406);
        assertThat(answer.body()).contains("text/html").doesNotContain("<html>");
    }

    @Test
    void a_timeout_of_the_client_port_leaves_the_outcome_unknown() throws Exception {
        clientApi.stop(0);
        var answer = send("POST", writing);
        assertThat(answer.statusCode()).isEqualTo(502);
        assertThat(answer.body()).contains("\"no-answer\"").contains("is unknown");
    }

    private HttpResponse<String> send(String method, ManagementServer console) throws Exception {
        return client.send(
                request(console, "/edge/account/a/deposit")
                        .header("Idempotency-Key", "k1")
                        .method(method, BodyPublishers.ofString("{\"amount\": 1}"))
                        .build(),
                BodyHandlers.ofString());
    }

    private HttpResponse<String> get(String path, String... headers) throws Exception {
        var request = request(reading, path);
        if (headers.length > 0) request.headers(headers);
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private static HttpRequest.Builder request(ManagementServer console, String path) {
        return HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + console.address().getPort() + path));
    }

    private ManagementServer console(boolean commands) {
        try {
            var server = ManagementServer.bind("127.0.0.1", 0, List.of(), TlsSettings.NONE, SIGN_IN);
            new Console(
                            new ConsoleSettings(commands),
                            "1.2",
                            URI.create(
                                    "http://127.0.0.1:" + clientApi.getAddress().getPort()),
                            TlsSettings.NONE)
                    .addTo(server);
            server.start();
            return server;
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Starts a server that returns its requests. */
    private static HttpServer clientApi() {
        try {
            var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext("/", exchange -> {
                var headers = exchange.getRequestHeaders();
                var echo = exchange.getRequestMethod() + " " + exchange.getRequestURI() + " "
                        + headers.getFirst("Authorization") + " " + headers.getFirst("Idempotency-Key") + " "
                        + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                var isPage = exchange.getRequestURI().getPath().equals("/docs");
                if (isPage) echo = "<html></html>";
                exchange.getResponseHeaders().set("Content-Type", isPage ? "text/html" : "application/json");
                exchange.getResponseHeaders().set("ETag", "\"7\"");
                exchange.sendResponseHeaders(200, echo.length());
                exchange.getResponseBody().write(echo.getBytes(StandardCharsets.UTF_8));
                exchange.close();
            });
            server.start();
            return server;
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
