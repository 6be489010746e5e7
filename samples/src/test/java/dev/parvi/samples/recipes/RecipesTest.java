package dev.parvi.samples.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.samples.bank.Account;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.bank.GetRequest;
import dev.parvi.samples.bank.WithdrawRequest;
import dev.parvi.samples.wires.Wire;
import dev.parvi.samples.wires.WireClient;
import dev.parvi.samples.wires.WireRequest;
import dev.parvi.samples.wires.WireResult;
import dev.parvi.testkit.EntityScenario;
import dev.parvi.testkit.InMemoryEntities;
import java.time.Clock;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The recipes of the manual that no sample shows. */
@NullMarked
final class RecipesTest {
    private static final GetRequest GET = GetRequest.getDefaultInstance();

    private final InMemoryEntities client = InMemoryEntities.of(Clock.systemUTC(), new Account())
            .with(new Wire())
            .failingOnUnsettled();
    private final AccountClient accounts = AccountClient.of(client);

    @Test
    void a_caller_waits_for_a_process_or_for_a_state() {
        deposit("ann", 100);
        var request = WireRequest.newBuilder()
                .setFrom("ann")
                .setTo("bob")
                .setAmount(30)
                .build();

        var paid = accounts.getUntil("bob", GET, account -> account.getBalance() >= 30);
        var result = WireClient.of(client).run("w1", request);

        assertThat(result.join().getOutcome()).isEqualTo(WireResult.Outcome.COMPLETED);
        assertThat(paid.join().getBalance()).isEqualTo(30);
    }

    @Test
    void a_repair_that_runs_twice_corrects_each_event_once() {
        deposit("ann", 500);
        deposit("ann", 500);
        var mistakes = List.of(new Mistake("ann", 1, 450), new Mistake("ann", 2, 450));

        repair(mistakes);
        deposit("ann", 1_000);
        repair(mistakes);

        assertThat(accounts.get("ann", GET).join().getBalance()).isEqualTo(1_100);
    }

    @Test
    void events_with_the_former_field_keep_their_meaning() {
        var old = PriceEvent.newBuilder()
                .setChanged(Changed.newBuilder().setEuros(3))
                .build();

        EntityScenario.of(new Price())
                .given(old)
                .thenState(cents(300))
                .when("Change", cents(250))
                .thenState(cents(250));
    }

    private void repair(List<Mistake> mistakes) {
        for (var mistake : mistakes) {
            var excess =
                    WithdrawRequest.newBuilder().setAmount(mistake.excess()).build();
            accounts.withKey("repair-" + mistake.revision())
                    .withdraw(mistake.account(), excess)
                    .join();
        }
    }

    private void deposit(String account, long amount) {
        accounts.deposit(account, DepositRequest.newBuilder().setAmount(amount).build())
                .join();
    }

    private static PriceTag cents(long cents) {
        return PriceTag.newBuilder().setCents(cents).build();
    }

    private record Mistake(String account, long revision, long excess) {}

    private static final class Price extends PriceEntity {
        @Override
        protected Effect<PriceTag> change(PriceTag state, PriceTag command, CommandContext context) {
            return persist(changed(0, command.getCents())).thenReply(next -> next);
        }

        @Override
        protected PriceTag changed(PriceTag state, Changed event) {
            return cents(event.getCents() + 100L * event.getEuros());
        }
    }
}
