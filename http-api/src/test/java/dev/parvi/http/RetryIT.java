package dev.parvi.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.entity.EntityCommand;
import dev.parvi.http.MemoryClient.Delivery;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the retries of the server when responses are lost. The entities are real pipelines, so a duplicate execution
 * would be detected.
 */
@Tag("quick")
class RetryIT {
    private static final TestHttpServer SERVER = new TestHttpServer(TestHttpServer.QUICK);
    private static int ids;

    private String wallet = "";

    @BeforeEach
    void freshWallet() {
        wallet = "/wallet/r" + ids++;
        SERVER.entities.forgetAttempts();
    }

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    private HttpResponse<String> deposit(String... headers) {
        return SERVER.post(wallet + "/deposit", "{\"amount\": 1}", headers);
    }

    private String balance() {
        SERVER.entities.forgetAttempts();
        return SERVER.get(wallet).body();
    }

    @Test
    void an_entity_that_moves_is_found_again() {
        SERVER.entities.nextDeliveries(Delivery.NOT_SERVED, Delivery.NOT_SERVED);

        var answer = deposit();

        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.headers().firstValue("Idempotency-Replayed")).isEmpty();
        assertThat(SERVER.entities.attempts()).hasSize(3);
    }

    @Test
    void a_lost_response_is_retried_with_the_same_key_and_nothing_is_applied_twice() {
        SERVER.entities.nextDeliveries(
                Delivery.EXECUTED_AND_UNKNOWN, Delivery.EXECUTED_AND_SILENT, Delivery.NOT_SERVED);

        var answer = deposit();

        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.body()).isEqualTo("{\"balance\":\"1\"}");
        assertThat(answer.headers().firstValue("Idempotency-Replayed")).contains("true");
        assertThat(SERVER.entities.attempts().stream()
                        .map(EntityCommand::idempotencyKey)
                        .distinct())
                .hasSize(1);
        assertThat(balance()).isEqualTo("{\"balance\":\"1\"}");
    }

    /** Control: without an idempotency key, the same retries are applied three times. */
    @Test
    void without_a_key_the_same_loss_would_be_applied_again() {
        SERVER.entities.nextDeliveries(Delivery.ANSWERED, Delivery.ANSWERED);
        deposit();
        var keyless = SERVER.entities.attempts().get(0).withKey("", false);
        SERVER.entities.ask(keyless);
        SERVER.entities.ask(keyless);

        assertThat(balance()).isEqualTo("{\"balance\":\"3\"}");
    }

    @Test
    void a_late_answer_of_an_abandoned_attempt_still_counts() {
        SERVER.entities.nextDeliveries(Delivery.HELD);
        SERVER.entities.from(Delivery.SILENT);

        var answer = CompletableFuture.supplyAsync(() -> deposit());
        await().until(() -> SERVER.entities.attempts().size() > 1);
        SERVER.entities.release();

        assertThat(answer.join().statusCode()).isEqualTo(200);
    }

    @Test
    void an_entity_that_is_unavailable_until_the_deadline_is_a_retryable_503() {
        SERVER.entities.from(Delivery.NOT_SERVED);

        var answer = deposit("Request-Timeout", "2", "Idempotency-Key", "k");

        assertThat(answer.statusCode()).isEqualTo(503);
        assertThat(answer.headers().firstValue("Retry-After")).contains("1");
        assertThat(answer.body()).contains("\"code\":\"not-serving\"", "\"retryable\":true", "\"key\":\"k\"");
        // Pauses of 5, 10 and 20 ms at least, and then of 25.
        assertThat(SERVER.entities.attempts()).hasSizeBetween(2, 85);
        assertThat(balance()).isEqualTo("{\"balance\":\"0\"}");
    }

    @Test
    void a_lost_answer_makes_the_outcome_unknown_until_a_retry_with_the_key() {
        SERVER.entities.nextDeliveries(Delivery.EXECUTED_AND_SILENT);
        SERVER.entities.from(Delivery.NOT_SERVED);

        var answer = deposit("Request-Timeout", "2");
        var key = answer.headers().firstValue("Idempotency-Key").orElseThrow();

        assertThat(answer.statusCode()).isEqualTo(504);
        assertThat(answer.body()).contains("\"code\":\"outcome-unknown\"", "\"retryable\":true", "\"key\":\"" + key);
        SERVER.entities.forgetAttempts();
        assertThat(deposit("Idempotency-Key", key).headers().firstValue("Idempotency-Replayed"))
                .contains("true");
        assertThat(balance()).isEqualTo("{\"balance\":\"1\"}");
    }

    @Test
    void an_unanswered_request_ends_at_the_deadline() {
        SERVER.entities.from(Delivery.SILENT);
        var before = System.nanoTime();

        var answer = deposit("Request-Timeout", "2");

        assertThat(answer.statusCode()).isEqualTo(504);
        assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThanOrEqualTo(Duration.ofMillis(1_990));
    }

    @Test
    void a_query_never_has_an_unknown_outcome() {
        SERVER.entities.from(Delivery.SILENT);

        var answer = SERVER.get(wallet, "Request-Timeout", "1.5");

        assertThat(answer.statusCode()).isEqualTo(503);
        assertThat(SERVER.entities.attempts()).hasSizeGreaterThan(1);
        assertThat(SERVER.entities.attempts().get(0).idempotencyKey()).isEmpty();
    }

    /** An {@code EntityClient} may block the calling thread before it responds. */
    @Test
    void a_query_that_blocks_its_thread_releases_its_permit() {
        SERVER.entities.nextDeliveries(Delivery.STUCK);

        var answer = CompletableFuture.supplyAsync(() -> SERVER.get(wallet));
        await().until(() -> SERVER.entities.attempts().size() == 2);
        await().until(() -> SERVER.api.figures().running(), Long.valueOf(0)::equals);
        assertThat(answer).isNotDone();
        SERVER.entities.release();

        assertThat(answer.join().statusCode()).isEqualTo(200);
    }

    @Test
    void a_failure_of_the_entity_client_is_an_unknown_outcome() {
        SERVER.entities.nextDeliveries(Delivery.CLIENT_THROWS, Delivery.CLIENT_FAILS);
        SERVER.entities.from(Delivery.NOT_SERVED);

        assertThat(deposit("Request-Timeout", "2").statusCode()).isEqualTo(504);
    }

    @Test
    void a_rejection_is_not_tried_again() {
        SERVER.post(wallet + "/refuse", "{\"code\":\"NOT_FOUND\"}");

        assertThat(SERVER.entities.attempts()).hasSize(1);
    }
}
