package dev.parvi.spring;

import dev.parvi.entity.EventContext;
import java.lang.reflect.Proxy;
import java.util.Set;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;

/** The context of one run of a consumer's method. Until the run has used it, another run may take its place. Thread-safe. */
final class RevocableContext {
    /** These methods only describe the event. Any other counts as a use, also one that is added later. */
    private static final Set<String> READS =
            Set.of("id", "revision", "time", "principal", "traceparent", "key", "state", "hashCode", "toString");

    private final EventContext original;
    private boolean isUsed;
    private boolean isRevoked;

    RevocableContext(EventContext original) {
        this.original = original;
    }

    Object context() {
        return Proxy.newProxyInstance(
                original.getClass().getClassLoader(), ClassUtils.getAllInterfaces(original), (proxy, method, given) -> {
                    if (method.getName().equals("equals")) return proxy == given[0];
                    if (!READS.contains(method.getName())) use();
                    return AopUtils.invokeJoinpointUsingReflection(original, method, given);
                });
    }

    /** Returns whether another run may begin. This run may still go on in another thread, but then sends nothing. */
    synchronized boolean revokeIfUnused() {
        isRevoked = !isUsed;
        return isRevoked;
    }

    private synchronized void use() {
        if (isRevoked) throw new IllegalStateException("an aspect has replaced this call with a later one");
        isUsed = true;
    }
}
