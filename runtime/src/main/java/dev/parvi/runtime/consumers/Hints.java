package dev.parvi.runtime.consumers;

import dev.parvi.entity.delivery.DeliveryStore;
import dev.parvi.tasks.Daemons;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.cluster.Cluster;

/**
 * Tells workers that entities of this node have stored events for them. A hint is only the name of a worker: the events come from the feed. The
 * more events there are, the more of them share one hint.
 */
final class Hints implements AutoCloseable {
    private static final String ACTOR = "parvi-hints";
    private static final long GAP_MILLIS_MAX = 50;

    private final ActorSystem system;
    private final Address self;
    private final ToIntFunction<String> workerOf;
    private final Consumer<String> receiver;
    private final Map<String, List<Share>> sharesByType = new HashMap<>();
    private final Map<String, Address> nodesByWorker = new ConcurrentHashMap<>();

    /** Discards hints after its end. */
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, Daemons.named(ACTOR), new ThreadPoolExecutor.DiscardPolicy());

    private final ActorRef inbox;

    /**
     * @param types the entity type of each consumer, by name
     * @param receiver gets the hints for the workers of this node, on any thread
     */
    Hints(ActorSystem system, Map<String, String> types, ToIntFunction<String> workerOf, Consumer<String> receiver) {
        this.system = system;
        this.self = Cluster.get(system).selfAddress();
        this.workerOf = workerOf;
        this.receiver = receiver;
        for (var consumer : types.keySet()) {
            var shares = sharesByType.computeIfAbsent(
                    types.get(consumer),
                    type -> Stream.generate(Share::new)
                            .limit(DeliveryStore.WORKERS)
                            .toList());
            for (var number = 0; number < shares.size(); number++)
                shares.get(number).workers.add(nameOf(consumer, number));
        }
        this.inbox = system.actorOf(Props.create(Inbox.class, () -> new Inbox(receiver)), ACTOR);
    }

    static String nameOf(String consumer, int number) {
        return consumer + "/" + number;
    }

    void route(String worker, Address node) {
        nodesByWorker.put(worker, node);
    }

    /** Thread-safe. */
    void onStored(String type, String entity) {
        var shares = sharesByType.get(type);
        if (shares != null) shares.get(workerOf.applyAsInt(entity)).onStored();
    }

    private void send(String worker) {
        var node = nodesByWorker.get(worker);
        if (self.equals(node)) receiver.accept(worker);
        else if (node != null)
            system.actorSelection(new RootActorPath(node, "/").child("user").child(ACTOR))
                    .tell(worker, ActorRef.noSender());
    }

    @Override
    public void close() {
        timer.shutdownNow();
        inbox.tell(PoisonPill.getInstance(), ActorRef.noSender());
    }

    /** The entities of one type whose events go to the same workers. */
    private final class Share {
        private static final int QUIET = 0;
        private static final int SENT = 1;
        private static final int PENDING = 2;

        private final List<String> workers = new ArrayList<>();
        private final AtomicInteger state = new AtomicInteger(QUIET);

        void onStored() {
            if (state.get() != PENDING && state.getAndSet(PENDING) == QUIET) timer.execute(() -> sendPending(1));
        }

        private void sendPending(long gapMillis) {
            if (state.compareAndSet(SENT, QUIET)) return;
            state.set(SENT);
            var unused = timer.schedule(
                    () -> sendPending(Math.min(GAP_MILLIS_MAX, gapMillis * 2)), gapMillis, TimeUnit.MILLISECONDS);
            workers.forEach(Hints.this::send);
        }
    }

    private static final class Inbox extends AbstractActor {
        private final Consumer<String> receiver;

        Inbox(Consumer<String> receiver) {
            this.receiver = receiver;
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder().match(String.class, receiver::accept).build();
        }
    }
}
