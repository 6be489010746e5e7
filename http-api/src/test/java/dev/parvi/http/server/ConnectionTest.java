package dev.parvi.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.http.admission.Reason;
import dev.parvi.http.server.Connection.TimeLimits;
import java.net.InetAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConnectionTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final TimeLimits WHEN_LEAVING = new TimeLimits(LONG, Duration.ZERO, LONG);

    private final Connection connection = new Connection(
            InetAddress.getLoopbackAddress(),
            new ConnectionSettings(1, 0, 1, LONG, LONG, LONG, 1, 1_000_000),
            bytes -> {},
            () -> false,
            System.nanoTime());

    @Test
    void a_connection_is_not_idle_before_the_last_part_of_an_encrypted_response_is_sent() {
        connection.requested(true);
        connection.answered(false);
        assertThat(overdue()).isNull();

        connection.rendered(16_400);
        // With the bytes that TLS adds, the first part is longer than the response.
        connection.encrypted(38);
        connection.hasSent(16_422);
        assertThat(overdue()).isNull();
        assertThat(connection.unread().bytes()).isEqualTo(16_400);

        connection.encrypted(38);
        connection.hasSent(54);
        assertThat(overdue()).isEqualTo(Reason.IDLE);
    }

    private @Nullable Reason overdue() {
        return connection.overdue(System.nanoTime() + 1, WHEN_LEAVING);
    }
}
