package dev.parvi.testkit.simulation;

import com.google.protobuf.Message;
import dev.parvi.core.ownership.Roster;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.EventRecord;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The store as one node reaches it. A request that fails may have been executed, may be executed later, or never. */
final class StoreConnection implements DeliveryStore {
    private final SimulatedNode node;
    private final Cluster cluster;
    private final EventLoop loop;
    private final Network network;
    private final Disk disk;

    StoreConnection(SimulatedNode node, Cluster cluster) {
        this.node = node;
        this.cluster = cluster;
        this.loop = cluster.loop();
        this.network = cluster.network();
        this.disk = cluster.disk();
    }

    private <T> CompletableFuture<T> request(Supplier<T> operation) {
        var result = new CompletableFuture<T>();
        if (node.hasCrashed()) return result;
        if (network.loses()) {
            node.after(
                    network.awaited(1 + loop.below(1_000)),
                    () -> result.completeExceptionally(new Network.Fault("the store did not answer")));
            if (loop.chance(75)) loop.after(network.longDelay(), () -> execute(operation, new CompletableFuture<>()));
        } else {
            loop.after(network.delay(), () -> execute(operation, result));
        }
        return result;
    }

    private <T> void execute(Supplier<T> operation, CompletableFuture<T> result) {
        try {
            var value = operation.get();
            node.after(network.delay(), () -> result.complete(value));
        } catch (CursorLost | Network.Fault refused) {
            node.after(network.delay(), () -> result.completeExceptionally(refused));
        }
    }

    /** Drivers repeat the writes that have no condition. */
    private CompletableFuture<Void> write(Runnable operation) {
        return permit().thenCompose(permitted -> {
                    if (!node.hasCrashed() && network.repeats())
                        loop.after(network.longDelay(), () -> {
                            if (!isRefused()) operation.run();
                        });
                    return requestAsMember(() -> {
                        operation.run();
                        return true;
                    });
                })
                .thenAccept(done -> {});
    }

    private CompletableFuture<Boolean> writeOnCondition(Supplier<Boolean> operation) {
        return permit().thenCompose(permitted -> requestAsMember(operation));
    }

    /** If only the node checks the roster, its write may still arrive after its removal. */
    private CompletableFuture<Void> permit() {
        var member = node.member();
        return member == null || cluster.deployment().storeChecksRoster()
                ? CompletableFuture.completedFuture(null)
                : member.confirm();
    }

    private CompletableFuture<Boolean> requestAsMember(Supplier<Boolean> operation) {
        return request(() -> {
            if (isRefused()) throw new Network.Fault("the store refuses the write of a removed node");
            return operation.get();
        });
    }

    private boolean isRefused() {
        return node.member() != null
                && cluster.deployment().storeChecksRoster()
                && !disk.roster().has(node.id());
    }

    @Override
    public CompletableFuture<Long> head(String log) {
        return request(() -> disk.head(log));
    }

    CompletableFuture<ListQuery.Page> list(ListQuery.Request list) {
        var entity = cluster.application().entity(list.type().name());
        return request(() -> {
            var states = new HashMap<String, Message>();
            for (var name : disk.entities()) {
                if (!Disk.typeOf(name).equals(list.type().name())) continue;
                var id = EntityName.parse(name).id();
                var pipeline = CommandPipeline.of(entity, id, cluster.limits());
                disk.history(name).forEach(entry -> pipeline.replay(entry.event(), entry.revision()));
                if (!pipeline.isDeleted() && !pipeline.isExpired()) states.put(id, pipeline.state());
            }
            return MemoryLists.page(list, states);
        });
    }

    @Override
    public CompletableFuture<Long> recover(String log) {
        return head(log);
    }

    @Override
    public CompletableFuture<List<Entry>> read(String log, long from, long to, int max) {
        return request(() -> disk.read(log, from, to, max));
    }

    @Override
    public CompletableFuture<List<Entry>> find(String log, String key, long head) {
        return request(() -> disk.find(log, key, head));
    }

