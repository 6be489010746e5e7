package dev.parvi.samples.wires;

import static dev.parvi.samples.wires.WireResult.Outcome.COMPLETED;
import static dev.parvi.samples.wires.WireResult.Outcome.EXPIRED;

import dev.parvi.process.ProcessContext;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.bank.WithdrawRequest;
import java.time.Duration;

/** Moves money from one account to another, as one function. */
public final class Wire extends WireProcess {
    private static final long LIMIT = 100_000;

    @Override
    protected WireResult run(WireRequest request, ProcessContext process) {
        if (request.getAmount() > LIMIT
                && awaitApprove(process, Duration.ofDays(1)).isEmpty()) return result(EXPIRED);
        var accounts = AccountClient.blocking(process);
        var withdrawal = WithdrawRequest.newBuilder().setAmount(request.getAmount());
        var deposit = DepositRequest.newBuilder().setAmount(request.getAmount());
        accounts.withdraw(request.getFrom(), withdrawal.build());
        process.onFailure(() -> accounts.deposit(request.getFrom(), deposit.build()));
        accounts.deposit(request.getTo(), deposit.build());
        return result(COMPLETED);
    }

    private static WireResult result(WireResult.Outcome outcome) {
        return WireResult.newBuilder().setOutcome(outcome).build();
    }
}
