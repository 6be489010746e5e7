package dev.parvi.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.http.admission.Reason;
import dev.parvi.http.tls.CertificateAuthority;
import dev.parvi.http.tls.TlsFolder;
import dev.parvi.http.tls.TlsSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a leaving node loses no part of a response on its way through TLS and the operating system. */
class LeavingListenerIT {
    private static final Duration PATIENT = Duration.ofSeconds(60);
    private static final ConnectionSettings SETTINGS =
            new ConnectionSettings(100, 0, 1, PATIENT, PATIENT, PATIENT, 1, 256 << 20);

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"false, 10", "false, 1000000", "true, 10", "true, 1000000"})
    void encrypted_responses_arrive_whole(boolean isHttp2, int bytes) throws Exception {
        var tls = tls();
        try (var node = new TestListener(SETTINGS, tls, isHttp2)) {
            var calls = new ArrayList<WaitingCall>();
            for (var n = 0; n < 8; n++) calls.add(new WaitingCall(node, tls, isHttp2, ""));
            await().until(() -> node.waiting() == calls.size());
            node.listener.unbind().get(60, TimeUnit.SECONDS);

            // Each call looks for idle connections, which a node does only five times a second.
            var gone = CompletableFuture.runAsync(
                    () -> {
                        while (!node.listener.terminate(PATIENT).isDone()) LockSupport.parkNanos(10_000);
                    },
                    task -> new Thread(task).start());
            node.answerAll(bytes);

            try {
                for (var call : calls) assertThat(call.readBody()).isEqualTo(bytes);
            } finally {
                for (var call : calls) call.close();
            }
            gone.get(90, TimeUnit.SECONDS);
            assertThat(node.cuts(Reason.STOPPING)).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void a_client_may_pause_before_it_reads(boolean isHttp2, boolean isEncrypted) throws Exception {
        var tls = isEncrypted ? tls() : TlsSettings.NONE;
        try (var node = new TestListener(SETTINGS, tls, isHttp2);
                var call = new WaitingCall(node, tls, isHttp2, "Connection: close\r\n")) {
            await().until(() -> node.waiting() == 1);
            node.listener.unbind().get(60, TimeUnit.SECONDS);
            var gone = node.listener.terminate(PATIENT);

            node.answerAll(100_000);
            Thread.sleep(1_200);
            if (isHttp2) call.widenWindow();

            assertThat(call.readBody()).isEqualTo(100_000);
            gone.get(90, TimeUnit.SECONDS);
            assertThat(node.cuts(Reason.STOPPING)).isZero();
        }
    }

    @Test
    void an_http2_client_that_never_closes_does_not_use_up_the_time_limit() throws Exception {
        var tls = tls();
        try (var node = new TestListener(SETTINGS, tls, true);
                var call = new WaitingCall(node, tls, true, "")) {
            await().until(() -> node.waiting() == 1);
            node.listener.unbind().get(60, TimeUnit.SECONDS);
            var gone = node.listener.terminate(PATIENT);

            node.answerAll(10);

            gone.get(90, TimeUnit.SECONDS);
            assertThat(node.cuts(Reason.STOPPING)).isZero();
            assertThat(call.readBody()).isEqualTo(10);
        }
    }

    private TlsSettings tls() {
        CertificateAuthority.create("authority").issue(folder, "node", List.of(), List.of("127.0.0.1"));
        return new TlsSettings(TlsFolder.open(folder), TlsSettings.ClientCertificates.OFF);
    }
}
