package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.util.ShownRevision;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores a SQLite file with its own tools, and does not tell Parvi. */
@NullMarked
@Tag("cluster")
final class RestoredUnderNodesIT {
    private static final List<String> ACCOUNTS =
            IntStream.range(0, 8).mapToObj(n -> "a" + n).toList();

    @TempDir
    Path folder = Path.of("");

    @Test
    void nodes_leave_the_lost_state_and_repeat_no_revision_whether_they_run_or_not() throws Exception {
        long last;
        try (var cluster = start(2)) {
            var bank = NodeApi.of(cluster.node("A"));
            ACCOUNTS.forEach(account -> bank.deposit(account, 1));
            sqlite("backup to");
            ACCOUNTS.forEach(account -> bank.deposit(account, 10));

            sqlite("restore from");

            assertThat(deposit(cluster, "a0").generation()).isPositive();
            for (var account : ACCOUNTS.subList(1, ACCOUNTS.size())) {
                NodeApi.eventually().until(() -> bank.balance(account) == 1);
                assertThat(deposit(cluster, account).generation()).isPositive();
            }
            assertThat(bank.transfer("t", "a0", "a1", 101)).isEqualTo(NodeApi.COMPLETED);
            // A node that has loaded no entity since the restore learns of it with its next check.
            assertThat(NodeApi.eventually()
                            .until(() -> RisksIT.risks(cluster.node("B")), risks -> risks.contains("restored-store")))
                    .doesNotContain("paused");
            sqlite("backup to");
            last = deposit(cluster, "a0").value();
        }

        sqlite("restore from");

        try (var cluster = start(1)) {
            assertThat(deposit(cluster, "a0").value()).isGreaterThan(last);
        }
    }

    private TestCluster start(int nodes) {
        return TestCluster.startInOneJvm(folder, nodes, List.of("--store=sqlite:" + folder.resolve("shop.db")));
    }

    private static ShownRevision deposit(TestCluster cluster, String account) throws IOException {
        var url = cluster.node("A").url() + "/account/" + account + "/deposit";
        var answer = TestNode.send("POST", url, "{\"amount\":100}");
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return new ShownRevision(
                Long.parseLong(answer.headers().firstValue("ETag").orElseThrow().replaceAll("\\D", "")));
    }

    private void sqlite(String command) throws SQLException {
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("shop.db"));
                var statement = connection.createStatement()) {
            statement.executeUpdate(command + " " + folder.resolve("copy.db"));
        }
    }
}
