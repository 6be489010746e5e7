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
import java.util.stream.IntStream;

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
        for (var owner : owners(consumers)) {
            Timer last = null;
            do {
                if (problems.size() >= problemsMax || System.nanoTime() - begin > timeMax.toNanos()) break;
                var after = last;
                var page = UnusableStore.retryFor(
                        () -> StoreReads.get(store.timers().page(owner, after, PAGE)), EventScan.TIMEOUT);
                page.forEach(this::check);
                progress.add(page.size());
                last = page.size() < PAGE ? null : page.get(PAGE - 1);
            } while (last != null);
        }
        return List.copyOf(problems.values());
    }

    private static List<String> owners(Collection<DeclaredConsumer> consumers) {
        return consumers.stream()
                .filter(consumer -> !consumer.getEntityType().isEmpty())
                .flatMap(consumer -> IntStream.range(0, Slices.COUNT)
                        .mapToObj(slice -> StoredConsumers.position(consumer.getName(), slice)))
                .distinct()
                .toList();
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
