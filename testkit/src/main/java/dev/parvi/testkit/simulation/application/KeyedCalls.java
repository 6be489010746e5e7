package dev.parvi.testkit.simulation.application;

import dev.parvi.testkit.simulation.loop.EventLoop;
import dev.parvi.testkit.simulation.loop.Network;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** What another system has executed in one seed, by idempotency key. */
public final class KeyedCalls {
    private final Map<String, String> executed = new LinkedHashMap<>();
    private final Map<Duration, Integer> limits = new TreeMap<>();
    private final List<Long> arrivals = new ArrayList<>();
    private @Nullable Seed current;

    private record Seed(EventLoop loop, Network network, IntSupplier replacedNodes) {}

    public synchronized void begin(EventLoop loop, Network network, IntSupplier replacedNodes) {
        executed.clear();
        arrivals.clear();
        current = new Seed(loop, network, replacedNodes);
    }

    public synchronized void limit(int requests, Duration period) {
        limits.put(period, requests);
    }

    public synchronized void call(String key, String request) {
        executed.putIfAbsent(key, request);
        var seed = current;
        if (seed == null) return;
        var now = seed.loop().now();
        arrivals.add(now);
        limits.forEach((period, max) -> {
            var count = arrivals.stream()
                    .filter(time -> time > now - period.toMillis())
                    .count();
            if (count > max * (1L + seed.replacedNodes().getAsInt()))
                seed.loop().fail("the provider has got " + count + " requests in " + period + ", but accepts " + max);
        });
        if (seed.network().hasOutage()) throw new Network.Fault("the answer of the provider is lost");
    }

    public synchronized List<String> executed() {
        return List.copyOf(executed.values());
    }

    public synchronized void requireOnce() {
        var keys = new HashMap<String, String>();
        executed.forEach((key, request) -> {
            var other = keys.put(request, key);
            if (other != null)
                throw new AssertionError(
                        "the provider has executed \"" + request + "\" twice, with the keys " + other + " and " + key);
        });
    }
}
