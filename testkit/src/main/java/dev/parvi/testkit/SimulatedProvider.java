package dev.parvi.testkit;

import dev.parvi.testkit.simulation.application.KeyedCalls;
import java.time.Duration;
import java.util.List;

/**
 * Stands for a system that executes each request once for each idempotency key, such as a payment provider. Pass it to {@link Simulation#provider}.
 * No restore takes back what it has done, and a seed fails if it has executed one request under two keys.
 */
public final class SimulatedProvider {
    final KeyedCalls calls = new KeyedCalls();

    /**
     * Executes a request unless the key is known. Some calls then throw, as if the answer were lost.
     *
     * @param request what must happen only once, such as "charge order o1"
     */
    public void call(String key, String request) {
        calls.call(key, request);
    }

    /**
     * Lets a seed fail if more requests than these arrive in any such period. Each node that has failed so far may add as many. For five at once,
     * give the step a {@linkplain Simulation#stepTakes length}, and accept five in that time.
     */
    public SimulatedProvider accepts(int requests, Duration period) {
        calls.limit(requests, period);
        return this;
    }

    /** Returns the requests that were executed in the current seed, in their order. */
    public List<String> executed() {
        return calls.executed();
    }
}
