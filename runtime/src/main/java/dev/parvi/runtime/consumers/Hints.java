package dev.parvi.runtime.consumers;

import dev.parvi.core.positions.Workers;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.protobuf.WorkerHint;
import dev.parvi.tasks.Daemons;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;

/**
 * Tells workers that entities of this node have stored events for them. The more events there are, the more of them share one hint. If
 * the feed is delayed, a hint names their entities and revisions, so that the worker can deliver them early.
 */
final class Hints implements AutoCloseable {
    private static final String ACTOR = "parvi-hints";
    private static final long GAP_MILLIS_MAX = 50;

    /** Keeps a hint far below the size of a message between nodes. Further entities are left to the feed. */
    private static final int NAMES_LENGTH_MAX = 16 << 10;

    private final boolean isFeedDelayed;

    private final ToIntFunction<String> sliceOf;

    private final Map<String, List<Share>> sharesByType = new HashMap<>();
    private final Map<String, Share> sharesByWorker = new HashMap<>();

    /** Discards hints after its end. */
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, Daemons.named(ACTOR), new ThreadPoolExecutor.DiscardPolicy());

    private final Inbox<WorkerHint> inbox;

    /**
     * @param types the entity type of each consumer, by name
     * @param receiver gets the hints for the workers of this node, on any thread
     */
    Hints(
            ActorSystem system,
            Map<String, String> types,
            ToIntFunction<String> sliceOf,
            boolean isFeedDelayed,
            Consumer<WorkerHint> receiver) {
        this.isFeedDelayed = isFeedDelayed;

        this.sliceOf = sliceOf;

        for (var consumer : types.keySet()) {
            var shares = sharesByType.computeIfAbsent(
                    types.get(consumer),
                    type -> Stream.generate(Share::new)
                            .limit(Workers.all().size())
                            .toList());
            for (var number = 0; number < shares.size(); number++)
                sharesByWorker.put(nameOf(consumer, number), shares.get(number));
        }
        this.inbox = new Inbox<>(system, ACTOR, WorkerHint.parser(), receiver);
    }

    static String nameOf(String consumer, int number) {
        return consumer + "/" + number;
    }

    void route(String worker, Address node) {
        Objects.requireNonNull(sharesByWorker.get(worker)).nodesByWorker.put(worker, node);
    }

    /** Sends no more hints to this worker. */
    void forget(String worker) {
        Objects.requireNonNull(sharesByWorker.get(worker)).nodesByWorker.remove(worker);
    }

    /** Thread-safe. */
    void onStored(String type, String entity, long revision) {
        var shares = sharesByType.get(type);
        if (shares == null) return;
        var slice = sliceOf.applyAsInt(entity);
        shares.get(Workers.quarterOf(slice)).onStored(entity, revision);
        shares.get(Workers.partOf(slice)).onStored(entity, revision);
    }

    /** Sends a hint of its own at once, because an urgent step must not wait until its worker has read the events before it. Thread-safe. */
    void onTasksChanged(String type, String process, long revision) {
        var worker = ProcessWorker.nameOf(type);
        var slice = sliceOf.applyAsInt(process);
        for (var name : List.of(nameOf(worker, Workers.quarterOf(slice)), nameOf(worker, Workers.partOf(slice)))) {
            var node = Objects.requireNonNull(sharesByWorker.get(name))
                    .nodesByWorker
                    .get(name);
            if (node != null)
                inbox.send(
                        node,
                        WorkerHint.newBuilder()
                                .setWorker(name)
                                .putTasks(process, revision)
                                .build());
        }
    }

    private void send(String worker, Address node, Map<String, Long> revisions) {
        inbox.send(
                node,
                WorkerHint.newBuilder()
                        .setWorker(worker)
                        .putAllRevisions(revisions)
                        .build());
    }

    @Override
    public void close() {
        timer.shutdownNow();
        inbox.close();
    }

    /** The entities of one type whose events go to the same workers. */
    private final class Share {
        private static final int QUIET = 0;
        private static final int SENT = 1;
        private static final int PENDING = 2;

        private final Map<String, Address> nodesByWorker = new ConcurrentHashMap<>();
        private final AtomicInteger state = new AtomicInteger(QUIET);
        private Map<String, Long> revisions = new HashMap<>();
        private int namesLength;

        void onStored(String entity, long revision) {
            if (nodesByWorker.isEmpty()) return;
            if (isFeedDelayed) add(entity, revision);
            if (state.get() != PENDING && state.getAndSet(PENDING) == QUIET) timer.execute(() -> sendPending(1));
        }

        private synchronized void add(String entity, long revision) {
            if (namesLength >= NAMES_LENGTH_MAX) revisions.replace(entity, revision);
            else if (revisions.put(entity, revision) == null) namesLength += entity.length();
        }

        private synchronized Map<String, Long> take() {
            var taken = revisions;
            revisions = new HashMap<>();
            namesLength = 0;
            return taken;
        }

        private void sendPending(long gapMillis) {
            if (state.compareAndSet(SENT, QUIET)) return;
            state.set(SENT);
            var unused = timer.schedule(
                    () -> sendPending(Math.min(GAP_MILLIS_MAX, gapMillis * 2)), gapMillis, TimeUnit.MILLISECONDS);
            var taken = take();
            nodesByWorker.forEach((worker, node) -> send(worker, node, taken));
        }
    }
}
