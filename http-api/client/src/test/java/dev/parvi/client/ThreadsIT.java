package dev.parvi.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.client.bank.AccountHttpClient;
import dev.parvi.client.bank.GetRequest;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("It counts the threads of the JVM.")
final class ThreadsIT {
    private static final int CALLS = 60;

    @Test
    void blocking_calls_do_not_start_a_thread_for_each_response() {
        var answers =
                Collections.nCopies(CALLS + 1, HostileServer.balance(1, 1)).toArray(HostileServer.Act[]::new);
        try (var server = HostileServer.playing(answers);
                var parvi = ParviClient.connect(server.url())) {
            var query = AccountHttpClient.of(parvi, "alice").get(GetRequest.getDefaultInstance());
            query.send();
            var threads = ManagementFactory.getThreadMXBean();
            var before = threads.getTotalStartedThreadCount();
            for (var n = 0; n < CALLS; n++) query.send();
            assertThat(threads.getTotalStartedThreadCount() - before).isLessThan(CALLS / 2);
        }
    }
}
