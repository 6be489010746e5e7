package dev.parvi.core.outcomes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.outcomes.RetryPolicy.Verdict;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.LedgerCommands;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OutcomeKinds;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RetryPolicyTest {
    private static final EntityCommand OF_CLIENT = LedgerCommands.command("a", "Add", 1, "k");
    private static final EntityCommand OF_CONSUMER = OF_CLIENT.withOrigin(Origin.ofEvent("steps", 1, "ledger/b"));
    private static final EntityCommand OF_CONNECTOR = OF_CLIENT.withOrigin(Origin.ofRecord("kafka/t/0/7/1"));

    @ParameterizedTest
    @CsvSource(textBlock = """
            # code,              consumer, connector, an earlier attempt of a client may still run
            INVALID_ARGUMENT,    FINAL,    FINAL,     true
            OUT_OF_RANGE,        FINAL,    FINAL,     true
            NOT_FOUND,           FINAL,    FINAL,     true
            ALREADY_EXISTS,      FINAL,    FINAL,     true
            FAILED_PRECONDITION, FINAL,    FINAL,     true
            PERMISSION_DENIED,   FINAL,    FINAL,     true
            RESOURCE_EXHAUSTED,  FINAL,    FINAL,     true
            REVISION_MISMATCH,   FINAL,    FINAL,     true
            KEY_REUSED,          FAILED,   FAILED,    false
            UNIMPLEMENTED,       RETRY,    RETRY,     true
            ENTITY_FAILED,       FAILED,   FINAL,     true
            QUARANTINED,         FAILED,   FAILED,    true
            DELETED,             FINAL,    FINAL,     false
            """)
    void a_rejection_means_this_for_each_sender(
            Rejection.Code code, Verdict consumer, Verdict connector, boolean mayBeOvertaken) {
        var rejection = Rejection.of(code, "no");

        assertThat(RetryPolicy.of(OF_CONSUMER, rejection)).isEqualTo(consumer);
        assertThat(RetryPolicy.of(OF_CONNECTOR, rejection)).isEqualTo(connector);
        assertThat(RetryPolicy.of(OF_CLIENT.withOrigin(Origin.ofWebhook("d")), rejection))
                .isEqualTo(consumer);
        assertThat(RetryPolicy.mayBeOvertaken(OF_CLIENT, rejection)).isEqualTo(mayBeOvertaken);
    }

    @Test
    void a_command_without_an_answer_of_its_entity_is_sent_again() {
        assertThat(RetryPolicy.of(OF_CONSUMER, new NotServing("moving"))).isEqualTo(Verdict.RETRY);
        assertThat(RetryPolicy.of(OF_CONNECTOR, new OutcomeUnknown("late"))).isEqualTo(Verdict.RETRY);
    }

    @Test
    void a_request_that_is_too_long_for_the_network_has_no_outcome() {
        assertThat(RetryPolicy.of(OF_CONSUMER, OutcomeKinds.REQUEST_TOO_LONG)).isEqualTo(Verdict.FAILED);
    }

    @Test
    void the_rejection_of_an_entity_is_final_whatever_its_text() {
        var ofEntity = Rejection.of(Rejection.Code.INVALID_ARGUMENT, OutcomeKinds.REQUEST_TOO_LONG.message());
        assertThat(RetryPolicy.of(OF_CONSUMER, ofEntity)).isEqualTo(Verdict.FINAL);
    }

    @Test
    void pauses_double_up_to_their_limit() {
        assertThat(IntStream.of(1, 2, 3, 7, Integer.MAX_VALUE).mapToObj(RetryPolicy::pause))
                .map(Duration::toMillis)
                .containsExactly(50L, 100L, 200L, 2_000L, 2_000L);
    }
}
