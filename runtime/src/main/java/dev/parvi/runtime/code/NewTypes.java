package dev.parvi.runtime.code;

import dev.parvi.core.alarms.AlarmPass;
import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.logs.RemovalReason;
import dev.parvi.core.positions.FirstPositions;
import dev.parvi.core.removal.Purger;
import dev.parvi.core.removal.RetentionPass;
import dev.parvi.core.schema.SchemaCheck;
import dev.parvi.core.schema.StoreReads;
import dev.parvi.core.schema.StoredIndexes;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.NamedCursor;
import dev.parvi.protobuf.ConsumerPosition;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts a new entity type without a walk of the whole store: its workers begin at the present, and its indexes and first passes count as done.
 *
 * <p>Each node records a type before it writes to it or declares its indexes. So the cursor and the indexes are read first, and then the type must still be
 * unknown.
 */
final class NewTypes {
    private NewTypes() {}

    static void begin(EventStore store, Entity<?, ?> entity, List<EventConsumer<?>> consumers) {
        var type = entity.type();
        var cursor = NamedCursor.placeOf(StoreReads.get(store.recentCursor()));
        if (!type.indexes().isEmpty()) StoredIndexes.declare(store, List.of(entity));
        var indexes = StoreReads.get(StoredIndexes.read(store));
        if (new SchemaCheck(store, List.of(type)).newTypes().isEmpty()) return;

        var workers = new ArrayList<String>();
        for (var consumer : consumers) if (consumer.type().equals(type)) workers.add(consumer.name());
        if (RemovalReason.anyAppliesTo(type)) workers.add(Purger.nameOf(type.name()));
        var logs = new StoreAdapter(store);
        if (type.alarm().isPresent()) {
            var passed =
                    StoreReads.get(AlarmPass.first(logs, entity)).toBuilder().setIsComplete(true);
            StoreReads.get(FirstPositions.store(
                    logs,
                    AlarmWorker.nameOf(type.name()),
                    ConsumerPosition.newBuilder()
                            .setCursor(cursor)
                            .setAlarms(passed)
                            .build()));
        }
        StoreReads.get(FirstPositions.store(logs, workers, cursor));
        StoreReads.get(RetentionPass.skipFirst(logs, type, System.currentTimeMillis()));
        if (!type.indexes().isEmpty()) indexes.onComplete(store, entity);
    }
}
