package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.onejvm.OneJvm;
import dev.parvi.testkit.onejvm.OneJvm.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that share nothing but the store, so that each would found a cluster. In the controls, each node has a roster of its own. */
@NullMarked
class OneClusterScenario {
    private static final String CONTROL = "unfenced:";
    private static final int REFUSED = 3;
    private static final int REMOVED = 5;

    @TempDir
    Path folder = Path.of("");

    private final List<TestNode> nodes = new ArrayList<>();
    private OneJvm jvm;

    @BeforeEach
    void prepare() {
        jvm = new OneJvm(folder, List.of());
    }

    @AfterEach
    void stop() {
        jvm.close();
        nodes.forEach(TestNode::close);
    }

    @Test
    void a_node_joins_the_living_cluster_of_its_store() {
        assertThat(balancesAfterTwoDeposits("")).containsExactly(101L, 101L);
    }

    @Tag("cluster")
    @Test
    void without_a_common_roster_two_clusters_give_two_answers() {
        assertThat(balancesAfterTwoDeposits(CONTROL)).containsExactly(1L, 101L);
    }

    @Test
    void a_paused_cluster_that_was_replaced_answers_nothing_and_ends() throws IOException {
        assertThat(answersAfterReplacement("")).isEmpty();

        var replaced = nodes.get(0);
        await().atMost(WAIT_MAX).until(() -> !replaced.isAlive());
        assertThat(replaced.exitCode()).as(replaced.logged()).isEqualTo(REMOVED);
        assertThat(NodeApi.of(nodes.get(1)).answer("/account/b/events").body()).doesNotContain("\"revision\":\"2\"");
    }

    @Tag("cluster")
    @Test
    void without_a_common_roster_a_replaced_cluster_answers() throws IOException {
        assertThat(answersAfterReplacement(CONTROL)).contains("{\"balance\":\"1\"}");
    }

    @Tag("cluster")
    @Test
    void an_import_is_refused_while_a_node_runs() throws Exception {
        var bank = importUnderNode("", REFUSED);

        assertThat(bank.answer("/account/a/events").body()).doesNotContain("deposited");
    }

    /** The node answers from its memory until it has read the generation that the import has begun. */
    @Tag("cluster")
    @Test
    void without_a_common_roster_an_import_changes_the_entities_of_a_running_node() throws Exception {
        var bank = importUnderNode(CONTROL, 0);

        assertThat(bank.answer("/account/a/events").body()).contains("deposited");
        await().atMost(WAIT_MAX).until(() -> bank.balance("a") == 100);
    }

    /** The roster of the copy lists the first node, which is alive, but uses the original. */
    @Tag("cluster")
    @Test
    void a_node_on_a_copy_of_the_database_founds_a_cluster_of_its_own() throws SQLException {
        var original = NodeApi.of(start(""));
        original.deposit("a", 1);
        try (var connection = DriverManager.getConnection("jdbc:" + store("shared.db"));
                var copy = connection.prepareStatement("VACUUM INTO ?")) {
            copy.setString(1, folder.resolve("copy.db").toString());
            copy.execute();
        }

        var restored = NodeApi.of(startOn(store("copy.db")));
        restored.deposit("a", 100);

        assertThat(List.of(original.balance("a"), restored.balance("a"))).containsExactly(1L, 101L);
    }

    /** Imports an account that the running node has in memory, without events. */
    private NodeApi importUnderNode(String control, int exitCode) throws Exception {
        var log = folder.resolve("transfer.log");
        var backup = folder.resolve("backup.parvi").toString();
        var source = startOn(store("source.db"));
        NodeApi.of(source).deposit("a", 100);
        Release.current().run(log, List.of("export", backup, "--store", store("source.db")));
        assertThat(log).as("the roster is not exported").content().contains("Exported 1 entit");
        source.kill();
        var bank = NodeApi.of(start(control));
        assertThat(bank.balance("a")).isZero();

        var importing = Release.current().start(log, List.of("import", backup, "--store", store("shared.db")));

        assertThat(importing.waitFor()).as(Files.readString(log)).isEqualTo(exitCode);
        return bank;
    }

    private List<Long> balancesAfterTwoDeposits(String control) {
        var first = NodeApi.of(start(control));
        first.deposit("a", 1);
        var second = NodeApi.of(start(control));
        second.deposit("a", 100);
        return List.of(first.balance("a"), second.balance("a"));
    }

    /** The successor writes one account and only reads another, so no revision stops a late deposit into that one. */
    private List<String> answersAfterReplacement(String control) throws IOException {
        var paused = startProcess(control);
        for (var account : List.of("a", "b")) NodeApi.of(paused).deposit(account, 1);
        WriteLock.freeze(false, folder.resolve("shared.db"), paused::freeze, paused::thaw);
        var successor = NodeApi.of(startProcess(control));
        successor.deposit("a", 100);
        assertThat(successor.balance("b")).isEqualTo(1);

        var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        var query = HttpRequest.newBuilder(URI.create(paused.url() + "/account/a"));
        var deposit = HttpRequest.newBuilder(URI.create(paused.url() + "/account/b/deposit"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"amount\":7}"));
        var answers = IntStream.range(0, 20)
                .mapToObj(n -> http.sendAsync((n % 2 == 0 ? query : deposit).build(), BodyHandlers.ofString())
                        .handle((answer, dropped) ->
                                dropped == null && answer.statusCode() == 200 ? answer.body() : ""))
                .toList();
        paused.thaw();
        return answers.stream()
                .map(CompletableFuture::join)
                .filter(body -> !body.isEmpty())
                .toList();
    }

    private String store(String file) {
        return "sqlite:" + folder.resolve(file);
    }

    private TestNode start(String control) {
        return startOn(control + store("shared.db"));
    }

    private TestNode startOn(String store) {
        var name = "node-" + nodes.size();
        var node = jvm.start(name, folder.resolve(name), Ports.free(), arguments(store));
        nodes.add(node);
        return node.awaitReady();
    }

    private ProcessNode startProcess(String control) {
        var data = folder.resolve("node-" + nodes.size());
        var node = ProcessNode.start(ProcessNode.SMALL_JVM, data, arguments(control + store("shared.db")));
        nodes.add(node);
        return node.awaitReady();
    }

    private static List<String> arguments(String store) {
        return List.of("--store", store, "--set=parvi.node.cluster=one", "--set=parvi.node.consumers=off");
    }
}
