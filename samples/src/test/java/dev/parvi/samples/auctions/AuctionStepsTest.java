package dev.parvi.samples.auctions;

import static dev.parvi.entity.Rejection.Code.FAILED_PRECONDITION;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.entity.EventContext;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.bank.WithdrawRequest;
import dev.parvi.testkit.ConsumerScenario;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AuctionStepsTest {
    private static final Instant NOON = Instant.parse("2026-07-01T12:00:00Z");
    private static final WithdrawRequest PRICE =
            WithdrawRequest.newBuilder().setAmount(20).build();
    private static final DepositRequest PAID =
            DepositRequest.newBuilder().setAmount(20).build();

    private final ConsumerScenario<AuctionEvent> steps =
            ConsumerScenario.of(new AuctionSteps(), "vase").at(NOON);
    private final AuctionEvent sold = AuctionEvent.newBuilder()
            .setSold(Sold.newBuilder()
                    .setSale(Sale.newBuilder().setSeller("sue").setWinner("ann").setPrice(20)))
            .build();

    @Test
    void the_winner_pays_the_seller() {
        steps.when(sold)
                .thenSent(
                        client -> AccountClient.of(client).withdraw("ann", PRICE),
                        client -> AuctionClient.of(client).settle("vase", SettleRequest.getDefaultInstance()),
                        client -> AccountClient.of(client).deposit("sue", PAID))
                .thenNothingScheduled();
    }

    @Test
    void a_winner_without_money_is_reminded() {
        steps.rejecting("Withdraw", FAILED_PRECONDITION)
                .when(sold)
                .thenSent(client -> AccountClient.of(client).withdraw("ann", PRICE))
                .thenScheduled(
                        NOON.plus(Duration.ofHours(6)),
                        client -> AuctionClient.of(client).remind("vase", RemindRequest.getDefaultInstance()));
    }

    @Test
    void the_winner_gets_the_money_back_if_the_seller_has_cancelled() {
        steps.rejecting("Settle", FAILED_PRECONDITION)
                .when(sold)
                .thenSent(
                        client -> AccountClient.of(client).withdraw("ann", PRICE),
                        client -> AuctionClient.of(client).settle("vase", SettleRequest.getDefaultInstance()),
                        client -> AccountClient.of(client).deposit("ann", PAID));
    }

    @ParameterizedTest
    @ValueSource(strings = {"61 * * * *", "0 0 31 2 *"})
    void a_wrong_schedule_fails_the_test_of_its_consumer(String cron) {
        var wrong = new AuctionConsumer() {
            @Override
            public String name() {
                return "wrong";
            }

            @Override
            protected void sold(Sold event, EventContext context) {
                var unused = AccountClient.of(context.every(cron, ZoneOffset.UTC, "fee"))
                        .withdraw("ann", PRICE);
            }
        };
        assertThatThrownBy(() -> ConsumerScenario.of(wrong, "vase").when(sold)).hasMessageContaining("cron expression");
    }

    @Test
    void a_wrong_expectation_fails_with_both_lists() {
        assertThatThrownBy(() -> steps.when(sold).thenSent())
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("expected: none")
                .hasMessageContaining("account/ann Withdraw WithdrawRequest { amount: 20 }");
    }
}
