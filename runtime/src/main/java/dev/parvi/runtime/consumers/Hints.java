package dev.parvi.runtime.consumers;

import dev.parvi.core.delivery.HintedReads;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.protobuf.HintedEvent;
import dev.parvi.protobuf.WorkerHint;
import dev.parvi.tasks.Daemons;
import java.util.HashMap;
import java.util.HashSet;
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
 * Notifies workers that entities of this node have stored events for them. The more events there are, the more of them share one hint. If
 * the feed is delayed, a hint names their entities and revisions and carries small events, so that the worker can deliver them early.
 */
final class Hints implements AutoCloseable {
    private static final String ACTOR = "parvi-hints";
    private static final long GAP_MILLIS_MAX = 50;

    /** Keeps a hint far below the size of a message between nodes. Further entities are left to the feed. */
    private static final int NAMES_LENGTH_MAX = 16 << 10;

    /** Workers read further events from the store. */
    private static final int EVENTS_BYTES_MAX = 32 << 10;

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
    void onStored(String type, Logs.Entry event) {
        var shares = sharesByType.get(type);
        if (shares == null) return;
        var slice = sliceOf.applyAsInt(event.log());
        shares.get(Workers.quarterOf(slice)).onStored(event);
        shares.get(Workers.partOf(slice)).onStored(event);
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
        private WorkerHint.Builder pending = WorkerHint.newBuilder();
        private int namesLength;
        private int eventsBytes;

        void onStored(Logs.Entry event) {
            if (nodesByWorker.isEmpty()) return;
            if (isFeedDelayed) add(event);
            if (state.get() != PENDING && state.getAndSet(PENDING) == QUIET) timer.execute(() -> sendPending(1));
        }

        private synchronized void add(Logs.Entry event) {
            var entity = event.log();
            if (!pending.containsRevisions(entity)) {
                if (namesLength >= NAMES_LENGTH_MAX) return;
                namesLength += entity.length();
            }
            pending.putRevisions(entity, event.revision());
            if (eventsBytes >= EVENTS_BYTES_MAX || event.event().getSerializedSize() > HintedReads.KEPT_BYTES_MAX)
                return;
            var carried = HintedEvent.newBuilder()
                    .setEntity(entity)
                    .setRevision(event.revision())
                    .setEvent(event.event())
                    .build();
            pending.addEvents(carried);
            eventsBytes += carried.getSerializedSize();
        }

        private synchronized WorkerHint take() {
            var taken = pending.build();
            pending = WorkerHint.newBuilder();
            namesLength = 0;
            eventsBytes = 0;
            return taken;
        }

        private void sendPending(long gapMillis) {
            if (state.compareAndSet(SENT, QUIET)) return;
            state.set(SENT);
            var unused = timer.schedule(
                    () -> sendPending(Math.min(GAP_MILLIS_MAX, gapMillis * 2)), gapMillis, TimeUnit.MILLISECONDS);
            var taken = take();
            var nodesWithEvents = new HashSet<Address>();
            nodesByWorker.forEach((worker, node) -> {
                var hint = taken.toBuilder().setWorker(worker);
                if (!nodesWithEvents.add(node)) hint.clearEvents();
                inbox.send(node, hint.build());
            });
        }
    }
}
