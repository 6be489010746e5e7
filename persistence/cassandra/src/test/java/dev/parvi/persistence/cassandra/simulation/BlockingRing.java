package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.ListStore;
import dev.parvi.persistence.TimerStore;
import dev.parvi.testkit.simulation.EventLoop;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A ring for tests that block. Each call of a store runs the simulation until the call has its result. */
final class BlockingRing {
    /** Readers that wait for events must let the time pass. */
    private static final int POLL_MILLIS = 100;

    final EventLoop loop = new EventLoop(1, null);
    final SimulatedRing ring = new SimulatedRing(loop);
    private final RingStores stores;

    BlockingRing(int partitionEvents) {
        stores = RingStores.withPartitionsOf(partitionEvents);
    }

    EventStore open() {
        return open(new RingClient(loop));
    }

    synchronized EventStore open(RingClient client) {
        return blocking(EventStore.class, stores.open(ring, client));
    }

    private <T> T blocking(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> call(target, method, arguments)));
    }

    private synchronized @Nullable Object call(Object target, Method method, Object[] arguments)
            throws ReflectiveOperationException {
        if (method.getName().equals("feed")) loop.sleep(POLL_MILLIS);
        var result = method.invoke(target, arguments);
        if (result instanceof TimerStore timers) return blocking(TimerStore.class, timers);
        if (result instanceof Optional<?> some && some.orElse(null) instanceof ListStore lists)
            return Optional.of(blocking(ListStore.class, lists));
        return result instanceof CompletableFuture<?> future ? loop.await(future) : result;
    }
}
