package dev.parvi.scenarios.pockets;

import dev.parvi.entity.Settings;
import dev.parvi.process.ProcessContext;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.bank.WithdrawRequest;
import java.time.Duration;

/** Moves money like the sample {@code wire}. Its second release first takes a fee, which goes to the account {@code fee-ID}. */
public final class Giro extends GiroProcess {
    public static final String SECOND_RELEASE = "giro.second-release";
    private static final long LIMIT = 100_000;

    private final boolean isSecondRelease;

    public Giro(Settings settings) {
        this.isSecondRelease = settings.bool(SECOND_RELEASE, false);
    }

    @Override
    protected Nothing run(GiroRequest request, ProcessContext process) {
        if (isSecondRelease && process.isAfter("fee")) move(request.getFrom(), "fee-" + process.id(), 1, process);
        if (request.getAmount() > LIMIT
                && awaitApprove(process, Duration.ofDays(1)).isEmpty())
            throw new IllegalStateException("the test approves each large amount");
        move(request.getFrom(), request.getTo(), request.getAmount(), process);
        return Nothing.getDefaultInstance();
    }

    private static void move(String from, String to, long amount, ProcessContext process) {
        var accounts = AccountClient.blocking(process);
        var deposit = DepositRequest.newBuilder().setAmount(amount).build();
        accounts.withdraw(from, WithdrawRequest.newBuilder().setAmount(amount).build());
        process.onFailure(() -> accounts.deposit(from, deposit));
        accounts.deposit(to, deposit);
        process.onFailure(() -> accounts.withdraw(
                to, WithdrawRequest.newBuilder().setAmount(amount).build()));
    }
}
