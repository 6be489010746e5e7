package dev.parvi.testkit.simulation.store;

import dev.parvi.persistence.EventLog;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.TimerStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One call of a method of the store or of its timers, as data that can be delayed, lost and repeated. */
public record StoreRequest(Method method, List<@Nullable Object> arguments) {
    /** The writes without a condition. */
    private static final Set<String> REMOVALS = Set.of("deleteTo", "skipTo", "deleteSnapshots", "remove", "postpone");

    /** Returns a store that passes each call with a future to the function. */
    public static EventStore storeOf(
            EventStore store, boolean appendsTogether, Function<StoreRequest, CompletableFuture<?>> send) {
        var timers =
                proxy(TimerStore.class, (view, method, arguments) -> call(store.timers(), method, arguments, send));
        return proxy(
                EventStore.class,
                (view, method, arguments) -> method.getReturnType() == TimerStore.class
                        ? timers
                        : method.getName().equals("appendsTogether")
                                ? Boolean.valueOf(appendsTogether)
                                : call(store, method, arguments, send));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static @Nullable Object call(
            Object target,
            Method method,
            Object @Nullable [] arguments,
            Function<StoreRequest, CompletableFuture<?>> send)
            throws ReflectiveOperationException {
        return method.getReturnType() == CompletableFuture.class
                        && !method.getName().equals("prefetch")
                ? send.apply(new StoreRequest(method, arguments == null ? List.of() : Arrays.asList(arguments)))
                : method.invoke(target, arguments);
    }

    /** Returns null unless it is an append, with or without changes of timers. */
    public EventLog.@Nullable Append append() {
        return !arguments.isEmpty() && arguments.get(0) instanceof EventLog.Append append ? append : null;
    }

    public boolean isWrite() {
        return append() != null || REMOVALS.contains(method.getName()) || is("claim");
    }

    public boolean is(String name) {
        return method.getName().equals(name);
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <T> T argument(int index) {
        return (T) Objects.requireNonNull(arguments.get(index));
    }

    public CompletableFuture<?> executeOn(Disk disk) {
        return isWrite() ? disk.write(this::invoke) : invoke(disk);
    }

    public CompletableFuture<?> invoke(EventStore store) {
        try {
            var target = method.getDeclaringClass().isInstance(store) ? store : store.timers();
            return (CompletableFuture<?>) Objects.requireNonNull(method.invoke(target, arguments.toArray()));
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException(failure.getCause());
        }
    }
}
