package dev.parvi.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.parvi.entity.EntityCommand;
import dev.parvi.http.tls.CertificateAuthority;
import dev.parvi.http.tls.TlsFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsIT {
    @TempDir
    private Path folder;

    private final CertificateAuthority authority = CertificateAuthority.create("test authority");
    private @Nullable TestHttpServer server;
    private TlsFolder alice;

    @BeforeEach
    void issue() {
        authority.issue(folder.resolve("server"), "server", List.of(), List.of("localhost", "127.0.0.1"));
        authority.issue(folder.resolve("alice"), "alice", List.of("teller"), List.of());
        alice = TlsFolder.open(folder.resolve("alice"));
    }

    @AfterEach
    void stop() {
        if (server != null) server.close();
    }

    private void start(String clientCertificates) {
        server = new TestHttpServer("parvi.http { body-bytes-max = 2MiB, tls { folder = \"" + folder.resolve("server")
                + "\", client-certificates = " + clientCertificates + " } }");
    }

    private TestHttpServer server() {
        return Objects.requireNonNull(server);
    }

    private HttpResponse<String> send(HttpClient client, String path, String body, String... headers) {
        var uri = URI.create("https://localhost:" + server().api.address().getPort() + path);
        var request = HttpRequest.newBuilder(uri)
                .timeout(Duration.ofSeconds(30))
                .headers(headers.length == 0 ? new String[] {"X-Test", "true"} : headers);
        try {
            return client.send(
                    (body.isEmpty() ? request : request.POST(BodyPublishers.ofString(body))).build(),
                    BodyHandlers.ofString());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException ended) {
            throw new IllegalStateException(ended);
        }
    }

    private static HttpClient client(TlsFolder certificates) {
        return HttpClient.newBuilder().sslContext(certificates.context()).build();
    }

    private static BigInteger serial(HttpResponse<String> response) {
        try {
            var certificates = response.sslSession().orElseThrow().getPeerCertificates();
            return ((X509Certificate) certificates[0]).getSerialNumber();
        } catch (SSLException unknown) {
            throw new UncheckedIOException(unknown);
        }
    }

    @Test
    void clients_send_commands_and_long_bodies() {
        start("off");
        var client = client(alice);
        assertThat(send(client, "/wallet/a/deposit", "{\"amount\": 5}").body()).contains("balance");
        assertThat(send(client, "/wallet/a", "").statusCode()).isEqualTo(200);
        var unknownField = "{\"" + "x".repeat(1 << 20) + "\": 1}";
        assertThat(send(client, "/wallet/a/deposit", unknownField).statusCode()).isEqualTo(400);
        assertThat(send(client, "/wallet/a/deposit", "x".repeat(3 << 20)).statusCode())
                .isEqualTo(413);
    }

    @Test
    void a_new_certificate_is_used_while_connections_remain_open() {
        start("off");
        var connected = client(alice);
        var before = serial(send(connected, "/wallet/a", ""));

        authority.issue(folder.resolve("server"), "server", List.of(), List.of("localhost"));

        await().until(() -> !serial(send(client(alice), "/wallet/a", "")).equals(before));
        assertThat(serial(send(connected, "/wallet/a", ""))).isEqualTo(before);
    }

    /** Kubernetes mounts a secret as links to a folder, which it replaces as a whole. */
    @Test
    void a_certificate_that_kubernetes_rotates_fails_no_request() throws Exception {
        var mounted = Files.createDirectory(folder.resolve("mounted"));
        Files.move(folder.resolve("server"), mounted.resolve("..1"));
        Files.createSymbolicLink(mounted.resolve("..data"), Path.of("..1"));
        for (var file : List.of("tls.crt", "tls.key", "ca.crt"))
            Files.createSymbolicLink(mounted.resolve(file), Path.of("..data", file));
        Files.createSymbolicLink(folder.resolve("server"), mounted);
        start("off");
        var connected = client(alice);
        var before = serial(send(connected, "/wallet/a", ""));
        var isOver = new AtomicBoolean();
        var load = Stream.<IntSupplier>of(
                        () -> send(connected, "/wallet/a", "").statusCode(), this::statusOnNewConnection)
                .map(request -> CompletableFuture.runAsync(() -> {
                    while (!isOver.get()) assertThat(request.getAsInt()).isEqualTo(200);
                }))
                .toList();
        for (var version = 2; version <= 4; version++) {
            var old = serial(send(client(alice), "/wallet/a", ""));
            authority.issue(mounted.resolve(".." + version), "server", List.of(), List.of("localhost"));
            Files.createSymbolicLink(mounted.resolve("..data_tmp"), Path.of(".." + version));
            Files.move(mounted.resolve("..data_tmp"), mounted.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
            await().until(() -> !serial(send(client(alice), "/wallet/a", "")).equals(old));
        }
        isOver.set(true);
        load.forEach(CompletableFuture::join);
        assertThat(serial(send(connected, "/wallet/a", ""))).isEqualTo(before);
    }

    private int statusOnNewConnection() {
        var sockets = alice.context().getSocketFactory();
        try (var socket =
                sockets.createSocket("127.0.0.1", server().api.address().getPort())) {
            socket.getOutputStream()
                    .write("GET /wallet/a HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n".getBytes(US_ASCII));
            var response = new String(socket.getInputStream().readAllBytes(), US_ASCII);
            return Integer.parseInt(response.split(" ", 3)[1]);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Test
    void the_previous_certificate_remains_while_new_files_are_incomplete() throws IOException {
        start("off");
        var before = serial(send(client(alice), "/wallet/a", ""));
        Files.writeString(folder.resolve("server").resolve("tls.key"), "-----BEGIN PRIVATE KEY-----\n");
        await().during(Duration.ofSeconds(3))
                .until(() -> serial(send(client(alice), "/wallet/a", "")).equals(before));
    }

    @Test
    void only_certificates_of_the_authority_are_accepted() {
        start("required");
        assertThat(send(client(alice), "/wallet/a", "").statusCode()).isEqualTo(200);
        assertThat(server().entities.attempts())
                .extracting(EntityCommand::principal)
                .containsExactly("alice");

        var other = CertificateAuthority.create("test authority");
        other.issue(folder.resolve("mallory"), "alice", List.of("teller"), List.of());
        copyAuthority("mallory");
        assertThatThrownBy(() -> send(client(TlsFolder.open(folder.resolve("mallory"))), "/wallet/a", ""))
                .isInstanceOf(UncheckedIOException.class);
    }

    @Test
    void an_expired_certificate_neither_keeps_its_connection_nor_resumes_its_session() {
        start("required");
        send(client(alice), "/wallet/a", "");
        var expires = Instant.now().plusSeconds(4);
        authority.issue(folder.resolve("brief"), "brief", List.of(), List.of(), expires);
        var brief = TlsFolder.open(folder.resolve("brief"));
        var connected = client(brief);
        assertThat(send(connected, "/wallet/a", "").statusCode()).isEqualTo(200);
        await().until(() -> Instant.now().isAfter(expires));

        var resumed = send(client(brief), "/wallet/a", "");
        assertThat(resumed.statusCode()).isEqualTo(401);
        assertThat(resumed.body()).contains("certificate has expired");
        assertThat(send(connected, "/wallet/a", "").statusCode()).isEqualTo(401);
        assertThatThrownBy(() -> send(connected, "/wallet/a", "")).isInstanceOf(UncheckedIOException.class);
    }

    /** Lets a foreign client trust the server. */
    private void copyAuthority(String client) {
        try {
            Files.writeString(
                    folder.resolve(client).resolve("ca.crt"),
                    Files.readString(folder.resolve("alice").resolve("ca.crt")));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Test
    void old_protocols_and_weak_ciphers_are_refused() throws IOException {
        start("off");
        var sockets = alice.context().getSocketFactory();
        for (var cipher : List.of("TLS_RSA_WITH_AES_128_CBC_SHA", "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA")) {
            try (var socket = (SSLSocket)
                    sockets.createSocket("127.0.0.1", server().api.address().getPort())) {
                socket.setEnabledProtocols(new String[] {"TLSv1.2"});
                socket.setEnabledCipherSuites(new String[] {cipher});
                assertThatThrownBy(socket::startHandshake).isInstanceOf(IOException.class);
            }
        }
    }

    @Test
    void a_client_without_tls_is_disconnected() {
        start("off");
        assertThat(server().raw("GET /wallet/a HTTP/1.1\r\nHost: h\r\n\r\n")).doesNotContain("HTTP/1.1 200");
    }

    @Test
    void a_wrong_folder_is_named() {
        assertThatThrownBy(() -> new TestHttpServer("parvi.http.tls.folder = /missing"))
                .hasMessage("parvi.http.tls: /missing/tls.crt does not exist");
    }
}
