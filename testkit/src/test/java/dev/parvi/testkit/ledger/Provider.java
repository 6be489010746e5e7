package dev.parvi.testkit.ledger;

import dev.parvi.entity.Rejection;
import dev.parvi.entity.RetryAfter;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.StepOutcome;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The payment provider of one seed. It honours keys, and no restore changes its ledger. The seed fails unless items and keys match one to one. */
final class Provider {
    private final EventLoop loop;
    private final Runnable onRequest;
    private final Map<String, String> keys = new HashMap<>();
    private final Map<String, String> items = new HashMap<>();
    private final Set<String> charged = new TreeSet<>();
    private final Set<String> closed = new HashSet<>();
    private final Map<String, String> refundKeys = new HashMap<>();
    private final Set<String> askedSinceRestore = new HashSet<>();
    private boolean refusesRefunds;

    /** How the requests for a charge end. */
    enum Card {
        GOOD,
        /** Some answers are lost, and some requests are asked to wait. */
        FLAKY,
        DECLINED,
        REJECTED,
        /** The first answer is lost, and the step gives up in its next attempt. That is no refusal. */
        ABANDONED,
        /** All answers are lost. */
        SILENT,
        /** The requests time out, and arrive later or never. */
        LATE
    }

    Provider(EventLoop loop, Runnable onRequest) {
        this.loop = loop;
        this.onRequest = onRequest;
    }

    /** Returns the item as a receipt. */
    String charge(String key, String item, Card card) throws IOException {
        receive(key, item);
        if (card == Card.REJECTED) throw Rejection.of(Rejection.Code.FAILED_PRECONDITION, "the card is rejected");
        if (card == Card.DECLINED || closed.contains(item) && !stands(item))
            throw new StepFailed("the charge is declined");
        if (card == Card.FLAKY && loop.chance(20)) throw new RetryAfter(Duration.ofSeconds(1));
        if (card != Card.LATE) book(item);
        else if (loop.chance(50)) loop.after(loop.below(4_000), () -> book(item));
        if (card == Card.ABANDONED && !askedSinceRestore.add(item))
            throw item.hashCode() % 2 == 0
                    ? new StepFailed("the step gives up")
                    : Rejection.of(Rejection.Code.FAILED_PRECONDITION, "the step gives up");
        if (card == Card.GOOD || card == Card.FLAKY && loop.chance(50)) return item;
        throw new IOException("no answer");
    }

    private void book(String item) {
        if (!closed.contains(item) && charged.add(item)) loop.trace(() -> "the provider charges " + item);
    }

    /** Returns whether the charge with this key stands. If not, it is declined from now on. */
    boolean inquire(String chargeKey, String item) {
        match(chargeKey, item);
        closed.add(item);
        return stands(item);
    }

    /** The undo of the manual. It trusts a refusal, so a wrong one leaves a charge. */
    void revoke(StepOutcome<?> charge, String item) throws IOException {
        match(charge.key(), item);
        if (!charge.isRefused()) refund(charge.undoKey(), item);
    }

    /** Takes an item back, and declines it from now on. */
    void refund(String key, String item) throws IOException {
        receive(key, "the refund of " + item);
        if (refusesRefunds && !refundKeys.containsKey(item)) throw new StepFailed("the refund is refused");
        closed.add(item);
        refundKeys.put(item, key);
        if (loop.chance(15)) throw new IOException("no answer");
    }

    private void receive(String key, String item) {
        loop.trace(() -> "the provider is asked for " + item + " with the key " + key);
        match(key, item);
        onRequest.run();
    }

    private void match(String key, String item) {
        if (!keys.computeIfAbsent(item, first -> key).equals(key)) loop.fail(item + " has two keys");
        if (!items.computeIfAbsent(key, first -> item).equals(item))
            loop.fail(item + " has the same key as " + items.get(key));
    }

    void setRefusesRefunds(boolean refuses) {
        refusesRefunds = refuses;
    }

    void onRestore() {
        askedSinceRestore.clear();
    }

    /** Returns the items that were charged, including the refunded ones. */
    Set<String> charged() {
        return charged;
    }

    boolean stands(String item) {
        return charged.contains(item) && !refundKeys.containsKey(item);
    }

    /** Returns an empty key if the provider was never asked about the item. */
    String keyOf(String item) {
        return keys.getOrDefault(item, "");
    }

    boolean hasSeen(String key) {
        return items.containsKey(key);
    }

    Optional<String> refundKeyOf(String item) {
        return Optional.ofNullable(refundKeys.get(item));
    }
}
