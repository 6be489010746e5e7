package dev.parvi.persistence.postgres;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.StoreClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntSupplier;

/** Concurrent callers that each append to a separate entity and record the results. Errors do not stop them. */
final class AppendLoad {

    private final EventStore store;
    private final List<Thread> threads = new ArrayList<>();
    /** The acknowledged entity and revision by the text of the event. */
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();

    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    private final Set<String> unknown = ConcurrentHashMap.newKeySet();
    private final List<String> unexpectedFailures = Collections.synchronizedList(new ArrayList<>());
    private volatile boolean ending;

    AppendLoad(EventStore store, int callers) {
        this.store = store;
        for (var n = 0; n < callers; n++) {
            var entity = "entity-" + n;
            threads.add(new Thread(() -> run(entity), "caller-" + n));
        }
        threads.forEach(Thread::start);
    }

    int acknowledged() {
        return acknowledged.size();
    }

    int refused() {
        return refused.size();
    }

    int unknown() {
        return unknown.size();
    }

    /** Waits until this number of further appends was acknowledged. */
    void awaitAcknowledged(int more) {
        awaitMore(more, this::acknowledged);
    }

    /** Waits until this number of further appends had another result. */
    void awaitUnacknowledged(int more) {
        awaitMore(more, () -> refused() + unknown());
    }

    private void awaitMore(int more, IntSupplier count) {
        var goal = count.getAsInt() + more;
        await(toString()).atMost(WAIT_MAX).until(() -> count.getAsInt() >= goal);
    }

    void stop() throws InterruptedException {
        ending = true;
        for (var thread : threads) thread.join();
    }

    /**
     * Verifies that acknowledged events exist exactly once at their revision, rejected ones do not exist, and those with an unknown outcome
     * exist at most once.
     */
    void verify(StoreClient client) {
        assertThat(unexpectedFailures).isEmpty();
        var stored = new HashMap<String, String>();
        for (var n = 0; n < threads.size(); n++)
            for (var event : client.replay("entity-" + n))
                assertThat(stored.put(event.record().toStringUtf8(), event.entity() + " " + event.revision()))
                        .as("stored twice")
                        .isNull();
        assertThat(stored).containsAllEntriesOf(acknowledged);
        assertThat(refused).noneMatch(stored::containsKey);
        var others = new HashSet<>(stored.keySet());
        others.removeAll(acknowledged.keySet());
        assertThat(unknown).containsAll(others);
    }

    @Override
    public String toString() {
        return acknowledged() + " acknowledged, " + refused() + " refused, " + unknown() + " unknown";
    }

    private void run(String entity) {
        var head = 0L;
        for (var n = 0; !ending; n++) {
            var text = entity + " " + n;
            try {
                var append = new Append(entity, head, entity, List.of(new Record(ByteString.copyFromUtf8(text), "")));
                var revision = head + 1;
                head = answer(store.append(append))
                        .<Long>fold(
                                appended -> {
                                    acknowledged.put(text, entity + " " + revision);
                                    return appended.revision();
                                },
                                fenced -> {
                                    refused.add(text);
                                    return fenced.headRevision();
                                });
            } catch (NotServing nothingStored) {
                refused.add(text);
                pause();
            } catch (OutcomeUnknown perhaps) {
                unknown.add(text);
                pause();
            } catch (RuntimeException | AssertionError unexpected) {
                unexpectedFailures.add(text + ": " + unexpected);
                return;
            }
        }
    }

    private static <T> T answer(CompletableFuture<T> future) {
        try {
            return future.get(60, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof RuntimeException cause) throw cause;
            throw new AssertionError(failed);
        } catch (TimeoutException | InterruptedException stuck) {
            throw new AssertionError("the store did not answer", stuck);
        }
    }

    private static void pause() {
        try {
            Thread.sleep(20);
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }
}
