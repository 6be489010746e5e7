package dev.parvi.http.signin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.util.JSONObjectUtils;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Signs in with tokens of a real Keycloak. */
@Tag("features")
class KeycloakIT {
    private static final String VERSION = "26.5.6";
    private static final Path FOLDER = Path.of("target", "keycloak");
    private static final Path HOME = FOLDER.resolve("keycloak-" + VERSION);
    private static final Duration START_MAX = Duration.ofMinutes(10);

    private final HttpClient client = HttpClient.newHttpClient();

    @Test
    void tokens_of_keycloak_are_accepted_as_they_are() throws Exception {
        var port = freePort();
        var issuer = "http://127.0.0.1:" + port + "/realms/shop";
        var server = start(port);
        try {
            var token = Awaitility.await()
                    .atMost(START_MAX)
                    .pollInterval(Duration.ofSeconds(1))
                    .ignoreExceptionsInstanceOf(ConnectException.class)
                    .until(() -> token(issuer, "access_token"), text -> !text.isEmpty());
            var settings = ConfigFactory.parseString(
                    "parvi.security { clients = signed-in, audience = [parvi, shop-web], id-claim = preferred_username, issuer = \""
                            + issuer + "\" }");
            try (var signIn =
                    SignIn.start(SecuritySettings.from(settings.withFallback(ConfigFactory.defaultReference())))) {
                var principal = signIn.find(new Credentials("Bearer " + token, Principal.ANONYMOUS, ""))
                        .get(30, TimeUnit.SECONDS);
                assertThat(principal.id()).isEqualTo("tom");
                assertThat(principal.roles()).contains("teller", "operator");
                assertThat(principal.claims()).containsEntry("email", "tom@example.org");
                var idToken = new Credentials("Bearer " + token(issuer, "id_token"), Principal.ANONYMOUS, "");
                assertThatThrownBy(signIn.find(idToken)::join).hasMessageContaining("it is an ID token");
            }
        } finally {
            server.descendants().forEach(ProcessHandle::destroy);
            server.destroy();
        }
    }

    /** Keycloak is large, so it is not a dependency of the module, and is only fetched if this test runs. */
    private static void fetch() throws IOException, InterruptedException {
        if (Files.exists(HOME)) return;
        var fetching = new ProcessBuilder(
                        "../mvnw",
                        "-q",
                        "dependency:unpack",
                        "-Dartifact=org.keycloak:keycloak-quarkus-dist:" + VERSION + ":zip",
                        "-DoutputDirectory=" + FOLDER.toAbsolutePath())
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target", "keycloak-fetch.log").toFile())
                .start();
        assertThat(fetching.waitFor()).as("see target/keycloak-fetch.log").isZero();
    }

    private static Process start(int port) throws IOException, InterruptedException {
        fetch();
        var realms = Files.createDirectories(HOME.resolve("data/import"));
        try (var realm = KeycloakIT.class.getResourceAsStream("/keycloak/shop.json")) {
            Files.copy(Objects.requireNonNull(realm), realms.resolve("shop.json"), StandardCopyOption.REPLACE_EXISTING);
        }
        var command = List.of(
                "sh", "bin/kc.sh", "start-dev", "--http-host=127.0.0.1", "--http-port=" + port, "--import-realm");
        var builder = new ProcessBuilder(command)
                .directory(HOME.toFile())
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target", "keycloak.log").toFile());
        builder.environment().put("JAVA_OPTS_KC_HEAP", "-Xmx512m");
        return builder.start();
    }

    /** Returns a token, or an empty text if Keycloak is not ready. */
    private String token(String issuer, String kind) throws IOException, InterruptedException, ParseException {
        var form = "grant_type=password&client_id=shop-web&username=tom&password=tom&scope=openid";
        var request = HttpRequest.newBuilder(URI.create(issuer + "/protocol/openid-connect/token"))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(BodyPublishers.ofString(form))
                .build();
        var response = client.send(request, BodyHandlers.ofString());
        if (response.statusCode() != 200) return "";
        return Objects.requireNonNull(JSONObjectUtils.getString(JSONObjectUtils.parse(response.body()), kind));
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