    @Override
    public CompletableFuture<Boolean> append(String log, long expectedHead, List<EventRecord> events) {
        Supplier<Boolean> operation = () -> store(log, expectedHead, events);
        return log.equals(Roster.LOG) ? request(operation) : writeOnCondition(operation);
    }

    private boolean store(String log, long expectedHead, List<EventRecord> events) {
        if (disk.head(log) != expectedHead) return false;
        for (var event : events) {
            var entry = disk.append(log, event, loop.now());
            loop.trace(() -> node + " stores " + Lines.of(entry, cluster.application()));
            cluster.checks().onStored(entry);
        }
        cluster.onStored(node, log, expectedHead + 1);
        return true;
    }

    @Override
    public CompletableFuture<Void> erase(String log, long revision) {
        return write(() -> {
            if (revision <= disk.erased(log)) return;
            loop.trace(() -> node + " erases " + log + " up to " + revision);
            if (Disk.isEntity(log)) cluster.checks().onPurge(log, revision, cluster.consumers());
            disk.erase(log, revision);
        });
    }

    @Override
    public int sliceOf(String entity) {
        return Workers.firstSlice(cluster.workerOf(entity));
    }

    @Override
    public CompletableFuture<Page> feed(int worker, String entityType, String cursor, int max) {
        return request(() -> cluster.feed().read(cluster.entitiesOf(worker, entityType), cursor, max));
    }

    @Override
    public CompletableFuture<String> feedEnd() {
        return request(cluster.feed()::end);
    }

    @Override
    public CompletableFuture<Void> awaitFeed() {
        var fed = new CompletableFuture<Void>();
        node.after(cluster.feed().delay(), () -> fed.complete(null));
        return fed;
    }

    @Override
    public CompletableFuture<Listing> list(String prefix, String cursor, int max) {
        return request(() -> {
            var size = network.repeats() ? 2 : max;
            var logs = disk.list(prefix, cursor, size);
            return new Listing(
                    logs, logs.size() < size ? "" : logs.get(size - 1).log());
        });
    }

    @Override
    public boolean listsByPrefix() {
        return false;
    }

    @Override
    public boolean isFeedPrompt() {
        return cluster.feed().isPrompt();
    }

    @Override
    public CompletableFuture<Long> nextInFeed(String entity, String cursor) {
        return request(() -> cluster.feed().next(entity, cursor));
    }

    @Override
    public CompletableFuture<List<String>> consumersOf(String entityType) {
        return request(() -> Cluster.namesOf(entityType, cluster.consumers()));
    }

    @Override
    public Schedule schedule() {
        return new Timers();
    }

    @Override
    public CompletableFuture<Boolean> changeTimers(
            String owner, long expectedHead, EventRecord event, List<Schedule.Change> changes) {
        return writeOnCondition(() -> {
            if (!store(owner, expectedHead, List.of(event))) return false;
            for (var change : changes) {
                loop.trace(() -> node + " " + Lines.of(change));
                disk.timers(owner).change(change);
                if (!change.isCancellation()) cluster.onTimer(node, change.timer());
            }
            return true;
        });
    }

    private final class Timers implements Schedule {
        @Override
        public CompletableFuture<List<Timer>> due(String owner, long untilMillis, int max) {
            return request(() -> disk.timers(owner).due(untilMillis, max));
        }

        @Override
        public CompletableFuture<List<Timer>> of(String owner, String entity) {
            return request(() -> disk.timers(owner).of(entity));
        }

        @Override
        public CompletableFuture<List<Timer>> page(String owner, @Nullable Timer after, int max) {
            return request(() -> disk.timers(owner).page(after, max));
        }

        @Override
        public CompletableFuture<Void> remove(String owner, List<Timer> done) {
            return write(() -> done.forEach(disk.timers(owner)::remove));
        }

        @Override
        public CompletableFuture<Void> postpone(String owner, List<Postponement> later) {
            return write(() -> later.forEach(each -> {
                disk.timers(owner).postpone(each);
                cluster.onPostponed(node, each);
            }));
        }
    }
}
