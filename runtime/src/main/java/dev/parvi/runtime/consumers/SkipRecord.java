package dev.parvi.runtime.consumers;

import dev.parvi.core.delivery.ActionLog;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.ErasedEvents;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.protobuf.HeldView;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The entry in a consumer's log of actions which shows in timelines that an operator has skipped an event. */
record SkipRecord(DeliveryStore store, String consumer, String entity, long revision) {
    private static final int ATTEMPTS_MAX = 5;

    /**
     * Stores the entry if the consumer holds this event. Blocks.
     *
     * @param held reads the event of the entity that the consumer holds
     */
    void store(Supplier<Optional<HeldView>> held, InstantSource clock) {
        for (var attempt = 1; !tryToStore(held, clock); attempt++)
            if (attempt == ATTEMPTS_MAX) throw new NotServing("a delivery of this event is under way; try again");
    }

    /**
     * Returns false if a delivery or a purge has changed the log meanwhile. The log is read first, so that its fence covers the other checks. No purge
     * would find the record of an event that is removed or erased, so such an event gets none.
     */
    private boolean tryToStore(Supplier<Optional<HeldView>> held, InstantSource clock) {
        var log = DataKind.STEPS.logOf(consumer, entity);
        var last = store.last(log).join();
        var view = held.get().filter(each -> each.getRevision() == revision);
        var place = new ShownRevision(revision).place();
        var events = store.read(entity, place, place, 1).join();
        if (view.isEmpty()
                || events.isEmpty()
                || ErasedEvents.of(store, List.of(entity)).join().contains(entity, place)) return true;
        var skip = ActionLog.skipOf(events.getFirst(), view.get().getFailure(), clock.millis(), last);
        return store.append(log, last.map(Logs.Entry::revision).orElse(0L), List.of(skip))
                .join();
    }
}
