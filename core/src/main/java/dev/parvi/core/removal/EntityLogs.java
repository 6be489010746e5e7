package dev.parvi.core.removal;

import dev.parvi.core.delivery.StepLog;
import dev.parvi.core.outcomes.OutcomeLog;
import dev.parvi.core.outcomes.RemovalLog;
import dev.parvi.core.outcomes.RemovedKeys;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.HandledMarks;
import dev.parvi.entity.util.EntityName;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** The names of Parvi's own logs that are about one entity. */
public final class EntityLogs {
    private static final List<String> BY_ENTITY = List.of(OutcomeLog.PREFIX, RemovalLog.PREFIX, RemovedKeys.PREFIX);
    private static final List<String> BY_CONSUMER = List.of(StepLog.PREFIX, HandledMarks.PREFIX);

    private EntityLogs() {}

    /** Returns the entity that such a log is about. Returns any other name unchanged. */
    public static String entityOf(String log) {
        for (var prefix : BY_ENTITY) if (log.startsWith(prefix)) return log.substring(prefix.length());
        for (var prefix : BY_CONSUMER)
            if (log.startsWith(prefix)) return log.substring(log.indexOf('/', prefix.length()) + 1);
        return log;
    }

    /** Returns the prefixes of the listings that together have the entities of a type and the logs about them, in ascending order. */
    public static CompletableFuture<List<String>> prefixesOf(DeliveryStore store, String type) {
        if (!store.listsByPrefix()) return CompletableFuture.completedFuture(List.of(""));
        var own = EntityName.prefixOf(type);
        return store.consumersOf(type).thenApply(consumers -> {
            var prefixes = new TreeSet<>(List.of(own));
            BY_ENTITY.forEach(prefix -> prefixes.add(prefix + own));
            BY_CONSUMER.forEach(prefix -> consumers.forEach(consumer -> prefixes.add(prefix + consumer + "/" + own)));
            return List.copyOf(prefixes);
        });
    }
}
