package dev.parvi.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BinaryOperator;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The load generator of all benchmarks: clients that each begin their next call at the end of the last.
 *
 * <p>A client is either a thread that runs Java code, a loop in Node.js, or a connection of {@link Wrk}. Clients and servers share the processors, and wrk
 * needs far less of them. So compare only results of the same kind of client.
 *
 * @param servers the processes whose CPU time counts
 */
record LoadGenerator(int clients, List<ProcessHandle> servers) {

    /** Sends the requests with wrk. The time is rounded down to seconds. */
    Turn send(Wrk requests, Duration time) {
        var before = processorTime(servers);
        var result = requests.run(clients, time);
        return new Turn(result, processorTime(servers).minus(before));
    }

    /** Like {@link #send}, with an equal share of the clients for each node, as behind a load balancer. */
    Turn sendBalanced(List<Wrk> toEachNode, Duration time) {
        var before = processorTime(servers);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var runs = toEachNode.stream()
                    .map(each ->
                            CompletableFuture.supplyAsync(() -> each.run(clients / toEachNode.size(), time), threads))
                    .toList();
            var result = runs.stream()
                    .map(CompletableFuture::join)
                    .reduce(Result::beside)
                    .orElseThrow();
            return new Turn(result, processorTime(servers).minus(before));
        }
    }

    /** Sends deposits with the TypeScript client. Node.js starts for each turn, so the script first warms up for the length of a turn. The CPU time includes the warm-up. */
    Turn runScript(Installation in, List<String> arguments, Duration time) {
        try (var script = Objects.requireNonNull(LoadGenerator.class.getResourceAsStream("load.mjs"))) {
            var command = new ArrayList<>(List.of(
                    "node",
                    "--input-type=module",
                    "--eval",
                    new String(script.readAllBytes(), StandardCharsets.UTF_8),
                    "" + clients,
                    "" + time.toMillis()));
            command.addAll(arguments);
            var before = processorTime(servers);
            var lines = in.run(command).lines().mapToLong(Long::parseLong).toArray();
            var result = Result.of(Arrays.stream(lines, 2, lines.length), time, lines[1]);
            return new Turn(
                    result,
                    processorTime(servers)
                            .minus(before)
                            .multipliedBy(result.requests())
                            .dividedBy(lines[0]));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    Turn repeat(IntConsumer call, Duration time) {
        return repeat(call, Duration.ZERO, time);
    }

    /**
     * Measures the calls that end within the time after the lead.
     *
     * @param call blocks, and gets the number of its client. It has failed if it throws
     */
    Turn repeat(IntConsumer call, Duration lead, Duration time) {
        var begin = System.nanoTime() + lead.toNanos();
        var end = begin + time.toNanos();
        var failures = new LongAdder();
        var nanos = Stream.generate(LongStream::builder).limit(clients).toList();
        try (var running = start(client -> {
            var sent = System.nanoTime();
            if (sent - end >= 0) return false;
            try {
                call.accept(client);
                var now = System.nanoTime();
                if (now - begin >= 0 && now - end < 0) nanos.get(client).add(now - sent);
            } catch (RuntimeException failure) {
                if (failures.sum() == 0) System.err.println("a call has failed: " + failure);
                failures.increment();
            }
            return true;
        })) {
            sleepUntil(begin);
            var before = processorTime(servers);
            sleepUntil(end);
            var processor = processorTime(servers).minus(before);
            running.await();
            var all = nanos.stream().flatMapToLong(LongStream.Builder::build);
            return new Turn(Result.of(all, time, failures.sum()), processor);
        }
    }

    /** Makes one call for each number below the count. Throws if a call throws. */
    Result callEach(int count, IntConsumer call) {
        var begin = System.nanoTime();
        var next = new AtomicInteger();
        var nanos = new long[count];
        try (var running = start(client -> {
            var number = next.getAndIncrement();
            if (number >= count) return false;
            var sent = System.nanoTime();
            call.accept(number);
            nanos[number] = System.nanoTime() - sent;
            return true;
        })) {
            running.await();
            return Result.of(LongStream.of(nanos), Duration.ofNanos(System.nanoTime() - begin), 0);
        }
    }

    /** Starts the clients. Each repeats the step with its number, until the step returns false or the result is closed. */
    Running start(IntPredicate step) {
        var threads = Executors.newFixedThreadPool(clients);
        var ends = IntStream.range(0, clients)
                .mapToObj(client -> CompletableFuture.runAsync(
                        () -> {
                            while (!threads.isShutdown()) if (!step.test(client)) return;
                        },
                        threads))
                .toList();
        return new Running(threads, ends);
    }

    /** Returns the CPU time so far of these processes, and of their descendants that still run. */
    static Duration processorTime(List<ProcessHandle> processes) {
        return processes.stream()
                .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }

    private static void sleepUntil(long nanos) {
        while (nanos - System.nanoTime() > 0) LockSupport.parkNanos(nanos - System.nanoTime());
    }

    /** The threads of the clients. */
    record Running(ExecutorService threads, List<CompletableFuture<Void>> ends) implements AutoCloseable {
        private void await() {
            ends.forEach(CompletableFuture::join);
        }

        @Override
        public void close() {
            threads.shutdownNow();
        }
    }

    /**
     * What the clients have observed.
     *
     * @param failures calls that threw; with wrk, responses other than 2xx and 3xx, and requests without a response
     */
    record Result(long requests, Duration time, Duration p50, Duration p99, Duration max, long failures) {
        private static Result of(LongStream nanos, Duration time, long failures) {
            var sorted = nanos.sorted().toArray();
            return new Result(
                    sorted.length,
                    time,
                    percentile(sorted, 50),
                    percentile(sorted, 99),
                    percentile(sorted, 100),
                    failures);
        }

        private static Duration percentile(long[] sorted, long percent) {
            return Duration.ofNanos(sorted.length == 0 ? 0 : sorted[(int) ((sorted.length - 1) * percent / 100)]);
        }

        /** Adds the result of other clients at the same time. Percentiles cannot be added, so each is the higher of the two. */
        private Result beside(Result other) {
            BinaryOperator<Duration> longer = BinaryOperator.maxBy(Comparator.naturalOrder());
            return new Result(
                    requests + other.requests,
                    longer.apply(time, other.time),
                    longer.apply(p50, other.p50),
                    longer.apply(p99, other.p99),
                    longer.apply(max, other.max),
                    failures + other.failures);
        }

        double rate() {
            return requests * 1e9 / time.toNanos();
        }
    }
}
