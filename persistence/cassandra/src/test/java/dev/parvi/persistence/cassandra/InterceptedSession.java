package dev.parvi.persistence.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Statement;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Creates sessions that intercept calls, to inject faults. */
public final class InterceptedSession {
    private InterceptedSession() {}

    /** Passes all requests of an open store to an interceptor, which decides whether to forward them. */
    public static CqlSession sending(
            CqlSession real, Function<Statement<?>, CompletionStage<AsyncResultSet>> interceptor) {
        return calling(real, "executeAsync", request -> interceptor.apply((Statement<?>) request));
    }

    /** Intercepts the calls of a method with one argument. */
    public static CqlSession calling(CqlSession real, String name, Function<Object, Object> interceptor) {
        return (CqlSession) Proxy.newProxyInstance(
                CqlSession.class.getClassLoader(), new Class<?>[] {CqlSession.class}, (self, method, arguments) -> {
                    if (method.getName().equals(name) && arguments.length == 1) return interceptor.apply(arguments[0]);
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException failure) {
                        throw failure.getCause();
                    }
                });
    }
}
