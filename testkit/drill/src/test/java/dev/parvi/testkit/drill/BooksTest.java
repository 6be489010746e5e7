package dev.parvi.testkit.drill;

import static dev.parvi.testkit.drill.Books.COMPLETED;
import static dev.parvi.testkit.drill.Books.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.drill.Books.Account;
import dev.parvi.testkit.history.History;
import dev.parvi.testkit.history.Judge;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Alice gets 140 and transfers 70 to Bob. */
class BooksTest {
    private static final Books.Order ORDER = new Books.Order("t", "alice", "bob", 70);
    private static final String TRANSFER = "transfer/t of 70 from alice to bob";

    @Test
    void a_completed_and_a_refused_transfer_pass() {
        assertThat(violations(account(140, -70), account(70), COMPLETED, COMPLETED))
                .isEmpty();
        assertThat(violations(account(140), account(), REFUSED, REFUSED)).isEmpty();
        assertThat(violations(account(140), account(), "", REFUSED)).isEmpty();
    }

    @Test
    void a_refused_transfer_that_takes_the_money_is_found() {
        assertThat(violations(account(140, -70), account(), REFUSED, REFUSED))
                .containsExactly(
                        "money: clients have paid in 140, but the accounts have 70",
                        "outcome: " + TRANSFER + " has ended with STATUS_REFUSED; withdrawals: 1, deposits: 0");
    }

    @Test
    void a_transfer_that_runs_twice_is_found_although_the_sum_is_right() {
        assertThat(violations(account(140, -70, -70), account(70, 70), COMPLETED, COMPLETED))
                .containsExactly(
                        "outcome: " + TRANSFER + " has ended with STATUS_COMPLETED; withdrawals: 2, deposits: 2");
    }

    @Test
    void a_deposit_that_nobody_paid_is_found() {
        assertThat(violations(account(140), account(70), COMPLETED, COMPLETED))
                .containsExactly(
                        "money: clients have paid in 140, but the accounts have 210",
                        "outcome: " + TRANSFER + " has ended with STATUS_COMPLETED; withdrawals: 0, deposits: 1");
    }

    @Test
    void an_end_that_differs_from_what_the_client_saw_is_found() {
        assertThat(violations(account(140, -70), account(70), REFUSED, COMPLETED))
                .containsExactly(
                        "outcome: " + TRANSFER + " has ended with STATUS_COMPLETED, but its client saw STATUS_REFUSED");
    }

    @Test
    void a_second_end_is_found() {
        assertThat(violations(account(140), account(), REFUSED, REFUSED, COMPLETED))
                .containsExactly("outcome: " + TRANSFER + " has several ends: [STATUS_REFUSED, STATUS_COMPLETED]");
    }

    @Test
    void a_transfer_without_an_end_is_found() {
        assertThat(violations(account(140), account(), "")).containsExactly("process: " + TRANSFER + " has not ended");
    }

    @Test
    void a_balance_that_differs_from_its_history_is_found() {
        assertThat(violations(new Account(0, List.of(140L)), account(), REFUSED, REFUSED))
                .contains("money: account/alice shows 0, but its history adds up to 140");
    }

    private static Account account(long... changes) {
        return new Account(
                LongStream.of(changes).sum(), LongStream.of(changes).boxed().toList());
    }

    private static List<String> violations(Account alice, Account bob, String seen, String... ends) {
        var transfer = new Books.Transfer(ORDER, seen, List.of(ends));
        var judge = Judge.of();
        for (var checker : new Books(140, List.of(transfer), Map.of("alice", alice, "bob", bob)).checkers())
            judge = judge.with(checker);
        return judge.judge(new History(), (entity, reader) -> 0).sentences();
    }
}
