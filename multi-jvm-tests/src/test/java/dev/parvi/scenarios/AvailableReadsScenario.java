package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Queries while the store is away, while a node is paused, and while both are. The paused node is never removed. */
@ClusterTest(
        nodes = 2,
        store = TestStore.POSTGRES,
        ownStore = true,
        settings = {"parvi.node.failure.acceptable-pause=10m", "parvi.node.consumers=off"})
@NullMarked
@Tag("cluster")
class AvailableReadsScenario {
    private static final int ACCOUNTS = 12;
    private static final String BALANCE = "{\"balance\":\"5\"}";

    @Test
    void queries_continue_as_far_as_their_callers_permit(TestCluster cluster) throws IOException {
        var node = cluster.node("A");
        var bank = NodeApi.of(node);
        for (var n = 0; n < ACCOUNTS; n++) bank.deposit("a" + n, 5);
        assertThat(read(node, 0, "Min-Revision", "2").statusCode()).isEqualTo(412);
        assertThat(read(node, 0, "Min-Revision", "latest").body()).contains("invalid-header", "Min-Revision");

        cluster.apply(Fault.freezeStore());
        await().pollDelay(Duration.ofSeconds(5)).until(() -> true);
        assertThat(readAll(node, "Request-Timeout", "9")).allMatch(answer -> isBalance(answer, false));
        cluster.apply(Fault.thawStore());

        cluster.apply(Fault.freeze("B"));
        var remote = readAll(node, "Request-Timeout", "1").stream()
                .filter(answer -> answer.statusCode() == 503)
                .count();
        assertThat(remote).isBetween(1L, ACCOUNTS - 1L);
        assertThat(readAll(node, "Min-Revision", "\"1\""))
                .allMatch(answer -> answer.body().equals(BALANCE));

        cluster.apply(Fault.freezeStore());
        assertThat(readAll(node, "Request-Timeout", "0.3")).allMatch(answer -> answer.statusCode() == 503);
        assertThat(readAll(node, "Min-Revision", "0", "Request-Timeout", "0.5"))
                .anyMatch(answer -> isBalance(answer, true))
                .allMatch(answer -> isBalance(answer, true) || answer.statusCode() == 503);
        cluster.apply(Fault.thawStore());
    }

    private static boolean isBalance(HttpResponse<String> answer, boolean isMarked) {
        return answer.body().equals(BALANCE)
                && answer.headers().firstValue("Possibly-Outdated").isPresent() == isMarked;
    }

    private static List<HttpResponse<String>> readAll(TestNode node, String... headers) throws IOException {
        var answers = new ArrayList<HttpResponse<String>>();
        for (var n = 0; n < ACCOUNTS; n++) answers.add(read(node, n, headers));
        return answers;
    }

    private static HttpResponse<String> read(TestNode node, int account, String... headers) throws IOException {
        return TestNode.send("GET", node.url() + "/account/a" + account, "", headers);
    }
}
