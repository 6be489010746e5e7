package dev.parvi.samples.wires;

import static dev.parvi.samples.wires.WireResult.Outcome.COMPLETED;
import static dev.parvi.samples.wires.WireResult.Outcome.EXPIRED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.entity.Rejection;
import dev.parvi.process.journal.Calls;
import dev.parvi.samples.bank.Account;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.bank.GetRequest;
import dev.parvi.testkit.InMemoryEntities;
import java.time.Clock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class WireTest {
    private final InMemoryEntities entities = InMemoryEntities.of(Clock.systemUTC(), new Account())
            .with(new Wire())
            .failingOnUnsettled();

    @Test
    void a_large_amount_waits_a_day_for_its_approval() {
        deposit("ann", 500_000);
        var wires = WireClient.blocking(entities);
        wires.start("w1", wire("ann", "bob", 200_000));
        wires.start("w2", wire("ann", "bob", 200_000));

        wires.approve("w1", Approval.getDefaultInstance());
        entities.advance(Duration.ofDays(2));

        assertThat(wires.run("w1", wire("ann", "bob", 200_000)).getOutcome()).isEqualTo(COMPLETED);
        assertThat(wires.run("w2", wire("ann", "bob", 200_000)).getOutcome()).isEqualTo(EXPIRED);
        assertThat(balance("bob")).isEqualTo(200_000);
    }

    @Test
    void money_that_the_receiver_rejects_is_returned() {
        deposit("ann", 100);
        deposit("full", Long.MAX_VALUE);

        assertThatThrownBy(() -> WireClient.blocking(entities).run("w1", wire("ann", "full", 70)))
                .isInstanceOf(Rejection.class);
        assertThat(balance("ann")).isEqualTo(100);
    }

    @Test
    void no_late_attempt_can_start_a_process_that_exists() {
        var run = Calls.own(new Wire().type(), "w1", "Run", wire("ann", "bob", 1));

        assertThat(RetryPolicy.mayBeOvertaken(run, Rejection.of(Rejection.Code.ALREADY_EXISTS, "another request")))
                .isFalse();
        assertThat(RetryPolicy.mayBeOvertaken(run, Rejection.of(Rejection.Code.REVISION_MISMATCH, "another revision")))
                .isTrue();
    }

    static WireRequest wire(String from, String to, long amount) {
        return WireRequest.newBuilder()
                .setFrom(from)
                .setTo(to)
                .setAmount(amount)
                .build();
    }

    private void deposit(String account, long amount) {
        AccountClient.blocking(entities)
                .deposit(account, DepositRequest.newBuilder().setAmount(amount).build());
    }

    private long balance(String account) {
        return AccountClient.blocking(entities)
                .get(account, GetRequest.getDefaultInstance())
                .getBalance();
    }
}
