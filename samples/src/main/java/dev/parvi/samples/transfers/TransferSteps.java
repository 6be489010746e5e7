package dev.parvi.samples.transfers;

import dev.parvi.entity.EventContext;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.bank.WithdrawRequest;
import java.util.concurrent.CompletableFuture;

/** Moves the money of a transfer: takes it from one account, then adds it to the other. */
public final class TransferSteps extends TransferConsumer {
    @Override
    protected void started(Started event, EventContext context) {
        var request = event.getRequest();
        var withdrawal = WithdrawRequest.newBuilder().setAmount(request.getAmount());
        context.await(AccountClient.of(context)
                .withdraw(request.getFrom(), withdrawal.build())
                .handle((balance, rejection) -> rejection == null ? Status.STATUS_WITHDRAWN : Status.STATUS_REFUSED)
                .thenCompose(status -> report(status, context)));
    }

    @Override
    protected void withdrawn(Withdrawn event, EventContext context) {
        var request = event.getRequest();
        var deposit = DepositRequest.newBuilder().setAmount(request.getAmount());
        context.await(AccountClient.of(context)
                .deposit(request.getTo(), deposit.build())
                .thenCompose(balance -> report(Status.STATUS_COMPLETED, context)));
    }

    private static CompletableFuture<Progress> report(Status status, EventContext context) {
        return TransferClient.of(context)
                .report(
                        context.id(),
                        ReportRequest.newBuilder().setStatus(status).build());
    }
}
