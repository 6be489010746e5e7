package dev.parvi.persistence.schema;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.parvi.entity.delivery.CommandEnvelopes;
import dev.parvi.entity.delivery.Schedule.Timer;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.persistence.schema.SchemaCheck.Problem;
import dev.parvi.protobuf.CommandEnvelope;
import dev.parvi.protobuf.DeclaredConsumer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Searches the scheduled commands for those that a release would misread. It asks for the timers of each entity, because timers by time cannot
 * be read in pages, and reading them changes what their owner reads on Cassandra.
 */
final class TimerScan {
    private static final int PAGE = 100;

    private final EventStore store;
    private final Function<CommandEnvelope, Collection<String>> misread;
    private final Map<String, Problem> problems = new LinkedHashMap<>();

    /** @param misread returns the changes that affect a command */
    TimerScan(EventStore store, Function<CommandEnvelope, Collection<String>> misread) {
        this.store = store;
        this.misread = misread;
    }

    /** Searches the timers of these consumers, until one of the limits is reached. */
    List<Problem> search(Collection<DeclaredConsumer> consumers, int problemsMax, Duration timeMax) {
        var begin = System.nanoTime();
        for (var consumer : consumers) {
            if (consumer.getEntityType().isEmpty() || !StoredConsumers.hasPosition(store, consumer.getName())) continue;
            var cursor = "";
            do {
                if (problems.size() >= problemsMax || System.nanoTime() - begin > timeMax.toNanos()) break;
                var at = cursor;
                cursor = UnusableStore.retryFor(() -> searchPage(consumer, at), EventScan.TIMEOUT);
            } while (!cursor.isEmpty());
        }
        return List.copyOf(problems.values());
    }

    /** Returns the cursor of the next page. */
    private String searchPage(DeclaredConsumer consumer, String cursor) {
        var page = StoreReads.get(store.entities(EntityName.prefixOf(consumer.getEntityType()), cursor, PAGE));
        var reads = page.entities().stream()
                .map(extent -> store.timers()
                        .of(StoredConsumers.position(consumer.getName(), Slices.of(extent.entity())), extent.entity()))
                .toList();
        for (var timers : reads) StoreReads.get(timers).forEach(this::check);
        return page.next();
    }

    private void check(Timer timer) {
        try {
            var command = CommandEnvelopes.in(timer);
            var example = command.getMethod() + " for " + new EntityName(command.getEntityType(), command.getEntityId())
                    + ", which " + timer.entity() + " has scheduled for "
                    + Instant.ofEpochMilli(command.getNotBeforeMillis());
            for (var what : misread.apply(command))
                problems.putIfAbsent(what, new Problem("Scheduled commands", command.getEntityType(), what, example));
        } catch (InvalidProtocolBufferException damaged) {
            // No release can send it, and its consumer reports that.
            return;
        }
    }
}
