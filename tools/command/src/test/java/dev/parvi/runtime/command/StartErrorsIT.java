package dev.parvi.runtime.command;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that user errors result in one sentence on standard error and the documented exit code. */
class StartErrorsIT {
    @TempDir
    Path folder;

    @Test
    void a_client_port_in_use_is_reported() throws Exception {
        try (var taken = taken()) {
            assertUserError(
                    3,
                    "Port " + taken.getLocalPort() + " on 127.0.0.1 is taken",
                    "run",
                    "--management-port",
                    "0",
                    "--port",
                    port(taken));
        }
    }

    @Test
    void a_management_port_in_use_is_reported() throws Exception {
        try (var taken = taken()) {
            assertUserError(3, "parvi.node.management.port", "run", "--port", "0", "--management-port", port(taken));
        }
    }

    @Test
    void a_cluster_port_in_use_is_reported() throws Exception {
        try (var taken = taken()) {
            assertFailure(
                    3,
                    "parvi.node.port",
                    "run",
                    "--port",
                    "0",
                    "--management-port",
                    "0",
                    "--set",
                    "parvi.node.port=" + port(taken));
        }
    }

    @Test
    void a_risk_that_is_not_accepted_stops_a_node_and_a_copy() throws Exception {
        var line = "parvi.node.accepted-risks = [unsynced-commits]";
        assertFailure(2, line, "run", "--port=0", "--management-port=0", "--store=memory:");
        assertUserError(2, "[open-client-port]", "run", "--port=0", "--management-port=0", "--host=0.0.0.0");
        assertUserError(
                2, line, "follow", "--from=sqlite:" + Files.createFile(folder.resolve("a.db")), "--store=memory:");
    }

    @Test
    void a_host_without_a_local_address_is_reported() throws Exception {
        // No name server is asked for a name with an empty part.
        assertUserError(3, "parvi.http.host no..host is unknown", "run", "--host", "no..host");
        assertUserError(
                3,
                "parvi.node.management.host 192.0.2.1 is not an address of this machine",
                "run",
                "--port",
                "0",
                "--management-port",
                "0",
                "--set",
                "parvi.node.management.host=192.0.2.1");
    }

    @Test
    void the_cluster_command_checks_its_ports_before_the_start() throws Exception {
        try (var taken = taken()) {
            assertUserError(
                    3,
                    "Port " + taken.getLocalPort(),
                    "cluster",
                    "--nodes",
                    "1",
                    "--management-port",
                    "0",
                    "--port",
                    port(taken));
        }
    }

    @Test
    void a_mistyped_key_is_reported_with_a_suggestion() throws Exception {
        assertUserError(2, "did you mean parvi.http.port?", "run", "--set", "parvi.http.prot=1");
    }

    @Test
    void an_invalid_value_is_reported_with_its_key() throws Exception {
        assertUserError(2, "parvi.node.log", "run", "--log", "loud");
        assertUserError(2, "parvi.http.depth-max", "run", "--set", "parvi.http.depth-max=1000");
        assertUserError(2, "parvi.backup.keep", "run", "--set", "parvi.backup.keep=1s");
        assertUserError(2, "parvi.backup.to cannot be used", "run", "--port", "0", "--set", "parvi.backup.to=ftp://a");
    }

    @Test
    void a_dangerous_setting_is_refused_with_the_reason() throws Exception {
        assertUserError(
                2,
                "pekko.cluster.min-nr-of-members must stay 1: ",
                "run",
                "--set",
                "pekko.cluster.min-nr-of-members=3");
    }

    @Test
    void an_invalid_data_folder_is_reported() throws Exception {
        var file = Files.writeString(folder.resolve("file"), "");
        assertUserError(
                3,
                "The data folder",
                "run",
                "--port",
                "0",
                "--management-port",
                "0",
                "--data",
                file.resolve("x").toString());
    }

    @Tag("features")
    @Test
    void an_unknown_store_is_reported() throws Exception {
        assertFailure(2, "oracle:", "run", "--port", "0", "--management-port", "0", "--store", "oracle:x");
    }

    @Test
    void a_malformed_url_is_not_waited_for() throws Exception {
        var patient = "--set=parvi.persistence.give-up-after=10m";
        assertFailure(2, "has the port 0", "store", "migrate", "--store=cassandra://db:0/shop", patient);
        assertFailure(
                2, "names no database", "run", "--port=0", "--management-port=0", "--store=postgres://db", patient);
    }

