package dev.parvi.bench;

import java.time.Duration;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** One run of a load, with the CPU time that the servers used for it. */
record Turn(LoadGenerator.Result result, Duration processor) {
    /** Returns the turn of a job with this many units of work, which has one time for all of them. */
    static Turn ofOnce(long units, Duration time, Duration processor) {
        return new Turn(new LoadGenerator.Result(units, time, time, time, time, 0), processor);
    }

    /** Returns this turn for calls that each do several units of work. */
    Turn times(int units) {
        return new Turn(
                new LoadGenerator.Result(
                        result.requests() * units,
                        result.time(),
                        result.p50(),
                        result.p99(),
                        result.max(),
                        result.failures()),
                processor);
    }

    double figure(String name) {
        return medians("", List.of(this)).figure(name);
    }

    /** Returns the median of each figure. */
    static Measurement medians(String name, List<Turn> turns) {
        return Measurement.of(name)
                .with("per s", median(turns, turn -> turn.result.rate()))
                .with("p50 ms", median(turns, turn -> turn.result.p50().toNanos() / 1e6))
                .with("p99 ms", median(turns, turn -> turn.result.p99().toNanos() / 1e6))
                .with("CPU us", median(turns, turn -> turn.processor.toNanos() / 1e3 / turn.result.requests()));
    }

    /** Returns the higher of two middle values. */
    private static double median(List<Turn> turns, ToDoubleFunction<Turn> figure) {
        return turns.stream()
                .mapToDouble(figure)
                .sorted()
                .skip(turns.size() / 2)
                .findFirst()
                .orElseThrow();
    }
}
