package dev.parvi.persistence.cassandra.simulation;

import com.google.protobuf.ByteString;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.lists.ListRange;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A node that uses its store as entities and readers do, and reports all results to the ledger. */
final class StoreUser extends RingClient {
    private static final long INDEX = 1;

    private final String name;
    private final Ledger ledger;
    private final EventStore store;
    private final Consumer<StoreUser> onStalled;
    private final Map<String, Long> loaded = new HashMap<>();
    private Consumer<String> onFeedRead = entity -> {};
    private BiConsumer<Collection<Integer>, Boolean> onStatement = (sectors, reads) -> {};
    private long pausedUntil;
    private long cutUntil;
    private long clockError;
    private boolean hasEnded;

    StoreUser(String name, SimulatedRing ring, RingStores stores, Ledger ledger, Consumer<StoreUser> onStalled) {
        super(ring.loop());
        this.name = name;
        this.ledger = ledger;
        this.onStalled = onStalled;
        this.store = stores.open(ring, this);
    }

    EventStore store() {
        return store;
    }

    CompletableFuture<Long> load(String entity) {
        var check = ledger.expectHead(entity);
        return store.recover(entity).thenApply(check).thenApply(head -> {
            loop.trace(() -> this + " has loaded " + entity + " at " + head);
            loaded.put(entity, head);
            return head;
        });
    }

    void unload(String entity) {
        loaded.remove(entity);
    }

    /** The next append is sent without a load, as the first append of a process is. */
    void presumeNew(String entity) {
        loaded.put(entity, 0L);
    }

    /** The node may have lost the entity without knowing it. */
    CompletableFuture<Void> append(String entity, boolean isIndexed) {
        var known = loaded.remove(entity);
        return (known == null ? load(entity) : CompletableFuture.completedFuture(known)).thenCompose(head -> {
            unload(entity);
            var entries = isIndexed ? Set.of(new ListEntry(INDEX, ByteString.copyFromUtf8("k" + loop.below(2)))) : null;
            var append = ledger.begin(entity, head, loop.oneOf(1, 1, 2), entries);
            loop.trace(() -> this + " appends " + append.writer() + " to " + entity + " after " + head);
            return store.append(append).thenAccept(result -> {
                loop.trace(() -> this + " gets " + result + " for " + append.writer());
                if (!(result instanceof Appended)) return;
                ledger.onAcknowledged(append);
                loaded.put(entity, append.lastRevision());
            });
        });
    }

    CompletableFuture<Void> read(String entity) {
        var check = ledger.expectHead(entity);
        var found = new HashSet<Long>();
        return store.head(entity)
                .thenApply(check)
                .thenCompose(head -> store.replay(entity, 1, head, Long.MAX_VALUE, event -> {
                            ledger.onShown(event);
                            found.add(event.revision());
                        })
                        .thenRun(() -> {
                            loop.trace(() -> this + " has read " + entity + " up to " + head);
                            for (var revision = 1L; revision <= head; revision++) {
                                var place = new Ledger.Place(entity, revision);
                                if (!found.contains(revision) && !ledger.mayBeDeleted(place))
                                    loop.fail(place + " is lost in a replay");
                            }
                        }));
    }

    /** Looks up a key, as for the retry of a command. */
    CompletableFuture<Void> find(Append sent) {
        return store.find(sent.entity(), sent.writer()).thenAccept(found -> {
            loop.trace(() -> this + " finds " + found.size() + " events for " + sent.writer());
            found.forEach(ledger::onShown);
        });
    }

    CompletableFuture<Void> delete(String entity, long revision) {
        loop.trace(() -> this + " deletes " + entity + " up to " + revision);
        ledger.onDeleting(entity, revision);
        return store.deleteTo(entity, revision);
    }

    /** Returns the entities that have this key in the index. */
    CompletableFuture<List<String>> list(String key) {
        var range = new ListRange(ByteString.EMPTY, ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(key + "~"));
        return store.lists()
                .orElseThrow()
                .read(INDEX, List.of(range), false, "", 100)
                .thenApply(page ->
                        page.entities().stream().map(EntityExtent::entity).toList());
    }

    void pause(long millis) {
        loop.trace(() -> this + " pauses for " + millis + " ms");
        pausedUntil = loop.now() + millis;
    }

    void cutOff(long millis) {
        loop.trace(() -> this + " is cut off for " + millis + " ms");
        cutUntil = loop.now() + millis;
    }

    void setClockError(long millis) {
        clockError = millis;
    }

    void whenFeedReads(Consumer<String> listener) {
        onFeedRead = listener;
    }

    @Override
    public void onFeedRead(String entity) {
        onFeedRead.accept(entity);
    }

    void whenSending(BiConsumer<Collection<Integer>, Boolean> listener) {
        onStatement = listener;
    }

    @Override
    void onStatement(Collection<Integer> sectors, boolean reads) {
        onStatement.accept(sectors, reads);
    }

    void end() {
        hasEnded = true;
    }

    boolean isRunning() {
        return !hasEnded && loop.now() >= pausedUntil;
    }

    @Override
    public void after(long delay, Runnable task) {
        loop.after(delay, () -> {
            if (isRunning()) task.run();
            else if (!hasEnded) after(pausedUntil - loop.now() + loop.below(20), task);
        });
    }

    @Override
    public long millis() {
        return loop.millis() + clockError;
    }

    @Override
    public boolean isCutOff() {
        return loop.now() < cutUntil;
    }

    @Override
    public void onStalled() {
        onStalled.accept(this);
    }

    @Override
    public String toString() {
        return name;
    }
}
