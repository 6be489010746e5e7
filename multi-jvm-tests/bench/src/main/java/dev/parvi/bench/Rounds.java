package dev.parvi.bench;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Gives each load a short turn in each round, in a new order. A change in the speed of the machine then cancels out of the ratios within a round. */
final class Rounds {
    private final Map<String, Supplier<Turn>> loads = new LinkedHashMap<>();
    private final Map<String, List<Turn>> turns = new LinkedHashMap<>();
    private final Random random = new Random(1);

    void add(String name, Supplier<Turn> load) {
        loads.put(name, load);
        turns.put(name, new ArrayList<>());
    }

    /** Gives each load a turn that does not count. */
    void warmUp() {
        for (var load : loads.values()) {
            var _ = load.get();
        }
    }

    /** The progress is on standard error. */
    void run(int rounds) {
        var order = new ArrayList<>(loads.keySet());
        for (var round = 1; round <= rounds; round++) {
            Collections.shuffle(order, random);
            for (var name : order) {
                var turn = Objects.requireNonNull(loads.get(name)).get();
                System.err.printf(
                        Locale.ROOT,
                        "round %d of %d, %s: %.1f per s%n",
                        round,
                        rounds,
                        name,
                        turn.result().rate());

                of(name).add(turn);
            }
        }
    }

    /** Call it after the figures are printed, because a run takes long. */
    void requireNoFailure() {
        turns.forEach((name, all) -> {
            var failures =
                    all.stream().mapToLong(turn -> turn.result().failures()).sum();
            if (failures > 0) throw new IllegalStateException(failures + " calls have failed in " + name);
        });
    }

    private List<Turn> of(String name) {
        return turns.getOrDefault(name, List.of());
    }

    List<Measurement> medians() {
        return turns.keySet().stream().map(name -> Turn.medians(name, of(name))).toList();
    }

    /** Returns the median of a figure, or an empty string if there is no such load. */
    String median(String name, String figure) {
        return of(name).isEmpty()
                ? ""
                : Report.rounded(Turn.medians(name, of(name)).figure(figure));
    }

    /** Returns the median of the ratios within the rounds, and the range of their middle half, or an empty string if a load is missing. */
    String ratio(String name, String other, String figure) {
        if (of(name).isEmpty() || of(other).isEmpty()) return "";
        var ratios = IntStream.range(0, of(name).size())
                .mapToDouble(round -> of(name).get(round).figure(figure)
                        / of(other).get(round).figure(figure))
                .sorted()
                .toArray();
        var last = ratios.length - 1;
        return String.format(
                Locale.ROOT,
                "%.2f (%.2f-%.2f)",
                (ratios[last / 2] + ratios[(last + 1) / 2]) / 2,
                ratios[last / 4],
                ratios[last - last / 4]);
    }
}
