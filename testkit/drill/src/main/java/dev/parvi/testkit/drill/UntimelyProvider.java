package dev.parvi.testkit.drill;

import com.typesafe.config.Config;
import dev.parvi.persistence.EventLog;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.PersistenceSettings;
import dev.parvi.persistence.TimerStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The control for scheduled commands: {@code untimely:<url>} opens the real store, but it forgets one timer in {@value #ONE_IN}, ignores
 * cancellations, and finds timers before their time. A drill that does not find all three proves nothing.
 */
public final class UntimelyProvider implements EventStore.Provider {
    private static final int ONE_IN = 20;
    private static final Duration EARLY = Duration.ofSeconds(5);

    @Override
    public String scheme() {
        return "untimely:";
    }

    @Override
    public String example() {
        return "untimely:<url>";
    }

    @Override
    public EventStore open(PersistenceSettings settings, Config config) {
        return UnfencedProvider.replacing(
                "timers", scheme(), settings, config, (real, arguments) -> new Untimely(real.timers()));
    }

    @Override
    public String migrate(PersistenceSettings settings, Config config) {
        return "the control has no tables";
    }

    private record Untimely(TimerStore real) implements TimerStore {
        @Override
        public CompletableFuture<EventLog.AppendResult> change(EventLog.Append append, List<Change> changes) {
            return real.change(
                    append,
                    changes.stream()
                            .filter(change -> !change.isCancellation() && change.revision() % ONE_IN > 0)
                            .toList());
        }

        @Override
        public void recover(String owner) {
            real.recover(owner);
        }

        @Override
        public CompletableFuture<List<Timer>> due(String owner, long untilMillis, int max) {
            return real.due(owner, untilMillis + EARLY.toMillis(), max);
        }

        @Override
        public CompletableFuture<List<Timer>> between(String owner, long fromMillis, long untilMillis, int max) {
            return real.between(owner, fromMillis, untilMillis, max);
        }

        @Override
        public CompletableFuture<List<Timer>> page(String owner, @Nullable Timer after, int max) {
            return real.page(owner, after, max);
        }

        @Override
        public CompletableFuture<List<Timer>> of(String owner, String entity) {
            return real.of(owner, entity);
        }

        @Override
        public CompletableFuture<Void> remove(String owner, List<Timer> done) {
            return real.remove(owner, done);
        }

        @Override
        public CompletableFuture<Void> postpone(String owner, List<Postponement> later) {
            return real.postpone(owner, later);
        }
    }
}
