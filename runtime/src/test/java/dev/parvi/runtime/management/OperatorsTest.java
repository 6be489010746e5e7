package dev.parvi.runtime.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.parvi.http.signin.ScriptTokens;
import dev.parvi.http.signin.SecuritySettings;
import dev.parvi.http.signin.SignIn;
import dev.parvi.http.tls.TlsSettings;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A closed management port: each kind of route for each kind of caller. */
class OperatorsTest {
    private static final ScriptTokens.New WITHOUT_ROLE = ScriptTokens.create("mallory", List.of("teller"));
    private static final ScriptTokens.New VIEWER = ScriptTokens.create("vera", List.of("viewer"));
    private static final ScriptTokens.New OPERATOR = ScriptTokens.create("olga", List.of("operator"));

    /** The expected status without a token, with an invalid one, and for a user without a role, a viewer and an operator. */
    private static final Map<String, List<Integer>> EXPECTED = Map.of(
            "GET /ready", List.of(200, 200, 200, 200, 200),
            "GET /alive", List.of(200, 200, 200, 200, 200),
            "GET /metrics", List.of(200, 200, 200, 200, 200),
            "GET /bootstrap/seed-nodes", List.of(200, 200, 200, 200, 200),
            "GET /console/main.js", List.of(200, 200, 200, 200, 200),
            "GET /console/settings", List.of(401, 401, 403, 200, 200),
            "GET /status", List.of(401, 401, 403, 200, 200),
            "GET /history/account/alice", List.of(401, 401, 403, 200, 200),
            "POST /drain", List.of(401, 401, 403, 403, 200),
            "DELETE /edge/account/alice", List.of(401, 401, 403, 403, 200));

    private final HttpClient client = HttpClient.newHttpClient();

    @Test
    void each_route_needs_its_role(@TempDir Path folder) throws Exception {
        var file = Files.write(folder.resolve("tokens"), List.of(WITHOUT_ROLE.line(), VIEWER.line(), OPERATOR.line()));
        var settings = ConfigFactory.parseMap(
                Map.of("parvi.security.operators", "signed-in", "parvi.security.tokens", file.toString()));
        try (var signIn = SignIn.start(SecuritySettings.from(settings.withFallback(ConfigFactory.load())));
                var server = ManagementServer.bind("127.0.0.1", 0, List.of(), TlsSettings.NONE, signIn)) {
            for (var path : List.of(
                    "/ready", "/alive", "/metrics", "/bootstrap/seed-nodes", "/console/**", "/console/settings"))
                server.on("GET", path, () -> Answer.text(200, "text/plain", "yes"));
            server.on("GET", "/status", () -> Answer.text(200, "text/plain", "yes"))
                    .onSlow("GET", "/history/**", request -> Answer.text(200, "text/plain", "yes"))
                    .on("POST", "/drain", () -> Answer.text(200, "text/plain", "yes"))
                    .onSlow("DELETE", "/edge/**", request -> Answer.text(200, "text/plain", "yes"))
                    .start();
            for (var route : EXPECTED.entrySet()) {
                var callers = List.of("", "invalid", WITHOUT_ROLE.token(), VIEWER.token(), OPERATOR.token());
                for (var i = 0; i < callers.size(); i++)
                    assertThat(status(server, route.getKey(), callers.get(i)))
                            .as(route.getKey() + " by caller " + i)
                            .isEqualTo(route.getValue().get(i));
            }
        }
    }

    private int status(ManagementServer server, String line, String token) throws IOException, InterruptedException {
        var parts = line.split(" ");
        var request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.address().getPort() + parts[1]))
                .method(parts[0], BodyPublishers.noBody());
        if (!token.isEmpty()) request.header("Authorization", "Bearer " + token);
        var answer = client.send(request.build(), BodyHandlers.ofString());
        assertThat(answer.headers().firstValue("WWW-Authenticate").isPresent())
                .isEqualTo(answer.statusCode() == 401 || answer.statusCode() == 403);
        assertThat(answer.body()).doesNotContain("parvi_");
        return answer.statusCode();
    }
}
