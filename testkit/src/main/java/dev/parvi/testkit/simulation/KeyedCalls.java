package dev.parvi.testkit.simulation;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** What another system has executed in one seed, by idempotency key. */
public final class KeyedCalls {
    private final Map<String, String> executed = new LinkedHashMap<>();
    private BooleanSupplier hasOutage = () -> false;

    synchronized void begin(BooleanSupplier outages) {
        executed.clear();
        hasOutage = outages;
    }

    public synchronized void call(String key, String request) {
        executed.putIfAbsent(key, request);
        if (hasOutage.getAsBoolean()) throw new Network.Fault("the answer of the provider is lost");
    }

    public synchronized List<String> executed() {
        return List.copyOf(executed.values());
    }

    synchronized void requireOnce() {
        var keys = new HashMap<String, String>();
        executed.forEach((key, request) -> {
            var other = keys.put(request, key);
            if (other != null)
                throw new AssertionError(
                        "the provider has executed \"" + request + "\" twice, with the keys " + other + " and " + key);
        });
    }
}
