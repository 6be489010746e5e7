package dev.parvi.persistence.cassandra.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.ListStore;
import dev.parvi.persistence.TimerStore;
import dev.parvi.persistence.cassandra.FailingWriter;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A ring for tests that block. Each call of a store runs the simulation until the call has its result. */
final class BlockingRing {
    /** Readers that wait for events must let the time pass. */
    private static final int POLL_MILLIS = 100;

    final EventLoop loop = new EventLoop(1, null);
    final SimulatedRing ring;
    final RingStores stores;

    /** Fair, because some tests read without a pause until another thread has written. */
    private final ReentrantLock lock = new ReentrantLock(true);

    BlockingRing(int partitionEvents) {
        this(partitionEvents, RingShape.THREE);
    }

    BlockingRing(int partitionEvents, RingShape shape) {
        ring = new SimulatedRing(loop, shape, 3);
        stores = RingStores.withPartitionsOf(partitionEvents);
    }

    EventStore open() {
        return blocking(EventStore.class, stores.open(ring, new RingClient(loop)));
    }

    /** Lets the appends of a failing process land after the action. */
    void failDuring(List<Append> appends, Runnable meanwhile) {
        var failing = new FailingWriter();
        loop.await(failing.send(stores.open(ring, new RingClient(loop), failing), appends))
                .join();
        meanwhile.run();
        loop.await(failing.land()).join();
    }

    /** Returns the sector of the first partition of an entity. */
    int sectorOf(String entity) {
        var read = StatementKind.of("SELECT DISTINCT head FROM parvi.event WHERE entity = ? AND bucket = ?")
                .prepared
                .bind(entity, 0L);
        return ring.sectorOf("event", RingRequest.of(read).partitions().get(0));
    }

    Replica replica(int number) {
        return ring.servers().all().get(number).data;
    }

    /** Stops a replica during the action, so that the other two are the quorum. Its hints expire. */
    <T> T without(int number, Supplier<T> action) {
        return without(ring.servers().all().get(number), action);
    }

    <T> T without(RingServer server, Supplier<T> action) {
        server.data.stop();
        var result = action.get();
        loop.sleep(POLL_MILLIS);
        server.data.start();
        return result;
    }

    /** Returns the events that a new node loads. */
    List<String> load(String entity) {
        var events = new ArrayList<String>();
        try (var store = open()) {
            assertThat(store.recover(entity)).isCompleted();
            assertThat(store.replay(
                            entity,
                            1,
                            Long.MAX_VALUE,
                            Long.MAX_VALUE,
                            event -> events.add(event.record().toStringUtf8())))
                    .isCompleted();
        }
        return events;
    }

    <T> T blocking(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    lock.lock();
                    try {
                        return call(target, method, arguments);
                    } finally {
                        lock.unlock();
                    }
                }));
    }

    private @Nullable Object call(Object target, Method method, Object[] arguments)
            throws ReflectiveOperationException {
        if (method.getName().equals("feed")) loop.sleep(POLL_MILLIS);
        var result = method.invoke(target, arguments);
        if (result instanceof TimerStore timers) return blocking(TimerStore.class, timers);
        if (result instanceof Optional<?> some && some.orElse(null) instanceof ListStore lists)
            return Optional.of(blocking(ListStore.class, lists));
        return result instanceof CompletableFuture<?> future ? loop.await(future) : result;
    }
}
