package dev.parvi.core.workers;

import dev.parvi.core.delivery.HintedReads;
import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.delivery.WorkerLoop;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.memory.InMemoryStore;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.removal.Purger;
import dev.parvi.core.schema.ConsumerCheck;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.core.time.Moment;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.Ledger;
import dev.parvi.entity.LedgerCommands;
import dev.parvi.entity.LedgerEvent;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.Rejection;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.HeldEntity;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs workers and ledgers on a store in memory, in the time that a test lets pass. */
final class VirtualNode implements WorkerHost, WorkerHost.Observer {
    static final long START_MILLIS = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
    static final String CONSUMER = "steps";

    final EventStore events;
    final StoreAdapter store;
    final Positions positions;

    /** What the consumer does with an event, by id and revision or by id. */
    final Map<String, Reaction> reactions = new HashMap<>();

    /** The events that the consumer has received, without those of receivers. */
    final List<String> received = new ArrayList<>();

    /** The ids of every list. */
    final List<String> listed = new ArrayList<>();

    /** The start of the cursors of lists. Others are refused. */
    String storeName = "old~";

    final List<EntityCommand> sent = new ArrayList<>();
    final List<String> log = new ArrayList<>();

    /** Replaces methods of the store by name. A null result calls the store. */
    final Map<String, Function<Object[], Object>> faults = new HashMap<>();

    EntityClient receiver = command -> CompletableFuture.completedFuture(ask(command));
    long clockErrorMillis;
    boolean getsAllHints;
    boolean carriesActions;
    long quietSince = Moment.NEVER;
    int handledEarly;
    boolean divides;

    final DeliveryStore faulty;

    /** The events that hints have carried. */
    final List<Logs.Entry> carried = new ArrayList<>();

    private final List<WorkerLoop> workers = new ArrayList<>();
    private final Map<Integer, Worker> readers = new HashMap<>();
    private final List<Quarters> quarters = new ArrayList<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Thread> threads = new ArrayList<>();
    private boolean mayBlock;
    private long uptime;
    private boolean isWoken;

    interface Reaction {
        void to(EventContext context) throws Exception;
    }

    VirtualNode() {
        this(new InMemoryStore());
    }

    /** Returns a node whose store writes each log on its own, like Cassandra. */
    static VirtualNode withIntents() {
        return new VirtualNode(new InMemoryStore() {
            @Override
            public boolean appendsTogether() {
                return false;
            }
        });
    }

