package dev.parvi.bench;

import dev.parvi.bench.WrkRun.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** One of several nodes that get the same commands in turns, so that their results can be compared. */
final class ComparedNode implements AutoCloseable {
    private static final int CONNECTIONS = 64;
    private static final int KEYS = 10_000;

    private final String name;
    private final MeasuredNode node;
    private final List<WrkRun.Result> results = new ArrayList<>();
    private Duration used = Duration.ZERO;

    ComparedNode(String name, MeasuredNode node) {
        this.name = name;
        this.node = node;
    }

    /** Warms up all nodes, then measures each of them this many times. */
    static void run(List<ComparedNode> nodes, WrkRun load, Duration time, int turns) {
        nodes.forEach(node -> node.run(load, time));
        nodes.forEach(ComparedNode::reset);
        for (var turn = 0; turn < turns; turn++) nodes.forEach(node -> node.run(load, time));
    }

    private void run(WrkRun load, Duration time) {
        var before = node.processorTime();
        var result = load.run(node.url(), Kind.COMMAND.request(), CONNECTIONS, KEYS, "k", time, List.of());
        used = used.plus(node.processorTime().minus(before));
        if (result.requests() == 0) throw new IllegalStateException(name + ": no response within " + time);
        results.add(result);
    }

    private void reset() {
        results.clear();
        used = Duration.ZERO;
    }

    MeasuredNode node() {
        return node;
    }

    private double rate() {
        return results.stream().mapToDouble(WrkRun.Result::rate).average().orElse(0);
    }

    private double microsEach() {
        return used.toNanos()
                / 1e3
                / results.stream().mapToLong(WrkRun.Result::requests).sum();
    }

    /** Returns the results, also in relation to those of another node. */
    Measurement comparedTo(ComparedNode plain) {
        return Measurement.of("commands, " + name)
                .with("per s", rate())
                .with("of plain", rate() / plain.rate())
                .with("CPU us", microsEach())
                .with("times", microsEach() / plain.microsEach())
                .with(
                        "failed",
                        results.stream().mapToLong(WrkRun.Result::failures).sum());
    }

    @Override
    public void close() {
        node.close();
    }
}
