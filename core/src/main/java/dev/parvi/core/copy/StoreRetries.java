package dev.parvi.core.copy;

import dev.parvi.core.schema.StoredCatalog;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.protobuf.ExportHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Repeats requests while the store is unavailable, for example because of other load. Even an append can be repeated safely: it carries the id of its
 * writer, so the store recognizes an append that it already has.
 */
public final class StoreRetries {
    private static final Duration MAX = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private static final int PARALLEL = 50;

    private StoreRetries() {}

    public static <T> T get(Supplier<CompletableFuture<T>> request) {
        var end = System.nanoTime() + MAX.toNanos();
        while (true) {
            try {
                return request.get().get(end - System.nanoTime() + MAX.toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new TransferFailure("It was interrupted", interrupted);
            } catch (TimeoutException late) {
                throw new TransferFailure(
                        "The store does not respond, or a long transaction delays its change feed", late);
            } catch (ExecutionException failure) {
                var cause = failure.getCause() == null ? failure : failure.getCause();
                if (!(cause instanceof NotServing || cause instanceof OutcomeUnknown)) throw asRuntime(cause);
                if (System.nanoTime() > end || Thread.currentThread().isInterrupted())
                    throw new TransferFailure("The store is unavailable: " + cause.getMessage(), cause);
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    /** Sends a request for each element at once, and returns the results in their order. */
    static <E, T> List<T> all(List<E> elements, Function<E, CompletableFuture<T>> request) {
        return get(() -> {
            var results = elements.stream().map(request).toList();
            return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                    .thenApply(done ->
                            results.stream().map(CompletableFuture::join).toList());
        });
    }

    /** Divides a list into parts that are small enough for {@link #all}. */
    static <E> List<List<E>> inParts(List<E> elements) {
        var parts = new ArrayList<List<E>>();
        for (var first = 0; first < elements.size(); first += PARALLEL)
            parts.add(elements.subList(first, Math.min(elements.size(), first + PARALLEL)));
        return parts;
    }

    public static ExportHeader catalog(EventStore store) {
        return get(() -> StoredCatalog.export(store));
    }

    /** Returns one event, or an empty result if it was never stored or is deleted. */
    public static Optional<StoredEvent> event(EventStore store, String entity, long revision) {
        var found = new ArrayList<StoredEvent>(1);
        get(() -> store.replay(entity, revision, revision, 1, found::add));
        return found.stream().findFirst();
    }

    /** Returns the event at the given revision of each entity. Entities that no longer have that event are left out. */
    static List<StoredEvent> events(
            EventStore store, List<EntityExtent> entities, ToLongFunction<EntityExtent> revisionOf) {
        var events = new ArrayList<StoredEvent>();
        for (var part : inParts(entities))
            all(part, extent -> {
                        var found = new ArrayList<StoredEvent>(1);
                        var revision = revisionOf.applyAsLong(extent);
                        return store.replay(extent.entity(), revision, revision, 1, found::add)
                                .thenApply(done -> found);
                    })
                    .forEach(events::addAll);
        return events;
    }

    private static RuntimeException asRuntime(Throwable cause) {
        return cause instanceof RuntimeException known ? known : new IllegalStateException(cause);
    }
}
