package dev.parvi.samples.billing;

import static dev.parvi.samples.billing.BillingService.NOTHING;
import static dev.parvi.samples.billing.BillingService.START;
import static dev.parvi.samples.billing.BillingService.card;
import static dev.parvi.samples.billing.BillingService.choice;
import static dev.parvi.samples.billing.BillingService.contract;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.samples.billing.Customer.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the sample with {@link Customer} after each of many random actions and restores. {@code -Dbilling.seeds=1000} runs more of them. */
@Tag("unit")
final class BillingModelTest {
    private static final int ROUNDS = 16;

    /** No retry of the sample waits a multiple of this time. So none falls on an action, and the model can ignore the minutes that a charge takes. */
    private static final long TICK_HOURS = 7;

    private static final List<Integer> GAPS_IN_TICKS = List.of(1, 1, 5, 10, 11, 50, 103, 210);

    private final FakeProvider provider = new FakeProvider();
    private final List<String> outcomes = new ArrayList<>();
    private final List<Entry> history = new ArrayList<>();
    private final List<String> trace = new ArrayList<>();
    private BillingService service = new BillingService(provider);
    private Customer model = new Customer(outcomes);
    private long now;

    private record Entry(long hour, Action action) {}

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("billing.seeds", 24));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void a_customer_pays_and_is_billed_what_the_model_says(long seed) {
        var random = new SplittableRandom(seed);
        subscribe();
        for (var round = 0; round < ROUNDS && !model.hasEnded(); round++) {
            var action = nextAction(random);
            // An early Stop would leave little to compare.
            if (action == Action.STOP && round < ROUNDS - 3) action = Action.RESUME;
            act(action, GAPS_IN_TICKS.get(random.nextInt(GAPS_IN_TICKS.size())));
            if (random.nextInt(8) == 0) restore(Math.max(0, history.size() - random.nextInt(1, 6)));
        }
    }

    /** Every third action leads on to another stage. Otherwise few seeds would pause during dunning and then pay. */
    private Action nextAction(SplittableRandom random) {
        if (random.nextInt(3) > 0) return Action.values()[random.nextInt(Action.values().length)];
        return switch (model.stage()) {
            case ACTIVE -> Action.BAD_CARD;
            case DUNNING -> Action.PAUSE;
            default -> random.nextBoolean() ? Action.GOOD_CARD : Action.RESUME;
        };
    }

    private void subscribe() {
        service.subscriptions.start("ann", contract("good"));
        model.act(Action.WAIT, 0);
    }

    private void act(Action action, int ticksLater) {
        now += ticksLater * TICK_HOURS;
        var entry = new Entry(now, model.hasEnded() ? Action.WAIT : action);
        history.add(entry);
        trace.add(entry.action() + " at " + now);
        apply(entry);
        compare();
    }

    /** Builds the store again up to the cut, and repeats the lost signals at the present time. The provider forgets nothing. */
    private void restore(int cut) {
        var lost = List.copyOf(history.subList(cut, history.size()));
        history.removeAll(lost);
        trace.add("a restore loses " + lost.size());
        service = new BillingService(provider);
        model = new Customer(outcomes);
        subscribe();
        history.forEach(this::apply);
        for (var entry : lost) if (entry.action() != Action.WAIT) act(entry.action(), 1);
        act(Action.WAIT, 1);
    }

    private void apply(Entry entry) {
        service.skipTo(Duration.ofHours(entry.hour()));
        var subscriptions = service.subscriptions;
        switch (entry.action()) {
            case GOOD_CARD -> subscriptions.replaceCard("ann", card("good"));
            case BAD_CARD -> subscriptions.replaceCard("ann", card("bad"));
            case UNANSWERED_CARD -> subscriptions.replaceCard("ann", card("unanswered"));
            case BASIC -> subscriptions.upgrade("ann", choice("basic", 1_000));
            case PRO -> subscriptions.upgrade("ann", choice("pro", 2_000));
            case PAUSE -> subscriptions.pause("ann", NOTHING);
            case RESUME -> subscriptions.resume("ann", NOTHING);
            case WEBHOOK -> subscriptions.settle("ann", NOTHING);
            case STOP -> subscriptions.stop("ann", NOTHING);
            case WAIT -> {}
        }
        service.entities.advance(Duration.ofMinutes(10));
        model.act(entry.action(), entry.hour());
    }

    private void compare() {
        assertThat(provider.ledger()).as("payments after %s", trace).isEqualTo(model.payments());
        assertThat(service.invoices())
                .as("invoices after %s", trace)
                .containsExactlyInAnyOrderElementsOf(model.invoices);
        var standing = service.standing("ann");
        assertThat(standing.getStage()).as("stage after %s", trace).isEqualTo(model.stage());
        if (!model.isBilled()) return;
        var nextCharge = Duration.between(START, Contracts.instant(standing.getNextCharge()));
        assertThat(nextCharge.toHours()).as("next charge after %s", trace).isEqualTo(model.nextCharge());
    }
}