    VirtualNode(EventStore events) {
        this.events = events;
        store = new StoreAdapter(events);
        positions = new Positions(store);
        faulty = (DeliveryStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DeliveryStore.class}, (self, method, arguments) -> {
                    var result =
                            faults.getOrDefault(method.getName(), any -> null).apply(arguments);
                    return result != null ? result : method.invoke(store, arguments);
                });
    }

    VirtualNode start() {
        new ConsumerCheck(events, List.of(Ledger.TYPE), List.of(ConsumerCheck.describe(new Steps(), false)), List.of())
                .record();
        return start(new Steps());
    }

    VirtualNode start(EventConsumer<?> consumer) {
        quarters.add(new Quarters(consumer, new ArrayList<>(Workers.quarters())));
        Workers.quarters().forEach(quarter -> begin(consumer, quarter));
        return pass(0);
    }

    VirtualNode startPurger() {
        Workers.quarters().forEach(quarter -> workers.add(new Purger(Ledger.TYPE.name(), quarter, this)));
        return pass(0);
    }

    private void begin(EventConsumer<?> consumer, int number) {
        var worker = new Worker(consumer, number, this);
        workers.add(worker);
        if (consumer.name().equals(CONSUMER)) readers.put(number, worker);
    }

    /** The workers of a consumer whose parts do not run yet. */
    private record Quarters(EventConsumer<?> consumer, List<Integer> numbers) {}

    @Override
    public HintedReads hintedReads() {
        var reads = new HintedReads(store());
        carried.forEach(reads::add);
        return reads;
    }

    @Override
    public boolean divides() {
        return divides;
    }

    @Override
    public void onReplaced() {
        run(() -> {
            for (var each : quarters)
                for (var quarter : List.copyOf(each.numbers))
                    if (positions.isDivided(each.consumer.name(), quarter).join()) {
                        each.numbers.remove(quarter);
                        Workers.partsOf(quarter).forEach(part -> begin(each.consumer, part));
                    }
        });
    }

    /** Starts the workers again, as a node does when all have asked for a division. */
    VirtualNode divide() {
        stop().divides = true;
        return start();
    }

    /** Ends all workers at once. */
    VirtualNode kill() {
        workers.clear();
        quarters.clear();
        tasks.clear();
        return this;
    }

    VirtualNode beginStop() {
        workers.forEach(WorkerLoop::stop);
        return this;
    }

    VirtualNode stop() {
        beginStop().pass(2);
        if (!workers.stream().allMatch(WorkerLoop::hasEnded)) throw new AssertionError("a worker has not ended");
        return kill();
    }

    VirtualNode pass(double seconds) {
        var end = uptime + Math.round(seconds * 1_000);
        while (true) {
            isWoken = false;
            var next = Moment.NEVER;
            for (var worker : workers)
                next = Math.min(next, worker.advance(Moment.ofUptime(now().toEpochMilli(), uptime)));
            while (!tasks.isEmpty()) execute(tasks.remove());
            if (isWoken || next <= uptime) continue;
            if (uptime == end) return this;
            uptime = Math.min(next, end);
        }
    }

    /** Returns when the task and all that it has released have ended, or wait for a future. */
    private void execute(Runnable task) {
        if (!mayBlock) {
            task.run();
            return;
        }
        var thread = new Thread(task);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
        for (var passes = 0; passes < 2; Thread.yield()) {
            threads.removeIf(each -> !each.isAlive());
            var isAtRest = threads.stream()
                    .allMatch(each -> LockSupport.getBlocker(each) instanceof ForkJoinPool.ManagedBlocker blocker
                            && !blocker.isReleasable());
            passes = isAtRest ? passes + 1 : 0;
        }
    }

    /** Runs the consumer on threads, so that it can wait. */
    VirtualNode blocking() {
        mayBlock = true;
        return this;
    }

    Instant now() {
        return Instant.ofEpochMilli(START_MILLIS + uptime + clockErrorMillis);
    }

    /** Sends a command to a copy that has just been recovered. */
    CommandOutcome ask(EntityCommand command) {
        return new LedgerCopy(store, command.id()).ask(command);
    }

    /** Stores an event of a client. */
    VirtualNode add(String id, long amount) {
        ask(LedgerCommands.command(id, "Add", amount, ""));
        return this;
    }

    /** Tells the worker of an entity that it has stored an event. */
    VirtualNode hint(String id) {
        return hint(id, store.head("ledger/" + id).join());
    }

    VirtualNode hint(String id, long revision) {
        var entity = "ledger/" + id;
        Objects.requireNonNull(readers.get(positions.workerOf(CONSUMER, entity).join()))
                .hint(Map.of(entity, revision), Moment.ofUptime(now().toEpochMilli(), uptime));
        return this;
    }

    @Override
    public boolean getsAllHints() {
        return getsAllHints;
    }

    @Override
    public boolean carriesActions() {
        return carriesActions;
    }

    @Override
    public boolean isQuietSince(long time) {
        return quietSince < time;
    }

    long total(String id) {
        return new LedgerCopy(store, id).total();
    }

    List<ConsumerPosition> stored(String consumer) {
        return Workers.quarters().stream()
                .flatMap(n -> positions.isDivided(consumer, n).join() ? Workers.partsOf(n).stream() : Stream.of(n))
                .map(n -> new PositionLog(store, consumer, n).read().join().orElseThrow())
                .toList();
    }

    List<HeldEntity> held(String consumer) {
        return stored(consumer).stream()
                .flatMap(position -> position.getHeldList().stream())
                .toList();
    }

    List<HeldEntity> held() {
        return held(CONSUMER);
    }

    VirtualNode resolve(String id, Positions.Resolution resolution) {
        if (!positions.resolve(CONSUMER, "ledger/" + id, 0, resolution).join())
            throw new AssertionError(id + " is not held");
        return pass(2);
    }

    VirtualNode reset(boolean toEnd) {
        positions.reset(CONSUMER, toEnd).join();
        return pass(6);
    }

    static CompletableFuture<CommandOutcome> send(EntityClient client, String id, String method, long amount) {
        return client.ask(LedgerCommands.command(id, method, amount, ""));
    }

    static void fail(EventContext context) {
        throw new IllegalStateException("the mail server is down");
    }

    @Override
    public DeliveryStore store() {
        return faulty;
    }

    @Override
    public EntityClient client() {
        return new EntityClient() {
            @Override
            public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
                sent.add(command);
                return receiver.ask(command);
            }

            @Override
            public CompletableFuture<ListQuery.Page> list(ListQuery.Request request) {
                var cursor = request.cursor().isEmpty() ? storeName + 0 : request.cursor();
                if (!cursor.startsWith(storeName))
                    return CompletableFuture.failedFuture(
                            Rejection.ofField(Rejection.Code.INVALID_ARGUMENT, "cursor", "is from another store"));
                var from = Integer.parseInt(cursor.substring(storeName.length()));
                var to = Math.min(listed.size(), from + request.limit());
                return CompletableFuture.completedFuture(
                        new ListQuery.Page(listed.subList(from, to), to < listed.size() ? storeName + to : ""));
            }
        };
    }

    @Override
    public Entity<?, ?> entity(String type) {
        return new Ledger();
    }

    @Override
    public List<String> consumers() {
        return List.of(CONSUMER);
    }

    @Override
    public int idBytesMax() {
        return 512;
    }

    @Override
    public int deliveriesMax() {
        return 16;
    }

    @Override
    public Runnable run(Runnable code) {
        tasks.add(code);
        wake();
        return () -> {};
    }

    @Override
    public void wake() {
        isWoken = true;
    }

    @Override
    public Observer observer() {
        return this;
    }

    @Override
    public void onRejected(EntityCommand command, Rejection rejection, boolean isAwaited) {
        log.add(command.id() + " " + rejection.code() + (isAwaited ? " awaited" : ""));
    }

    @Override
    public void onHandledEarly() {
        handledEarly++;
    }

    @Override
    public void onGivenUp(String entity, String event, String step, String reason) {
        log.add(step + ": " + reason);
    }

    @Override
    public void warn(String sentence) {
        log.add(sentence);
    }

    /** Reacts to the ledgers whose ids start with "s". */
    class Steps extends EventConsumer<LedgerEvent> {
        @Override
        public String name() {
            return CONSUMER;
        }

        @Override
        public EntityType<?, LedgerEvent> type() {
            return Ledger.TYPE;
        }

        @Override
        protected void accept(LedgerEvent event, EventContext context) throws Exception {
            if (!context.id().startsWith("s")) return;
            var name = context.id() + "/" + context.revision();
            received.add(name);
            reactions
                    .getOrDefault(name, reactions.getOrDefault(context.id(), none -> {}))
                    .to(context);
        }
    }
}
