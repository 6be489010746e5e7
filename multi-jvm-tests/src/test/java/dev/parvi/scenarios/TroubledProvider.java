package dev.parvi.scenarios;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.parvi.core.logs.DataKind;
import dev.parvi.entity.NotServing;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventLog;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.PersistenceSettings;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * {@code troubled:<url>} opens the real store, which is slow for one entity and has lost an event of another. The first write to each catalog
 * times out.
 */
public final class TroubledProvider implements EventStore.Provider {
    static final String SLOW = "account/slowly-stored";
    static final String DAMAGED = "account/damaged";
    private static final String KEY = "parvi.persistence.store";
    private static final Set<String> HEADS = Set.of("head", "recover");
    private static final long SLOWNESS_MILLIS = 600;
    private static final Set<String> CATALOGS = Set.of(DataKind.SCHEMAS.prefix(), DataKind.INDEXES.prefix());

    private final Set<Object> timedOut = ConcurrentHashMap.newKeySet();

    @Override
    public String scheme() {
        return "troubled:";
    }

    @Override
    public String example() {
        return "troubled:<url>";
    }

    @Override
    public EventStore open(PersistenceSettings settings, Config config) {
        var url = settings.store().substring(scheme().length());
        var real = EventStore.open(config.withValue(KEY, ConfigValueFactory.fromAnyRef(url)));
        return (EventStore) Proxy.newProxyInstance(
                EventStore.class.getClassLoader(),
                new Class<?>[] {EventStore.class},
                (self, method, arguments) -> answer(real, method, arguments));
    }

    private Object answer(EventStore real, Method method, Object[] arguments) throws Throwable {
        var first = arguments == null ? "" : arguments[0];
        if (method.getName().equals("recover") && CATALOGS.contains(first) && timedOut.add(first))
            return CompletableFuture.failedFuture(new NotServing("a timeout for " + first));
        if (HEADS.contains(method.getName()) && first.equals(DAMAGED)) return CompletableFuture.completedFuture(1L);
        if (method.getName().equals("replay") && first.equals(DAMAGED))
            return CompletableFuture.failedFuture(new DamagedRecord("the test's store", DAMAGED, 1, "is missing"));
        try {
            var answer = method.invoke(real, arguments);
            return first instanceof EventLog.Append append && append.entity().equals(SLOW)
                    ? late((CompletableFuture<?>) answer)
                    : answer;
        } catch (InvocationTargetException failure) {
            throw failure.getCause();
        }
    }

    private static CompletableFuture<?> late(CompletableFuture<?> answer) {
        var later = CompletableFuture.delayedExecutor(SLOWNESS_MILLIS, TimeUnit.MILLISECONDS);
        return answer.thenApplyAsync(same -> same, later);
    }

    @Override
    public String migrate(PersistenceSettings settings, Config config) {
        return "the faulty store has no tables of its own";
    }
}
