package dev.parvi.samples.transfers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.samples.bank.Account;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.AccountState;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.testkit.Simulation;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
final class TransferSimulationTest {
    private static final List<String> ACCOUNTS = List.of("alice", "bob");

    @Test
    void money_is_conserved_and_each_transfer_ends() {
        Simulation.of(new Account(), new Transfer())
                .with(new TransferSteps())
                .setUp(client -> AccountClient.of(client).deposit("alice", deposit(100)))
                .clients((client, random) -> TransferClient.of(client).start("t" + random.nextInt(9), transfer(random)))
                .invariant(world -> assertThat(total(world)).isEqualTo(100))
                .invariant(world -> assertThat(world.states(Transfer.TYPE).values())
                        .extracting(TransferState::getStatus)
                        .isSubsetOf(Status.STATUS_COMPLETED, Status.STATUS_REFUSED))
                .run(500);
    }

    private static long total(Simulation.World world) {
        return world.states(Account.TYPE).values().stream()
                .mapToLong(AccountState::getBalance)
                .sum();
    }

    private static DepositRequest deposit(long amount) {
        return DepositRequest.newBuilder().setAmount(amount).build();
    }

    /** Many are refused, and would succeed if they were decided again later. */
    private static StartRequest transfer(RandomGenerator random) {
        var from = random.nextInt(2);
        return StartRequest.newBuilder()
                .setFrom(ACCOUNTS.get(from))
                .setTo(ACCOUNTS.get(1 - from))
                .setAmount(random.nextInt(20, 90))
                .build();
    }
}
