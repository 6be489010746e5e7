package dev.parvi.runtime.command;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.runtime.ChildJvm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes on a machine with IPv6 addresses. */
@Tag("features")
class Ipv6IT {
    private static final String LOOPBACK = "::1";

    @TempDir
    Path folder;

    @BeforeEach
    void requireIpv6() {
        assumeTrue(hasIpv6(), "this machine has no " + LOOPBACK);
    }

    @Test
    void nodes_of_one_data_folder_form_a_cluster() throws Exception {
        try (var one = start("0");
                var other = start("0")) {
            assertOneCluster(one, other);
        }
    }

    @Test
    void nodes_with_contact_points_form_a_cluster() throws Exception {
        var ports = NodeIT.freePorts(InetAddress.getByName(LOOPBACK));
        var points = "parvi.node.formation.contact-points=[\"[::1]:" + ports.get(0) + "\", \"[0:0::1]:" + ports.get(1)
                + "\"]";
        try (var one = start(ports.get(0), "--set", points);
                var other = start(ports.get(1), "--set", points)) {
            assertOneCluster(one, other);
        }
    }

    private void assertOneCluster(ChildJvm one, ChildJvm other) {
        var first = RunningNode.awaitReady(folder, one);
        var second = RunningNode.awaitReady(folder, other);
        await().atMost(WAIT_MAX).until(() -> first.members() == 2 && second.members() == 2);
        assertThat(first.http()).startsWith("http://[::1]:");
        assertThat(first.status()).contains("\"management\":\"" + first.management() + '"', "pekko://parvi@[::1]:");
        for (var id = 0; id < 10; id++) {
            assertThat(first.add("a" + id, 2)).contains("\"2\"");
            assertThat(second.get("a" + id)).contains("\"2\"");
        }
        assertThat(first.management("GET", "/edge/counter/a1").body())
                .as("through the console")
                .contains("\"2\"");
    }

    private ChildJvm start(String managementPort, String... more) {
        var arguments = new ArrayList<>(List.of("run", "--host", LOOPBACK, "--port", "0"));
        arguments.addAll(List.of("--management-port", managementPort));
        arguments.addAll(List.of("--data", folder.resolve("data").toString()));
        for (var setting : List.of("overlay=test", "host=" + LOOPBACK, "management.host=" + LOOPBACK))
            arguments.addAll(List.of("--set", "parvi.node." + setting));
        arguments.addAll(List.of(more));
        return ParviProcess.start(folder, arguments.toArray(String[]::new));
    }

    private static boolean hasIpv6() {
        try (var socket = new ServerSocket(0, 1, InetAddress.getByName(LOOPBACK))) {
            return socket.isBound();
        } catch (IOException missing) {
            return false;
        }
    }
}
