package dev.parvi.samples.wires;

import static dev.parvi.samples.wires.WireTest.wire;
import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.parvi.client.OutcomeUnknownException;
import dev.parvi.client.ParviClient;
import dev.parvi.client.RejectedException;
import dev.parvi.client.StillWaitingException;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.samples.bank.AccountHttpClient;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.bank.GetRequest;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Caller;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts processes on a real node, and waits for them over each protocol. */
@Timeout(TEST_SECONDS_MAX)
final class WireIT {
    private static final String SMALL = "{\"from\": \"ann\", \"to\": \"bob\", \"amount\": 5}";
    private static final String LARGE = "{\"from\": \"ann\", \"to\": \"bob\", \"amount\": 200000}";

    @TempDir
    static Path data;

    private static TestCluster cluster;
    private static ParviClient parvi;

    @BeforeAll
    static void start() {
        cluster = TestCluster.startInOneJvm(data, 1, List.of());
        parvi = ParviClient.connect(URI.create(cluster.url()));
        AccountHttpClient.of(parvi, "ann")
                .deposit(DepositRequest.newBuilder().setAmount(10_000_000).build())
                .send();
    }

    @AfterAll
    static void stop() {
        parvi.close();
        cluster.close();
    }

    @Test
    void run_answers_with_the_result_and_can_be_repeated() throws IOException {
        for (var n = 0; n < 2; n++)
            assertThat(text(post("/wire/small/run", SMALL, "Request-Timeout", "60")))
                    .isEqualTo("200 {\"outcome\":\"COMPLETED\"}");
        assertThat(text(post("/wire/small/run", LARGE))).startsWith("409").contains("another request");
        assertThat(get("/wire/small").body())
                .contains("\"status\":\"COMPLETED\"", "wires.v1.WireResult\",\"outcome\":\"COMPLETED\"");
        post("/wire/keyed/run", SMALL, "Idempotency-Key", "k1");
        assertThat(get("/wire/keyed/commands/k1").body()).contains("completed").doesNotContain("reply");
        assertThat(post("/wire/small/.Advance", "{}").statusCode()).isEqualTo(404);

        var poor = post("/wire/poor/run", SMALL.replace("ann", "nobody"), "Request-Timeout", "60");
        assertThat(text(poor)).startsWith("409").contains("failed-precondition");
        assertThat(poor.headers().firstValue("Process-Ended")).hasValue("true");
    }

    @Test
    void a_process_that_waits_is_accepted_with_the_place_to_ask() throws IOException {
        for (var header : List.of(new String[] {"Prefer", "respond-async"}, new String[] {"Request-Timeout", "1"})) {
            var accepted = post("/wire/large/run", LARGE, header);
            assertThat(text(accepted)).isEqualTo("202 ");
            assertThat(accepted.headers().firstValue("Location")).hasValue("/wire/large");
        }
        var wire = WireHttpClient.of(parvi, "large");
        var waiting =
                wire.get().until(info -> info.hasWaitsUntil()).within(WAIT_MAX).send();
        assertThat(waiting.value().getWaitsFor()).isEqualTo("the signal Approve");
        assertThat(get("/wire/large", "If-None-Match", "\"" + waiting.revision() + "\"", "Prefer", "wait=1")
                        .statusCode())
                .isEqualTo(304);
        assertThat(get("/wire?status=RUNNING").body()).contains("\"large\"");

        wire.cancel().send();
        assertThat(wire.get()
                        .until(ProcessInfo::hasEndedAt)
                        .within(WAIT_MAX)
                        .send()
                        .value()
                        .getStatus())
                .isEqualTo(ProcessInfo.Status.CANCELLED);
    }

    @Test
    void the_java_client_waits_for_results_and_for_replies() {
        var request = wire("ann", "carl", 300_000);
        var wire = WireHttpClient.of(parvi, "java");
        wire.start(request).send();
        // On a busy machine, all answers of one call may come too late, which the client rightly reports as unknown.
        var failure = await().atMost(WAIT_MAX)
                .until(
                        () -> catchThrowable(wire.run(request).within(Duration.ofSeconds(3))::send),
                        thrown -> !(thrown instanceof OutcomeUnknownException));
        assertThat(failure).isInstanceOf(StillWaitingException.class);

        var result = wire.run(request).within(WAIT_MAX).sendAsync();
        var paid = AccountHttpClient.of(parvi, "carl")
                .get(GetRequest.getDefaultInstance())
                .until(balance -> balance.getBalance() > 0)
                .within(WAIT_MAX)
                .sendAsync();
        wire.approve(Approval.getDefaultInstance()).send();
        assertThat(result.join().value().getOutcome()).isEqualTo(WireResult.Outcome.COMPLETED);
        assertThat(paid.join().value().getBalance()).isEqualTo(300_000);
        assertThat(
                        WireHttpClient.list(parvi)
                                .where("status", "COMPLETED")
                                .with("get", ProcessInfo.getDefaultInstance())
                                .stream())
                .isNotEmpty();
        assertThatThrownBy(WireHttpClient.of(parvi, "none")
                        .run(wire("nobody", "carl", 1))
                        .within(WAIT_MAX)::send)
                .isInstanceOf(RejectedException.class);
    }

    @Test
    void connect_and_the_document_have_the_rpcs_that_parvi_adds() throws IOException {
        assertThat(text(post("/wires.v1.Wire/Run", SMALL, "Parvi-Id", "connect", "Connect-Timeout-Ms", "60000")))
                .isEqualTo("200 {\"outcome\":\"COMPLETED\"}");
        assertThat(text(post("/wires.v1.Wire/Get", "{}", "Parvi-Id", "connect")))
                .startsWith("200")
                .contains("COMPLETED");
        assertThat(text(post("/wires.v1.Wire/Run", LARGE, "Parvi-Id", "slow", "Prefer", "respond-async")))
                .startsWith("504")
                .contains("deadline_exceeded", "still runs");
        assertThat(get("/openapi.json").body()).contains("/wire/{id}/cancel", "\"202\"", "parvi.v1.ProcessInfo");
    }

    @Test
    @ClusterTest(nodes = 1, inOneJvm = true, signIn = true)
    void with_rules_only_its_starter_reads_a_process_and_no_client_cancels_it(TestCluster closed) throws IOException {
        var ann = "Bearer " + Caller.of("ann").token();
        var eve = "Bearer " + Caller.of("eve").token();
        var url = closed.url() + "/wire/w";
        assertThat(TestNode.send("POST", url + "/run", LARGE, "Authorization", ann, "Prefer", "respond-async")
                        .statusCode())
                .isEqualTo(202);

        assertThat(TestNode.send("GET", url, "", "Authorization", ann).statusCode())
                .isEqualTo(200);
        assertThat(TestNode.send("GET", url, "", "Authorization", eve).statusCode())
                .isEqualTo(403);
        assertThat(TestNode.send("POST", url + "/cancel", "{}", "Authorization", ann)
                        .statusCode())
                .isEqualTo(403);
    }

    private static String text(HttpResponse<String> answer) {
        return answer.statusCode() + " " + answer.body();
    }

    private static HttpResponse<String> post(String path, String body, String... headers) throws IOException {
        return TestNode.send("POST", cluster.url() + path, body, headers);
    }

    private static HttpResponse<String> get(String path, String... headers) throws IOException {
        return TestNode.send("GET", cluster.url() + path, "", headers);
    }
}
