package dev.parvi.testkit.shop;

import dev.parvi.entity.EventContext;
import java.util.concurrent.CompletableFuture;

/** Charges the payer and credits the payee, or the shop if the payee is deleted. Schedules vouchers, which a payment cancels. */
public class OrderSteps extends OrderConsumer {
    @Override
    public String name() {
        return "steps";
    }

    @Override
    protected void placed(Placed event, EventContext context) {
        var payment = event.getPayment();
        if (payment.getAmount() % 3 == 0) thank(payment, context);
        context.await(charge(payment, context)
                .thenCompose(isPaid ->
                        isPaid ? passOn(payment, context) : CompletableFuture.completedFuture(Shop.receipt(false)))
                .thenAccept(receipt -> {
                    if (receipt.getPaid()) context.cancel("voucher");
                    OrderClient.of(context).report(context.id(), receipt);
                }));
    }

    void thank(Payment payment, EventContext context) {
        WalletClient.of(context.at(context.time().plusSeconds(2)))
                .credit(payment.getFrom(), Shop.money(context.id(), "thanks", 1));
    }

    CompletableFuture<Boolean> charge(Payment payment, EventContext context) {
        return WalletClient.of(context)
                .charge(payment.getFrom(), Shop.money(context.id(), Shop.PRICE, payment.getAmount()))
                .handle((receipt, rejection) -> receipt != null && receipt.getPaid());
    }

    CompletableFuture<Receipt> passOn(Payment payment, EventContext context) {
        var price = Shop.money(context.id(), Shop.PRICE, payment.getAmount());
        var wallets = WalletClient.of(context);
        return wallets.credit(payment.getTo(), price)
                .exceptionallyCompose(deleted -> wallets.credit("shop", price))
                .thenApply(any -> Shop.receipt(true));
    }

    @Override
    protected void promised(Promised event, EventContext context) {
        var later = context.at(context.time().plusSeconds(event.getVoucher().getSeconds()), "voucher");
        WalletClient.of(later)
                .credit(event.getVoucher().getWallet(), Shop.money(context.id(), "voucher " + context.revision(), 5));
    }

    @Override
    protected void revoked(Revoked event, EventContext context) {
        context.cancel("voucher");
    }

    /** The next release. It sends and schedules further commands first, which shifts the keys, and pays amounts above 8 into another wallet. */
    public static final class Changed extends OrderSteps {
        @Override
        void thank(Payment payment, EventContext context) {
            WalletClient.of(context.at(context.time().plusSeconds(1)))
                    .credit(payment.getFrom(), Shop.money(context.id(), "welcome", 1));
            super.thank(payment, context);
        }

        @Override
        CompletableFuture<Receipt> passOn(Payment payment, EventContext context) {
            if (payment.getAmount() > 8)
                return super.passOn(payment.toBuilder().setTo("savings").build(), context);
            WalletClient.of(context).credit(payment.getTo(), Shop.money(context.id(), "bonus", 1));
            return super.passOn(payment, context);
        }
    }

    /** The same steps under another name. */
    public static final class Renamed extends OrderSteps {
        @Override
        public String name() {
            return "payments";
        }
    }

    /** The same steps in code that blocks. */
    public static final class Blocking extends OrderSteps {
        @Override
        protected void placed(Placed event, EventContext context) {
            var isPaid = charge(event.getPayment(), context).join();
            OrderClient.of(context)
                    .report(
                            context.id(),
                            isPaid ? passOn(event.getPayment(), context).join() : Shop.receipt(false));
        }
    }
}
