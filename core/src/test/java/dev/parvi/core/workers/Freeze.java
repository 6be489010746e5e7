package dev.parvi.core.workers;

import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.timers.Schedule;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Holds back all requests of a node's workers after a number of them. The node has crashed there, unless the test lets it continue. */
final class Freeze {
    private final VirtualNode node;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private long requestsLeft;

    Freeze(VirtualNode node, long requests) {
        this.node = node;
        this.requestsLeft = requests;
        for (var method : DeliveryStore.class.getMethods())
            if (method.getReturnType() == CompletableFuture.class)
                node.faults.put(
                        method.getName(), arguments -> request(node.store, overload(method, arguments), arguments));
        var schedule = Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Schedule.class},
                (self, method, arguments) -> method.getReturnType() == CompletableFuture.class
                        ? request(node.store.schedule(), method, arguments)
                        : method.invoke(node.store.schedule(), arguments));
        node.faults.put("schedule", none -> schedule);
    }

    /** Faults are registered by name, and the JVM lists the overloads of a name in any order. */
    private static Method overload(Method named, Object @Nullable [] arguments) {
        return Stream.of(DeliveryStore.class.getMethods())
                .filter(method -> method.getName().equals(named.getName())
                        && method.getParameterCount() == (arguments == null ? 0 : arguments.length))
                .findFirst()
                .orElseThrow();
    }

    private CompletableFuture<?> request(Object target, Method method, Object[] arguments) {
        var begin = new CompletableFuture<Void>();
        if (requestsLeft-- > 0) begin.complete(null);
        else waiting.add(() -> begin.complete(null));
        return begin.thenCompose(now -> {
            try {
                return (CompletableFuture<?>) method.invoke(target, arguments);
            } catch (ReflectiveOperationException failed) {
                throw new IllegalStateException(failed);
            }
        });
    }

    boolean hasBegun() {
        return !waiting.isEmpty();
    }

    /** Lets the node continue where it was. */
    VirtualNode end() {
        requestsLeft = Long.MAX_VALUE;
        while (!waiting.isEmpty()) waiting.remove().run();
        return node.pass(0);
    }
}
