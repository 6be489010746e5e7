package dev.parvi.core.schema;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.schema.SchemaCheck.Problem;
import dev.parvi.core.timers.CommandEnvelopes;
import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.protobuf.CommandEnvelope;
import dev.parvi.protobuf.DeclaredConsumer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Searches the scheduled commands for those that a release would misread. */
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
        var progress = new ScanProgress("Comparing the scheduled commands with their rpcs");
        BooleanSupplier isOver = () -> problems.size() >= problemsMax || System.nanoTime() - begin > timeMax.toNanos();
        for (var consumer : consumers) {
            if (consumer.getEntityType().isEmpty()) continue;
            var name = consumer.getName();
            for (var quarter : Workers.quarters()) {
                if (!isDivided(name, quarter)) search(name, quarter, progress, isOver);
                // A division during that search may have moved the timers.
                if (isDivided(name, quarter))
                    Workers.partsOf(quarter).forEach(part -> search(name, part, progress, isOver));
            }
        }
        return List.copyOf(problems.values());
    }

    private boolean isDivided(String consumer, int quarter) {
        return UnusableStore.retryFor(() -> StoredConsumers.isDivided(store, consumer, quarter), EventScan.TIMEOUT);
    }

    private void search(String consumer, int worker, ScanProgress progress, BooleanSupplier isOver) {
        var owner = StoredConsumers.position(consumer, worker);
        Timer last = null;
        do {
            if (isOver.getAsBoolean()) return;
            var after = last;
            var page = UnusableStore.retryFor(
                    () -> StoreReads.get(store.timers().peek(owner, after, PAGE)), EventScan.TIMEOUT);
            page.timers().forEach(this::check);
            progress.add(page.timers().size());
            last = page.end();
        } while (last != null);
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
