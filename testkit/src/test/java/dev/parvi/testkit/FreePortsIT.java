package dev.parvi.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("testkits")
final class FreePortsIT {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void a_port_can_be_used_at_once_while_another_thread_starts_processes() throws Exception {
        var thread = Executors.newSingleThreadExecutor();
        var starts = thread.submit(() -> {
            for (var n = 0; n < 200; n++) new ProcessBuilder("true").start().waitFor();
            return null;
        });
        thread.shutdown();
        for (var n = 0; n < 4_000 && !starts.isDone(); n++) new ServerSocket(FreePorts.take(), 1, LOOPBACK).close();
        starts.get();
    }

    @Test
    void a_port_in_use_is_skipped() throws IOException {
        var port = FreePorts.take();
        try (var next = new ServerSocket(port, 1, LOOPBACK)) {
            assertThat(FreePorts.isFree(next.getLocalPort())).isFalse();
        }
    }
}
