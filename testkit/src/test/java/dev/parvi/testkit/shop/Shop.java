package dev.parvi.testkit.shop;

import dev.parvi.entity.EntityClient;
import dev.parvi.testkit.Simulation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** The clients and the invariant of the shop. */
public final class Shop {
    static final String PRICE = "price";

    private Shop() {}

    /** Returns a simulation without consumers. */
    public static Simulation simulation() {
        return Simulation.of(new Wallet(), new Order())
                .setUp(client -> WalletClient.of(client).credit("a", money("", "", 10)))
                .clients(Shop::act)
                .invariant(Shop::check);
    }

    static void act(EntityClient client, RandomGenerator random) {
        var orders = OrderClient.of(client);
        var order = "o" + random.nextInt(3);
        var wallet = random.nextBoolean() ? "a" : "b";
        var voucher = Voucher.newBuilder()
                .setWallet(wallet)
                .setSeconds(random.nextInt(1, random.nextBoolean() ? 5 : 30))
                .build();
        var payment = Payment.newBuilder()
                .setFrom(wallet)
                .setTo(random.nextBoolean() ? "a" : "b")
                .setAmount(random.nextInt(4, 13))
                .build();
        switch (random.nextInt(12)) {
            case 0, 1, 2, 3 -> orders.place(order, payment);
            case 4 -> orders.place(order, payment).thenRun(() -> orders.delete(order));
            case 5, 6 -> creditAndGet(client, wallet);
            case 7 -> orders.promise(order, voucher);
            case 8 -> orders.promise(order, voucher).thenRun(() -> orders.revoke(order, voucher));
            case 9 -> orders.revoke(order, voucher);
            case 10 -> orders.delete(order);
            default -> WalletClient.of(client).delete(wallet);
        }
    }

    private static CompletableFuture<WalletState> creditAndGet(EntityClient client, String wallet) {
        var wallets = WalletClient.of(client);
        return wallets.credit(wallet, money("", "", 10))
                .thenCompose(paid -> wallets.get(wallet, GetWallet.getDefaultInstance()));
    }

    /** An action that changes and queries one wallet in turn, so that more seeds query a node that has lost it. */
    public static void query(EntityClient client, RandomGenerator random) {
        var unused = creditAndGet(client, "a").thenCompose(state -> creditAndGet(client, "a"));
    }

    /** The same with charges in place of queries. They are too high, and get a rejection or a reply without events. */
    public static void overdraw(EntityClient client, RandomGenerator random) {
        var wallets = WalletClient.of(client);
        var charge = money("", "", 1_000 + random.nextInt(2));
        var unused = wallets.credit("a", money("", "", 10)).thenCompose(paid -> wallets.charge("a", charge));
    }

    /** An action that places or deletes an order, so that more backups have a deletion after one of their cuts. */
    public static void close(EntityClient client, RandomGenerator random) {
        var orders = OrderClient.of(client);
        if (random.nextBoolean()) orders.delete("o" + random.nextInt(2));
        else
            orders.place(
                    "o" + random.nextInt(2),
                    Payment.newBuilder().setFrom("a").setTo("b").setAmount(4).build());
    }

    /** An action that only concerns timers, so that more seeds cancel one at the last moment. */
    public static void promise(EntityClient client, RandomGenerator random) {
        var orders = OrderClient.of(client);
        var order = "o" + random.nextInt(2);
        var voucher = Voucher.newBuilder()
                .setWallet("a")
                .setSeconds(random.nextInt(1, 8))
                .build();
        switch (random.nextInt(8)) {
            case 0, 1, 2 -> orders.promise(order, voucher);
            case 3, 4 -> orders.promise(order, voucher).thenRun(() -> orders.revoke(order, voucher));
            case 5 ->
                orders.promise(order, voucher)
                        .thenRun(() -> orders.place(
                                order,
                                Payment.newBuilder()
                                        .setFrom("a")
                                        .setTo("b")
                                        .setAmount(4)
                                        .build()))
                        .thenRun(() -> WalletClient.of(client).delete(random.nextBoolean() ? "a" : "b"));
            default -> orders.revoke(order, voucher);
        }
    }

    /** An action that keeps one wallet at the limit, so that more seeds have owners that decide a charge differently. */
    public static void compete(EntityClient client, RandomGenerator random) {
        for (var n = 0; n < 3; n++) {
            var payment =
                    Payment.newBuilder().setFrom("a").setTo("b").setAmount(10).build();
            OrderClient.of(client).place("o" + random.nextInt(50), payment);
        }
        WalletClient.of(client).credit("a", money("", "", 10));
    }

    /** Money is conserved, and each order ends and knows its result. If an operator has stepped in, still no command is executed twice. */
    static void check(Simulation.World world) {
        var charged = new HashMap<String, Long>();
        var credited = new HashMap<String, Long>();
        world.events(WalletEntity.TYPE).forEach((wallet, events) -> {
            var seen = new HashSet<WalletEvent>();
            for (var event : events) {
                var money = event.hasCharged()
                        ? event.getCharged().getMoney()
                        : event.getCredited().getMoney();
                if (!money.getOrder().isEmpty() && !seen.add(event))
                    throw new AssertionError(
                            wallet + " has the " + money.getReason() + " of " + money.getOrder() + " twice");
                if (money.getReason().equals(PRICE))
                    (event.hasCharged() ? charged : credited).merge(money.getOrder(), money.getAmount(), Long::sum);
            }
        });
        var states = world.states(OrderEntity.TYPE);
        for (var order : world.events(OrderEntity.TYPE).keySet()) {
            if (world.isResolved(OrderEntity.TYPE, order)) continue;
            if (!Objects.equals(charged.get(order), credited.get(order)))
                throw new AssertionError("money is not conserved: " + order + " took " + charged.get(order)
                        + " and paid " + credited.get(order));
            var state = states.getOrDefault(order, OrderState.getDefaultInstance());
            if (state.hasPayment()
                    && (!state.hasReceipt() || state.getReceipt().getPaid() != charged.containsKey(order)))
                throw new AssertionError(order + " does not know whether it is paid");
        }
    }

    public static Money money(String order, String reason, long amount) {
        return Money.newBuilder()
                .setOrder(order)
                .setReason(reason)
                .setAmount(amount)
                .build();
    }

    static Receipt receipt(boolean isPaid) {
        return Receipt.newBuilder().setPaid(isPaid).build();
    }
}
