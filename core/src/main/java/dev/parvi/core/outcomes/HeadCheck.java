package dev.parvi.core.outcomes;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.NotServing;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Holds answers back until a read of the stored revision (the head) has shown that this copy of the entity has all stored events. One read runs at a
 * time. It confirms only the answers that were decided before it began.
 */
final class HeadCheck<P> {
    private final Sequencer<P> sequencer;
    private final Owner<P> owner;
    private final LongPredicate isKnown;
    private final List<Decided<P>> waiting = new ArrayList<>(1);
    private boolean isReading;

    /** @param isKnown whether the entity has this revision */
    HeadCheck(Sequencer<P> sequencer, Owner<P> owner, LongPredicate isKnown) {
        this.sequencer = sequencer;
        this.owner = owner;
        this.isKnown = isKnown;
    }

    void confirm(P pending, CommandOutcome outcome) {
        if (waiting.size() >= Sequencer.WAITING_MAX)
            owner.refuse(pending, new NotServing("too many answers wait for the store"));
        else waiting.add(new Decided<>(pending, outcome));
        read();
    }

    /** Reads the head of the entity, unless a read is running. Fails the owner if the store has events that the owner lacks. */
    void read() {
        if (isReading) return;
        isReading = true;
        var count = waiting.size();
        owner.when(owner.logs().head(owner.entity()), (head, failure) -> {
            if (head != null && !isKnown.test(head)) owner.fail(Sequencer.BEHIND);
            else release(count, head != null);
        });
    }

    private void release(int count, boolean isConfirmed) {
        isReading = false;
        var ended = waiting.subList(0, Math.min(count, waiting.size()));
        var released = List.copyOf(ended);
        ended.clear();
        for (var each : released)
            if (isConfirmed) sequencer.answer(each.pending, each.outcome, 0);
            else owner.refuse(each.pending, new NotServing("the store has not confirmed the revision"));
        if (!waiting.isEmpty()) read();
    }

    void abandon(Consumer<P> onAbandoned) {
        waiting.forEach(each -> onAbandoned.accept(each.pending));
        waiting.clear();
    }

    private record Decided<P>(P pending, CommandOutcome outcome) {}
}
