package dev.parvi.testkit.ledger;

import static dev.parvi.testkit.errands.Jar.note;

import dev.parvi.entity.Limit;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.ProcessContext;
import dev.parvi.process.StepSpec;
import dev.parvi.process.Task;
import dev.parvi.testkit.errands.JarClient;
import dev.parvi.testkit.ledger.Books.Belief;
import dev.parvi.testkit.ledger.Provider.Card;
import dev.parvi.testkit.ledger.Release.Edit;
import java.util.List;
import java.util.random.RandomGenerator;

/** Makes the charges of a generated run, with each form of {@code step} and {@code startStep}, and handles their failures. */
record Charges(ProcessContext process, Provider provider, Books books, Release release) {
    /** The name of the steps that take time, so that a cancellation can interrupt them. */
    static final String SLOW = "slow charge";

    /** A jar with the name of an item gets this amount for its deposit, and once more for its refund. */
    static final int DEPOSIT = 5;

    private static final Limit LIMIT = Limit.named("provider").atOnce(1);
    private static final List<Card> ANSWERING = List.of(
            Card.GOOD, Card.GOOD, Card.GOOD, Card.FLAKY, Card.FLAKY, Card.DECLINED, Card.REJECTED, Card.ABANDONED);

    /** Charges with a name and input that occur once. */
    void once(String item, RandomGenerator random) {
        var hasUndo = random.nextBoolean();
        var lacksUndo = hasUndo && release.has(Edit.REMOVED_COMPENSATION, item);
        books.openCharge(item, hasUndo && !lacksUndo);
        take(item, random, () -> {
            if (lacksUndo) withRemovedUndo(item, random);
            else if (hasUndo) withUndo(item, random);
            else withoutUndo(item, random);
        });
        if (hasUndo || books.entry(item).belief() != Belief.TAKEN || random.nextBoolean()) return;
        compensate(item, () -> refund(item));
    }

    /** Pays with a command instead of a step. */
    void deposit(String item) {
        var jars = JarClient.blocking(process);
        books.openCharge(item, false);
        jars.add(item, note("deposit", DEPOSIT));
        books.set(item, Belief.TAKEN);
        compensate(item, () -> jars.add(item, note("refund", DEPOSIT)));
    }

    private void compensate(String item, Runnable refund) {
        if (release.has(Edit.LATER_COMPENSATION, item)) process.step("check", item, key -> {});
        if (release.has(Edit.REMOVED_COMPENSATION, item)) return;
        process.onFailure(() -> {
            release.failIf(Edit.BUG_IN_COMPENSATION, item);
            refund.run();
        });
        books.addUndo(item);
    }

    private void withRemovedUndo(String item, RandomGenerator random) {
        var name = name(random);
        var answering = answering(item, random);
        var any = any(item, random);
        switch (random.nextInt(6)) {
            case 0 -> process.step(name, item, answering::run);
            case 1 -> process.step(name, item, String.class, answering);
            case 2, 3 -> process.step(name, item, retry(random), any::run);
            default -> process.step(name, item, String.class, retry(random), any);
        }
    }

    private void withUndo(String item, RandomGenerator random) {
        var name = name(random);
        var answering = answering(item, random);
        var any = any(item, random);
        switch (random.nextInt(6)) {
            case 0 -> process.step(name, item, answering::run, undo(item));
            case 1 -> process.step(name, item, String.class, answering, undo(item));
            case 2, 3 -> process.step(name, item, retry(random), any::run, undo(item));
            case 4 ->
                process.step(StepSpec.of(name, String.class, any)
                        .input(item)
                        .retry(retry(random))
                        .undo(undo(item)));
            default -> process.step(name, item, String.class, retry(random), any, undo(item));
        }
    }

    private void withoutUndo(String item, RandomGenerator random) {
        var name = name(random);
        var answering = answering(item, random);
        var any = any(item, random);
        switch (random.nextInt(6)) {
            case 0 -> process.step(name, item, answering::run);
            case 1 -> process.step(name, note(item, 0), answering::run);
            case 2 -> process.step(name, item, String.class, answering);
            case 3 -> process.step(name, item, retry(random), any::run);
            case 4 -> process.step(name, note(item, 0), retry(random), any::run);
            default -> process.step(name, item, String.class, retry(random), any);
        }
    }

