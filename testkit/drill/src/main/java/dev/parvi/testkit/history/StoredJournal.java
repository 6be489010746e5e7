package dev.parvi.testkit.history;

import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.StoredEvents;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Reads a journal from an event store, a page at a time. */
final class StoredJournal implements Journal {
    private static final int EVENTS_PER_PAGE = 1_000;
    private static final int PAGE = 500;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final EventStore store;

    StoredJournal(EventStore store) {
        this.store = store;
    }

    @Override
    public long read(String entity, Reader reader) {
        long head = await(() -> store.head(entity));
        var reading = new Reading(reader);
        while (reading.next <= head) {
            var before = reading.next;
            try {
                await(() -> store.replay(entity, reading.next, head, EVENTS_PER_PAGE, reading::on));
                // All later events were deleted on purpose.
                if (reading.next == before) break;
            } catch (DamagedRecord damaged) {
                reader.onDamage(damaged.revision(), damaged.what());
                reading.next = damaged.revision() + 1;
            }
        }
        return head;
    }

    @Override
    public Set<String> entities(String type) {
        var all = new TreeSet<String>();
        var cursor = "";
        do {
            var at = cursor;
            var page = await(() -> store.entities(EntityName.prefixOf(type), at, PAGE));
            page.entities().forEach(extent -> all.add(extent.entity()));
            cursor = page.next();
        } while (!cursor.isEmpty());
        return all;
    }

    private static <T> T await(Supplier<CompletableFuture<T>> request) {
        var end = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                return request.get().join();
            } catch (CompletionException failure) {
                var cause = failure.getCause();
                if (cause instanceof DamagedRecord damaged) throw damaged;
                var isRedundant =
                        System.nanoTime() > end || Thread.currentThread().isInterrupted();
                if (!(cause instanceof NotServing) || isRedundant)
                    throw new IllegalStateException("the journal cannot be read: " + cause, cause);
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    /** The progress for one entity. If a page is read again, events that were already passed on are skipped. */
    private static final class Reading {
        private final Reader reader;
        private long next = 1;

        Reading(Reader reader) {
            this.reader = reader;
        }

        void on(StoredEvent event) {
            if (event.revision() < next) return;
            next = event.revision() + 1;
            try {
                reader.onEvent(event.revision(), StoredEvents.require(event));
            } catch (DamagedRecord unreadable) {
                reader.onDamage(event.revision(), unreadable.what());
            }
        }
    }
}
