package dev.parvi.spring;

import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EventContext;
import dev.parvi.process.ProcessContext;
import java.lang.reflect.Method;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Watches one call of one aspect. A context numbers its commands, so a method that runs again with the same context would send them as new ones.
 * Implementations are thread-safe, because an aspect may proceed on any thread.
 */
interface AspectGuard {
    Set<Class<?>> CONTEXTS = Set.of(EventContext.class, ProcessContext.class, EntityClient.class);

    /** In each method that the node calls, the context is the last parameter. */
    static boolean takesContext(Method method) {
        return method.getParameterCount() > 0 && CONTEXTS.contains(lastParameterOf(method));
    }

    static AspectGuard of(Method method) {
        return lastParameterOf(method) == EntityClient.class ? new ReplayGuard() : new SingleRunGuard(method);
    }

    private static Class<?> lastParameterOf(Method method) {
        return method.getParameterTypes()[method.getParameterCount() - 1];
    }

    /** Runs the aspect, and decides what its caller gets. */
    @Nullable
    Object around(OuterCall aspect) throws Throwable;

    /** Called each time that the aspect proceeds. */
    @Nullable
    Object proceed(Object context, InnerCall inner) throws Throwable;

    /** The aspect, with everything inside it. */
    interface OuterCall {
        @Nullable
        Object run() throws Throwable;
    }

    /** The aspects inside this one, and the method. */
    interface InnerCall {
        @Nullable
        Object run(Object context) throws Throwable;
    }
}