    /** Charges with a name and input that other statements and runs repeat. */
    void repeated(String item, boolean mustDiffer, RandomGenerator random) {
        var fee = mustDiffer ? "fee " + item : "fee";
        books.openCharge(item, false);
        var answering = answering(item, random);
        take(item, random, () -> {
            switch (random.nextInt(6)) {
                case 0 -> process.step(fee, answering::run);
                case 1 -> process.step(fee, String.class, answering);
                case 2 -> process.step(fee, String.class, retry(random), any(item, random));
                default -> process.step("charge", fee, answering::run);
            }
        });
    }

    Task<?> start(String item, RandomGenerator random) {
        var form = random.nextInt(4);
        if (form < 2 && release.has(Edit.REMOVED_COMPENSATION, item)) form += 2;
        var name = name(random);
        var code = any(item, random);
        books.openCharge(item, form < 2);
        return switch (form) {
            case 0 -> process.startStep(name, item, retry(random), code::run, undo(item));
            case 1 -> process.startStep(name, item, String.class, retry(random), code, undo(item));
            case 2 -> process.startStep(name, item, retry(random), code::run);
            default ->
                item.hashCode() % 2 == 0
                        ? process.startStep(name, item, String.class, retry(random), code)
                        : process.startStep(StepSpec.of(name, String.class, code)
                                .input(item)
                                .retry(retry(random)));
        };
    }

    /** Waits for the result of a charge or child. A few failures end the function. */
    void take(String item, RandomGenerator random, Runnable wait) {
        try {
            wait.run();
            books.set(item, Belief.TAKEN);
        } catch (Rejection rejection) {
            books.setIfOpen(item, books.entry(item).isChild() ? Belief.REFUSED : Belief.IGNORED);
            if (random.nextInt(8) == 0) throw rejection;
            if (!books.entry(item).isChild())
                settle(
                        item,
                        provider.keyOf(item),
                        () -> process.undo(rejection),
                        () -> process.keep(rejection),
                        random);
        } catch (StepFailed failed) {
            if (random.nextInt(8) == 0) throw failed;
            if (!books.entry(item).isChild()) handle(item, failed, random);
        }
    }

    private void handle(String item, StepFailed failed, RandomGenerator random) {
        books.setIfOpen(item, failed.isRefused() ? Belief.REFUSED : Belief.IGNORED);
        settle(item, failed.key(), () -> process.undo(failed), () -> process.keep(failed), random);
    }

    private void settle(String item, String chargeKey, Runnable undo, Runnable keep, RandomGenerator random) {
        var choice = random.nextInt(3);
        if (choice == 0 && books.entry(item).hasUndo()) {
            undo.run();
            books.set(item, Belief.UNDONE);
        } else if (choice == 1) {
            boolean stands = process.step("inquire", item, Boolean.class, key -> provider.inquire(chargeKey, item));
            keep.run();
            books.set(item, stands ? Belief.KEPT : Belief.DENIED);
        }
    }

    void refund(String item) {
        process.step("refund", item, key -> provider.refund(key, item));
    }

    private <T> ProcessContext.Undo<T> undo(String item) {
        return charge -> provider.revoke(charge, item);
    }

    /** Returns code that may be retried for ever. */
    private ProcessContext.Step<String> answering(String item, RandomGenerator random) {
        var card = ANSWERING.get(random.nextInt(ANSWERING.size()));

        return key -> {
            if (card == Card.FLAKY && process.lastProgress().isEmpty()) process.recordProgress("asked");
            return provider.charge(key, item, card);
        };
    }

    private ProcessContext.Step<String> any(String item, RandomGenerator random) {
        if (random.nextInt(3) > 0) return answering(item, random);
        var card = random.nextBoolean() ? Card.SILENT : Card.LATE;
        return key -> provider.charge(key, item, card);
    }

    private static String name(RandomGenerator random) {
        return random.nextInt(5) == 0 ? SLOW : "charge";
    }

    private static Retry retry(RandomGenerator random) {
        var retry = Retry.times(random.nextInt(1, 3));
        return random.nextInt(8) == 0 ? retry.limitedBy(LIMIT) : retry;
    }
}
