package dev.parvi.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.http.tls.CertificateAuthority;
import dev.parvi.http.tls.TlsFolder;
import dev.parvi.http.tls.TlsSettings;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a connection is at no moment idle while a part of its response is on the way through TLS. */
class LeavingListenerIT {
    private static final int CLIENTS = 8;
    private static final Duration PATIENT = Duration.ofSeconds(60);

    @ParameterizedTest
    @CsvSource({"HTTP_1_1, 10", "HTTP_1_1, 1000000", "HTTP_2, 10", "HTTP_2, 1000000"})
    void a_leaving_node_sends_encrypted_responses_whole(HttpClient.Version version, int bytes, @TempDir Path folder) {
        CertificateAuthority.create("authority").issue(folder, "node", List.of(), List.of("127.0.0.1"));
        var keys = TlsFolder.open(folder);
        var tls = new TlsSettings(keys, TlsSettings.ClientCertificates.OFF);
        var settings = new ConnectionSettings(100, 0, 1, PATIENT, PATIENT, PATIENT, 1, 256 << 20);
        var clients = Stream.generate(() -> HttpClient.newBuilder()
                        .version(version)
                        .sslContext(keys.context())
                        .build())
                .limit(CLIENTS)
                .toList();
        try (var node = new TestListener(settings, tls, version == HttpClient.Version.HTTP_2)) {
            var address = "https://127.0.0.1:" + node.listener.address().getPort() + "/wait";
            // A client would repeat a GET.
            var request = HttpRequest.newBuilder(URI.create(address))
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .build();
            var responses = clients.stream()
                    .map(client -> client.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray()))
                    .toList();
            await().until(() -> node.waiting() == CLIENTS);

            node.answerAll(bytes);
            // Each call looks for idle connections, which a node does only five times a second.
            while (!node.listener.terminate(PATIENT).isDone()) LockSupport.parkNanos(10_000);

            for (var response : responses)
                assertThat(response.orTimeout(60, TimeUnit.SECONDS).join().body().length)
                        .isEqualTo(bytes);
        }
    }
}
