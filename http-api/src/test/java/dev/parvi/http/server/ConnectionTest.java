package dev.parvi.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.http.admission.Reason;
import dev.parvi.http.server.Connection.TimeLimits;
import java.net.InetAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ConnectionTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final TimeLimits WHEN_LEAVING = new TimeLimits(LONG, Duration.ZERO, LONG);

    @Test
    void a_connection_is_not_idle_before_the_last_part_of_an_encrypted_response_is_sent() {
        var settings = new ConnectionSettings(1, 0, 1, LONG, LONG, LONG, 1, 1_000_000);
        var connection = new Connection(InetAddress.getLoopbackAddress(), settings, bytes -> {}, System.nanoTime());
        connection.requested(true);
        connection.answered(false);
        connection.unread().add(16_400);
        // With the bytes that TLS adds, the first part is longer than the response.
        connection.sends(16_422);
        connection.unread().onSent(16_422);

        connection.sends(54);
        assertThat(connection.overdue(System.nanoTime() + 1, WHEN_LEAVING)).isNull();

        connection.unread().onSent(54);
        assertThat(connection.overdue(System.nanoTime() + 1, WHEN_LEAVING)).isEqualTo(Reason.IDLE);
    }
}
