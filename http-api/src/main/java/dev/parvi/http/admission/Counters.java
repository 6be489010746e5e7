package dev.parvi.http.admission;

import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts refused and closed connections and requests since the start, by reason. */
public final class Counters {
    private final Map<Reason, LongAdder> counts = new EnumMap<>(Reason.class);

    public Counters() {
        for (var reason : Reason.values()) counts.put(reason, new LongAdder());
    }

    public void count(Reason reason) {
        adder(reason).increment();
    }

    public long of(Reason reason) {
        return adder(reason).sum();
    }

    public Map<String, Long> toMap() {
        var map = new TreeMap<String, Long>();
        counts.forEach((reason, count) -> map.put(reason.word(), count.sum()));
        return map;
    }

    private LongAdder adder(Reason reason) {
        return counts.computeIfAbsent(reason, unknown -> new LongAdder());
    }
}