    @Test
    void a_store_of_another_cluster_is_refused_until_it_is_claimed() throws Exception {
        var store = List.of("--store", "sqlite:" + folder.resolve("shared.db"));
        assertThat(exitCode(store, "first", "run", "--port", "0", "--management-port", "0", "--stop-when-ready"))
                .isZero();
        assertFailure(
                3,
                "this node belongs to \"second\". To join that cluster, set parvi.node.cluster=first",
                "run",
                "--port",
                "0",
                "--management-port",
                "0",
                "--set",
                "parvi.node.cluster=second",
                store.get(0),
                store.get(1));
        assertThat(exitCode(store, "second", "store", "take-over")).isZero();
        assertThat(exitCode(store, "second", "run", "--port", "0", "--management-port", "0", "--stop-when-ready"))
                .isZero();
    }

    @Test
    void a_store_that_does_not_fit_the_data_folder_is_refused() throws Exception {
        var file = folder.resolve("shop.db");
        var store = List.of("--store", "sqlite:" + file);
        var run = List.of("run", "--port", "0", "--management-port", "0", "--stop-when-ready");
        var data = folder.resolve("data-shop");
        var onStore = Stream.of(run, store, List.of("--data", data.toString()))
                .flatMap(List::stream)
                .toArray(String[]::new);
        assertThat(exitCode(store, "shop", run.toArray(String[]::new))).isZero();

        var export = folder.resolve("shop.parvi").toString();
        assertThat(Parvi.commandLine().execute("export", export, store.get(0), store.get(1)))
                .isZero();
        assertThat(Parvi.commandLine().execute("import", export, "--data", data.toString()))
                .isZero();
        assertFailure(2, "add --store sqlite:" + data.resolve("parvi.db"), onStore);

        Files.delete(data.resolve("parvi.db"));
        Files.delete(file);
        assertFailure(3, "The store is empty, but a node with this data folder has served it", onStore);
        try (var markers = Files.newDirectoryStream(data, "served-*")) {
            Files.delete(markers.iterator().next());
        }
        assertThat(exitCode(store, "shop", run.toArray(String[]::new))).isZero();
    }

    private int exitCode(List<String> store, String cluster, String... arguments) throws InterruptedException {
        var all = new ArrayList<>(List.of(arguments));
        all.addAll(store);
        all.addAll(List.of("--set", "parvi.node.cluster=" + cluster));
        all.addAll(List.of("--data", folder.resolve("data-" + cluster).toString()));
        try (var child = ParviProcess.start(folder, all.toArray(String[]::new))) {
            return child.awaitExit(WAIT_MAX);
        }
    }

    @Test
    void a_missing_folder_of_entities_is_reported() throws Exception {
        assertUserError(
                2,
                "The folder of entities",
                "run",
                "--entities",
                folder.resolve("none").toString());
    }

    @Test
    void the_error_of_a_node_that_fails_to_start_is_printed() throws Exception {
        assertFailure(
                2,
                "Node 1 stopped while starting: ",
                "cluster",
                "--nodes",
                "1",
                "--port",
                "0",
                "--management-port",
                "0",
                "--store",
                "oracle:x");
    }

    /** Runs the command in this process, for errors that are detected before a node starts. */
    private void assertUserError(int code, String expected, String... arguments) {
        var err = new StringWriter();
        var command = Parvi.commandLine().setErr(new PrintWriter(err, true));
        assertThat(command.execute(withData(arguments))).as(err.toString()).isEqualTo(code);
        assertSentence(err.toString(), expected);
    }

    private void assertFailure(int code, String expected, String... arguments) throws InterruptedException {
        try (var child = ParviProcess.start(folder, withData(arguments))) {
            assertThat(child.awaitExit(WAIT_MAX)).as(child.out() + child.err()).isEqualTo(code);
            // On a busy machine, parvi cluster first reports the slow start.
            assertSentence(child.err().replaceAll("(?m)^Node 1 is still starting .*\\R", ""), expected);
        }
    }

    private String[] withData(String... arguments) {
        var all = new ArrayList<>(List.of(arguments));
        if (!all.contains("--data"))
            all.addAll(List.of("--data", folder.resolve("data").toString()));
        return all.toArray(String[]::new);
    }

    private static void assertSentence(String err, String expected) {
        assertThat(err.lines()).singleElement().asString().startsWith("parvi: ").contains(expected);
    }

    private static ServerSocket taken() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
    }

    private static String port(ServerSocket socket) {
        return Integer.toString(socket.getLocalPort());
    }
}
