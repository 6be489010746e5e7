package dev.parvi.testkit;

import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.timers.Schedule;
import dev.parvi.protobuf.EventRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A store whose subclasses break one thing each. It writes each log on its own. */
class ForwardingStore implements DeliveryStore {
    private final DeliveryStore store;

    ForwardingStore(DeliveryStore store) {
        this.store = store;
    }

    @Override
    public CompletableFuture<Long> head(String log) {
        return store.head(log);
    }

    @Override
    public CompletableFuture<Long> recover(String log) {
        return store.recover(log);
    }

    @Override
    public CompletableFuture<List<Entry>> read(String log, long from, long to, int max) {
        return store.read(log, from, to, max);
    }

    @Override
    public CompletableFuture<List<Entry>> find(String log, String key, long head) {
        return store.find(log, key, head);
    }

    @Override
    public CompletableFuture<Boolean> append(String log, long expectedHead, List<EventRecord> events) {
        return store.append(log, expectedHead, events);
    }

    @Override
    public CompletableFuture<Void> erase(String log, long revision) {
        return store.erase(log, revision);
    }

    @Override
    public int sliceOf(String entity) {
        return store.sliceOf(entity);
    }

    @Override
    public CompletableFuture<Page> feed(int worker, String entityType, String cursor, int max) {
        return store.feed(worker, entityType, cursor, max);
    }

    @Override
    public CompletableFuture<String> feedEnd() {
        return store.feedEnd();
    }

    @Override
    public CompletableFuture<Void> awaitFeed() {
        return store.awaitFeed();
    }

    @Override
    public CompletableFuture<Listing> list(String prefix, String cursor, int max) {
        return store.list(prefix, cursor, max);
    }

    @Override
    public boolean listsByPrefix() {
        return store.listsByPrefix();
    }

    @Override
    public boolean isFeedPrompt() {
        return store.isFeedPrompt();
    }

    @Override
    public CompletableFuture<Long> nextInFeed(String entity, String cursor) {
        return store.nextInFeed(entity, cursor);
    }

    @Override
    public CompletableFuture<Long> nextDelayed(String entity) {
        return store.nextDelayed(entity);
    }

    @Override
    public Schedule schedule() {
        return store.schedule();
    }

    @Override
    public CompletableFuture<Boolean> changeTimers(
            String owner, long expectedHead, EventRecord event, List<Schedule.Change> changes) {
        return store.changeTimers(owner, expectedHead, event, changes);
    }

    @Override
    public CompletableFuture<List<String>> consumersOf(String entityType) {
        return store.consumersOf(entityType);
    }

    @Override
    public CompletableFuture<List<String>> writersOf(String entityType) {
        return store.writersOf(entityType);
    }
}
