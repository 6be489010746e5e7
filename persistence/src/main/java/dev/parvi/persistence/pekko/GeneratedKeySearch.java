package dev.parvi.persistence.pekko;

import dev.parvi.entity.KeySpelling;
import dev.parvi.entity.NotServing;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.OutcomeRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds outcomes with generated keys, which stores do not index, because only the HTTP server that generated a key retries its command, and
 * soon. Reads the latest events of the entity, and the older ones only if necessary.
 *
 * <p>When a node is lost, all commands that were waiting for a busy entity are retried at once. Keys that arrive during a search are
 * therefore searched together, in the next one.
 */
public final class GeneratedKeySearch {
    /** The number of events that the busiest entity stores while the HTTP server retries a command. */
    private static final int EVENTS_MAX = 500_000;

    private static final int LATEST = 1_000;
    static final NotServing TOO_OLD = new NotServing("this key is not among the latest " + EVENTS_MAX + " events");

    private final EventStore store;
    private final Function<String, CompletableFuture<Long>> findHead;
    /** The keys that wait for the end of a search, by the entity that is being searched. */
    private final Map<String, Map<String, CompletableFuture<List<OutcomeRecord>>>> waiting = new HashMap<>();

    /** @param findHead returns the revision of the last event that counts */
    public GeneratedKeySearch(EventStore store, Function<String, CompletableFuture<Long>> findHead) {
        this.store = store;
        this.findHead = findHead;
    }

    /** Returns the outcomes with this key, in either spelling. */
    public CompletableFuture<List<OutcomeRecord>> find(String entity, String key) {
        var plain = KeySpelling.unquoted(key);
        synchronized (waiting) {
            var next = waiting.get(entity);
            if (next != null) return next.computeIfAbsent(plain, added -> new CompletableFuture<>());
            waiting.put(entity, new HashMap<>());
        }
        var answer = new CompletableFuture<List<OutcomeRecord>>();
        search(entity, Map.of(plain, answer));
        return answer;
    }

    private void search(String entity, Map<String, CompletableFuture<List<OutcomeRecord>>> keys) {
        var found = keys.keySet().stream()
                .collect(Collectors.toMap(key -> key, key -> (List<OutcomeRecord>) new ArrayList<OutcomeRecord>(1)));
        var unused = CompletableFuture.completedFuture(entity)
                .thenCompose(findHead)
                .thenCompose(head -> search(entity, head, found, () -> answer(keys, found)))
                .whenComplete((isWhole, failure) -> {
                    searchNext(entity);
                    answer(keys, found);
                    keys.values().forEach(answer -> {
                        if (failure != null) answer.completeExceptionally(failure);
                        else if (isWhole) answer.complete(List.of());
                        else answer.completeExceptionally(TOO_OLD);
                    });
                });
    }

    /** Answers the keys that are found. The others wait for older events. */
    private static void answer(
            Map<String, CompletableFuture<List<OutcomeRecord>>> keys, Map<String, List<OutcomeRecord>> found) {
        found.forEach((key, outcomes) -> {
            var answer = keys.get(key);
            if (answer != null && !outcomes.isEmpty()) answer.complete(List.copyOf(outcomes));
        });
    }

    private void searchNext(String entity) {
        Map<String, CompletableFuture<List<OutcomeRecord>>> next;
        synchronized (waiting) {
            next = waiting.remove(entity);
            if (next == null || next.isEmpty()) return;
            waiting.put(entity, new HashMap<>());
        }
        search(entity, next);
    }

    /** Completes with false if there are events that were not read, although a key was not found. */
    private CompletableFuture<Boolean> search(
            String entity, long head, Map<String, List<OutcomeRecord>> found, Runnable onLatest) {
        var latest = Math.max(1, head - LATEST + 1);
        var from = Math.max(1, head - EVENTS_MAX + 1);
        return read(entity, latest, head, found)
                .thenCompose(done -> {
                    onLatest.run();
                    return latest == 1 || isComplete(found)
                            ? CompletableFuture.completedFuture(null)
                            : read(entity, from, latest - 1, found);
                })
                .thenCompose(done -> from == 1 || isComplete(found)
                        ? CompletableFuture.completedFuture(true)
                        : isRemoved(entity, from - 1));
    }

    private CompletableFuture<Boolean> isRemoved(String entity, long revision) {
        var found = new ArrayList<EventStore.StoredEvent>(1);
        return store.replay(entity, revision, revision, 1, found::add).thenApply(done -> found.isEmpty());
    }

    private CompletableFuture<Void> read(String entity, long from, long to, Map<String, List<OutcomeRecord>> found) {
        return store.replay(entity, from, to, EVENTS_MAX, event -> {
            var outcome = RecordCodec.outcome(event);
            var wanted = found.get(KeySpelling.unquoted(outcome.getIdempotencyKey()));
            if (wanted != null) wanted.add(outcome);
        });
    }

    private static boolean isComplete(Map<String, List<OutcomeRecord>> found) {
        return found.values().stream().noneMatch(List::isEmpty);
    }
}
