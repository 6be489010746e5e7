package dev.parvi.testkit.drill;

import dev.parvi.testkit.history.Checker;
import dev.parvi.testkit.history.Journal;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * What clients read about the {@link Transfers} of a drill, with the rules of a bank. The checks know nothing about consumers, keys or
 * stores, so they also find faults that the drill's other checks share with the nodes.
 *
 * @param paidIn the sum of the clients' acknowledged deposits
 * @param accounts all payers and payees, by id
 */
record Books(long paidIn, List<Transfer> transfers, Map<String, Account> accounts) {
    static final String COMPLETED = "STATUS_COMPLETED";
    static final String REFUSED = "STATUS_REFUSED";

    List<Checker> checkers() {
        return List.of(
                new Rule("money", this::checkMoney),
                new Rule("outcome", this::checkOutcomes),
                new Rule("process", this::checkEnds));
    }

    private void checkMoney(Consumer<String> onViolation) {
        var total = accounts.values().stream().mapToLong(Account::balance).sum();
        if (total != paidIn) onViolation.accept("clients have paid in " + paidIn + ", but the accounts have " + total);
        accounts.forEach((id, account) -> {
            var sum = account.changes().stream().mapToLong(Long::longValue).sum();
            if (sum != account.balance())
                onViolation.accept(
                        "account/" + id + " shows " + account.balance() + ", but its history adds up to " + sum);
        });
    }

    private void checkOutcomes(Consumer<String> onViolation) {
        for (var transfer : transfers) {
            if (transfer.ends().isEmpty()) continue;
            var order = transfer.order();
            var end = transfer.ends().get(0);
            if (transfer.ends().size() > 1) onViolation.accept(order + " has several ends: " + transfer.ends());
            if (!transfer.seen().isEmpty() && !transfer.seen().equals(end))
                onViolation.accept(order + " has ended with " + end + ", but its client saw " + transfer.seen());
            var expected = end.equals(COMPLETED) ? 1 : 0;
            var withdrawals = count(order.payer(), -order.amount());
            var deposits = count(order.payee(), order.amount());
            if (withdrawals != expected || deposits != expected)
                onViolation.accept(
                        order + " has ended with " + end + "; withdrawals: " + withdrawals + ", deposits: " + deposits);
        }
    }

    private int count(String account, long change) {
        return Collections.frequency(
                accounts.getOrDefault(account, Account.EMPTY).changes(), change);
    }

    private void checkEnds(Consumer<String> onViolation) {
        for (var transfer : transfers)
            if (transfer.ends().isEmpty()) onViolation.accept(transfer.order() + " has not ended");
    }

    /** Returns a sentence with the number of transfers. */
    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "of %,d transfers, %,d were completed and %,d refused; clients paid in %,d",
                transfers.size(),
                endedWith(COMPLETED),
                endedWith(REFUSED),
                paidIn);
    }

    private long endedWith(String status) {
        return transfers.stream().filter(each -> each.ends().contains(status)).count();
    }

    /**
     * The request of a transfer.
     *
     * @param amount differs from that of all other transfers, and so identifies its events in the histories of accounts
     */
    record Order(String id, String payer, String payee, long amount) {
        /** Returns whether the process {@code wire} moves the money, and not the entity {@code transfer} with its consumer. */
        boolean isWire() {
            return amount % 3 == 0;
        }

        String entity() {
            return (isWire() ? "wire/" : "transfer/") + id;
        }

        @Override
        public String toString() {
            return entity() + " of " + amount + " from " + payer + " to " + payee;
        }
    }

    /**
     * A transfer whose start was acknowledged.
     *
     * @param seen the final status that its client saw during the drill, or an empty string
     * @param ends the final statuses in its history
     */
    record Transfer(Order order, String seen, List<String> ends) {}

    /**
     * @param changes the amounts in its history; withdrawals are negative
     */
    record Account(long balance, List<Long> changes) {
        static final Account EMPTY = new Account(0, List.of());
    }

    private record Rule(String name, Consumer<Consumer<String>> rule) implements Checker {
        @Override
        public void checkAll(Journal journal, Consumer<String> onViolation) {
            rule.accept(onViolation);
        }
    }
}
