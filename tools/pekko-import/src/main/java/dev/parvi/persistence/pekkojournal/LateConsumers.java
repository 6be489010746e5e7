package dev.parvi.persistence.pekkojournal;

import dev.parvi.core.copy.StoreRetries;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.ImportMarks;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Workers;
import dev.parvi.protobuf.ConsumerPosition;
import java.util.Optional;

/** Finds consumers that have not handled all events from nodes. The end of a further import would lie behind these events, and skip them. */
final class LateConsumers {
    private static final int PAGE = 500;

    private LateConsumers() {}

    static Optional<String> firstOf(DeliveryStore store, String type) {
        var consumers = StoreRetries.get(() -> store.consumersOf(type));
        var end = StoreRetries.get(() -> ImportMarks.endOfLast(store, type));
        // An import makes this check before it stores its first event. So an import that is resumed has passed it.
        if (consumers.isEmpty() || end.isEmpty() && StoreRetries.get(() -> new Positions(store).isImported(type)))
            return Optional.empty();
        StoreRetries.get(store::awaitFeed);
        return consumers.stream()
                .filter(consumer ->
                        Workers.quarters().stream().anyMatch(worker -> isBehind(store, type, consumer, worker, end)))
                .findFirst();
    }

    private static boolean isBehind(DeliveryStore store, String type, String consumer, int worker, String endOfImport) {
        var stored = StoreRetries.get(() -> new PositionLog(store, consumer, worker).read());
        if (Positions.isDivided(stored))
            return Workers.partsOf(worker).stream()
                    .anyMatch(part -> isBehind(store, type, consumer, part, endOfImport));
        var position = stored.orElse(ConsumerPosition.getDefaultInstance());
        if (position.getHeldCount() > 0) return true;
        var waits = stored.isEmpty() || position.getStopped().equals(Positions.IMPORTED);
        try {
            for (var cursor = waits ? endOfImport : position.getCursor(); ; ) {
                var at = cursor;
                var page = StoreRetries.get(() -> store.feed(worker, type, at, PAGE));
                // Only the events of commands have a method.
                if (page.events().stream()
                        .anyMatch(entry -> !entry.event().getMethod().isEmpty()
                                && entry.revision() > position.getAheadOrDefault(entry.log(), 0))) return true;
                if (page.isLast()) return false;
                cursor = page.next();
            }
        } catch (DeliveryStore.CursorLost lost) {
            return true;
        }
    }
}
